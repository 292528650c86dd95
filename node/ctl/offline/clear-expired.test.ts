import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Caller } from '../../src/kv/testing/caller.ts';
import { SnapshotWriter } from '../../src/storage/snapshot/format/snapshot.ts';
import { restored } from '../../src/storage/snapshot/format/testing/store-snapshots.ts';
import { clearExpired, withoutKeys } from './clear-expired.ts';
import { withRevisions } from './new-revisions.ts';

test('the snapshot of a new cluster omits the expired keys of each database, and only those', () => {
  const caller = new Caller();
  for (const line of ['SET a 1 PX 5', 'SET b 1', 'SWAPDB 0 4', 'SET a 0', 'SET b 0 PX 5']) caller.call(line);
  const { store } = caller;
  store.state.timeMs += 10;
  const { omitted } = clearExpired(store);
  const content = withoutKeys(withRevisions(store.openView(), { certain: 2, next: 1_000 }), omitted);
  const applier = { applied: 1, epoch: { round: 1, replica: 1 }, batchNumber: 1, stampMs: caller.nowMs };
  const header = { cluster: '0'.repeat(32), applier, configurations: [], store: content.header };
  const writer = new SnapshotWriter(header, content);
  const chunks: Buffer[] = [];
  for (let chunk = writer.next(); chunk !== undefined; chunk = writer.next()) chunks.push(Buffer.from(chunk));

  const { databases } = restored(Buffer.concat(chunks)).store;
  const keysOf = (index: number) => {
    const keyspace = databases.keyspaceOf(index);
    return Array.from(keyspace.recordsFrom(''), (record) => [record.key, keyspace.revisionOf(record)]);
  };
  // The swap came after the last certain revision, so no client may know the revision of `b`.
  assert.deepEqual([keysOf(0), keysOf(4)], [[['a', 1_000]], [['b', 1_000]]]);
});
