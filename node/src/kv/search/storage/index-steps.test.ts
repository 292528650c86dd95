import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ErrorReply, OK } from '../../../../lib/redis/reply.ts';
import * as fc from '../../../../lib/testing/fast-check.ts';
import { THOROUGH } from '../../../../lib/testing/thorough.ts';
import { restored, snapshotOf } from '../../../storage/snapshot/format/testing/store-snapshots.ts';
import { INDEX_IS_BUILDING } from '../../error-replies.ts';
import { Caller } from '../../testing/caller.ts';
import { foundKeys, takeBuildStep, takePurgeStep } from '../../testing/searches.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';
import { SearchIndex } from './search-index.ts';

const CREATE =
  'FT.CREATE idx PREFIX 1 d SCHEMA note TEXT more TEXT v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2';
/** About 4 ms. */
const STEP_WORK_MAX = 1_000;

function wordsFrom(first: number, count: number): string {
  return Array.from({ length: count }, (_, index) => `w${first + index}`).join(',');
}

function workOf({ store }: Caller, act: () => unknown): number {
  const before = store.work.total;
  act();
  return store.work.total - before;
}

function finish(caller: Caller): void {
  const { work } = caller.store;
  for (let before = work.total; takeBuildStep(caller) || takePurgeStep(caller); before = work.total) {
    assert(work.total - before < STEP_WORK_MAX, `${work.total - before} units in one step`);
  }
}

test('a build divides a large document into steps', () => {
  const caller = new Caller();
  caller.call(`HSET d1 note ${`${wordsFrom(0, 1_000)},`.repeat(60)} more last`);
  assert(workOf(caller, () => caller.call(CREATE)) < STEP_WORK_MAX);
  finish(caller);
  assert.deepEqual(foundKeys(caller, 'w0 w999 last'), ['d1']);
});

for (const removal of ['DEL', 'expiry']) {
  test(`after ${removal}, many documents vanish at once, and steps free their entries in a full store`, () => {
    const caller = new Caller();
    const { quota, expiry, state } = caller.store;
    caller.call(CREATE);
    const emptyBytes = quota.usedBytes;
    const keys = Array.from({ length: 20 }, (_, index) => `d${index}`);
    for (const key of keys) caller.call(`HSET ${key} note ${wordsFrom(0, 200)} v abcd`);
    for (const key of keys) caller.call(`EXPIRE ${key} 1`);
    state.growth = { quotaBytes: 1_000, diskFull: false };
    const work = workOf(caller, () =>
      removal === 'DEL' ? caller.words('DEL', ...keys) : expiry.expireDue(caller.nowMs + 1_000, 100),
    );
    assert(work < 2 * STEP_WORK_MAX, `${work} units`);
    assert.deepEqual([...foundKeys(caller, 'w7'), ...foundKeys(caller, '*')], []);
    finish(caller);
    assert.equal(quota.usedBytes, emptyBytes);
  });
}

test('no key is evicted for the space that deleted documents take', () => {
  const caller = new Caller();
  const { quota, evictor, executor, state } = caller.store;
  caller.call(CREATE);
  executor.execute(INTERNAL.settings, ['set', 'maxmemory-policy', 'allkeys-random'], caller);
  for (let index = 0; index < 10; index += 1) caller.call(`HSET d${index} note ${wordsFrom(0, 200)}`);
  state.growth = { quotaBytes: Math.floor(0.7 * quota.usedBytes), diskFull: false };
  caller.call('DEL d0 d1 d2 d3 d4');
  assert(evictor.isDue);
  while (evictor.isDue) Array.from(evictor.evictInSteps(INTERNAL.evict, [], 0));
  assert.equal(caller.call('DBSIZE'), 5);
});

const LONG = `${wordsFrom(0, 300)}${','.repeat(200_000)}`;
const write = fc
  .tuple(
    fc.constantFrom('d1', 'd1', 'd2'),
    fc.constantFrom(
      'DEL K',
      'SET K string',
      'COPY source K REPLACE',
      'HSET K note w1,other',
      'HSET K unindexed 1',
      'HDEL K more',
      'EXPIRE K 100',
      "EVAL redis.call('DEL','K');string.rep('x',2^31) 0",
      "EVAL redis.call('EXPIRE','K',5);string.rep('x',2^31) 0",
    ),
  )
  .map(([key, line]) => line.replace('K', key));

