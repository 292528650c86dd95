import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorReply, OK } from '../../../lib/redis/reply.ts';
import { setSafeQuota } from '../state/safe-quota.ts';
import { Caller } from '../testing/caller.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';

const SAFE_BYTES = 1_000_000;
const VOLUME_BYTES = 10_000_000;

function storeWith(volumeBytes = VOLUME_BYTES): Caller {
  const caller = new Caller();
  setSafeQuota(caller.store.state, [String(SAFE_BYTES), '1', String(volumeBytes)]);
  return caller;
}

/** Returns the refusal, and the data size at which it came. */
function fill(caller: Caller, valueBytes: number, keyBytes = 10): readonly [string, number] {
  for (let number = 0; ; number += 1) {
    const reply = caller.words('SET', String(number).padEnd(keyBytes), 'v'.repeat(valueBytes));
    if (reply instanceof ErrorReply) return [reply.message, caller.store.quota.usedBytes];
  }
}

const assertNear = (bytes: number, expected: number): void =>
  assert(bytes > expected && bytes < 1.01 * expected, `${bytes} is just above ${expected}`);

test('long values fill the volume quota, and the error names the volume', () => {
  const caller = storeWith();
  assert.equal(caller.store.quota.bytes, VOLUME_BYTES);
  const [message, bytes] = fill(caller, 10_000);
  assert.match(message, /^OOM command not allowed when used memory > 'maxmemory'\. .* enlarge the volumes$/);
  assertNear(bytes, VOLUME_BYTES);
  caller.words('DEL', '0'.padEnd(10));
  assert.equal(caller.call('SET again v'), OK);
});

test('keys may take three quarters of the safe quota, and the error names the memory', () => {
  const [message, bytes] = fill(storeWith(), 1_000);
  assert.match(message, /^OOM .* more memory$/);
  // In memory, a key takes 80 bytes, its name, the address of its value, and 1/128 of its content.
  assertNear(bytes, (((0.75 * SAFE_BYTES) / (80 + 10 + 8 + 1_010 / 128)) * (112 + 1_010)) / 1.001);
});

test('keys that leave nothing to put on disk get the whole safe quota', () => {
  assertNear(fill(storeWith(), 20)[1], SAFE_BYTES);
  assertNear(fill(storeWith(), 100, 5_000)[1], SAFE_BYTES);
});

test('a small volume and a configured quota leave the error of Redis', () => {
  const configured = storeWith();
  configured.store.state.definitions.set('setting', 'maxmemory', '3000000');
  for (const [caller, quotaBytes] of [
    [storeWith(500_000), SAFE_BYTES],
    [configured, 3_000_000],
  ] as const) {
    const [message, bytes] = fill(caller, 5_000);
    assert.equal(message, "OOM command not allowed when used memory > 'maxmemory'.");
    assertNear(bytes, quotaBytes);
  }
});

test('a database that evicts keeps the safe quota, and leaves the volume to a queue in another one', () => {
  const caller = storeWith();
  const { state, databases, quota } = caller.store;
  state.definitions.set('setting', 'db0-maxmemory-policy', 'volatile-lru');
  assertNear(fill(caller, 5_000)[1], SAFE_BYTES);
  for (let number = 0; number < 100; number += 1) caller.words('DEL', String(number).padEnd(10));
  assertNear(
    databases.within(1, () => fill(caller, 20_000)[1]),
    VOLUME_BYTES,
  );
  assert(quota.neededBytes < SAFE_BYTES);
});

test('a cache beside a backlog exceeds its limit by no more than it has grown', () => {
  const caller = storeWith();
  const { state, databases, quota } = caller.store;
  databases.within(1, () =>
    caller.words('RPUSH', 'jobs', ...Array.from({ length: 500 }, () => 'j'.repeat(10_000))),
  );
  state.definitions.set('setting', 'db0-maxmemory-policy', 'allkeys-lru');
  const limitBytes = quota.cacheLimitBytes(1);
  for (let number = 0; number < 50; number += 1) caller.words('SET', `k${number}`, 'v'.repeat(10_000));
  assert.equal(quota.cacheLimitBytes(1), limitBytes);
});

const configure = ({ store }: Caller, pairs: string) =>
  store.executor.execute(INTERNAL.settings, ['set', ...pairs.split(' ')], { nowMs: 0, random: 0 });

function storeWithBacklog(): Caller {
  const caller = storeWith();
  for (let number = 0; number < 500; number += 1) caller.words('SET', `job${number}`, 'j'.repeat(10_000));
  return caller;
}

test('a policy is refused if it would evict a backlog that no quota limits', () => {
  const caller = storeWithBacklog();
  for (const name of ['maxmemory-policy', 'db0-maxmemory-policy']) {
    const reply = configure(caller, `${name} allkeys-random`);
    assert(reply instanceof ErrorReply);
    assert.match(reply.message, new RegExp(`'${name}'.* must fit in memory`));
  }
  assert.equal(configure(caller, 'db1-maxmemory-policy allkeys-random'), OK);
  assert.equal(caller.call('SET more v'), OK);
  assert.equal(caller.store.evictor.isDue, false);
});

test('a database that evicts may exceed the memory up to the quota that was set for it', () => {
  for (const name of ['maxmemory', 'db0-maxmemory']) {
    const caller = storeWithBacklog();
    assert.equal(configure(caller, `${name} 6000000 maxmemory-policy allkeys-random`), OK);
    const { evictor, quota } = caller.store;
    for (let number = 0; !evictor.isDue; number += 1) caller.words('SET', `new${number}`, 'n'.repeat(10_000));
    assertNear(quota.usedBytes, 6_000_000);
    assert(configure(caller, `${name} 0`) instanceof ErrorReply);
  }
});
