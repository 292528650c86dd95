import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../../lib/testing/fast-check.ts';
import { START_MS, logArbitrary, queued } from './testing/commands.arbitrary.ts';
import type { LogStep } from './testing/commands.arbitrary.ts';
import { commandByCode } from './execution/registry.ts';
import { INTERNAL } from './wrappers/internal-codes.ts';
import type { RecordImage } from './heap/key-record.ts';
import { NaiveStore } from './testing/naive-store.ts';
import { OK } from '../../lib/redis/reply.ts';
import type { Reply } from '../../lib/redis/reply.ts';
import { StoreRestorer } from './store-restorer.ts';
import { Store } from './store.ts';
import { decodeTransaction, encodeTransaction } from './wrappers/multi-exec.ts';

const CONTEXT = { nowMs: START_MS, random: 0.5 };

function run(store: Store, ...words: string[]): Reply {
  const { code, args } = queued(words);
  return store.executor.execute(code, args, CONTEXT);
}

function perform(store: Store, step: LogStep): Reply {
  store.state.timeMs = step.kind === 'expire' ? step.stampMs : step.nowMs;
  if (step.kind === 'expire') return store.expiry.expireDue(step.stampMs, step.keysMax);
  return store.executor.execute(step.code, step.args, { nowMs: step.nowMs, random: 0.5 });
}

function contents(store: Store): RecordImage[] {
  const view = store.openView();
  const images: RecordImage[] = [];
  for (let image = view.next(); image !== undefined; image = view.next()) images.push(image);
  view.close();
  return images;
}

test('Store gives each changing command one revision, and none to what changes nothing', () => {
  const store = new Store();
  run(store, 'SET', 'a', '1');
  assert.equal(store.state.revision, 1);
  run(store, 'MSET', 'a', '2', 'b', '3', 'c', '4');
  assert.equal(store.state.revision, 2);
  run(store, 'DEL', 'nothing');
  run(store, 'GET', 'a');
  run(store, 'PERSIST', 'a');
  run(store, 'INCRBY', 'a', 'text');
  run(store, 'GETEX', 'a');
  assert.equal(store.state.revision, 2);
  run(store, 'FLUSHALL');
  run(store, 'FLUSHALL');
  assert.equal(store.state.revision, 3);
});

test('Store gives a transaction as a whole one revision', () => {
  const store = new Store();
  const commands = [queued(['SET', 'a', '1']), queued(['INCR', 'a']), queued(['SET', 'b', '1'])];
  store.executor.execute(INTERNAL.exec, encodeTransaction([], 0, commands), CONTEXT);
  assert.equal(store.state.revision, 1);
  assert.deepEqual(
    contents(store).map(({ key, createRevision, modifyRevision, version }) => [
      key,
      createRevision,
      modifyRevision,
      version,
    ]),
    [
      ['a', 1, 1, 2],
      ['b', 1, 1, 1],
    ],
  );
});

test('Store expireDue() deletes by expiry time, then key, each with its own revision', () => {
  const store = new Store();
  run(store, 'SET', 'late', '1', 'PX', '20');
  run(store, 'SET', 'b', '1', 'PX', '10');
  run(store, 'SET', 'a', '1', 'PX', '10');
  run(store, 'SET', 'stays', '1');
  assert.equal(store.expiry.earliestExpiryMs(), START_MS + 10);
  assert.equal(store.expiry.expireDue(START_MS + 9, 10), 0);
  assert.equal(store.expiry.expireDue(START_MS + 100, 1), 1);
  assert.equal(run(store, 'EXISTS', 'a'), 0);
  assert.equal(run(store, 'EXISTS', 'b'), 1);
  assert.equal(store.expiry.expireDue(START_MS + 100, 10), 2);
  assert.equal(store.state.revision, 7);
  assert.equal(store.keyspace.size, 1);
  assert.equal(store.expiry.earliestExpiryMs(), undefined);
});

test('a read finds a key until the log reaches its expiry time, with a TTL of 0 if the clock is ahead', () => {
  const store = new Store();
  run(store, 'SET', 'a', '1', 'PX', '10');
  store.state.timeMs = START_MS + 9;
  const later = { nowMs: START_MS + 1000, random: 0 };
  assert.equal(store.executor.execute(queued(['GET', 'a']).code, ['a'], later), '1');
  assert.equal(store.executor.execute(queued(['PTTL', 'a']).code, ['a'], later), 0);
  store.state.timeMs = START_MS + 10;
  assert.equal(store.executor.execute(queued(['GET', 'a']).code, ['a'], later), null);
  assert.equal(store.executor.execute(queued(['PTTL', 'a']).code, ['a'], later), -2);
});

/** Commands whose replies depend on a key's position among all records, including expired ones. */
const PLACES: ReadonlySet<string> = new Set(['SCAN', 'RANDOMKEY']);

