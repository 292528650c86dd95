/** Implements `Keyspace` for one database: it hides expired keys, and charges the work of each operation. */
import { isPast, type KeyRecord } from '../heap/key-record.ts';
import { COUNTER_INITIAL } from '../heap/usage-marks.ts';
import type { ValueType } from '../heap/value-type.ts';
import type {
  AtomicUnitLimits,
  CollectionStorage,
  DatabaseDirectory,
  EffectSink,
  Keyspace,
  KeysReader,
  PinnedStrings,
  Rules,
} from '../keyspace/keyspace.ts';
import type { KeyDeliveries } from '../keyspace/popped-elements.ts';
import { COPIED_BYTES, DELIVERIES_PER_WORK } from '../limits.ts';
import { REFUSED_TYPE } from '../refused-command.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { evictionPolicyOf } from '../state/eviction-settings.ts';
import { settingOf } from '../state/settings.ts';
import type { WorkMeter } from '../metering/work-meter.ts';
import type { Effects } from './changes/effects.ts';
import { isAbsent, isExpiredAt } from './record-expiry.ts';
import type { Quota } from './quota.ts';
import type { RecordWriter } from './record-writer.ts';
import type { SharedParts } from './shared-parts.ts';
import type { DatabaseStorage } from './storage.ts';
import { StoredCollections } from './stored-collections.ts';
import { LongStringRecord } from './strings/long-string-record.ts';
import { StoredStrings } from './strings/stored-strings.ts';
import { storedValueOf } from './strings/string-pieces.ts';
import { NO_STRING, pinStrings } from './strings/pinned-strings.ts';
import type { IndexStorage } from '../keyspace/index-storage.ts';

/** The work of a flush does not depend on the number of keys. */
const FLUSH_WORK = 20;

/** Adding up the counts of a shard's hash slots takes as long as this many simple commands. */
const SLOT_SUM_WORK = 8;

export class Database implements Keyspace {
  readonly strings: StoredStrings;
  readonly collections: CollectionStorage;
  readonly databases: DatabaseDirectory;
  readonly effects: EffectSink;
  readonly atomicUnit: AtomicUnitLimits;
  readonly #state: ClusterState;
  readonly #work: WorkMeter;
  readonly #scripts: SharedParts['scripts'];
  readonly #effects: Effects;
  readonly #storage: DatabaseStorage;
  readonly #writer: RecordWriter;

  constructor(
    shared: SharedParts,
    storage: DatabaseStorage,
    writer: RecordWriter,
    quota: Quota,
    limits: AtomicUnitLimits,
    databases: DatabaseDirectory,
  ) {
    this.strings = new StoredStrings(shared, storage, writer, quota, limits);
    this.collections = new StoredCollections(shared, storage, writer, quota);
    this.databases = databases;
    this.effects = shared.effects.sinkFor(storage);
    this.#effects = shared.effects;
    this.atomicUnit = limits;
    this.#state = shared.state;
    this.#work = shared.work;
    this.#scripts = shared.scripts;
    this.#storage = storage;
    this.#writer = writer;
  }

  get indexes(): IndexStorage {
    return this.#writer.indexes;
  }

  get deliveries(): KeyDeliveries {
    return this.#writer.deliveries;
  }

  get rules(): Rules {
    return this.#state.rules;
  }

  get database(): number {
    return this.#storage.index;
  }

