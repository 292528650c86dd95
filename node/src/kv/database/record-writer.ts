/**
 * Changes the records of a database. Every change passes through here, so that it takes a revision, leaves
 * copies for open views and for a rollback, and is reported to watchers, subscribers and blocked clients.
 */
import { SINCE } from '../../paxos/cluster-version.ts';
import { hashDeadlines } from '../collections/named/hash-deadlines.ts';
import { keyHash } from '../heap/key-hash.ts';
import { isPast, type KeyRecord } from '../heap/key-record.ts';
import type { ValueType } from '../heap/value-type.ts';
import { COPIED_BYTES } from '../limits.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { WorkMeter } from '../work/work-meter.ts';
import type { AtomicUnits } from './rollback/atomic-units.ts';
import type { ChangeFeed } from './changes/change-feed.ts';
import type { Effects } from './changes/effects.ts';
import { isAbsent } from './record-expiry.ts';
import type { SharedParts } from './shared-parts.ts';
import type { DatabaseStorage } from './storage.ts';
import type { StoreView } from './store-view.ts';
import type { RecordChange } from './rollback/undo-journal.ts';

/** `detached` means that the elements of the collection are gone already, or belong to another key now. */
type Removal = 'deleted' | 'expired' | 'detached';

export class RecordWriter {
  readonly #state: ClusterState;
  readonly #work: WorkMeter;
  readonly #effects: Effects;
  readonly #changes: ChangeFeed;
  readonly #storage: DatabaseStorage;
  readonly #units: AtomicUnits;

  constructor({ state, work, effects, changes }: SharedParts, storage: DatabaseStorage, units: AtomicUnits) {
    this.#state = state;
    this.#work = work;
    this.#effects = effects;
    this.#changes = changes;
    this.#storage = storage;
    this.#units = units;
  }

  /** Creates a key, or overwrites one of any type. */
  put(key: string, type: ValueType, value: string, expiresAtMs: number): void {
    const state = this.#state;
    const { records } = this.#storage;
    if (type !== 'string') state.waits.noteChange(key);
    const present = records.get(key);
    if (present !== undefined && isAbsent(records, present, state.expiryCutoffMs)) {
      this.remove(present, 'expired');
    } else if (present !== undefined) {
      this.#work.charge(present.valueBytes / COPIED_BYTES);
      this.#storage.releaseElements(present);
      this.overwrite(present, type, value, expiresAtMs);
      return;
    }
    const revision = state.takeRevision();
    this.#storage.journal?.keyCreated(records, key);
    records.add({
      key,
      type,
      value,
      createRevision: revision,
      modifyRevision: revision,
      version: 1,
      expiresAtMs,
      createSequence: state.nextCreateSequence(),
    });
    if (this.#effects.recordsKeys) this.#effects.add({ kind: 'created', key, type });
    this.#changes.sink?.put(key, textFor(type, value), undefined, revision, revision, 1, expiresAtMs, type);
  }

  /** Replaces the value of a record. The caller is responsible for the elements of the old value. */
  overwrite(record: KeyRecord, type: ValueType, value: string, expiresAtMs: number): void {
    const { records } = this.#storage;
    const previous = this.#changes.sink === undefined || record.type !== 'string' ? undefined : record.value;
    this.#touch(record, 'value');
    records.setValue(record.id, value);
    if (record.type !== type) {
      records.setType(record.id, type);
      this.#state.waits.noteChange(record.key);
    }
    if (record.expiresAtMs !== expiresAtMs || record.type === 'hash' || type === 'hash') {
      records.setDeadline(record.id, expiresAtMs, hashDeadlines(type, value)?.firstMs ?? 0);
    }
    this.#reportChange(record, type, value, previous, expiresAtMs);
  }

  append(record: KeyRecord, tail: string): void {
    const previous = this.#changes.sink === undefined ? undefined : record.value;
    this.#touch(record, 'value');
    this.#storage.records.append(record.id, tail);
    this.#reportChange(record, 'string', `${previous}${tail}`, previous, record.expiresAtMs);
  }

  setDeadline(record: KeyRecord, expiresAtMs: number): void {
    const { records } = this.#storage;
    const value = this.#changes.sink === undefined || record.type !== 'string' ? '' : record.value;
    const fieldsFromMs =
      record.type === 'hash'
        ? (hashDeadlines('hash', records.collectionValueOf(record.id))?.firstMs ?? 0)
        : 0;
    this.#touch(record, 'deadline');
    records.setDeadline(record.id, expiresAtMs, fieldsFromMs);
    this.#reportChange(record, record.type, value, value, expiresAtMs);
  }

  remove(record: KeyRecord, removal: Removal): void {
    const state = this.#state;
    const storage = this.#storage;
    const { key, type } = record;
    const expired = removal === 'expired';
    if (removal !== 'detached') storage.releaseElements(record);
    const revision = state.takeRevision();
    // A client that watches an absent key needs to know whether the key has existed since. That is the case
    // if it was created later, but not if it had expired already and was merely deleted later.
    const isOlder = state.agreedVersion < SINCE.watchSeesCreation;
    storage.afterCommit(() =>
      storage.deletions.add(keyHash(key), isOlder ? revision : record.createRevision),
    );
    this.#keepForUndo(record, 'removal');
    if (expired) storage.expiredKeys += 1;
    if (this.#effects.recordsKeys) {
      const expiry = isPast(record.expiresAtMs, state.timeMs) ? 'expired' : 'fieldsExpired';
      this.#effects.add({ kind: expired ? expiry : 'removed', key, type });
    }
    if (type === 'stream') state.waits.noteChange(key);
    this.#changes.sink?.removed(key, textFor(type, record.value), revision, expired, type);
    storage.records.remove(record.id, key);
  }

  /** Deletes every key in one step. */
  clear(): void {
    const storage = this.#storage;
    this.#state.waits.noteClear();
    const revision = this.#state.takeRevision();
    storage.afterCommit(() => storage.deletions.addAll(revision));
    storage.replaceRecords();
    this.#changes.sink?.cleared(revision);
  }

  /** Must be called before a record changes. */
  #touch(record: KeyRecord, change: RecordChange): void {
    const { id } = record;
    const { records, openViews } = this.#storage;
    this.#keepForUndo(record, change);
    for (let index = 0; index < openViews.length; index += 1)
      (openViews[index] as StoreView).keep(records, id);
    records.heap.touch(id, this.#state.takeRevision());
  }

  #keepForUndo(record: KeyRecord, change: RecordChange): void {
    const { journal, records } = this.#storage;
    const copiedBytes = journal?.keepRecord(records, record, change) ?? 0;
    // Only scripts pay for the copy. Other commands count the same work inside a transaction as outside.
    if (this.#units.isInScript) this.#work.charge(copiedBytes / COPIED_BYTES);
  }

  /** `record` describes the key as it was before the change. */
  #reportChange(
    record: KeyRecord,
    type: ValueType,
    value: string,
    previous: string | undefined,
    expiresAtMs: number,
  ): void {
    const { key, createRevision, version } = record;
    if (this.#effects.recordsKeys) this.#effects.add({ kind: 'changed', key, type });
    const { sink } = this.#changes;
    if (sink === undefined) return;
    const before = record.type === 'string' ? previous : undefined;
    const now = textFor(type, value);
    sink.put(key, now, before, this.#state.revision, createRevision, version + 1, expiresAtMs, type);
  }
}

/** Listeners get an empty value for a collection, whose encoding means nothing outside of the store. */
function textFor(type: ValueType, value: string): string {
  return type === 'string' ? value : '';
}
