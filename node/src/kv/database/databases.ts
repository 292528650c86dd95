/**
 * The numbered databases of a store. A database is created when it is first used. That is not a change of the
 * state: an empty database behaves like one that does not exist yet, so reads may create it, too.
 *
 * Commands run in the selected database. It is database 0 between commands.
 */
import type { DatabaseDirectory, Keyspace } from '../keyspace/keyspace.ts';
import { DELIVERIES_PER_WORK, FLUSH_OVERHEAD_BYTES } from '../limits.ts';
import type { Deliveries } from '../state/deliveries.ts';
import { databaseCountOf } from '../state/settings.ts';
import { Database } from './database.ts';
import type { Quota } from './quota.ts';
import { RecordWriter } from './record-writer.ts';
import type { AtomicUnits } from './rollback/atomic-units.ts';
import type { UndoJournal } from './rollback/undo-journal.ts';
import type { SharedParts } from './shared-parts.ts';
import { RecordTotals } from './records.ts';
import { residentBytesOf } from './resident-size.ts';
import { dataBytes, DatabaseStorage } from './storage.ts';

export interface NumberedDatabase {
  readonly storage: DatabaseStorage;
  readonly writer: RecordWriter;
  readonly keyspace: Keyspace;
}

interface DatabaseOwner extends SharedParts {
  readonly quota: Quota;
  readonly units: AtomicUnits;
}

/** The work of a swap does not depend on the number of keys. */
const SWAP_WORK = 20;
const WAITS_PER_WORK = 8;
const DATABASES_PER_WORK = 16;

export class Databases implements DatabaseDirectory {
  readonly #owner: DatabaseOwner;
  readonly #hashSeed: number;
  readonly #byIndex: (NumberedDatabase | undefined)[] = [];
  readonly #totals = new RecordTotals();
  #all: readonly NumberedDatabase[] = [];
  #selected: NumberedDatabase;
  #journal: UndoJournal | undefined;
  /** The databases that the journal covers. */
  readonly #covered: DatabaseStorage[] = [];

  constructor(owner: DatabaseOwner, hashSeed: number) {
    this.#owner = owner;
    this.#hashSeed = hashSeed;
    this.#selected = this.open(0);
  }

  get count(): number {
    const { rules, definitions } = this.#owner.state;
    return Math.min(rules.databasesMax, databaseCountOf(definitions));
  }

  /**
   * The databases that have been used here, in ascending order. Replicas differ in which empty ones it
   * includes. A transaction or a script must change a database only through `open`.
   */
  get all(): readonly NumberedDatabase[] {
    return this.#all;
  }

  get selected(): NumberedDatabase {
    return this.#selected;
  }

  /** The number of keys in all databases. */
  get size(): number {
    return this.#totals.keys;
  }

  /** Whether any database has a search index. */
  get hasIndexes(): boolean {
    return this.#totals.searchIndexes > 0;
  }

