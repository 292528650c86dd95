/**
 * Changes the records of a database. Every change passes through here, so that it takes a revision, leaves
 * copies for open views and for a rollback, updates search indexes, and is reported to watchers, subscribers
 * and blocked clients.
 */
import type { Contents } from '../pages/collection-value.ts';
import { expiriesIn, hashExpiries } from '../collections/named/hash-expiries.ts';
import { isPast, type KeyRecord } from '../heap/key-record.ts';
import { isDocumentType, type StoredType, type ValueType, valueTypeOf } from '../heap/value-type.ts';
import type { StringPatch } from '../keyspace/keyspace.ts';
import { COPIED_BYTES } from '../limits.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { WorkMeter } from '../metering/work-meter.ts';
import type { AtomicUnits } from './rollback/atomic-units.ts';
import type { ChangeFeed } from './changes/change-feed.ts';
import {
  type ChangeSink,
  emptyPut,
  type PreviousValue,
  type PutChange,
  type RemovalReason,
  type ReportedValue,
} from './changes/change-listener.ts';
import type { Effects } from './changes/effects.ts';
import { isAbsent } from './record-expiry.ts';
import type { SharedParts } from './shared-parts.ts';
import type { DatabaseStorage } from './storage.ts';
import { DatabaseDeliveries } from './database-deliveries.ts';
import type { DatabaseView } from './database-view.ts';
import type { DeletionHistory } from './deletion-history.ts';
import { LongStringRecord } from './strings/long-string-record.ts';
import { type PiecesPlace, piecesPlace, storedValueOf } from './strings/string-pieces.ts';
import type { DocumentEdit, IndexUpdater, KeyChange } from '../keyspace/index-storage.ts';
import { StoredIndexes } from './stored-indexes.ts';

/** `detached` means that the elements of the collection are gone already, or belong to another key now. */
type Removal = RemovalReason | 'detached';

/** Sinks copy what they need during the call, so all writers share this object. */
const PUT: PutChange = emptyPut();

export class RecordWriter {
  readonly indexes: StoredIndexes;
  readonly deliveries: DatabaseDeliveries;
  readonly #updateIndexes: IndexUpdater;
  readonly #state: ClusterState;
  readonly #work: WorkMeter;
  readonly #effects: Effects;
  readonly #changes: ChangeFeed;
  readonly #deletions: DeletionHistory;
  readonly #storage: DatabaseStorage;
  readonly #units: AtomicUnits;

  constructor(shared: SharedParts, storage: DatabaseStorage, units: AtomicUnits) {
    const { state, work, effects, changes, deletions } = shared;
    this.indexes = new StoredIndexes(shared, storage, units);
    this.deliveries = new DatabaseDeliveries(shared, storage);
    this.#updateIndexes = shared.updateIndexes;
    this.#state = state;
    this.#work = work;
    this.#effects = effects;
    this.#changes = changes;
    this.#deletions = deletions;
    this.#storage = storage;
    this.#units = units;
  }

  /**
   * Creates a key, or overwrites one of any type. `text` is reported as the content of `pieces`.
   */
  put(key: string, stored: StoredType, value: string, expiresAtMs: number, text?: ReportedValue): void {
    this.deliveries.discard(key);
    this.store(key, stored, value, expiresAtMs, text);
  }

  /** Like `put`, but the value does not replace what pops have taken from the key. */
  store(key: string, stored: StoredType, value: string, expiresAtMs: number, text?: ReportedValue): void {
    const type = valueTypeOf(stored);
    const state = this.#state;
    const { records, index: database } = this.#storage;
    if (type !== 'string') state.waits.noteChange(database, key);
    const present = records.get(key);
    if (present !== undefined && isAbsent(records, present, state.expiryCutoffMs)) {
      this.remove(present, 'expired');
    } else if (present !== undefined) {
      if (!(present instanceof LongStringRecord)) this.#work.charge(present.valueBytes / COPIED_BYTES);
      const previous = this.#overwrittenOf(present);
      this.#storage.releaseElements(present);
      this.#reportChange(present, type, text ?? this.#reported(stored, value), previous, expiresAtMs);
      this.#replaceValue(present, stored, value, expiresAtMs);
      return;
    }
    const revision = state.takeRevision();
    this.#storage.journal?.keyCreated(records, key);
    records.add({
      key,
      type: stored,
      value,
      createRevision: revision,
      modifyRevision: revision,
      version: 1,
      expiresAtMs,
      createSequence: state.nextCreateSequence(),
    });
    if (this.#effects.recordsKeys) this.#effects.add({ kind: 'created', database, key, type });
    const reported = text ?? this.#reported(stored, value);
    const { sink } = this.#changes;
    if (sink !== undefined) {
      PUT.key = key;
      PUT.revision = PUT.createRevision = revision;
      PUT.version = 1;
      this.#reportPut(sink, type, reported, undefined, expiresAtMs);
    }
    this.#index(type, key, state.createSequence, 'value');
  }

  /** Replaces the value of a record. The caller is responsible for the elements of the old value. */
  overwrite(record: KeyRecord, type: ValueType, value: string, expiresAtMs: number): void {
    this.#reportChange(record, type, this.#reported(type, value), this.#overwrittenOf(record), expiresAtMs);
    this.#replaceValue(record, type, value, expiresAtMs);
  }

  #replaceValue(record: KeyRecord, type: StoredType, value: string, expiresAtMs: number): void {
    const { records } = this.#storage;
    this.#touch(record, 'value');
    records.setValue(record.id, value);
    if (record.type !== type || record instanceof LongStringRecord) records.setType(record.id, type);
    if (record.type !== valueTypeOf(type)) this.#state.waits.noteChange(this.#storage.index, record.key);
    if (record.expiresAtMs !== expiresAtMs || record.type === 'hash' || type === 'hash') {
      records.setExpiry(record.id, expiresAtMs, hashExpiries(type, value)?.firstMs ?? 0);
    }
    if (isDocumentType(type)) this.#index(type, record.key, record.createSequence, 'value');
    else this.#index(record.type, record.key, record.createSequence, 'removal');
  }

