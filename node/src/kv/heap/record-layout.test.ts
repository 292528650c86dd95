import assert from 'node:assert/strict';
import { test } from 'node:test';
import { imageOf } from './key-record.ts';
import { RecordHeap } from './record-heap.ts';

function textOf(length: number): string {
  return Array.from({ length }, (_, index) => String.fromCharCode((index * 7 + length) % 256)).join('');
}

test('a short key and its value take 32 more bytes, and 12 more with an expiry time', () => {
  const heap = new RecordHeap();
  heap.allocate('key', 37, 1, 1, 1, 0, 1);
  assert.equal(heap.capacityBytes, 32 + 40);
  heap.allocate('key', 33, 1, 1, 1, 5, 2);
  assert.equal(heap.capacityBytes, 32 + 40 + 44 + 36);
});

test('a record keeps numbers of 48 bits and any expiry time when it moves', () => {
  const heap = new RecordHeap();
  const numbers = [0, 1, 2 ** 31, 2 ** 32 - 1, 2 ** 32, 2 ** 47 + 2 ** 31 + 5, 2 ** 48 - 1];
  for (const expiresAtMs of [0, 0.5, 1_800_000_000_001, 2 ** 63 - 1024]) {
    for (let first = 0; first < numbers.length; first += 1) {
      const [createRevision = 0, modifyRevision = 0, version = 0, createSequence = 0] = [
        ...numbers,
        ...numbers,
      ].slice(first);
      const head = { key: 'key', createRevision, modifyRevision, version, expiresAtMs, createSequence };
      const id = heap.allocate(
        'key',
        0,
        createRevision,
        modifyRevision,
        version,
        expiresAtMs,
        createSequence,
      );
      heap.setType(id, 'bloom');
      for (const value of [textOf(10), textOf(1_000), '']) {
        heap.setValue(id, value);
        assert.deepEqual(imageOf(heap.read(id)), { ...head, type: 'bloom', value });
      }
    }
  }
});

test('the version of a record counts past 31 and 32 bits', () => {
  const heap = new RecordHeap();
  for (const version of [2 ** 31 - 1, 2 ** 32 - 1, 2 ** 40 - 1]) {
    const id = heap.allocate('key', 0, 1, 1, version, 0, 1);
    heap.touch(id, 2 ** 33);
    assert.deepEqual([heap.versionOf(id), heap.modifyRevisionOf(id)], [version + 1, 2 ** 33]);
  }
});

test('records of all sizes around the limit of short ones gain and lose an expiry time', () => {
  const heap = new RecordHeap();
  const records = [0, 1, 430, 456, 457, 511, 512, 70_000].flatMap((keyBytes) =>
    Array.from({ length: 530 }, (_, valueBytes) => {
      if (keyBytes > 512 && valueBytes > 8) return [];
      const [key, value] = [textOf(keyBytes), textOf(valueBytes)];
      const id = heap.allocate(key, 0, 1, 1, 1, 0, 1);
      // This leaves room, so that some allocations are long although their content is short.
      heap.append(id, value);
      return { id, key, value };
    }).flat(),
  );
  const assertAll = (expiresAtMs: number, position: number): void => {
    for (const { id, key, value } of records) {
      assert.deepEqual(
        [heap.keyOf(id), heap.valueOf(id), heap.expiresAtMsOf(id), heap.duePositionOf(id)],
        [key, value, expiresAtMs, position],
      );
    }
  };
  assertAll(0, -1);
  for (const { id } of records) heap.setExpiresAtMs(id, 77);
  assertAll(77, -1);
  for (const { id } of records) heap.setDuePosition(id, 2 ** 28);
  assertAll(77, 2 ** 28);
  for (const { id } of records) heap.setExpiresAtMs(id, 0);
  assertAll(0, 2 ** 28);
  for (const { id } of records) heap.setDuePosition(id, -1);
  for (const { id } of records) heap.setExpiresAtMs(id, 0);
  heap.budgetBytes = 0;
  while (heap.tidy());
  assertAll(0, -1);
  for (const { id } of records) heap.setDuePosition(id, 3);
  assertAll(0, 3);
});

test('setting an expiry time does not move a long value', () => {
  const heap = new RecordHeap();
  const id = heap.allocate('key', 100_000, 1, 1, 1, 0, 1);
  const buffer = heap.locate(id);
  heap.setExpiresAtMs(id, 77);
  assert.equal(heap.locate(id), buffer);
});

test('keys give back the space of their expiry times', () => {
  const heap = new RecordHeap();
  const ids = Array.from({ length: 20_000 }, (_, index) => heap.allocate('key', 5, 1, 1, 1, 77, index));
  for (const id of ids) heap.setExpiresAtMs(id, 0);
  while (heap.tidy());
  assert.ok(heap.capacityBytes < 1.1 * 40 * ids.length, `${heap.capacityBytes} bytes`);
});
