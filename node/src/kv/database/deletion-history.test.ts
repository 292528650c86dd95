import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../../../lib/testing/fast-check.ts';
import { DeletionHistory } from './deletion-history.ts';

const someHash = fc.oneof(
  fc.integer(),
  fc.integer({ min: 0, max: 3 }).map((high) => (high << 16) | 7),
);

test('DeletionHistory never misses a deletion, and is exact for a key alone in its bucket', async () => {
  await fc.assert(
    fc.property(fc.array(someHash, { maxLength: 40 }), someHash, (deleted, asked) => {
      const deletions = new DeletionHistory();
      const restored = new DeletionHistory();
      for (const [index, hash] of deleted.entries()) deletions.add(hash, index + 1);
      const { hashes, newest, others } = deletions.image();
      for (const [bucket, revision] of newest.entries()) {
        if (revision === 0) continue;
        restored.restore(hashes[bucket] as number, revision, others[bucket] as number);
      }
      const alone = deleted.every((hash) => hash === asked || (hash & 0xffff) !== (asked & 0xffff));
      for (let revision = 0; revision <= deleted.length; revision += 1) {
        const wasDeleted = deleted.lastIndexOf(asked) >= revision;
        const answer = deletions.mayFollow(asked, revision);
        if (wasDeleted || alone) assert.equal(answer, wasDeleted);
        assert.equal(restored.mayFollow(asked, revision), answer);
      }
    }),
  );
});
