import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Caller } from '../../../kv/testing/caller.ts';
import * as fc from '../../../../lib/testing/fast-check.ts';
import { restored, snapshotOf } from './testing/store-snapshots.ts';

const KEYS = ['a', 'b', 'c'];

/** Changes a few hundred elements at a time, so that collections use the large encoding. */
const change = fc.record({
  key: fc.constantFrom(...KEYS),
  kind: fc.constantFrom(
    'HSET',
    'HSET',
    'HSET',
    'HDEL',
    'HPEXPIRE',
    'HPEXPIRE',
    'SADD',
    'ZADD',
    'ZADD',
    'ZREMRANGEBYRANK',
    'DEL',
    'RENAME',
    'SET',
    'FLUSHALL',
    'XADD',
    'XADD',
    'XTRIM',
    'XREADGROUP',
    'XREADGROUP',
  ),
  first: fc.nat(2_000),
  count: fc.integer({ min: 1, max: 400 }),
  bytes: fc.constantFrom(1, 20, 400),
});
type Change = typeof change extends fc.Arbitrary<infer T> ? T : never;

function consume(caller: Caller, key: string, group: string, count: number): void {
  caller.call(`XGROUP CREATE ${key} ${group} 0 MKSTREAM`);
  for (let index = 0; index < count; index += 1) caller.call(`XADD ${key} * field value`);
  caller.call(`XREADGROUP GROUP ${group} reader COUNT ${count} STREAMS ${key} >`);
  caller.call(`XAUTOCLAIM ${key} ${group} claimer 100 -`);
}

function apply(caller: Caller, { key, kind, first, count, bytes }: Change): void {
  const fields = Array.from({ length: count }, (_, index) => `field-${(first + index * 7) % 2_000}`);
  if (kind === 'HSET')
    caller.words(kind, key, ...fields.flatMap((field) => [field, field.padEnd(bytes, 'x')]));
  else if (kind === 'HPEXPIRE') caller.words(kind, key, String(first), 'FIELDS', String(count), ...fields);
  else if (kind === 'HDEL' || kind === 'SADD') caller.words(kind, key, ...fields);
  else if (kind === 'ZADD')
    caller.words(kind, key, ...fields.flatMap((field, index) => [String((first * index) % 100), field]));
  else if (kind === 'ZREMRANGEBYRANK') caller.words(kind, key, String(first % 50), String(count));
  else if (kind === 'XADD')
    for (const field of fields) caller.words(kind, key, '*', field, 'x'.repeat(bytes));
  else if (kind === 'XTRIM') caller.words(kind, key, 'MAXLEN', '~', String(first));
  else if (kind === 'XREADGROUP') consume(caller, key, `group-${first % 2}`, count);
  else if (kind === 'RENAME') caller.words(kind, key, KEYS[first % KEYS.length] as string);
  else if (kind === 'SET') caller.words(kind, key, 'text');
  else caller.words(kind, ...(kind === 'DEL' ? [key] : []));
  // A replica does this in each iteration of its event loop.
  caller.store.reclaimer.reclaim();
  caller.nowMs += 100;
  caller.store.state.timeMs = caller.nowMs;
  caller.store.expiry.expireDue(caller.nowMs, 50);
}

describe('the elements of large collections in a snapshot', () => {
  it('are those of its moment, whatever changes while it is written', async () => {
    await fc.assert(
      fc.property(
        fc.array(change, { maxLength: 12 }),
        fc.array(change, { minLength: 1, maxLength: 30 }),
        (before, during) => {
          const [original, twin] = [new Caller(), new Caller()];
          for (const each of before) {
            apply(original, each);
            apply(twin, each);
          }
          const changes = during[Symbol.iterator]();
          const bytes = snapshotOf(original.store, () => {
            const { value } = changes.next();
            if (value !== undefined) apply(original, value);
          });
          assert.deepEqual(bytes, snapshotOf(twin.store));
          const copy = restored(bytes);
          assert.deepEqual(snapshotOf(copy.store), bytes);
          assert.equal(copy.store.quota.usedBytes, twin.store.quota.usedBytes);
          assert.equal(copy.store.expiry.earliestExpiryMs(), twin.store.expiry.earliestExpiryMs());
          copy.nowMs = twin.nowMs;
          copy.store.state.timeMs = twin.store.state.timeMs;
          // The restored store behaves like one that was never restored.
          for (const each of during) {
            apply(copy, each);
            apply(twin, each);
          }
          assert.deepEqual(snapshotOf(copy.store), snapshotOf(twin.store));
        },
      ),
      { numRuns: 25 },
    );
  });
});
