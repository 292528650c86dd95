/** Which keys the policies evict, and what a full cache still accepts. `Cache` compares two replicas. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Effect } from '../../kv/database/changes/effects.ts';
import { EVICTION_POLICIES } from '../../kv/state/eviction-settings.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { encodeOnce } from '../../kv/wrappers/session-command.ts';
import { messagesOf } from '../../pubsub/keyspace-events.ts';
import { ErrorReply, OK } from '../../../lib/redis/reply.ts';
import { Cache, isOutOfMemory, request, script, transaction } from './testing/cache.ts';

const EVICTING = EVICTION_POLICIES.filter((policy) => policy !== 'noeviction');
const TTL = ' EX 1000';

/** Database 0 has room for that many keys of `Cache.fill`. */
function cacheOf(keys: number, policy: string): Cache {
  const cache = new Cache();
  cache.write(`CONFIG SET db0-maxmemory ${keys * 200} maxmemory-policy ${policy}`);
  return cache;
}

for (const policy of EVICTING) {
  test(`${policy} accepts every write, keeps as many keys as fit, and evicts the same ones everywhere`, () => {
    const cache = cacheOf(500, policy);
    assert.ok(cache.fill('k', 0, 1_000, TTL).every((reply) => reply === OK));
    cache.restartFollower();
    assert.ok(cache.fill('k', 1_000, 2_000, TTL).every((reply) => reply === OK));
    assert.equal(cache.read('DBSIZE'), 500);
    assert.equal(cache.store.evictor.evictedKeys, 1_500);
    assert.deepEqual(cache.read('KEYS *', cache.followerStore), cache.read('KEYS *'));
  });

  test(`${policy} in one database makes room for another, which never loses a key`, () => {
    const cache = new Cache();
    cache.write(`CONFIG SET maxmemory 100000 db1-maxmemory-policy ${policy}`);
    cache.fill('job', 0, 100, TTL);
    cache.fill('1 page', 0, 1_000, TTL);
    const accepted = cache.fill('job', 100, 600, TTL).filter((reply) => !isOutOfMemory(reply)).length;
    assert.equal(cache.read('1 DBSIZE'), 0);
    assert.equal(cache.count('job', 0, 600), 100 + accepted);
    // The two settings take some room, and the last write may exceed the quota.
    assert.ok(accepted >= 398 && accepted <= 400, `${accepted}`);
  });
}

for (const policy of EVICTING.filter((each) => each.startsWith('volatile-'))) {
  test(`${policy} spares keys without a TTL, and refuses writes when only those are left`, () => {
    const cache = cacheOf(300, policy);
    cache.write('HSET fields a 1', 'HEXPIRE fields 10 FIELDS 1 a');
    cache.fill('kept', 0, 280);
    assert.ok(!cache.fill('k', 0, 200, TTL).some(isOutOfMemory));
    assert.equal(cache.count('kept', 0, 280), 280);
    assert.ok(cache.fill('kept', 280, 320).some(isOutOfMemory));
    assert.deepEqual([cache.count('k', 0, 200), cache.read('EXISTS fields')], [0, 1]);
  });
}

test('volatile-ttl evicts the keys that expire first in all its databases', () => {
  const cache = new Cache();
  cache.write('CONFIG SET maxmemory 20400 maxmemory-policy volatile-ttl');
  cache.fill('late', 0, 40, ' EX 3000');
  cache.fill('2 soon', 0, 40, ' EX 1000');
  cache.fill('1 between', 0, 60, ' EX 2000');
  assert.deepEqual([cache.count('late', 0, 40), cache.count('2 soon', 0, 40)], [40, 0]);
  assert.equal(cache.count('1 between', 0, 60), 60);
});

test('allkeys-random takes old and new keys alike', () => {
  const cache = cacheOf(1_000, 'allkeys-random');
  cache.fill('k', 0, 1_400);
  // A key survives 400 draws from 1,000 with a probability of 0.67.
  for (const from of [0, 500]) assert.ok(Math.abs(cache.count('k', from, from + 500) - 335) < 40);
});