  /** The sum of `DatabaseStorage.usedBytes`. */
  get usedBytes(): number {
    const { keys, contentBytes, cursorBytes } = this.#totals;
    return dataBytes(keys, contentBytes, cursorBytes, this.#owner.state.rules);
  }

  /** See `resident-size.ts`. */
  get residentBytes(): number {
    return residentBytesOf(this.#totals);
  }

  /** The memory of the cursors of all search indexes. */
  get cursorBytes(): number {
    return this.#totals.cursorBytes;
  }

  /** Defined while a transaction or a script runs. */
  get journal(): UndoJournal | undefined {
    return this.#journal;
  }

  /** Returns a database. Its changes become part of the current transaction or script. */
  open(index: number): NumberedDatabase {
    const database = this.#byIndex[index] ?? this.#create(index);
    if (this.#journal !== undefined) this.#cover(database.storage, this.#journal);
    return database;
  }

  /** Returns a database for inspection only. Undefined means that it is empty. */
  find(index: number): NumberedDatabase | undefined {
    return this.#byIndex[index];
  }

  keyspaceOf(index: number): Keyspace {
    return this.open(index).keyspace;
  }

  /** The caller must restore the previous selection before the outermost command ends. */
  select(index: number): void {
    this.#selected = this.open(index);
  }

  /** Runs `work` in a database. Afterwards the previous one is selected, even if `work` selects another. */
  within<Result>(index: number, work: () => Result): Result {
    const previous = this.#selected.storage.index;
    if (index !== previous) this.select(index);
    try {
      return work();
    } finally {
      if (this.#selected.storage.index !== previous) this.select(previous);
    }
  }

  /** Records all changes in the journal, until `endJournal`. */
  beginJournal(journal: UndoJournal): void {
    this.#journal = journal;
    this.#cover(this.#selected.storage, journal);
  }

  endJournal(): void {
    while (this.#covered.length > 0) this.#covered.pop()?.useJournal(undefined);
    this.#journal = undefined;
  }

  #cover(storage: DatabaseStorage, journal: UndoJournal): void {
    if (storage.journal === journal) return;
    storage.useJournal(journal);
    journal.cover(storage);
    this.#covered.push(storage);
  }

  swap(firstIndex: number, secondIndex: number): void {
    const first = this.open(firstIndex);
    const second = this.open(secondIndex);
    if (first === second) return;
    this.#changeDeliveries((deliveries) => deliveries.swap(firstIndex, secondIndex));
    if (first.storage.records.isEmpty && second.storage.records.isEmpty) return;
    const { state, work, effects, changes } = this.#owner;
    work.charge(SWAP_WORK + state.waits.size / WAITS_PER_WORK + this.count / DATABASES_PER_WORK);
    const revision = state.takeRevision();
    this.#exchange(first, second);
    this.#journal?.onUndo(() => this.#exchange(first, second));
    for (const { storage } of [first, second]) {
      storage.afterCommit(() => (storage.replacedAt = revision));
      changes.sink?.swapped(revision, storage.index);
    }
    state.waits.noteSwap(firstIndex, secondIndex);
    if (effects.recordsKeys) effects.add({ kind: 'cleared' });
  }

  clear(): void {
    // Clients that cache keys are told of a flush even if there was nothing to delete.
    this.keyspaceOf(0).clear();
    this.#changeDeliveries((deliveries) => deliveries.discard());
    for (const { storage } of this.#all) {
      if (storage.records.isEmpty) continue;
      // The command itself accounts for one database.
      if (this.#journal !== undefined) this.#journal.overheadBytes += FLUSH_OVERHEAD_BYTES;
      this.keyspaceOf(storage.index).clear();
    }
  }

  /** A database may have deliveries although it has no key. */
  #changeDeliveries(change: (deliveries: Deliveries) => void): void {
    const { state, work } = this.#owner;
    if (state.deliveries.size === 0) return;
    work.charge(state.deliveries.size / DELIVERIES_PER_WORK);
    this.#selected.storage.afterCommit(() => change(state.deliveries));
  }

  /** The contents stay where they are, so that open views, paused reads and the journal are not affected. */
  #exchange(first: NumberedDatabase, second: NumberedDatabase): void {
    const selectedIndex = this.#selected.storage.index;
    [first.storage.index, second.storage.index] = [second.storage.index, first.storage.index];
    this.#register(first);
    this.#register(second);
    this.select(selectedIndex);
  }

  #create(index: number): NumberedDatabase {
    const owner = this.#owner;
    const storage = new DatabaseStorage(owner, index, this.#totals, this.#hashSeed);
    const writer = new RecordWriter(owner, storage, owner.units);
    const keyspace = new Database(owner, storage, writer, owner.quota, owner.units, this);
    const database = { storage, writer, keyspace };
    this.#register(database);
    return database;
  }

  #register(database: NumberedDatabase): void {
    this.#byIndex[database.storage.index] = database;
    this.#all = this.#byIndex.filter((each) => each !== undefined);
  }
}
