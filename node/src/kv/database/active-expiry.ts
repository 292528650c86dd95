/**
 * Deletes expired keys and hash fields when an entry of the log asks for it. Until then they are merely
 * absent, and a command that creates such a key again deletes the old record itself.
 */
import assert from 'node:assert/strict';
import { openHash } from '../collections/hash.ts';
import { keyHash } from '../heap/key-hash.ts';
import type { Keyspace } from '../keyspace/keyspace.ts';
import type { RecordWriter } from './record-writer.ts';
import type { SharedParts } from './shared-parts.ts';
import type { DatabaseStorage } from './storage.ts';

/** Deleting a field of a large hash, with its deadline, takes as long as deleting this many keys. */
const KEYS_PER_FIELD = 3;

export class ActiveExpiry {
  readonly #shared: SharedParts;
  readonly #storage: DatabaseStorage;
  readonly #writer: RecordWriter;
  readonly #keyspace: Keyspace;

  constructor(shared: SharedParts, storage: DatabaseStorage, writer: RecordWriter, keyspace: Keyspace) {
    this.#shared = shared;
    this.#storage = storage;
    this.#writer = writer;
    this.#keyspace = keyspace;
  }

  /** Returns undefined if no key or field has a deadline. */
  earliestDeadlineMs(): number | undefined {
    return this.#storage.records.firstDueMs;
  }

  /**
   * Deletes the keys and hash fields whose deadline is at or before the stamp, ordered by deadline and key,
   * up to the equivalent of `keysMax` keys. Each key takes a revision, and so do the fields of one hash
   * together. Returns the number of keys and fields that were deleted.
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
    while (left > 0) {
      const { records } = this.#storage;
      const dueMs = records.firstDueMs;
      if (dueMs === undefined || dueMs > stampMs) break;
      const record = records.read(records.firstDue as number);
      state.beginChange();
      work.charge(1);
      if (this.#keyspace.isExpired(record, stampMs)) {
        this.#writer.remove(record, 'expired');
        count += 1;
        left -= 1;
      } else {
        const fields = this.#removeExpiredFields(record.key, stampMs, Math.ceil(left / KEYS_PER_FIELD));
        count += fields;
        left -= fields * KEYS_PER_FIELD;
      }
      state.digest.mix(keyHash(record.key));
      state.digest.mix(state.revision);
      yield;
    }
    state.waits.offer(this.#keyspace);
    return count;
  }

  #removeExpiredFields(key: string, atMs: number, fieldsMax: number): number {
    const hash = openHash(this.#keyspace, key, atMs);
    const count = hash.removeExpired(fieldsMax);
    assert(count > 0, 'due-is-done: what is due can be deleted');
    this.#shared.work.charge(count);
    hash.save();
    return count;
  }
}
