/** How far the data may exceed a limit, what counts as room, and who pays for it. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import type { QueuedCommand } from '../../kv/wrappers/multi-exec.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { Cache, isOutOfMemory, script, transaction } from './testing/cache.ts';

const TTL = ' EX 1000';

function lines(count: number, line: (at: number) => string): string[] {
  return Array.from({ length: count }, (_, at) => line(at));
}

function safeQuota(bytes: number): QueuedCommand {
  return { code: INTERNAL.safeQuota, args: [String(bytes), '1'] };
}

function manage(...args: string[]): QueuedCommand {
  return { code: INTERNAL.settings, args: ['manage', ...args] };
}

for (const policy of ['allkeys-lru', 'allkeys-lfu']) {
  test(`${policy} stays within an eighth above the quota when a batch outgrows its candidates`, () => {
    const cache = new Cache();
    cache.write(`CONFIG SET maxmemory 2000000 maxmemory-policy ${policy}`);
    cache.write(...lines(60, (at) => `SETBIT b${at} 800000 1`));
    assert.ok(cache.store.quota.usedBytes <= 2_250_000, `${cache.store.quota.usedBytes}`);
  });
}

test('a key that is always written before its turn does not let the data grow', () => {
  const cache = new Cache();
  cache.write('CONFIG SET maxmemory 800000 db1-maxmemory-policy volatile-lru', `1 SET hits 1${TTL}`);
  for (let at = 0; at < 200; at += 1) cache.write('1 INCR hits', `SET job${at} ${'v'.repeat(10_000)}`);
  assert.ok(cache.store.quota.usedBytes <= 911_000, `${cache.store.quota.usedBytes}`);
});

test('the excess after a lower quota waits for candidates, but does not grow', () => {
  const cache = new Cache();
  cache.write('CONFIG SET maxmemory-policy allkeys-lru');
  cache.fill('k', 0, 1_000);
  cache.proposesEviction = false;
  cache.write('CONFIG SET db0-maxmemory 2000');
  cache.fill('k', 1_000, 1_100);
  // The new setting takes the room of one key.
  assert.equal(cache.read('DBSIZE'), 999);
});

test('another cache does not pay for what a database owes under its own quota', () => {
  const cache = new Cache();
  cache.write('CONFIG SET maxmemory 610000 db1-maxmemory 200000 db1-maxmemory-policy allkeys-lru');
  cache.write('CONFIG SET db2-maxmemory-policy allkeys-random');
  cache.fill('2 k', 0, 2_000);
  cache.write(...lines(60, (at) => `1 SET k${at} ${'v'.repeat(10_000)}`));
  cache.settle();
  assert.equal(cache.read('2 DBSIZE'), 2_000);
  assert.ok(cache.store.quota.usedBytes <= 610_000);
});

test('a database keeps noeviction when that is no longer managed, but not a policy that evicts', () => {
  const cache = new Cache();
  cache.write('CONFIG SET maxmemory-policy allkeys-lru maxmemory 100000');
  cache.write(manage('db0-maxmemory-policy', 'noeviction', 'db1-maxmemory-policy', 'volatile-ttl'));
  cache.fill('job', 0, 100);
  cache.write(manage());
  assert.ok(!cache.fill('1 page', 0, 1_500).some(isOutOfMemory));
  assert.equal(cache.count('job', 0, 100), 100);
  assert.ok(!(cache.write('CONFIG SET db0-maxmemory-policy default')[0] instanceof ErrorReply));
});

test('a full cache is room for large transactions and scripts, up to the safe quota', () => {
  for (const large of [
    transaction(lines(100, (at) => `SET job${at} ${'j'.repeat(100_000)}`)),
    script("local v = string.rep('j', 100000) for i = 1, 100 do redis.call('SET', 'job' .. i, v) end"),
  ]) {
    const cache = new Cache();
    cache.write({ code: INTERNAL.scriptMemory, args: [String(8 << 20)] }, safeQuota(13_000_000));
    cache.write('CONFIG SET maxmemory 12000000 db1-maxmemory-policy allkeys-lrm');
    cache.write(...lines(13, (at) => `1 SETRANGE page${at} 990000 x`));
    assert.ok(cache.write(large)[0] instanceof ErrorReply);
    // Scripts are held back for a while after one has exceeded its budget.
    cache.nowMs += 60_000;
    assert.ifError(cache.write(safeQuota(30_000_000), large).find((reply) => reply instanceof ErrorReply));
    assert.equal(cache.read('DBSIZE'), 100);
  }
});

test('under a volatile policy, only the keys with a TTL count as room for a long string', () => {
  const cache = new Cache();
  cache.write('CONFIG SET maxmemory 4000000 maxmemory-policy volatile-lru');
  cache.write('SETRANGE kept 3000000 x', `SET small 1${TTL}`);
  assert.ok(isOutOfMemory(cache.write('SETRANGE new 2000000 x')[0]));
  // One large key among many small ones is measured, and not taken to be of the average size.
  cache.fill('k', 0, 100);
  cache.write('EXPIRE kept 1000');
  cache.restartFollower();
  assert.ok(isOutOfMemory(cache.write('SETRANGE new 3990000 x')[0]));
  assert.deepEqual(cache.write('SETRANGE new 3950000 x'), [3_950_001]);
});

for (const policy of ['volatile-lrm', 'volatile-random']) {
  test(`${policy} chooses well, and alike everywhere, if few keys have a TTL`, () => {
    const cache = new Cache();
    cache.write(`MSET ${lines(20_000, (at) => `p${at} v`).join(' ')}`);
    cache.fill('k', 0, 200, TTL);
    cache.write(`CONFIG SET maxmemory-policy ${policy} db0-maxmemory ${cache.store.storage.usedBytes}`);
    cache.restartFollower();
    for (let round = 0; round < 10; round += 1) {
      // These keys are also the first to expire.
      cache.fill('k', 0, 20, ' XX EX 500');
      cache.fill('k', 200 + round * 20, 220 + round * 20, TTL);
    }
    const kept = cache.count('k', 0, 20);
    assert.ok(policy === 'volatile-lrm' ? kept >= 18 : kept >= 3 && kept <= 12, `${kept}`);
  });
}

test('only an upload that can fit makes room while it arrives', () => {
  const cache = new Cache();
  cache.write('CONFIG SET maxmemory 200000 db1-maxmemory-policy allkeys-lru');
  cache.fill('job', 0, 400);
  cache.fill('1 page', 0, 500);
  const pagesAfter = (bytes: number): number => {
    cache.write({ code: INTERNAL.beginUpload, args: ['1-1-1', String(bytes), String(bytes)] });
    cache.write({ code: INTERNAL.uploadPiece, args: ['1-1-1', '0', 'x'.repeat(100_000)] });
    cache.settle();
    cache.write({ code: INTERNAL.dropUpload, args: ['1-1-1'] });
    return cache.read('1 DBSIZE') as number;
  };
  assert.equal(pagesAfter(130_000), 500);
  assert.ok(pagesAfter(110_000) <= 100);
});

test('moves stop at an eighth above the safe quota, and deletes go on', () => {
  const cache = new Cache();
  cache.write(`RPUSH list ${lines(500, () => 'a').join(' ')}`, 'SADD set a b');
  cache.fill('k', 0, 800);
  const { usedBytes } = cache.store.quota;
  cache.write(safeQuota(usedBytes - 1));
  const replies = cache.write(...lines(500, (at) => `RPOPLPUSH list to${at}`));
  assert.equal(replies[0], 'a');
  assert.ok(cache.store.quota.usedBytes <= usedBytes * (9 / 8) + 200);
  for (const move of ['LMOVE list new LEFT LEFT', 'SMOVE set new a', 'RENAME k0 new', 'RENAMENX k0 new']) {
    const call = script(`return redis.call('${move.split(' ').join("', '")}')`);
    assert.deepEqual(
      cache.write(move, transaction([move]), call).map(isOutOfMemory),
      [true, true, true],
      move,
    );
  }
  assert.deepEqual(cache.write(`DEL ${lines(20, (at) => `k${at}`).join(' ')}`, 'SMOVE set new a'), [20, 1]);
});
