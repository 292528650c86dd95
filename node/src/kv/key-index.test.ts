import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KeyIndex } from './key-index.ts';
import { RecordHeap } from './record-heap.ts';

test('a table that has just grown takes over all keys in steps, without further changes', () => {
  const heap = new RecordHeap();
  const index = new KeyIndex(heap, 7);
  // One more than fills three quarters of a table.
  const keys = Array.from({ length: 24_577 }, (_, number) => `key ${number}`);
  const ids = keys.map((key) => {
    const id = heap.allocate(key, 0, index.hash(key), 1, 1, 1, 0, 0);
    index.add(id, index.hash(key));
    return id;
  });
  let steps = 0;
  for (let isMore = true; isMore; steps += 1) {
    isMore = index.tidy();
    assert.deepEqual(
      keys.map((key) => index.find(key)),
      ids,
    );
  }
  assert.equal(steps, 8);
});
