import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Caller } from '../../src/kv/testing/caller.ts';
import { SnapshotWriter } from '../../src/storage/snapshot/format/snapshot.ts';
import { restored } from '../../src/storage/snapshot/format/testing/store-snapshots.ts';
import { clearExpired, withoutKeys } from './clear-expired.ts';
import { withRevisions } from './new-revisions.ts';
import type { Store } from '../../src/kv/store.ts';
import { INTERNAL } from '../../src/kv/wrappers/internal-codes.ts';
import { searchStatus } from '../../src/replica/status/search-status.ts';

/** Returns the store of a new cluster that is created 10 ms after the last command. */
function recovered(caller: Caller): Store {
  const { store } = caller;
  store.state.timeMs += 10;
  const { omitted } = clearExpired(store);
  const content = withoutKeys(withRevisions(store.openView(), { certain: 2, next: 1_000 }), omitted);
  const applier = { applied: 1, epoch: { round: 1, replica: 1 }, batchNumber: 1, stampMs: caller.nowMs };
  const header = { cluster: '0'.repeat(32), applier, configurations: [], store: content.header };
  const writer = new SnapshotWriter(header, content);
  const chunks: Buffer[] = [];
  for (let chunk = writer.next(); chunk !== undefined; chunk = writer.next()) chunks.push(Buffer.from(chunk));
  return restored(Buffer.concat(chunks)).store;
}

test('the snapshot of a new cluster omits the expired keys of each database, and only those', () => {
  const caller = new Caller();
  for (const line of ['SET a 1 PX 5', 'SET b 1', 'SWAPDB 0 4', 'SET a 0', 'SET b 0 PX 5']) caller.call(line);
  const { databases } = recovered(caller);
  const keysOf = (index: number) => {
    const keyspace = databases.keyspaceOf(index);
    return Array.from(keyspace.recordsFrom(''), (record) => [record.key, keyspace.revisionOf(record)]);
  };
  // The swap came after the last certain revision, so no client may know the revision of `b`.
  assert.deepEqual([keysOf(0), keysOf(4)], [[['a', 1_000]], [['b', 1_000]]]);
});

test('an index that covers an omitted key is built again without it, and other indexes are kept', () => {
  const caller = new Caller();
  for (const prefix of ['a', 'b']) caller.call(`FT.CREATE ${prefix} PREFIX 1 ${prefix} SCHEMA colour TAG`);
  for (const key of ['a1', 'a2', 'a3', 'a4', 'b1']) caller.call(`HSET ${key} colour red`);
  for (const line of ['PEXPIRE a1 5', 'HSET a3 size 1']) caller.call(line);
  for (const key of ['a2', 'a3']) caller.call(`HPEXPIRE ${key} 5 FIELDS 1 colour`);

  const store = recovered(caller);
  const indexes = () => searchStatus(store).map(({ state, documents }) => `${state} ${documents}`);
  assert.deepEqual(indexes(), ['building 0', 'ready 1']);
  store.executor.execute(INTERNAL.buildIndex, [], { nowMs: caller.nowMs + 10, random: 0 });
  assert.deepEqual(indexes(), ['ready 2', 'ready 1']);
  const search = "return redis.call('FT.SEARCH', 'a', '@colour:{red}', 'NOCONTENT')";
  assert.deepEqual(new Caller(store).words('EVAL', search, '0'), [1, 'a4']);
});