  /** Changes the value of a collection, which keeps its type and its expiry time. */
  update(record: KeyRecord, contents: Contents, before: Contents, edit?: DocumentEdit): void {
    const { records } = this.#storage;
    const { id, type, expiresAtMs } = record;
    this.#touch(record, 'value');
    records.setContents(id, contents);
    if (type === 'hash') {
      const firstMs = expiriesIn(contents)?.firstMs;
      if (firstMs !== expiriesIn(before)?.firstMs) records.setExpiry(id, expiresAtMs, firstMs ?? 0);
    }
    this.#reportChange(record, type, '', undefined, expiresAtMs);
    this.#index(type, record.key, record.createSequence, 'value', edit);
  }

  /** The string must not be in pieces. */
  append(record: KeyRecord, tail: string): void {
    const previous = this.#changes.keepsValues ? record.value : undefined;
    this.#touch(record, 'value');
    this.#storage.records.append(record.id, tail);
    this.#reportChange(record, 'string', (previous ?? '') + tail, previous, record.expiresAtMs);
  }

  /**
   * Completes a change that the caller has made to the pieces of a string. `reverts` hold the bytes that it
   * has overwritten, or are undefined if no listener keeps values.
   */
  patch(record: LongStringRecord, place: PiecesPlace, reverts: readonly StringPatch[] | undefined): void {
    const { records, journal } = this.#storage;
    this.#touch(record, 'value');
    records.setValue(record.id, storedValueOf(place));
    if (reverts === undefined) {
      records.stringVersions.forget(record.place, journal);
      return this.#reportChange(record, 'string', '', undefined, record.expiresAtMs);
    }
    const previous = records.stringVersions.advance(record.place, place, reverts, journal);
    this.#reportChange(record, 'string', this.#versionAt(place), previous, record.expiresAtMs);
  }

  setExpiry(record: KeyRecord, expiresAtMs: number): void {
    const { records } = this.#storage;
    const value = this.#previousOf(record);
    const fieldsFromMs =
      record.type === 'hash' ? (expiriesIn(records.contentsOf(record.id))?.firstMs ?? 0) : 0;
    this.deliveries.changeExpiry(record.key, () => expiresAtMs);
    this.#touch(record, 'expiry');
    records.setExpiry(record.id, expiresAtMs, fieldsFromMs);
    this.#reportChange(record, record.type, value ?? '', value, expiresAtMs);
    this.#index(record.type, record.key, record.createSequence, 'expiry');
  }

  remove(record: KeyRecord, removal: Removal): void {
    const state = this.#state;
    const storage = this.#storage;
    const { index: database } = storage;
    const { key, type } = record;
    const reason = removal === 'detached' ? 'deleted' : removal;
    const sink = this.#sinkFor(key);
    const previous = (sink && this.#previousOf(record)) ?? '';
    if (removal !== 'detached') {
      storage.releaseElements(record);
      this.deliveries.discard(key);
    }
    const revision = state.takeRevision();
    this.#rememberForWatches(key, state.rules.revisionForWatch(record, revision));
    this.#keepForUndo(record, 'removal');
    if (reason === 'expired') storage.expiredKeys += 1;
    if (this.#effects.recordsKeys) {
      const expiry = isPast(record.expiresAtMs, state.timeMs) ? 'expired' : 'fieldsExpired';
      const kind = ({ deleted: 'removed', expired: expiry, evicted: 'evicted' } as const)[reason];
      this.#effects.add({ kind, database, key, type });
    }
    if (type === 'stream') state.waits.noteChange(database, key);
    sink?.removed(key, previous, revision, reason, type, database);
    storage.records.remove(record.id, key);
    this.#index(type, key, record.createSequence, removal === 'evicted' ? 'eviction' : 'removal');
  }

  #rememberForWatches(key: string, existedAt: number): void {
    const storage = this.#storage;
    const { rules, recentDeletions } = this.#state;
    const deletions = rules.listsDeletions ? recentDeletions : this.#deletions;
    const hash = rules.listsDeletions ? storage.wideHashOf(key) : storage.hashOf(key);
    if (storage.journal === undefined) deletions.add(hash, existedAt);
    else storage.journal.listDeletion(deletions, hash, existedAt);
  }