  get evictionPolicy(): string {
    return evictionPolicyOf(this.#state.definitions, this.#storage.index);
  }

  chargeWork(units: number): void {
    this.#work.charge(units);
  }

  setting(name: string): string {
    return settingOf(this.#state.definitions, name);
  }

  find(key: string): KeyRecord | undefined {
    const { records } = this.#storage;
    const record = records.get(key);
    return record === undefined || isAbsent(records, record, this.expiryCutoffMs) ? undefined : record;
  }

  findOf(type: ValueType, key: string): KeyRecord | undefined {
    const record = this.find(key);
    if (record !== undefined && record.type !== type) throw REFUSED_TYPE;
    return record;
  }

  getString(key: string): string | null {
    const value = this.tryGetString(key);
    if (value === undefined) throw REFUSED_TYPE;
    return value;
  }

  tryGetString(key: string): string | null | undefined {
    const found = this.peekString(key);
    if (typeof found === 'string' || found === null) return found;
    return found.type === 'string' ? this.strings.read(found) : undefined;
  }

  peekString(key: string): string | null | KeyRecord {
    const { records } = this.#storage;
    const id = records.idOf(key);
    if (id < 0) return null;
    const { heap } = records;
    if (isPast(heap.expiresAtMsOf(id), this.expiryCutoffMs)) return null;
    if (heap.typeOf(id) === 'string') {
      const value = heap.valueOf(id);
      this.strings.chargeRead(value.length);
      return value;
    }
    return this.find(key) ?? null;
  }

  revisionOf(record: KeyRecord | undefined): number {
    if (record === undefined) return 0;
    // A swap counts as a change of the key, because one transaction can give keys of the same name in two
    // databases the same revision.
    return Math.max(record.modifyRevision, this.#storage.replacedAt);
  }

  usageOf({ id }: KeyRecord): number | undefined {
    if (!this.#scripts.isReading) return undefined;
    // After a flush or a change of policy, usage marks are not created until the end of the batch.
    return (
      this.#storage.records.usage?.usageOf(id) ?? (this.evictionPolicy.endsWith('-lfu') ? COUNTER_INITIAL : 0)
    );
  }

  pinStrings(keys: readonly string[]): PinnedStrings {
    const ids = Int32Array.from(keys, (key) => {
      const record = this.find(key);
      return record?.type === 'string' ? record.id : NO_STRING;
    });
    return pinStrings(this.#storage.records, ids);
  }

  get size(): number {
    return this.#storage.records.size;
  }

  countOwnKeys(): number {
    const ownership = this.#state.shard?.ownership;
    const { index, records } = this.#storage;
    if (ownership?.isSweeping !== true || index !== 0) return records.size;
    this.#work.charge(SLOT_SUM_WORK);
    return records.countBySlot().between(ownership.slots.first, ownership.slots.last);
  }

  get expiryCutoffMs(): number {
    return this.#state.expiryCutoffMs;
  }

  isExpired(record: KeyRecord, cutoffMs = this.expiryCutoffMs): boolean {
    return isExpiredAt(record, cutoffMs);
  }

  foreignKeyTest(): (key: string) => boolean {
    const { shard } = this.#state;
    const { index } = this.#storage;
    return (key) => shard?.isForeign(index, key) === true;
  }

  *recordsFrom(key: string): Generator<KeyRecord> {
    const { records, index } = this.#storage;
    const { shard } = this.#state;
    for (let next: string | undefined = key; next !== undefined;) {
      const ids: Iterable<number> = records.byKey.from(next);
      next = undefined;
      for (const id of ids) {
        const record = records.read(id);
        yield record;
        next = shard?.endOfForeignRun(index, record.key);
        if (next !== undefined) break;
      }
    }
  }

  openKeys(key: string): KeysReader {
    const { records } = this.#storage;
    const reader = records.openKeyOrder(key);
    const { pageHistory } = this.#storage.records;
    pageHistory.keyReaders += 1;
    return {
      next: () => {
        const id = reader.next();
        return id === undefined ? undefined : records.read(id);
      },
      close: () => {
        pageHistory.keyReaders -= 1;
        reader.close();
      },
    };
  }

  createdBelow(sequence: number, count: number): KeyRecord[] {
    const { records } = this.#storage;
    this.#work.charge(Math.min(count, this.size) / 16);
    return records.byCreation.before(sequence, count).map((id) => records.read(id));
  }

  createdAt(position: number): KeyRecord | undefined {
    const { records } = this.#storage;
    // The search skips whole blocks of hundreds of records.
    this.#work.charge(position / 50_000);
    const id = records.byCreation.at(position);
    return id === undefined ? undefined : records.read(id);
  }

  put(key: string, value: string, expiresAtMs: number): void {
    this.strings.put(key, value, expiresAtMs);
  }

  setValue(record: KeyRecord, value: string): void {
    this.strings.setValue(record, value);
  }

  append(record: KeyRecord, tail: string): void {
    this.strings.append(record, tail);
  }

  setExpiry(record: KeyRecord, expiresAtMs: number): void {
    const { strings } = this;
    if (strings.isDueForPieces(record)) strings.putInPieces(record.key, strings.read(record), expiresAtMs);
    else this.#writer.setExpiry(record, expiresAtMs);
  }

  copy(record: KeyRecord, target: string): void {
    if (record instanceof LongStringRecord) this.strings.copy(record, target);
    else this.#putStoredValue(record, target);
  }

  rename(record: KeyRecord, target: string): void {
    const { strings } = this;
    if (strings.isDueForPieces(record)) strings.putInPieces(target, strings.read(record), record.expiresAtMs);
    else this.#putStoredValue(record, target);
    this.deliveries.move(record.key, this.database, target);
    this.#writer.remove(record, 'detached');
  }

  /** Gives `target` what the record itself holds. Elements and pieces are not copied. */
  #putStoredValue(record: KeyRecord, target: string): void {
    const isLong = record instanceof LongStringRecord;
    const value = isLong ? storedValueOf(record.place) : record.value;
    this.#work.charge(1 + value.length / COPIED_BYTES);
    this.#writer.put(target, isLong ? 'pieces' : record.type, value, record.expiresAtMs);
  }

  remove(record: KeyRecord): void {
    this.#work.charge(1);
    this.#writer.remove(record, 'deleted');
  }

  delete(key: string): boolean {
    const record = this.find(key);
    if (record === undefined) this.#writer.deliveries.discard(key);
    else this.remove(record);
    return record !== undefined;
  }

  clear(): void {
    if (this.#effects.recordsKeys) this.#effects.add({ kind: 'cleared' });
    const { deliveries } = this.#state;
    const { index } = this.#storage;
    if (deliveries.size > 0) {
      this.#work.charge(deliveries.size / DELIVERIES_PER_WORK);
      this.#storage.afterCommit(() => deliveries.discard(index));
    }
    if (this.#storage.records.isEmpty) return;
    this.#work.charge(FLUSH_WORK);
    const keys = this.#storage.records.size;
    if (keys > 0) this.#storage.afterCommit(() => this.#effects.flushes.push({ database: index, keys }));
    this.#writer.clear();
  }
}
