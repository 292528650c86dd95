/** Entries that are short but slow are covered by a snapshot, so that a start does not execute them again. */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { snapshotSlot } from '../../node/src/storage/snapshot/file-name.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RespConnection } from '../testing/resp-connection.ts';

const HUNDRED_WRITES = ['EVAL', "for i = 1, 100 do redis.call('INCR', 'n') end", '0'];

async function ask(t: TestContext, cluster: RealCluster, requests: string[][]): Promise<string | undefined> {
  const client = await RespConnection.open(cluster.address(0).redisPort);
  t.after(() => client.close());
  const replies = await client.pipeline(requests);
  client.close();
  return replies.at(-1);
}

function newestSnapshot(cluster: RealCluster, index: number): number {
  return Math.max(0, ...readdirSync(cluster.directoryOf(index)).map((name) => snapshotSlot(name) ?? 0));
}

async function appliedSlot(cluster: RealCluster): Promise<number> {
  return (await cluster.status(0))?.applied ?? assert.fail('the replica does not answer');
}

test('a shutdown takes a last snapshot after many scripts, but not after a few', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const restart = async (): Promise<number> => {
    cluster.signal(0, 'SIGTERM');
    await cluster.ended(0);
    const slot = newestSnapshot(cluster, 0);
    cluster.restart(0);
    await cluster.allReady();
    return slot;
  };
  await ask(t, cluster, [HUNDRED_WRITES]);
  assert.equal(await restart(), 0);
  await ask(
    t,
    cluster,
    Array.from({ length: 800 }, () => HUNDRED_WRITES),
  );
  const applied = await appliedSlot(cluster);
  assert.ok((await restart()) >= applied);
  assert.equal(await ask(t, cluster, [['GET', 'n']]), '$5\r\n80100\r\n');
});

test('every replica takes a snapshot after a burst of scripts, although the log has stopped growing', async (t) => {
  const cluster = await RealCluster.start(t);
  const before = await appliedSlot(cluster);
  await ask(
    t,
    cluster,
    Array.from({ length: 2_500 }, () => HUNDRED_WRITES),
  );
  for (const index of cluster.indexes)
    await eventually(`replica ${index} has a snapshot`, () => newestSnapshot(cluster, index) > before);
  await cluster.kill(...cluster.indexes);
  for (const index of cluster.indexes) cluster.restart(index);
  await cluster.allReady();
  assert.equal(await ask(t, cluster, [['GET', 'n']]), '$6\r\n250000\r\n');
});