function tellsPlaces(step: LogStep): boolean {
  if (step.kind === 'expire') return true;
  if (step.code !== INTERNAL.exec) return PLACES.has(step.name);
  return [...decodeTransaction(step.args).commands].some(({ code }) =>
    PLACES.has(commandByCode(code)?.name ?? ''),
  );
}

test('a key whose expiry time the log has come to is absent for every command, as if it were deleted', async () => {
  await fc.assert(
    fc.property(logArbitrary, (log) => {
      const store = new Store();
      const swept = new Store();
      for (const step of log) {
        if (tellsPlaces(step)) continue;
        swept.state.timeMs = step.kind === 'expire' ? step.stampMs : step.nowMs;
        swept.expiry.expireDue(swept.state.timeMs, Number.POSITIVE_INFINITY);
        assert.deepEqual(perform(store, step), perform(swept, step), JSON.stringify(step));
      }
    }),
    { numRuns: 300 },
  );
});

test('keys that expire together are all absent at once, however many remain to be deleted', () => {
  const store = new Store();
  const heard: string[] = [];
  for (let index = 0; index < 500; index += 1) run(store, 'SET', `lock/${index}`, 'mine', 'PX', '10');
  run(store, 'SET', 'stays', '1');
  store.state.timeMs = START_MS + 10;
  store.expiry.expireDue(store.state.timeMs, 100);
  assert.equal(store.keyspace.size, 401);
  store.changes.setListener({
    forgottenThrough: 0,
    beforeFlush: () => undefined,
    put: ({ key, previous, revision: at }) =>
      heard.push(`put ${key} at ${at} over ${previous as string | undefined}`),
    removed: (key, _previous, at, reason) => heard.push(`${reason} ${key} at ${at}`),
    cleared: () => heard.push('cleared'),
    swapped: () => heard.push('swapped'),
    skipped: () => heard.push('skipped'),
    revisionBytesMax: Infinity,
  });
  const { revision } = store.state;
  assert.equal(run(store, 'DEL', 'lock/499'), 0);
  assert.equal(run(store, 'SET', 'lock/499', 'yours', 'NX'), OK);
  assert.equal(run(store, 'INCR', 'lock/498'), 1);
  const at = [revision + 1, revision + 2];
  assert.deepEqual(heard, [
    `expired lock/499 at ${at[0]}`,
    `put lock/499 at ${at[0]} over undefined`,
    `expired lock/498 at ${at[1]}`,
    `put lock/498 at ${at[1]} over undefined`,
  ]);
  assert.deepEqual(run(store, 'KEYS', '*'), ['lock/498', 'lock/499', 'stays']);
  assert.deepEqual(run(store, 'SCAN', '0', 'COUNT', '1000'), ['0', ['lock/498', 'lock/499', 'stays']]);
  for (let index = 0; index < 10; index += 1) {
    const context = { nowMs: START_MS, random: index / 10 };
    const key = store.executor.execute(queued(['RANDOMKEY']).code, [], context);
    assert.ok(['lock/498', 'lock/499', 'stays'].includes(key as string));
  }
  const [entries] = store.executor.execute(INTERNAL.list, ['', '', '10', 'keys'], CONTEXT) as [[string][]];
  assert.deepEqual(
    entries.map(([key]) => key),
    ['lock/498', 'lock/499', 'stays'],
  );
});

test('a key that was created and has expired since WATCH fails the transaction, deleted or not', () => {
  for (const isDeleted of [false, true]) {
    const store = new Store();
    run(store, 'SET', 'other', '1');
    const watches = [{ key: 'lock', revision: 0 }];
    const args = encodeTransaction(watches, store.state.revision, [queued(['SET', 'done', '1'])]);
    run(store, 'SET', 'lock', 'mine', 'PX', '10');
    store.state.timeMs = START_MS + 10;
    if (isDeleted) store.expiry.expireDue(store.state.timeMs, 1);
    assert.equal(store.executor.execute(INTERNAL.exec, args, CONTEXT), null);
  }
});

test('below version 3 a key is there until it is deleted, as in an older release', () => {
  const store = new Store();
  store.state.agreedVersion = 2;
  run(store, 'SET', 'lock', 'mine', 'PX', '10');
  store.state.timeMs = START_MS + 10;
  assert.equal(run(store, 'SET', 'lock', 'yours', 'NX'), null);
  store.expiry.expireDue(store.state.timeMs, 1);
  assert.equal(run(store, 'SET', 'lock', 'yours', 'NX'), OK);
});

test('Store counts bytes back to zero when everything is gone', () => {
  const store = new Store();
  run(store, 'SET', 'a', 'value');
  run(store, 'APPEND', 'a', ' and more');
  run(store, 'SET', 'b', 'x', 'PX', '5');
  assert.ok(store.quota.usedBytes > 0);
  run(store, 'GETDEL', 'a');
  store.expiry.expireDue(START_MS + 5, 10);
  assert.equal(store.quota.usedBytes, 0);
});