for (const [policy, use] of [
  ['allkeys-lrm', 'write'],
  ['allkeys-lru', 'read'],
  ['allkeys-lru', 'read at the follower'],
  ['allkeys-lfu', 'read'],
  ['allkeys-lfu', 'read at the follower'],
  ['volatile-lru', 'read'],
  ['volatile-lfu', 'read at the follower'],
] as const) {
  test(`${policy} keeps the keys that clients ${use}`, () => {
    const cache = cacheOf(1_000, policy);
    cache.fill('k', 0, 1_000, TTL);
    for (let round = 0; round < 10; round += 1) {
      cache.nowMs += 200;
      const store = use === 'read' ? cache.store : cache.followerStore;
      if (use === 'write') cache.fill('k', 0, 100, ' XX');
      else for (let key = 0; key < 100; key += 1) cache.read(`GET k${key}`, store);
      cache.store.usage.merge(cache.followerStore.usage.takeHints(), cache.nowMs);
      cache.fill('k', 1_000 + round * 200, 1_200 + round * 200, TTL);
    }
    assert.ok(cache.count('k', 0, 100) >= 97, `${cache.count('k', 0, 100)}`);
    assert.ok(cache.count('k', 100, 1_000) < 100);
  });
}

test('databases with different policies both give up room', () => {
  const cache = new Cache();
  cache.write('CONFIG SET maxmemory 200000 maxmemory-policy allkeys-lru db1-maxmemory-policy allkeys-random');
  cache.fill('k', 0, 450);
  cache.fill('1 k', 0, 450);
  cache.write('CONFIG SET db2-maxmemory-policy noeviction');
  cache.fill('2 k', 0, 500);
  cache.settle();
  for (const prefix of ['k', '1 k']) assert.ok(Math.abs(cache.count(prefix, 0, 450) - 250) < 50);
});

test('expired keys go before any other', () => {
  const cache = cacheOf(100, 'allkeys-lrm');
  cache.fill('old', 0, 50);
  cache.fill('short', 0, 50, ' EX 1');
  cache.nowMs += 1_000;
  cache.fill('new', 0, 50);
  assert.deepEqual([cache.read('DBSIZE'), cache.store.evictor.evictedKeys], [100, 0]);
});

test('a candidate that is written before its turn stays', () => {
  const cache = cacheOf(2, 'allkeys-lru');
  cache.fill('k', 0, 1);
  cache.fill('k', 1, 2);
  cache.write(`SET k0 ${'w'.repeat(86)}`, 'SET k2 v');
  assert.deepEqual(cache.read('KEYS *'), ['k0', 'k2']);
});

for (const policy of ['allkeys-lru', 'allkeys-random']) {
  test(`${policy} works off a much lower quota in steps, and accepts writes meanwhile`, () => {
    const cache = cacheOf(8_000, policy);
    cache.fill('k', 0, 8_000);
    assert.deepEqual(cache.write('CONFIG SET db0-maxmemory 20000', 'SET a 1'), [OK, OK]);
    assert.ok((cache.read('DBSIZE') as number) > 6_000);
    assert.ok(cache.settle() >= 2);
    assert.ok([99, 100].includes(cache.read('DBSIZE') as number));
  });
}

test('without maxmemory a cache stays within the safe quota, even without candidates', () => {
  const cache = new Cache();
  cache.write({ code: INTERNAL.safeQuota, args: ['200000', '1'] }, 'CONFIG SET maxmemory-policy allkeys-lru');
  assert.ok(!cache.fill('k', 0, 1_500).some(isOutOfMemory));
  assert.ok(cache.store.quota.usedBytes <= 190_000);
  cache.proposesEviction = false;
  assert.ok(!cache.fill('k', 1_500, 2_000).some(isOutOfMemory));
  assert.ok(cache.store.quota.usedBytes > 190_000 && cache.store.quota.usedBytes <= 200_000);
});

for (const policy of ['allkeys-lru', 'allkeys-lrm']) {
  test(`transactions, scripts, sessions and long strings work when ${policy} is full`, () => {
    const cache = cacheOf(20_000, policy);
    for (let key = 0; key < 50; key += 1) cache.write(`SET big${key} ${'v'.repeat(100_000)}`);
    const session = '0123456789abcdef';
    const { code, args } = request('SET once 1');
    const replies = cache.write(
      transaction(['SET a 1', 'SETRANGE long 1500000 x', 'GET a']),
      script("redis.call('SETRANGE', 'longer', 2000000, 'x'); return redis.call('INCR', 'n')"),
      script("#!lua\nreturn redis.call('INCR', 'flagged')"),
      { code: INTERNAL.openSession, args: [session] },
      { code: INTERNAL.once, args: encodeOnce({ session, sequence: 1 }, 'print', code, args) },
    );
    assert.deepEqual(replies, [[OK, 1_500_001, '1'], 1, 1, OK, [0, OK]]);
    cache.settle();
    assert.ok(cache.store.storage.usedBytes <= 4_000_000);
    // A value that could never fit does not empty the cache.
    const keys = cache.read('DBSIZE');
    assert.ok(isOutOfMemory(cache.write('SETRANGE huge 5000000 x')[0]));
    assert.equal(cache.read('DBSIZE'), keys);
  });
}

