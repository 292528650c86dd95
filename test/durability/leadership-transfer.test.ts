/** Under load, no write fails while leadership is transferred or replicas shut down one after the other. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually, inTime } from '../../node/lib/testing/eventually.ts';
import { Load } from '../testing/load.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RespConnection } from '../testing/resp-connection.ts';

const CLIENTS = 8;
/** Requests between two changes: a fraction of a second of this load. */
const SOME_REQUESTS = 100;

test('leadership transfers under load leave no write with an unknown outcome', async (t) => {
  const cluster = await RealCluster.start(t);
  const load = new Load(t, cluster, CLIENTS);
  for (let round = 0; round < 6; round += 1) {
    await load.progress(SOME_REQUESTS);
    const leader = await cluster.leader();
    const url = `http://127.0.0.1:${cluster.address(leader).adminPort}/v1/transfer`;
    const response = await fetch(url, { method: 'POST' });
    assert.equal(response.status, 200, await response.text());
    assert.notEqual(await cluster.leader(), leader);
  }
  await load.progress(SOME_REQUESTS);
  await load.stop();
  t.diagnostic(load.summary);
  assert.equal(load.unknownWrites, 0);
  await load.assertNothingLost();
});

test('a rolling restart of all replicas under load leaves no write with an unknown outcome', async (t) => {
  const cluster = await RealCluster.start(t);
  const load = new Load(t, cluster, CLIENTS);
  // A replica that shuts down answers every request that it has executed.
  load.unanswered = 'notDone';
  for (const role of ['leader', 'follower', 'leader'] as const) {
    await load.progress(SOME_REQUESTS);
    const leader = await cluster.leader();
    const index = role === 'leader' ? leader : (leader + 1) % 3;
    cluster.signal(index, 'SIGTERM');
    assert.equal(await cluster.ended(index), 'exit code 0');
    await load.progress(SOME_REQUESTS);
    cluster.restart(index);
    await cluster.allReady();
  }
  await load.progress(SOME_REQUESTS);
  await load.stop();
  t.diagnostic(load.summary);
  assert.equal(load.unknownWrites, 0);
  await load.assertNothingLost();
  await cluster.assertSameState();
});

test('a leader that drains is not ready and does not lead, serves on, and ends when it is asked again', async (t) => {
  // The test does not wait this long: it sends each replica a second signal.
  const cluster = await RealCluster.start(t, 3, { drainTime: '10m' });
  const index = await cluster.leader();
  const { redisPort, httpPort } = cluster.address(index);
  const before = await RespConnection.open(redisPort);
  const watch = await fetch(`http://127.0.0.1:${httpPort}/v1/watch?key=a`);
  assert.equal(watch.status, 200);
  const watched = watch.text();
  await askToEnd(cluster, index);
  await eventually('another one leads', async () =>
    (await cluster.status(index))?.role === 'follower' ? true : undefined,
  );
  assert.notEqual(await cluster.leader(), index);
  // Both existing and new connections are served, through the new leader.
  assert.equal(await before.ask('SET', 'a', '1'), '+OK\r\n');
  const after = await RespConnection.open(redisPort);
  assert.equal(await after.ask('GET', 'a'), '$1\r\n1\r\n');
  cluster.signal(index, 'SIGTERM');
  assert.equal(await cluster.ended(index), 'exit code 0');
  const text = await inTime('the watch ends', watched);
  assert.match(text, /event: change\ndata: .*"a"/);
  const end = /event: ended\ndata: (.*)\n/.exec(text)?.[1];
  assert.equal((JSON.parse(end ?? '{}') as { code?: string }).code, 'closing');
  assert.ok(cluster.lines(index).some((line) => /shutting down: [0-9a-f]{12} leads/.test(line)));

  for (const other of cluster.indexes.filter((each) => each !== index)) {
    await askToEnd(cluster, other);
    cluster.signal(other, 'SIGTERM');
    assert.equal(await cluster.ended(other), 'exit code 0');
  }
});

/** Returns when the replica reports that it is shutting down. */
async function askToEnd(cluster: RealCluster, index: number): Promise<void> {
  cluster.signal(index, 'SIGTERM');
  const readiness = await eventually('it is not ready', async () => {
    const answer = await cluster.readiness(index);
    return answer?.code === 503 ? answer : undefined;
  });
  assert.deepEqual(readiness.body, { ready: false, reasons: ['this replica is shutting down'] });
}
