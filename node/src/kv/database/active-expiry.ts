/**
 * Deletes expired keys and hash fields when an entry of the log asks for it. Until then they are merely
 * absent, and a command that creates such a key again deletes the old record itself.
 */
import assert from 'node:assert/strict';
import { openHash } from '../collections/hash.ts';
import type { Keyspace } from '../keyspace/keyspace.ts';
import type { Databases, NumberedDatabase } from './databases.ts';
import type { SharedParts } from './shared-parts.ts';

/** Deleting a field of a large hash, with its expiry time, takes as long as deleting this many keys. */
const KEYS_PER_FIELD = 3;
/** An expired field of an indexed hash may have many postings, so a batch also ends after this many. */
const INDEX_ENTRIES_MAX = 8192;

export class ActiveExpiry {
  readonly #shared: SharedParts;
  readonly #databases: Databases;

  constructor(shared: SharedParts, databases: Databases) {
    this.#shared = shared;
    this.#databases = databases;
  }

  /** Returns undefined if no key or field has an expiry time. */
  earliestExpiryMs(): number | undefined {
    return this.#firstDue()?.storage.records.firstDueMs;
  }

  /** Returns the database with the earliest expiry time, and among equals the one with the lowest number. */
  #firstDue(): NumberedDatabase | undefined {
    let first: NumberedDatabase | undefined;
    let firstMs = Number.POSITIVE_INFINITY;
    for (const database of this.#databases.all) {
      const dueMs = database.storage.records.firstDueMs;
      if (dueMs === undefined || dueMs >= firstMs) continue;
      first = database;
      firstMs = dueMs;
    }
    return first;
  }

  /**
   * Deletes the keys and hash fields whose expiry time is at or before the stamp, ordered by expiry time,
   * database and key, up to the equivalent of `keysMax` keys. Each key takes a revision, and so do the fields
   * of one hash together. Returns the number of keys and fields that were deleted.
   */
  expireDue(stampMs: number, keysMax: number): number {
    const steps = this.expireInSteps(stampMs, keysMax);
    let step = steps.next();
    while (step.done !== true) step = steps.next();
    return step.value;
  }

  /** Like `expireDue`, with one key in each step. Reads may run in between, once the effects are released. */
  *expireInSteps(stampMs: number, keysMax: number): Generator<undefined, number> {
    const { state, work } = this.#shared;
    let count = 0;
    let left = keysMax;
    let indexEntries = 0;
    while (left > 0 && indexEntries < INDEX_ENTRIES_MAX) {
      const database = this.#firstDue();
      if (database === undefined) break;
      const { storage, writer, keyspace } = database;
      const { records } = storage;
      if ((records.firstDueMs as number) > stampMs) break;
      const record = records.read(records.firstDue as number);
      state.beginChange();
      // For search indexes, all these keys count as one deletion.
      state.changedIndexEntries = indexEntries;
      work.charge(1);
      if (keyspace.isExpired(record, stampMs)) {
        writer.remove(record, 'expired');
        count += 1;
        left -= 1;
      } else {
        const fields = this.#removeExpiredFields(
          keyspace,
          record.key,
          stampMs,
          Math.ceil(left / KEYS_PER_FIELD),
        );
        count += fields;
        left -= fields * KEYS_PER_FIELD;
      }
      indexEntries = state.changedIndexEntries;
      state.digest.mix(storage.hashOf(record.key));
      state.digest.mix(state.revision);
      yield;
    }
    state.waits.offer(this.#databases);
    return count;
  }

  #removeExpiredFields(keyspace: Keyspace, key: string, atMs: number, fieldsMax: number): number {
    const hash = openHash(keyspace, key, atMs);
    const count = hash.removeExpired(fieldsMax);
    assert(count > 0, 'due-is-done: what is due can be deleted');
    this.#shared.work.charge(count);
    hash.save();
    return count;
  }
}
