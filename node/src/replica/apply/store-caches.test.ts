import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ChangeListener } from '../../kv/database/changes/change-listener.ts';
import type { Effect } from '../../kv/database/changes/effects.ts';
import { tinyTier } from '../../kv/heap/cold/testing/memory-runs.ts';
import { Store } from '../../kv/store.ts';
import { Caller } from '../../kv/testing/caller.ts';
import { cachesOf } from './store-caches.ts';

const MIB = 2 ** 20;
const FILL = `for i = 1, 1500 do
  local text = i .. ('x'):rep(1000)
  redis.call('SET', 'k' .. i, text) redis.call('RPUSH', 'list', text) redis.call('HSET', 'hash', i, text)
  redis.call('SADD', 'set', text) redis.call('SADD', 'other', text) redis.call('ZADD', 'zset', i, text)
  redis.call('XADD', 'stream', i, 'f', text) redis.call('GEOADD', 'geo', 0, i / 1000, text)
end`;
const KEYS = Array.from({ length: 1500 }, (_, at) => `k${at + 1}`).join(' ');

function filled(): Caller {
  const caller = new Caller(new Store(undefined, 0, tinyTier(32 * MIB)));
  assert.equal(caller.words('EVAL', FILL, '0'), null);
  return caller;
}

test('values give way although they fit their share, and return when they are allowed to', () => {
  const caller = filled();
  const { store } = caller;
  const caches = cachesOf({ store });
  const settle = (): number => {
    while (store.reclaimer.reclaim());
    return store.reclaimer.takenBytes;
  };
  const beforeBytes = settle();
  assert.ok(caches.moveValues(6 * MIB) >= 6 * MIB);
  const rewrite =
    "for i = 1, 1500 do redis.call('APPEND', 'k' .. i, '!') redis.call('LSET', 'list', i - 1, ARGV[1]) end";
  caller.words('EVAL', rewrite, '0', 'y'.repeat(1000));
  assert.ok(settle() <= beforeBytes - 6 * MIB);
  caches.allowValues(100 * MIB);
  caller.words('EVAL', rewrite, '0', 'z'.repeat(3000));
  assert.ok(settle() > beforeBytes - 6 * MIB);
});

test('a command gives the same result if values go to disk while it builds its reply', () => {
  for (const line of [
    `MGET ${KEYS}`,
    'LRANGE list 0 -1',
    'LPOP list 1400',
    'SORT list ALPHA',
    'HGETALL hash',
    'SINTER set other',
    'SPOP set 1400',
    'ZRANGE zset 0 -1 WITHSCORES',
    'ZPOPMIN zset 1400',
    'ZUNION 2 zset geo',
    'XRANGE stream - +',
    'GEOSEARCH geo FROMLONLAT 0 0 BYRADIUS 500 km ASC',
  ]) {
    const [plain, moving] = [filled(), filled()];
    const caches = cachesOf(moving);
    let movedBytes = 0;
    moving.store.scripts.host = {
      affordableBytes: 32 * MIB,
      onExpected: () => void (movedBytes += caches.moveValues(64 * 1024)),
    };
    const run = (caller: Caller): unknown[] => [
      caller.words('EVAL', 'return redis.call(unpack(ARGV))', '0', ...line.split(' ')),
      caller.store.state.digest.text,
    ];
    assert.deepEqual(run(moving), run(plain), line.slice(0, 40));
    assert.ok(movedBytes > 0, line.slice(0, 40));
  }
});

test('as a last resort, a request gives up what it holds for watches and notifications, but no message', () => {
  const caller = new Caller();
  const { store } = caller;
  const skipped: unknown[] = [];
  let effects: readonly Effect[] = [];
  store.changes.setListener({
    revisionBytesMax: 64 * MIB,
    forgottenThrough: 0,
    skipped: (_revision, keys) => skipped.push(keys),
  } satisfies Partial<ChangeListener> as unknown as ChangeListener);
  store.effects.recordsKeys = true;
  store.effects.listener = (released) => (effects = released);
  store.scripts.onLog = () => cachesOf({ store }).dropOthers();
  const script = `redis.call('PUBLISH', 'news', 'first')
    for i = 1, 10000 do redis.call('SET', i, i) end
    redis.log(2, '') redis.call('SET', 'later', 1)`;
  assert.equal(caller.words('EVAL', script, '0'), null);
  store.effects.release();
  assert.equal(caller.call('DBSIZE'), 10_001);
  assert.deepEqual(skipped, [[undefined]]);
  assert.deepEqual(new Set(effects.map(({ kind }) => kind)), new Set(['message', 'overflow']));
});
