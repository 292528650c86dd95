/** A burst of runaway scripts on three real replicas. */
import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { test } from 'node:test';
import { snapshotSlot } from '../../node/src/storage/snapshot/file-name.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RespConnection } from '../testing/resp-connection.ts';

test('a burst of runaway scripts costs one budget, and a restart does not repeat it', async (t) => {
  const cluster = await RealCluster.start(t);
  const open = async (index: number): Promise<RespConnection> => {
    const connection = await RespConnection.open(cluster.address(index).redisPort);
    t.after(() => connection.close());
    return connection;
  };
  const [client, other] = [await open(0), await open(1)];
  assert.match((await client.ask('CONFIG', 'SET', 'work-budget', '999999')) ?? '', /^-ERR .*between 1000000/);
  assert.equal(await client.ask('CONFIG', 'SET', 'work-budget', '150000000'), '+OK\r\n');
  assert.match((await client.ask('CONFIG', 'GET', 'work-budget')) ?? '', /\r\n150000000\r\n$/);

  const runaway = ['EVAL', "redis.call('SET', 'undone', 1) while true do end", '0'];
  const burst = client.pipeline(Array.from({ length: 20 }, () => runaway));
  assert.equal(await other.ask('EVAL', "return redis.call('INCR', 'n')", '0'), ':1\r\n');
  const replies = await burst;
  assert.match(replies[0] ?? '', /^-ERR the script ran out of its budget of 150000000 steps.*work-budget/);
  // On a slow machine the throttling may end within the burst.
  assert.ok(replies.every((reply) => reply?.includes('ran out of its budget')));
  assert.ok(replies.filter((reply) => reply?.startsWith('-BUSY ')).length >= 10, replies.join(''));
  assert.equal(await other.ask('EXISTS', 'undone'), ':0\r\n');

  for (const index of cluster.indexes) {
    await eventually(`replica ${index} has a snapshot`, () =>
      readdirSync(cluster.directoryOf(index)).some((name) => (snapshotSlot(name) ?? 0) > 0),
    );
  }
  await cluster.kill(2);
  cluster.restart(2);
  await cluster.allReady();
  await cluster.assertSameState();
});
