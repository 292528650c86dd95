/** Numbered databases on three real replicas. Clients reach different replicas, as behind a Service. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Redis } from 'ioredis';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { paxosctlAt, succeeded } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';

test('numbered databases', async (t) => {
  const cluster = await RealCluster.start(t);
  const open = (replica: number, db: number, protocol: 2 | 3 = 3): Redis => {
    const port = cluster.address(replica).redisPort;
    const client = new Redis({ port, db, protocol, maxRetriesPerRequest: null });
    // The last test kills the replicas.
    client.on('error', () => undefined);
    t.after(() => client.disconnect());
    return client;
  };
  const [zero, one, two] = [open(0, 0), open(1, 1), open(2, 2)];
  const blocked = (count: number) =>
    eventually('the clients are blocked', async () => {
      const list = (await zero.client('LIST')) as string;
      return list.match(/flags=b/g)?.length === count;
    });

  await t.test('FLUSHDB of a cache leaves the queue in database 0', async () => {
    await zero.rpush('jobs', 'first');
    await one.mset(Object.fromEntries(Array.from({ length: 50_000 }, (_, at) => [`page:${at}`, 'html'])));
    await eventually('INFO lists both', async () =>
      /db0:keys=1,[^]*db1:keys=50000,/.test(await two.info('keyspace')),
    );
    await one.flushdb();
    assert.deepEqual([await one.dbsize(), await zero.lpop('jobs')], [0, 'first']);
  });

  await t.test('blocked clients wait in their own database, and get what a swap brings', async () => {
    const popped = open(0, 1).blpop('jobs', 0);
    const read = open(2, 1).xread('BLOCK', 0, 'STREAMS', 'events', '$');
    await blocked(2);
    await two.multi().rpush('jobs', 'swapped').xadd('events', '1-1', 'a', 'b').exec();
    await zero.rpush('jobs', 'elsewhere');
    await blocked(2);
    await zero.swapdb(1, 2);
    assert.deepEqual(await popped, ['jobs', 'swapped']);
    assert.deepEqual(await read, [['events', [['1-1', ['a', 'b']]]]]);
    assert.deepEqual([await two.dbsize(), await zero.lpop('jobs')], [0, 'elsewhere']);
  });

  await t.test('notifications name the database, and tracking sees a change in any', async () => {
    await zero.config('SET', 'notify-keyspace-events', 'EA');
    // Only in RESP2 does an invalidation arrive as a message of a channel.
    const listener = open(2, 0, 2);
    const listenerId = await listener.client('ID');
    const heard: string[] = [];
    listener.on('pmessage', (_pattern, channel, key) => heard.push(`${channel} ${key}`));
    listener.on('message', (channel) => heard.push(channel));
    await listener.psubscribe('__keyevent@*');
    await listener.subscribe('__redis__:invalidate');
    await two.client('TRACKING', 'ON', 'REDIRECT', listenerId);
    await one.set('k', 'v');
    await one.copy('k', 'c', 'DB', 0);
    await one.move('k', 2);
    await two.get('k');
    await open(0, 2).pexpire('k', 1);
    await eventually('the key has expired', () => heard.includes('__keyevent@2__:expired k'));
    assert.deepEqual(
      heard.filter((line) => line.startsWith('__keyevent')).map((line) => line.slice('__keyevent@'.length)),
      ['1__:set k', '0__:copy_to c', '1__:move_from k', '2__:move_to k', '2__:expire k', '2__:expired k'],
    );
    assert.ok(heard.includes('__redis__:invalidate'));
    listener.disconnect();
    await two.client('TRACKING', 'OFF');
  });

  await t.test('the cluster port offers all databases, but does not swap them', async () => {
    const client = new Redis(cluster.address(await cluster.leader()).clusterPort);
    t.after(() => client.disconnect());
    await client.select(5);
    await client.set('routed', 'x');
    assert.deepEqual(
      [await client.copy('routed', 'routed', 'DB', 6), await client.move('routed', 7)],
      [1, 1],
    );
    assert.deepEqual(await client.multi().select(6).getdel('routed').select(7).getdel('routed').exec(), [
      [null, 'OK'],
      [null, 'x'],
      [null, 'OK'],
      [null, 'x'],
    ]);
    await assert.rejects(client.swapdb(0, 1), /SWAPDB is not allowed in cluster mode/);
    client.disconnect();
  });

  await t.test('a session takes the same command in another database for another request', async () => {
    const session = (await one.call('PXKV.SESSION', 'OPEN')) as string;
    const once = (client: Redis) => client.call('PXKV.ONCE', session, 1, 'INCR', 'n');
    assert.deepEqual([await once(one), await once(open(2, 1))], [1, 1]);
    await assert.rejects(once(two), /OTHERREQUEST/);
  });

  await t.test('any replica accepts a database as soon as their number has been raised', async () => {
    await assert.rejects(one.select(20), /DB index is out of range/);
    await zero.config('SET', 'databases', 32);
    const client = open(2, 20);
    await client.set('far', 'away');
    assert.match(await client.client('INFO'), / db=20 /);
  });

  await t.test(
    'large values move, and all databases survive a snapshot and a kill of all replicas',
    async () => {
      const value = 'v'.repeat(12 * 2 ** 20);
      await one.set('large', value);
      await one.rpush('long', ...Array.from({ length: 100_000 }, (_, at) => `element ${at}`));
      assert.equal(await one.move('large', 2), 1);
      succeeded(await paxosctlAt(cluster, cluster.indexes, ['snapshot']));
      assert.equal(await one.move('long', 2), 1);
      await cluster.kill(0, 1, 2);
      for (const index of cluster.indexes) cluster.restart(index);
      await cluster.allReady();
      assert.ok((await two.get('large')) === value);
      assert.deepEqual(
        [await two.lindex('long', 99_999), await one.exists('long', 'large')],
        ['element 99999', 0],
      );
      assert.equal(await open(1, 20).get('far'), 'away');
      await cluster.assertSameState();
    },
  );
});