  /** Must be the last part of a change, because it may end the command, which is then rolled back. */
  #index(
    type: StoredType,
    key: string,
    createSequence: number,
    change: KeyChange | 'eviction',
    edit?: DocumentEdit,
  ): void {
    if (this.#storage.records.searchIndexes.length > 0 && isDocumentType(type))
      this.#updateIndexes(this.indexes, key, createSequence, change, edit);
  }

  /** Deletes every key in one step. */
  clear(): void {
    const storage = this.#storage;
    this.#state.waits.noteReplacement(storage.index);
    const revision = this.#state.takeRevision();
    const { records } = storage;
    storage.afterCommit(() => {
      storage.replacedAt = revision;
      records.stringVersions.preserveAfter(this.#changes.forgottenThrough);
      this.#changes.beforeFlush(storage.index);
      records.retire();
    });
    storage.replaceRecords();
    const replacement = storage.records;
    storage.journal?.onUndo(() => replacement.retire());
    this.#changes.sink?.cleared(revision, storage.index);
  }

  /**
   * For a foreign key, it reports only the revision. The keys of a pending split are not foreign yet, because
   * a watch may continue on either side.
   */
  #sinkFor(key: string): ChangeSink | undefined {
    if (this.#state.shard?.isForeign(this.#storage.index, key) !== true) return this.#changes.sink;
    this.#changes.advance(this.#state.pendingRevision);
    return undefined;
  }

  /** Must be called before a record changes. */
  #touch(record: KeyRecord, change: KeyChange): void {
    const { id } = record;
    const { records, openViews } = this.#storage;
    this.#keepForUndo(record, change);
    for (let index = 0; index < openViews.length; index += 1)
      (openViews[index] as DatabaseView).keep(records, id);
    records.pageHistory.keepIfPinned(id);
    records.heap.touch(id, this.#state.takeRevision());
  }

  #keepForUndo(record: KeyRecord, change: KeyChange): void {
    const { journal, records } = this.#storage;
    const copiedBytes = journal?.keepRecord(records, record, change) ?? 0;
    // Only scripts pay for the copy. Other commands count the same work inside a transaction as outside.
    if (this.#units.isInScript) this.#work.charge(copiedBytes / COPIED_BYTES);
  }

  /** Listeners get an empty value for a collection, whose encoding means nothing outside of the store. */
  #reported(type: StoredType, value: string): ReportedValue {
    if (type === 'string') return value;
    return type === 'pieces' && this.#changes.keepsValues ? this.#versionAt(piecesPlace(value)) : '';
  }

  /**
   * Returns undefined for a collection. It must be called before the record changes or its pieces are freed.
   */
  #previousOf(record: KeyRecord): ReportedValue | undefined {
    if (record.type !== 'string' || !this.#changes.keepsValues) return undefined;
    return record instanceof LongStringRecord ? this.#versionAt(record.place) : record.value;
  }

  /** Like `#previousOf`, but without a copy. The change must be reported before the heap changes. */
  #overwrittenOf(record: KeyRecord): PreviousValue {
    const isWhole = record.type === 'string' && !(record instanceof LongStringRecord);
    return isWhole && this.#changes.keepsValues
      ? this.#storage.records.heap.valueViewOf(record.id)
      : this.#previousOf(record);
  }

  #versionAt(place: PiecesPlace): ReportedValue {
    return this.#storage.records.stringVersions.current(place, this.#storage.journal);
  }

  /** `record` describes the key as it was before the change. */
  #reportChange(
    record: KeyRecord,
    type: ValueType,
    value: ReportedValue,
    previous: PreviousValue,
    expiresAtMs: number,
  ): void {
    const { key, createRevision, version } = record;
    const { index: database } = this.#storage;
    if (this.#effects.recordsKeys) this.#effects.add({ kind: 'changed', database, key, type });
    const revision = this.#state.takeRevision();
    const sink = this.#sinkFor(key);
    if (sink === undefined) return;
    PUT.key = key;
    PUT.revision = revision;
    PUT.createRevision = createRevision;
    PUT.version = version + 1;
    this.#reportPut(sink, type, value, previous, expiresAtMs);
  }

  /** Completes `PUT`, which already has the key and its revisions, and passes it to the sink. */
  #reportPut(
    sink: ChangeSink,
    type: ValueType,
    value: ReportedValue,
    previous: PreviousValue,
    expiresAtMs: number,
  ): void {
    PUT.type = type;
    PUT.value = value;
    PUT.previous = previous;
    PUT.expiresAtMs = expiresAtMs;
    PUT.database = this.#storage.index;
    sink.put(PUT);
    // The values may be long, and must not stay in memory.
    PUT.value = '';
    PUT.previous = undefined;
  }
}
