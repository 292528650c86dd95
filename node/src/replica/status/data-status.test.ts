import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { Store } from '../../kv/store.ts';
import { dataStatus, keyCounts } from './data-status.ts';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

for (const [how, drop] of [
  ['released for a snapshot', (store: Store) => store.release()],
  ['flushed', (store: Store) => store.keyspace.clear()],
] as const) {
  test(`a cached status does not keep data in memory that has been ${how}`, async () => {
    const store = new Store();
    store.keyspace.put('key', 'value', 5000);
    const status = { ...keyCounts(store), data: dataStatus(store) };
    const heap = new WeakRef(store.storage.records.heap);
    drop(store);
    // A weak reference keeps its target until the current task has ended.
    await setImmediate();
    collectGarbage();
    assert.ok(heap.deref() === undefined, 'the old records are still reachable');
    assert.equal(status.databases[0]?.meanExpiryMs, 5000);
    assert.equal(store.databases.size, 0);
  });
}
