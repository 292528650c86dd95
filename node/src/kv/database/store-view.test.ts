import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../../../lib/testing/fast-check.ts';
import { START_MS, logArbitrary, queued } from '../testing/commands.arbitrary.ts';
import type { LogStep } from '../testing/commands.arbitrary.ts';
import { imageOf } from '../heap/key-record.ts';
import type { RecordImage } from '../heap/key-record.ts';
import { VIEWS_OPEN_MAX } from '../limits.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { Store } from '../store.ts';
import type { StoreView } from './store-view.ts';
import { PausedRead } from '../execution/paused-command.ts';

function perform(store: Store, step: LogStep): void {
  if (step.kind === 'expire') store.expiry.expireDue(step.stampMs, step.keysMax);
  else store.executor.execute(step.code, step.args, { nowMs: step.nowMs, random: 0.5 });
}

function set(store: Store, key: string, value: string): void {
  const { code, args } = queued(['SET', key, value]);
  store.executor.execute(code, args, { nowMs: START_MS, random: 0 });
}

function copyOf(store: Store): RecordImage[] {
  return [...store.keyspace.recordsFrom('')].map((record) => imageOf(record));
}

test('StoreView shows what the store held when it was opened, in key order, whatever changes meanwhile', async () => {
  const schedule = fc.array(fc.constantFrom('read first', 'read second', 'change', 'change'), {
    maxLength: 60,
  });
  await fc.assert(
    fc.property(logArbitrary, logArbitrary, logArbitrary, schedule, (before, between, during, turns) => {
      const store = new Store();
      for (const step of before) perform(store, step);
      const first = { expected: copyOf(store), view: store.openView(), images: [] as RecordImage[] };
      for (const step of between) perform(store, step);
      const second = { expected: copyOf(store), view: store.openView(), images: [] as RecordImage[] };
      const steps = during[Symbol.iterator]();
      for (const turn of turns) {
        if (turn === 'change') {
          const { value: step } = steps.next();
          if (step !== undefined) perform(store, step);
        } else {
          const reader = turn === 'read first' ? first : second;
          const image = reader.view.next();
          if (image !== undefined) reader.images.push(image);
        }
      }
      for (const step of steps) perform(store, step);
      for (const { view, images, expected } of [first, second]) {
        for (let image = view.next(); image !== undefined; image = view.next()) images.push(image);
        view.close();
        assert.deepEqual(images, expected);
        assert.equal(view.header.keys, expected.length);
      }
    }),
    { numRuns: 300 },
  );
});

test('StoreView.next() returns records that never change afterwards', () => {
  const store = new Store();
  set(store, 'a', 'old');
  const view = store.openView();
  const image = view.next();
  set(store, 'a', 'new');
  assert.equal(image?.value, 'old');
  view.close();
});

test('StoreView survives that every key is deleted', () => {
  const store = new Store();
  for (let index = 0; index < 1000; index += 1) set(store, `key:${index}`, 'x');
  const view = store.openView();
  const { code } = queued(['FLUSHALL']);
  store.executor.execute(code, [], { nowMs: START_MS, random: 0 });
  set(store, 'key:1', 'y');
  let count = 0;
  for (let image = view.next(); image !== undefined; image = view.next()) {
    assert.equal(image.value, 'x');
    count += 1;
  }
  view.close();
  assert.equal(count, 1000);
});

test('Store openView() refuses when views are not closed', () => {
  const store = new Store();
  const views: StoreView[] = [];
  for (let index = 0; index < VIEWS_OPEN_MAX; index += 1) views.push(store.openView());
  assert.throws(() => store.openView(), /views-are-closed/);
  for (const view of views) view.close();
  store.openView().close();
});

test('KEYS closes its reader, whether it is answered, refused or given up', () => {
  const store = new Store();
  for (let index = 0; index < 9_000; index += 1) set(store, `key:${index}`, 'x');
  const open = new Set<object>();
  const openKeys = store.keyspace.openKeys.bind(store.keyspace);
  store.keyspace.openKeys = (key) => {
    const reader = openKeys(key);
    open.add(reader);
    const close = (): void => {
      open.delete(reader);
      reader.close();
    };
    return { next: () => reader.next(), close };
  };
  const { code } = queued(['KEYS', '*']);
  const context = { nowMs: START_MS, random: 0 };
  assert.ok(Array.isArray(store.executor.execute(code, ['*'], context)));
  assert.ok(store.executor.execute(code, ['x'.repeat(70_000)], context) instanceof ErrorReply);
  const givenUp = store.executor.begin(code, ['*'], context);
  assert.ok(givenUp instanceof PausedRead && open.size > 0);
  givenUp.close();
  assert.equal(open.size, 0);
});

test('keys that are created and deleted while a view is open take no memory', () => {
  const store = new Store();
  set(store, 'old', 'v');
  const view = store.openView();
  const { code, args } = queued(['DEL', 'job']);
  for (let count = 0; count < 2_000; count += 1) {
    set(store, 'job', 'x'.repeat(50_000));
    store.executor.execute(code, args, { nowMs: START_MS, random: 0 });
    store.reclaimer.reclaim();
  }
  const { capacityBytes } = store.storage.records.heap;
  assert.ok(capacityBytes < 20_000_000, `${capacityBytes} bytes`);
  assert.deepEqual([view.next()?.key, view.next()], ['old', undefined]);
});