test('Store behaves like a naive model: replies, revisions, expiry times, contents', async () => {
  await fc.assert(
    fc.property(logArbitrary, (log) => {
      const store = new Store();
      const naive = new NaiveStore();
      for (const step of log) {
        const reply = perform(store, step);
        const expected = naive.perform(step);
        if (expected !== undefined) assert.deepEqual(reply, expected.reply, JSON.stringify(step));
        assert.equal(store.state.revision, naive.revision, JSON.stringify(step));
        assert.equal(store.keyspace.size, naive.records.size);
        assert.equal(store.expiry.earliestExpiryMs(), naive.earliestExpiryMs());
      }
      const sequences = new Map(
        [...store.keyspace.recordsFrom('')].map((record) => [record.key, record.createSequence]),
      );
      const expected = naive
        .contents()
        .map((record) => ({ ...record, type: 'string', createSequence: sequences.get(record.key) }));
      assert.deepEqual(contents(store), expected);
    }),
    { numRuns: 300 },
  );
});

test('two Stores that apply the same log have the same digest, and one reply less makes another', async () => {
  await fc.assert(
    fc.property(logArbitrary, (log) => {
      const left = new Store();
      const right = new Store();
      for (const [slot, step] of log.entries()) {
        perform(left, step);
        perform(right, step);
        left.executor.beginBatch(slot, 7);
        right.executor.beginBatch(slot, 7);
        assert.equal(left.state.digest.text, right.state.digest.text);
      }
      const before = left.state.digest.text;
      run(left, 'SET', 'a', '1');
      assert.notEqual(left.state.digest.text, before);
    }),
    { numRuns: 100 },
  );
});

test('a Store restored from a view continues exactly as the original', async () => {
  await fc.assert(
    fc.property(logArbitrary, logArbitrary, (before, after) => {
      const original = new Store();
      for (const step of before) perform(original, step);
      const view = original.openView();
      const restored = new Store();
      const restorer = new StoreRestorer(restored);
      restorer.begin(view.header);
      for (const image of contents(original)) restorer.restoreRecord(image);
      restorer.finish(view.header.keys);
      view.close();
      assert.equal(restored.state.digest.text, original.state.digest.text);
      assert.equal(restored.quota.usedBytes, original.quota.usedBytes);
      for (const step of after) {
        assert.deepEqual(perform(restored, step), perform(original, step));
        assert.equal(restored.state.digest.text, original.state.digest.text);
      }
      assert.deepEqual(contents(restored), contents(original));
    }),
    { numRuns: 100 },
  );
});

test('reads do not change the digest', () => {
  const store = new Store();
  run(store, 'SET', 'a', '1');
  const before = store.state.digest.text;
  run(store, 'GET', 'a');
  run(store, 'SCAN', '0');
  assert.equal(store.state.digest.text, before);
});

test('prefetching present, deleted and unknown keys changes no value while the index grows', () => {
  const store = new Store();
  const keys = Array.from({ length: 300 }, (_, index) => `key ${index}`);
  for (const [index, key] of keys.entries()) {
    store.keyspace.put(key, key, 0);
    const record = store.keyspace.find(key);
    if (index % 3 === 0 && record !== undefined) store.keyspace.remove(record);
    store.storage.records.prefetch(keys);
    assert.equal(store.keyspace.getString(key), index % 3 === 0 ? null : key);
  }
});

test('Store answers alike whether or not it tidies up after mass deletes, and a view keeps its keys', () => {
  const [tidy, untidy] = [new Store(), new Store()];
  const keys = Array.from({ length: 20_000 }, (_, index) => `key:${Math.imul(index, 0x9e3779b1) >>> 0}`);
  const both = (...words: string[]) => assert.deepEqual(run(tidy, ...words), run(untidy, ...words));
  for (const kept of [2, 10]) {
    for (const key of keys) both('SET', key, `value of ${key}`);
    for (const [index, key] of keys.entries()) {
      if (index % kept !== 0) both('DEL', key);
      if (index % 100 === 0) tidy.reclaimer.reclaim();
      if (index % 1_000 === 0) both('SCAN', String(index), 'COUNT', '200');
    }
    const expected = contents(untidy);
    const view = tidy.openView();
    for (const key of keys.slice(0, 10_000)) both('DEL', key);
    for (const image of expected) {
      tidy.reclaimer.reclaim();
      assert.deepEqual(view.next(), image);
    }
    view.close();
    while (tidy.reclaimer.reclaim());
    both('RANDOMKEY');
    assert.deepEqual(contents(tidy), contents(untidy));
    assert.deepEqual(
      [tidy.quota.usedBytes, tidy.work.counted],
      [untidy.quota.usedBytes, untidy.work.counted],
    );
  }
});
