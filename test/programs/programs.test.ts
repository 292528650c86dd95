/**
 * Programs that were written for Redis do their work on three replicas, while the leader is killed every ten
 * seconds. See README.md.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealCluster, LIMITED_REPLICAS } from '../testing/real-cluster.ts';
import { BROADCAST } from './testing/guarantees.ts';
import { installAll } from './testing/languages.ts';
import { PROGRAMS } from './testing/program-list.ts';
import { ProgramRun } from './testing/program-run.ts';
import { startService } from './testing/service.ts';

const KILLS = Number(process.env['PAXOSKV_TEST_KILLS'] ?? 5);
/**
 * All programs connect to one replica that is never killed. No reply is then cut off, so no job may be lost
 * or repeated.
 */
const SPARED = process.env['PAXOSKV_TEST_UNBROKEN'] === undefined ? undefined : 0;
const KILL_INTERVAL_MS = 10_000;
/**
 * A restarted replica replays the scripts since its last snapshot. That can take several seconds of CPU
 * time, and many times as long on a shared machine. Only a failing test reaches this timeout.
 */
const RESTART_MS_MAX = 180_000;
/**
 * For this long before a kill, the clients send as fast as they can, so that the kill hits requests in
 * flight.
 */
const RUSH_MS = 400;

const wanted = new RegExp(process.env['PAXOSKV_TEST_PROGRAMS'] ?? '', 'i');
const programs = PROGRAMS.filter(({ name }) => wanted.test(name));
assert(programs.length > 0, `PAXOSKV_TEST_PROGRAMS: no program's name matches ${wanted.source}`);
const skipped = await installAll(programs.map(({ language }) => language));

async function leaderToKill(cluster: RealCluster): Promise<number> {
  return await eventually('a replica leads that may be killed', async () => {
    const leader = await cluster.leader();
    if (leader !== SPARED) return leader;
    await fetch(`http://127.0.0.1:${cluster.address(leader).adminPort}/v1/transfer`, { method: 'POST' });
    return undefined;
  });
}

test('programs for Redis, while the leader is killed', { concurrency: true }, async (t) => {
  const cluster = await RealCluster.start(t, 3, LIMITED_REPLICAS);
  let ready = cluster.indexes;
  let isRush = false;
  const runs = new Map<string, ProgramRun>();
  for (const program of programs.filter(({ language }) => skipped.get(language) === undefined)) {
    const port = await startService(t, () =>
      (SPARED === undefined ? ready : [SPARED]).map((index) => cluster.address(index).redisPort),
    );
    const run = new ProgramRun(program, port, () => isRush);
    t.after(() => run.stop());
    runs.set(program.name, run);
    // Start the programs one at a time, because starting them together would starve the replicas of CPU.
    await run.works();
  }

  for (let kills = 0; kills < KILLS; kills += 1) {
    const interval = pause(KILL_INTERVAL_MS);
    isRush = true;
    await pause(RUSH_MS);
    const leader = await leaderToKill(cluster);
    await cluster.kill(leader);
    isRush = false;
    const watched = Array.from(runs.values(), (run) => run.watch(interval));
    ready = cluster.indexes.filter((index) => index !== leader);
    cluster.restart(leader);
    await cluster.allReady(RESTART_MS_MAX);
    ready = cluster.indexes;
    await Promise.all(watched);
    // The later kills must hit programs that have recovered. On a busy machine, that can take longer than an
    // interval.
    if (kills === 0) await Promise.all(Array.from(runs.values(), (run) => run.works()));
  }

  await Promise.all(
    programs.map(({ name, language, guarantee }) =>
      t.test(`${name} ${guarantee.title}`, { skip: skipped.get(language) ?? false }, async (each) => {
        const run = runs.get(name) as ProgramRun;
        each.after(() => run.stop());
        await run.works();
        // Pub/sub messages pass through the leader, whichever replica the clients are connected to.
        const faults = SPARED === undefined || guarantee === BROADCAST ? KILLS : 0;
        await run.drain(faults);
        each.diagnostic(
          `${run.figures}, worked after ${run.intervalsWorked} kills; ${guarantee.check(run, faults)}`,
        );
      }),
    ),
  );
  await cluster.assertSameState();
});
