import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../../../lib/testing/fast-check.ts';
import { KeyIndex } from './key-index.ts';
import { RecordHeap } from './record-heap.ts';

function add(heap: RecordHeap, index: KeyIndex, key: string): number {
  const id = heap.allocate(key, 0, 1, 1, 1, 0, 0);
  index.add(id, index.hash(key));
  return id;
}

test('KeyIndex finds what a map finds while it grows and shrinks, and its memory follows the keys', async () => {
  const change = fc.record({
    kind: fc.constantFrom('add', 'remove', 'exchange', 'tidy'),
    count: fc.integer({ min: 1, max: 4_000 }),
  });
  // A snapshot may announce far more keys than it has.
  const reserved = fc.constantFrom(0, 1_000, 200_000);
  await fc.assert(
    fc.property(
      reserved,
      fc.array(change, { maxLength: 12 }),
      fc.integer(),
      (keysReserved, changes, seed) => {
        const heap = new RecordHeap();
        const index = new KeyIndex(heap, seed);
        index.reserve(keysReserved);
        const expected = new Map<string, number>();
        let added = 0;
        for (const { kind, count } of [{ kind: 'exchange', count: 2 }, ...changes]) {
          const present = [...expected];
          for (let step = 0; step < (kind === 'tidy' ? 0 : count); step += 1) {
            if (kind !== 'remove') {
              const key = `key ${added}`;
              added += 1;
              present.push([key, add(heap, index, key)]);
              expected.set(...(present.at(-1) as [string, number]));
            }
            const [key, id] = present[step] ?? [];
            if (kind === 'add' || key === undefined || id === undefined) continue;
            index.remove(id, index.hash(key));
            heap.remove(id);
            expected.delete(key);
          }
          if (kind === 'tidy') index.tidy();
          for (let number = 0; number < added; number += 1) {
            assert.equal(index.find(`key ${number}`), expected.get(`key ${number}`) ?? -1);
          }
        }
        while (index.tidy());
        assert.ok(index.bytes <= 512 + expected.size * 22, `${index.bytes} bytes for ${expected.size} keys`);
      },
    ),
    { numRuns: 60 },
  );
});

test('a table that has just grown takes over all keys in steps, without further changes', () => {
  const heap = new RecordHeap();
  const index = new KeyIndex(heap, 7);
  const ids: number[] = [];
  const keys: string[] = [];
  for (let bytes = 0; keys.length < 20_000 || index.bytes === bytes;) {
    bytes = index.bytes;
    const key = `key ${keys.length}`;
    keys.push(key);
    ids.push(add(heap, index, key));
  }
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
