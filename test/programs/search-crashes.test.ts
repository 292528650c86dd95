/** LangGraph behind a gateway loses no checkpoint while leaders are killed. See README.md. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealOperator } from '../testing/operator.ts';
import { paxosctlAt, succeeded } from '../testing/paxosctl.ts';
import { RealCluster, LIMITED_REPLICAS } from '../testing/real-cluster.ts';
import { FOLLOW_LEADER, RealGateway } from '../testing/real-gateway.ts';
import { JudgingApplication } from './testing/judging-application.ts';
import { installAll } from './testing/languages.ts';
import { inPython } from './testing/search-programs.ts';

const KILLS = Number(process.env['PAXOSKV_TEST_KILLS'] ?? 30);
/** A restarted replica gets its indexes from a snapshot and from the log after it. */
const KILLS_PER_SNAPSHOT = 4;
const CHECK_ALL_HISTORIES = -1;

const skip = (await installAll(['search-python'])).get('search-python') ?? false;

test(`twenty LangGraph threads with interrupts lose nothing in ${KILLS} kills`, { skip }, async (t) => {
  const cluster = await RealCluster.start(t, 3, LIMITED_REPLICAS);
  const gateway = await RealGateway.start(cluster, { t, args: FOLLOW_LEADER });
  const operator = new RealOperator(cluster);
  const threads = new JudgingApplication(t, inPython('langgraph_threads.py'), gateway.port);
  await threads.ask(0);

  for (let kill = 1; kill <= KILLS; kill += 1) {
    const leader = await cluster.leader();
    if (kill % KILLS_PER_SNAPSHOT === 0)
      assert.equal((await operator.ask(leader, 'POST', '/v1/snapshot'))?.status, 200);
    const moves = await gateway.metric('moves_total');
    // Each request writes at least 40 checkpoints, so the kill comes at a different point within it.
    const killAt = (await operator.status(leader)).keys + 1 + (kill % 40);
    const crash = async (): Promise<void> => {
      await eventually('the threads write', async () => (await operator.status(leader)).keys >= killAt);
      await cluster.kill(leader);
    };
    await Promise.all([threads.ask(kill), crash()]);
    cluster.restart(leader);
    await cluster.allReady();
    assert((await gateway.metric('moves_total')) > moves, 'the replica served no connection');
  }

  t.diagnostic(await threads.ask(CHECK_ALL_HISTORIES));
  assert.equal(
    await gateway.metric('closed_connections_total'),
    await gateway.metric('closed_connections_total', 'application'),
  );
  threads.stop();
  succeeded(await paxosctlAt(cluster, cluster.indexes, ['verify']));
});