test('a full database without eviction refuses what would enlarge it, from whichever database', () => {
  const cache = new Cache();
  cache.write('CONFIG SET db1-maxmemory 2000', 'SET a 1');
  assert.equal(cache.fill('1 k', 0, 20).filter(isOutOfMemory).length, 9);
  const refused = [
    'MOVE a 1',
    'COPY a b DB 1',
    transaction(['SET b 1', 'SELECT 1', 'SET c 1']),
    script("redis.call('SELECT', 1); return redis.pcall('SET', 'c', 1)"),
  ];
  assert.deepEqual(cache.write(...refused).map(isOutOfMemory), [true, true, true, true]);
  const accepted = [
    transaction(['SELECT 1', 'GET c', 'SELECT 2', 'SET c 1']),
    'SET b 1',
    '1 COPY k0 k0 DB 0',
  ];
  assert.deepEqual(cache.write(...accepted), [[OK, null, OK, OK], OK, 1]);
  assert.deepEqual(cache.write('1 DEL k0 k1', '1 SET c 1'), [2, OK]);
});

test('an eviction takes a revision, is notified, and fails WATCH', () => {
  const cache = cacheOf(1, 'allkeys-lrm');
  cache.fill('k', 0, 1);
  const effects: Effect[] = [];
  cache.store.effects.recordsKeys = true;
  cache.store.effects.listener = (released) => effects.push(...released);
  cache.fill('k', 1, 2);
  assert.equal(cache.store.state.revision, 3);
  assert.deepEqual(
    messagesOf(effects, 'KEe').map(({ channel, payload }) => `${channel} ${payload}`),
    ['__keyspace@0__:k0 evicted', '__keyevent@0__:evicted k0'],
  );
  assert.deepEqual(cache.write(transaction(['GET k1'], [{ key: 'k0', revision: 1 }])), [null]);
});

test('track-idle-time makes OBJECT IDLETIME count without eviction, with the reads of other replicas', () => {
  const cache = new Cache();
  cache.write('SET a 1');
  cache.write('CONFIG SET track-idle-time yes');
  cache.nowMs += 7_000;
  assert.equal(cache.read('OBJECT IDLETIME a'), 7);
  cache.read('GET a', cache.followerStore);
  assert.deepEqual(cache.write(transaction(['OBJECT IDLETIME a'])), [[0]]);
  cache.store.usage.merge(cache.followerStore.usage.takeHints(), cache.nowMs);
  cache.nowMs += 2_000;
  assert.equal(cache.read('OBJECT IDLETIME a'), 2);
  cache.write('CONFIG SET track-idle-time no');
  assert.equal(cache.read('OBJECT IDLETIME a'), 0);
});

test('OBJECT IDLETIME counts from the last use, which an inspection is not', () => {
  const cache = cacheOf(100, 'allkeys-lru');
  cache.write('SET a 1');
  cache.nowMs += 7_000;
  for (const line of ['EXISTS a', 'TTL a', 'TYPE a', 'OBJECT IDLETIME a']) cache.read(line);
  assert.equal(cache.read('OBJECT IDLETIME a'), 7);
  cache.read('TOUCH a', cache.followerStore);
  // The replicas disagree now, which a logged command must not show.
  assert.deepEqual(cache.write(transaction(['OBJECT IDLETIME a'])), [[0]]);
  cache.store.usage.merge(cache.followerStore.usage.takeHints(), cache.nowMs);
  cache.nowMs += 2_000;
  assert.equal(cache.read('OBJECT IDLETIME a'), 2);
});

test('OBJECT FREQ grows logarithmically, and loses 1 in each idle minute', () => {
  const cache = cacheOf(100, 'allkeys-lfu');
  cache.write('SET a 1');
  assert.deepEqual(cache.write('FLUSHALL', 'SET a 1', 'OBJECT FREQ a'), [OK, OK, 5]);
  assert.equal(cache.read('OBJECT FREQ a'), 5);
  for (let count = 0; count < 1_000; count += 1) cache.read('GET a');
  // The manual of Redis gives 18 for a thousand hits.
  const counter = cache.read('OBJECT FREQ a') as number;
  assert.ok(Math.abs(counter - 18) <= 6, `${counter}`);
  cache.nowMs += 180_000;
  assert.equal(cache.read('OBJECT FREQ a'), counter - 3);
  assert.ok((cache.write(transaction(['OBJECT FREQ a']))[0] as unknown[])[0] instanceof ErrorReply);
});
