import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DEFINITION_KINDS } from '../../../kv/state/definitions.ts';
import { StoreRestorer } from '../../../kv/store-restorer.ts';
import { Store } from '../../../kv/store.ts';
import * as fc from '../../../../lib/testing/fast-check.ts';
import { CHUNK_HEADER_BYTES, ChunkBuffer } from './chunk.ts';
import type { SnapshotHeader } from './header.ts';
import { KIND_DEFINITIONS, readDefinitions, TextsWriter } from './texts-sections.ts';

function restored(items: readonly (readonly string[])[]): Store {
  const store = new Store();
  const writer = new TextsWriter(KIND_DEFINITIONS, items);
  const buffer = new ChunkBuffer();
  for (let chunk = writer.next(buffer); chunk !== undefined; chunk = writer.next(buffer)) {
    readDefinitions(chunk.subarray(CHUNK_HEADER_BYTES), {} as SnapshotHeader, new StoreRestorer(store));
  }
  return store;
}

test('definitions come back from their chunks in their order, and count as many bytes', async () => {
  const change = fc.tuple(
    fc.constantFrom(...DEFINITION_KINDS),
    fc.constantFrom('', 'a', '\xff'),
    fc.option(fc.oneof(fc.string(), fc.constant('x'.repeat(50_000)))),
  );
  await fc.assert(
    fc.property(fc.array(change, { size: 'medium' }), (changes) => {
      const store = new Store();
      for (const [kind, name, text] of changes) {
        if (text === null) store.state.definitions.delete(kind, name);
        else store.state.definitions.set(kind, name, text);
      }
      const copy = restored(store.openView().definitions);
      assert.deepEqual(copy.state.definitions.image(), store.state.definitions.image());
      assert.equal(copy.quota.usedBytes, store.quota.usedBytes);
    }),
    { numRuns: 30 },
  );
});

test('a definition of an unknown kind is refused', () => {
  assert.throws(() => restored([['module', 'a', 'b']]), /unknown kind/);
});
