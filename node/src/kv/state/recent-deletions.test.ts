import assert from 'node:assert/strict';
import { test } from 'node:test';
import { restored, snapshotOf } from '../../storage/snapshot/format/testing/store-snapshots.ts';
import { commandByName } from '../execution/registry.ts';
import { Store } from '../store.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';
import { encodeTransaction } from '../wrappers/multi-exec.ts';

const CONTEXT = { nowMs: 1_000, random: 0 };

function run(store: Store, name: string, ...args: string[]): void {
  store.executor.execute((commandByName(name) ?? assert.fail(name)).code, args, CONTEXT);
}

function createAndDelete(store: Store, prefix: string, count: number): void {
  for (let first = 0; first < count; first += 1_000) {
    const keys = Array.from(
      { length: Math.min(1_000, count - first) },
      (_, index) => prefix + (first + index),
    );
    run(store, 'MSET', ...keys.flatMap((key) => [key, '1']));
    run(store, 'DEL', ...keys);
  }
}

/** Whether a transaction runs that has watched these absent keys at that revision. */
function runs(store: Store, keys: readonly string[], revision: number): boolean {
  const watches = keys.map((key) => ({ key, revision: 0 }));
  return store.executor.execute(INTERNAL.exec, encodeTransaction(watches, revision, []), CONTEXT) !== null;
}

test('within 250,000 deletions, only the watched key aborts a transaction; beyond them, it is aborted and counted', () => {
  const original = new Store();
  const jobs = Array.from({ length: 1_000 }, (_, index) => `job:${index}`);
  createAndDelete(original, 'job:', 999);
  const { revision } = original.state;
  createAndDelete(original, 'cache:', 250_000);
  for (const store of [original, restored(snapshotOf(original)).store]) {
    assert.ok(runs(store, jobs, revision));
    for (const key of ['cache:0', 'cache:123456', 'cache:249999'])
      assert.ok(!runs(store, [key], revision), key);
    assert.ok(runs(store, ['cache:249999'], store.state.revision));
    assert.equal(store.tallies.outdatedWatches, 0);
    createAndDelete(store, 'more:', 2_000);
    assert.ok(!runs(store, ['cache:0'], revision));
    assert.equal(store.tallies.outdatedWatches, 1);
    assert.ok(!runs(restored(snapshotOf(store)).store, ['cache:0'], revision));
  }
});

test('keys whose 32-bit hashes are equal do not abort each other', () => {
  const store = new Store();
  run(store, 'SET', 'costarring', '1');
  run(store, 'DEL', 'costarring');
  assert.deepEqual([runs(store, ['liquid'], 0), runs(store, ['costarring'], 0)], [true, false]);
});

test('a watch that outlasts the upgrade to version 7 misses no deletion on either side of it', () => {
  const store = new Store();
  store.state.agreedVersion = 6;
  createAndDelete(store, 'before:', 1);
  store.state.agreedVersion = 7;
  createAndDelete(store, 'after:', 1);
  assert.deepEqual(
    ['before:0', 'after:0', 'other'].map((key) => runs(store, [key], 0)),
    [false, false, true],
  );
});
