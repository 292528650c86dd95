/** With the default settings, a command over several hash slots is atomic or refused, except for a deletion. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { Redis } from 'ioredis';
import { RealGateway } from '../testing/real-gateway.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';

const ROUNDS = 300;

function connect(
  t: TestContext,
  port: number,
  options: { username?: string; password?: string } = {},
): Redis {
  const redis = new Redis({ port, retryStrategy: () => null, enableReadyCheck: false, ...options });
  t.after(() => redis.disconnect());
  return redis;
}

/** Returns what `read` finds while `write` runs in rounds, apart from the reads that have given up. */
async function readsDuring<Found>(
  write: () => Promise<unknown>,
  read: () => Promise<Found>,
): Promise<Found[]> {
  const writer = { rounds: 0 };
  const found: Found[] = [];
  const writing = async (): Promise<void> => {
    for (; writer.rounds < ROUNDS; writer.rounds += 1) await write();
  };
  const reading = async (): Promise<void> => {
    while (writer.rounds < ROUNDS)
      await read().then(
        (value) => found.push(value),
        (error: unknown) => assert.match(String(error), /TRYAGAIN .* one hash tag/),
      );
  };
  await Promise.all([writing(), reading()]);
  assert.ok(found.length > 0, 'no read has succeeded');
  return found;
}

// Shard 0 has the keys b and c, and shard 1 has a and d.
test('behind a gateway with two shards', async (t) => {
  const cluster = await ShardedCluster.start(t);
  const gateway = await RealGateway.start(cluster.shard(0).cluster, { t });
  await gateway.reaches(2, 'replicas', 'serving');
  const [writer, reader] = [connect(t, gateway.port), connect(t, gateway.port)];

  await t.test('MSET and JSON.MSET are refused with a remedy, and DEL is divided', async () => {
    const refusal = /CROSSSLOT .* cross-slot-commands to divide/;
    await assert.rejects(writer.mset('a', 1, 'b', 1), refusal);
    await assert.rejects(writer.call('JSON.MSET', 'a', '$', 1, 'b', '$', 1), refusal);
    assert.equal(await writer.dbsize(), 0);
    await writer.mset('a', 1, '{a}2', 2);
    await writer.set('b', 3);
    assert.deepEqual(await reader.mget('b', '{a}2', 'c', 'a'), ['3', '2', null, '1']);
    assert.equal(await writer.del('a', 'b', '{a}2'), 3);
  });

  await t.test('MGET never sees a later write without an earlier one', async () => {
    const found = await readsDuring(
      async () => [await writer.incr('a'), await writer.incr('b')],
      () => reader.mget('a', 'b'),
    );
    for (const [a, b] of found)
      assert.ok([0, 1].includes(Number(a) - Number(b)), `DividedReadIsAtomic: ${a} ${b}`);
  });

  await t.test('EXISTS never misses a token that moves between two keys', async () => {
    await writer.set('c', 1);
    const found = await readsDuring(
      async () => [
        await writer.set('d', 1),
        await writer.del('c'),
        await writer.set('c', 1),
        await writer.del('d'),
      ],
      () => reader.exists('c', 'd'),
    );
    assert.ok(!found.includes(0), 'DividedReadIsAtomic');
  });

  await t.test('one busy key does not make MGET fail', async () => {
    const increments = Array.from({ length: 20_000 }, () => writer.incr('a'));
    for (let read = 0; read < 20; read += 1) assert.equal((await reader.mget('a', 'b'))[1], String(ROUNDS));
    await Promise.all(increments);
  });

  await t.test('a user needs no further permission', async (each) => {
    await writer.call('ACL', 'SETUSER', 'ann', 'on', '>secret', '%R~b', '%R~d', '+mget');
    const ann = connect(each, gateway.port, { username: 'ann', password: 'secret' });
    assert.deepEqual(await ann.mget('b', 'd'), [String(ROUNDS), null]);
    await assert.rejects(ann.mget('b', 'a'), /NOPERM/);
    await assert.rejects(ann.exists('b', 'd'), /NOPERM .*'exists'/);
  });

  await t.test('MSET is divided while the database evicts, or if the setting says so', async () => {
    for (const [name, dividing, initial] of [
      ['maxmemory-policy', 'allkeys-lru', 'noeviction'],
      ['cross-slot-commands', 'divide', 'auto'],
    ] as const) {
      await writer.call('CONFIG', 'SET', name, dividing);
      assert.equal(await writer.mset('a', 1, 'b', 1), 'OK');
      await writer.call('CONFIG', 'SET', name, initial);
      await assert.rejects(writer.mset('a', 2, 'b', 2), /CROSSSLOT/);
    }
  });
});
