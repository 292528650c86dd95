import assert from 'node:assert/strict';
import { test } from 'node:test';
import { INTERNAL } from '../../src/kv/wrappers/internal-codes.ts';
import { Store } from '../../src/kv/store.ts';
import { withRevisions } from './new-revisions.ts';

const CONTEXT = { nowMs: 1, random: 0 };

test('withRevisions() gives a new revision to what was changed above the certain one, and to nothing else', () => {
  const store = new Store();
  const put = (key: string, value: string) =>
    store.executor.execute(INTERNAL.put, [key, value, '', '', ''], CONTEXT);
  put('certain', 'a');
  put('changed', 'a');
  put('changed', 'guess');
  put('created', 'guess');
  const content = withRevisions(store.openView(), { certain: 2, next: 1_000 });
  assert.equal(content.header.revision, 1_000);
  const found = [];
  for (let image = content.next(); image !== undefined; image = content.next())
    found.push([image.key, image.createRevision, image.modifyRevision, image.version]);
  assert.deepEqual(found, [
    ['certain', 1, 1, 1],
    ['changed', 2, 1_000, 2],
    ['created', 1_000, 1_000, 1],
  ]);
});
