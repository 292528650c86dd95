/** The changes that the steps of a shard make to its store. */
import { OwnedSlots } from '../../kv/sharding/owned-slots.ts';
import { refuseAtShard } from '../../kv/execution/request-slot.ts';
import type { Store } from '../../kv/store.ts';
import type { SharedState } from '../../replication/state.ts';

/** One step of the sweep visits at most this many keys, or names of this size, in a few milliseconds. */
export const SWEEP_KEYS_MAX = 1_024;
const SWEEP_NAME_BYTES_MAX = 1024 * 1024;

export function ownedSlotsOf({ ownership, handover }: SharedState): OwnedSlots | undefined {
  return ownership === null ? undefined : new OwnedSlots(ownership, handover?.phase === 'given');
}

/** Makes the store enforce an ownership, and ends the blocked commands that it would now refuse. */
export function enforceOwnership({ state, databases, work }: Store, shared: SharedState): void {
  const shard = ownedSlotsOf(shared);
  state.beforeShardChange?.();
  state.shard = shard;
  if (shard === undefined) return;
  work.charge(state.waits.size);
  for (const wait of state.waits.all()) {
    const refusal = refuseAtShard(shard, wait.code, wait.args);
    if (refusal !== undefined) state.waits.end(wait, refusal);
  }
  state.waits.offer(databases);
  state.waits.retryReads();
}

/** Empties the databases that stay on shard 0. */
export function clearOtherDatabases({ state, databases }: Store): void {
  state.beginChange();
  for (const { storage, writer } of databases.all)
    if (storage.index !== 0 && !storage.records.isEmpty) writer.clear();
  state.digest.mixInteger(state.revision);
}

/**
 * Deletes some keys of other shards, and returns the next cursor. Like `SCAN`, the sweep goes from the newest
 * key to the oldest, and its cursor is 0 at both ends. Keys that are created meanwhile are never foreign.
 */
export function sweepForeignKeys(
  { state, databases, work }: Store,
  cursor: number,
  keysMax = SWEEP_KEYS_MAX,
): number {
  const { storage, writer } = databases.open(0);
  const { records } = storage;
  const ids = records.byCreation.before(cursor === 0 ? Infinity : cursor, keysMax);
  let nameBytes = 0;
  state.beginChange();
  for (const [index, id] of ids.entries()) {
    const record = records.read(id);
    const { key, createSequence } = record;
    work.charge(1);
    if (state.shard?.isForeign(0, key) === true) {
      writer.remove(record, 'deleted');
      state.digest.mixInteger(createSequence);
    }
    nameBytes += key.length;
    if (index + 1 === keysMax || nameBytes >= SWEEP_NAME_BYTES_MAX) return createSequence;
  }
  return 0;
}