/** Compares the index with the words in the documents. */
function assertExact(caller: Caller): void {
  const { indexes } = caller.store.keyspace;
  const index = new SearchIndex(indexes, indexes.all[0]!);
  const keys = ['d1', 'd2'].filter((key) => !(caller.call(`HLEN ${key}`) instanceof ErrorReply));
  const words = keys.map((key) =>
    ['note', 'more'].flatMap((field) =>
      ((caller.call(`HGET ${key} ${field}`) as string | null)?.match(/\w+/g) ?? []).map(
        (word) => field + word,
      ),
    ),
  );
  const present = keys.filter((key) => caller.call(`EXISTS ${key}`) === 1);
  assert.equal(index.postings.length, words.flat().length);
  assert.equal(index.statistics.words, words.flat().length);
  assert.equal(index.terms.length, new Set(words.flat()).size);
  assert.equal(index.rows.length, present.length);
  assert.equal(index.vectors.length, keys.filter((key) => caller.call(`HEXISTS ${key} v`) === 1).length);
  caller.nowMs += 100_000;
  const lasting = present.filter((key) => caller.call(`EXISTS ${key}`) === 1);
  assert.deepEqual(new Set(foundKeys(caller, '*')), new Set(lasting));
}

/** Returns the snapshot after the rounds and the last commands, once all steps are taken. */
function play(
  first: string,
  rounds: readonly { steps: number; write: string }[],
  last: readonly string[],
  restarts: boolean,
): Buffer {
  let caller = new Caller();
  for (const key of ['d1', 'd2', 'source'])
    caller.words('HSET', key, 'note', LONG, 'more', wordsFrom(250, 300), 'v', 'abcd');
  caller.call(first);
  for (const { steps, write: line } of rounds) {
    for (let step = 0; step < steps; step += 1) if (!takeBuildStep(caller)) takePurgeStep(caller);
    caller.call(line);
    while (caller.store.reclaimer.reclaim());
    if (restarts) caller = restored(snapshotOf(caller.store));
  }
  for (const line of last) caller.call(line);
  finish(caller);
  const bytes = snapshotOf(caller.store);
  assertExact(caller);
  return bytes;
}

const steps = fc.constantFrom(0, 1, 2, 5, 20);

test('writes, rollbacks and restarts between the steps leave an exact index, equal on all replicas', async () => {
  await fc.assert(
    fc.property(fc.array(fc.record({ steps, write }), { minLength: 4 }), (rounds) => {
      assert(play(CREATE, rounds, [], false).equals(play(CREATE, rounds, [], true)));
    }),
    { numRuns: THOROUGH ? 150 : 4 },
  );
});

test('fields that are added between the steps end up in an exact index, equal on all replicas', async () => {
  const first = 'FT.CREATE idx PREFIX 1 d SCHEMA note TEXT';
  const additions = ['more TEXT', 'v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2'].map(
    (field) => `FT.ALTER idx SCHEMA ADD ${field}`,
  );
  const round = fc.record({ steps, write: fc.oneof(write, write, fc.constantFrom(...additions)) });
  await fc.assert(
    fc.property(fc.array(round, { minLength: 6 }), (rounds) => {
      assert(play(first, rounds, additions, false).equals(play(first, rounds, additions, true)));
    }),
    { numRuns: THOROUGH ? 150 : 4 },
  );
});

test('while a field is added, searches wait only if they use it', () => {
  const caller = new Caller();
  caller.call('FT.CREATE idx SCHEMA g TAG t TEXT');
  for (let index = 0; index < 500; index += 1) caller.call(`HSET d${index} g x t tea n ${index} u milk`);
  caller.call('HSET wrong g x n many');
  assert.equal(caller.call('FT.ALTER idx SCHEMA ADD n NUMERIC u TEXT'), OK);
  assert.equal(foundKeys(caller, '@g:{x} @t:tea').length, 500);
  for (const request of ['-@n:[1,2]', 'milk', '* SORTBY n'])
    assert.equal(caller.call(`FT.SEARCH idx ${request}`), INDEX_IS_BUILDING);
  assert.match((caller.call('FT.ALTER idx SCHEMA ADD g TEXT') as ErrorReply).message, /^Duplicate field/);
  finish(caller);
  assert.deepEqual(foundKeys(caller, 'milk @n:[498 +inf]'), ['d498', 'd499']);
  assert.equal(foundKeys(caller, '@g:{x}').length, 500);
  caller.call('HSET wrong n 1000');
  assert.deepEqual(foundKeys(caller, '@g:{x} @n:[999 +inf]'), ['wrong']);
});
