import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../../../lib/testing/fast-check.ts';
import { ExpiryHeap } from './expiry-heap.ts';
import { RecordHeap } from './record-heap.ts';

test('ExpiryHeap has the record due first on top, whatever is placed, moved and removed', async () => {
  const change = fc.tuple(fc.integer({ min: 0, max: 30 }), fc.integer({ min: 0, max: 12 }));
  await fc.assert(
    fc.property(fc.array(change, { maxLength: 200 }), (changes) => {
      const heap = new RecordHeap();
      const due = new ExpiryHeap(heap);
      const ids = Array.from({ length: 31 }, (_, index) => heap.allocate(`k${index}`, 0, 1, 1, 1, 0, index));
      for (const [index, expiry] of changes) {
        const id = ids[index] as number;
        heap.setExpiresAtMs(id, expiry);
        if (expiry === 0) due.remove(id);
        else due.place(id);
        const placed = ids.map((each) => heap.read(each)).filter(({ expiresAtMs }) => expiresAtMs !== 0);
        placed.sort((left, right) => left.expiresAtMs - right.expiresAtMs || (left.key < right.key ? -1 : 1));
        assert.equal(due.first, placed[0]?.id);
        assert.equal(due.firstDueMs, placed[0]?.expiresAtMs);
        assert.equal(due.size, placed.length);
      }
    }),
  );
});
