/** What programs do to Redis at ordinary production sizes works on three replicas, without an election. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Redis } from 'ioredis';
import { connectOnce, startServers } from '../testing/servers-at-scale.ts';

type Command = [name: string, ...args: (string | number)[]];

function times<Item>(count: number, itemAt: (index: number) => Item): Item[] {
  return Array.from({ length: count }, (_, index) => itemAt(index));
}

/** Stores `count` items in commands of 500, one at a time, so that preparing data is not a heavy load. */
async function fill(
  redis: Redis,
  [name, ...first]: Command,
  count: number,
  wordsOf: (index: number) => (string | number)[],
): Promise<void> {
  for (let start = 0; start < count; start += 500) {
    await redis.call(name, ...first, ...times(500, (index) => wordsOf(start + index)).flat());
  }
}

/** Returns the replies, with an `Error` in the place of each command that failed. */
async function transact(redis: Redis, commands: Command[]): Promise<unknown[]> {
  const outcomes = await redis.multi(commands).exec();
  return outcomes?.map(([error, reply]) => error ?? reply) ?? [];
}

function jobAt(index: number): string {
  return String(index).padStart(1_000, '0');
}

const CASES: Readonly<Record<string, (redis: Redis) => Promise<void>>> = {
  async 'a transaction stores 5,000 hashes of 20 fields'(redis) {
    const fields = times(20, (index) => [`field ${index}`, index]).flat();
    const replies = await transact(
      redis,
      times(5_000, (index) => ['hset', `user:${index}`, ...fields]),
    );
    assert.deepEqual(new Set(replies), new Set([20]));
    assert.equal(await redis.dbsize(), 5_000);
    assert.equal(await redis.hget('user:4999', 'field 19'), '19');
  },

  async 'a transaction has 100,000 commands'(redis) {
    const commands = times(50_000, (index): Command[] => [
      ['set', `page:${index}`, index],
      ['expire', `page:${index}`, 3_600],
    ]).flat();
    const replies = await transact(redis, commands);
    assert.deepEqual([replies.length, new Set(replies)], [100_000, new Set(['OK', 1])]);
    assert.equal(await redis.dbsize(), 50_000);
    assert.ok((await redis.ttl('page:49999')) > 0);
  },

  async 'a script trims a backlog of 100,000 jobs to 100'(redis) {
    const add = `for id = ARGV[1], ARGV[1] + 999 do
        redis.call('HSET', 'job:' .. id, 'data', 'x')
        redis.call('ZADD', 'completed', id, id)
      end`;
    for (let first = 0; first < 100_000; first += 1_000) await redis.eval(add, 0, first);
    const trim = `local old = redis.call('ZRANGE', KEYS[1], 0, -101)
      for index = 1, #old do
        local job = 'job:' .. old[index]
        if not redis.call('HGET', job, 'parent') then redis.call('DEL', job, job .. ':logs') end
      end
      return redis.call('ZREMRANGEBYRANK', KEYS[1], 0, -101)`;
    assert.equal(await redis.eval(trim, 1, 'completed'), 99_900);
    assert.equal(await redis.dbsize(), 101);
    assert.deepEqual([await redis.exists('job:99899'), await redis.exists('job:99900')], [0, 1]);
  },

  async 'a script moves 30,000 due jobs of 1 kB to a list'(redis) {
    await fill(redis, ['ZADD', 'scheduled'], 30_000, (index) => [1, jobAt(index)]);
    const move = `local jobs = redis.call('ZRANGEBYSCORE', KEYS[1], '-inf', ARGV[1])
      for first = 1, #jobs, 100 do redis.call('RPUSH', KEYS[2], unpack(jobs, first, first + 99)) end
      return redis.call('ZREMRANGEBYSCORE', KEYS[1], '-inf', ARGV[1])`;
    assert.equal(await redis.eval(move, 2, 'scheduled', 'ready', 5), 30_000);
    assert.deepEqual([await redis.exists('scheduled'), await redis.llen('ready')], [0, 30_000]);
    assert.equal(await redis.lindex('ready', -1), jobAt(29_999));
  },

  async 'a script reads a union of 100,000 members'(redis) {
    await fill(redis, ['SADD', 'tag'], 100_000, (index) => [`entry:${index}`]);
    assert.equal(await redis.eval("return #redis.call('SUNION', unpack(KEYS))", 2, 'tag', 'absent'), 100_000);
  },

  async 'a script finds 5 keys among 200,000'(redis) {
    await fill(redis, ['MSET'], 200_000, (index) => [`key:${index}`, 1]);
    const stale = times(5, (index) => `key:${index}:stale`);
    for (const key of stale) await redis.set(key, 1);
    const found = (await redis.eval("return redis.call('KEYS', '*:stale')", 0)) as string[];
    assert.deepEqual(found.toSorted(), stale);
  },

  async 'a script sets 700 bits in a Bloom filter for a million items'(redis) {
    await redis.setbit('filter', 9_600_000, 0);
    await redis.eval("for bit = 1, 700 do redis.call('SETBIT', KEYS[1], bit * 13000, 1) end", 1, 'filter');
    assert.equal(await redis.bitcount('filter'), 700);
    assert.equal(await redis.getbit('filter', 9_100_000), 1);
  },

  async 'a Bloom filter has room for ten million items'(redis) {
    assert.equal(await redis.setbit('filter', 95_000_000, 1), 0);
    assert.equal(await redis.strlen('filter'), 11_875_001);
    assert.equal(await redis.call('BITPOS', 'filter', 1), 95_000_000);
  },
};

test('real sizes', async (t) => {
  const servers = await startServers(t);
  for (const [index, [name, run]] of Object.entries(CASES).entries()) {
    await t.test(name, async (each) => {
      // The cases take turns among the replicas, so the leader and the followers all serve some.
      const redis = connectOnce(servers.ports[index % servers.ports.length] as number);
      each.after(() => redis.disconnect());
      await servers.withoutElection(() => run(redis));
    });
  }
});
