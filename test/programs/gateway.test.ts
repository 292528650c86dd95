/**
 * Job queues and counters with their default settings work behind a gateway, while the replica that serves
 * them is stopped, killed and paused. See README.md.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { RealCluster } from '../testing/real-cluster.ts';
import { FOLLOW_LEADER, RealGateway } from '../testing/real-gateway.ts';
import { RealOperator } from '../testing/operator.ts';
import { installAll } from './testing/languages.ts';
import { GATEWAY_PROGRAMS } from './testing/program-list.ts';
import { ProgramRun } from './testing/program-run.ts';

/** How often each signal is sent. */
const FAULTS = Number(process.env['PAXOSKV_TEST_FAULTS'] ?? 30);
const SIGNALS = ['SIGTERM', 'SIGKILL', 'SIGSTOP'] as const;
/** The programs send without a pause before a signal, so that it meets requests in flight. */
const RUSH_MS = 250;
/** Only a failing test reaches this timeout. */
const RESTART_MS_MAX = 180_000;

const chosen = new RegExp(process.env['PAXOSKV_TEST_PROGRAMS'] ?? '', 'i');
const programs = GATEWAY_PROGRAMS.filter(({ name }) => chosen.test(name));
const missing = await installAll(programs.map(({ language }) => language));
const skip = [...missing.values()].find((reason) => reason !== undefined) ?? false;

test(`programs behind a gateway, through ${FAULTS} each of ${SIGNALS.join(', ')}`, { skip }, async (t) => {
  const cluster = await RealCluster.start(t);
  const gateway = await RealGateway.start(cluster, { t, args: FOLLOW_LEADER });
  const operator = new RealOperator(cluster);
  let isRush = false;
  const runs = programs.map((program) => new ProgramRun(program, gateway.port, () => isRush));
  t.after(() => {
    for (const run of runs) run.stop();
  });
  const work = (): Promise<unknown> => Promise.all(runs.map((run) => run.works()));
  await work();

  for (let round = 0; round < FAULTS; round += 1) {
    for (const signal of SIGNALS) {
      const leader = await cluster.leader();
      // Without snapshots, most of the test's time would go into replaying the log after restarts.
      assert.equal((await operator.ask(leader, 'POST', '/v1/snapshot'))?.status, 200);
      const moves = await gateway.metric('moves_total');
      isRush = true;
      await pause(RUSH_MS);
      cluster.signal(leader, signal);
      isRush = false;
      if (signal !== 'SIGSTOP') {
        await cluster.ended(leader);
        cluster.restart(leader);
      }
      await work();
      if (signal === 'SIGSTOP') cluster.signal(leader, 'SIGCONT');
      await cluster.allReady(RESTART_MS_MAX);
      assert((await gateway.metric('moves_total')) > moves, 'the replica served no connection');
    }
    console.log(`round ${round + 1} of ${FAULTS} ended after ${Math.round(process.uptime())} s`);
  }

  for (const run of runs) run.endLoad();
  for (const run of runs) {
    const { name, guarantee } = run.program;
    await t.test(`${name} ${guarantee.title}, without a failed request or an exit`, async (each) => {
      await run.drain(0);
      each.diagnostic(`${run.figures}; ${guarantee.check(run, 0)}`);
      assert(run.failures === 0 && run.exits === 0, `${run.figures}\n${run.output}`);
    });
  }
  await t.test('only the programs have closed connections', async (each) => {
    each.diagnostic(`${await gateway.metric('moves_total')} connections moved`);
    assert.equal(
      await gateway.metric('closed_connections_total'),
      await gateway.metric('closed_connections_total', 'application'),
      gateway.output,
    );
  });
  for (const run of runs) run.stop();
  await cluster.assertSameState();
});
