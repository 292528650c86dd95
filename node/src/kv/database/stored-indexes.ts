/** Keeps the search indexes of one database, and accounts for their revisions and their memory. */
import type { ErrorReply } from '../../../lib/redis/reply.ts';
import { IndexingRefusal, OVER_CEILING } from '../error-replies.ts';
import { isDocumentType } from '../heap/value-type.ts';
import type { DocumentView, IndexStorage, StoredIndex } from '../keyspace/index-storage.ts';
import { COPIED_PAGE_BYTES, STEPS_PER_WORK, WORK_BUDGET_SETTING } from '../limits.ts';
import { ElementMeter } from '../metering/element-meter.ts';
import { contentsOfValue } from '../pages/collection-value.ts';
import type { Sequence, SequenceRoot } from '../pages/sequence.ts';
import { RefusedCommand } from '../refused-command.ts';
import { settingOf } from '../state/settings.ts';
import { entriesIn, indexMemory } from './index-memory.ts';
import type { AtomicUnits } from './rollback/atomic-units.ts';
import type { SharedParts } from './shared-parts.ts';
import type { DatabaseStorage } from './storage.ts';

/** The cursors of all indexes may store this share of the memory budget. */
const CURSORS_BUDGET_SHARE = 1 / 3;

export class StoredIndexes implements IndexStorage {
  readonly #shared: SharedParts;
  readonly #storage: DatabaseStorage;
  readonly #units: AtomicUnits;

  constructor(shared: SharedParts, storage: DatabaseStorage, units: AtomicUnits) {
    this.#shared = shared;
    this.#storage = storage;
    this.#units = units;
  }

  get all(): readonly StoredIndex[] {
    return this.#storage.records.searchIndexes;
  }

  get isSharded(): boolean {
    return this.#shared.state.shard !== undefined && this.#storage.index === 0;
  }

  get isOutsideLog(): boolean {
    return this.#shared.scripts.isReading;
  }

  get growthRefusal(): ErrorReply | undefined {
    return this.#units.growthRefusals?.(this.#storage.index);
  }

  get cursorShare(): IndexStorage['cursorShare'] {
    const { account, databases } = this.#shared;
    const takenBytes = entriesIn(databases.cursorBytes);
    const bytes = Math.floor(account.stateBytesMax(takenBytes, account.budgetBytes * CURSORS_BUDGET_SHARE));
    return { bytes, freeBytes: Math.max(0, bytes - takenBytes) };
  }

  get isReversible(): boolean {
    return this.#storage.journal !== undefined;
  }

  get changedEntries(): number {
    return this.#shared.state.changedIndexEntries;
  }

  sequence(root?: SequenceRoot): Sequence {
    return this.#storage.sequence(root);
  }

  save(index: StoredIndex, changedEntries: number): void {
    const { records, journal } = this.#storage;
    this.#shared.state.changedIndexEntries += changedEntries;
    const before = records.putSearchIndex(index);
    if (journal !== undefined && before !== undefined) {
      journal.countFreed(Math.max(0, before.bytes - index.bytes));
      journal.countPagesOf(index.identity, before.bytes, changedEntries * COPIED_PAGE_BYTES);
    }
    this.#takeRevision();
  }

  drop(index: StoredIndex): void {
    const { records, journal } = this.#storage;
    records.setSearchIndexes(this.all.filter((each) => each !== index));
    records.addElementBytes(-indexMemory(index));
    journal?.countFreed(indexMemory(index));
    for (const root of index.roots) this.sequence(root).abandon();
    this.#takeRevision();
  }

  /** Views find the pages to copy by their revisions, so a change needs one even without a key. */
  #takeRevision(): void {
    const { state, changes } = this.#shared;
    if (state.revision === state.pendingRevision) return;
    const revision = state.takeRevision();
    this.#storage.afterCommit(() => changes.advance(revision));
  }

  checkBudgets(): void {
    const message = this.isReversible ? this.#exceededBudget() : undefined;
    if (message !== undefined) throw new RefusedCommand(new IndexingRefusal(message));
  }

  #exceededBudget(): string | undefined {
    const { state, work } = this.#shared;
    const units = this.#units;
    const stepsMax = Number(settingOf(state.definitions, WORK_BUDGET_SETTING));
    if (work.counted * STEPS_PER_WORK > stepsMax)
      return `ERR indexing exceeds the work budget of ${stepsMax} steps; write less at a time, or raise ${WORK_BUDGET_SETTING} with CONFIG SET`;
    if (units.changesBytes > units.requestBytesMax)
      return `ERR indexing exceeds the memory budget of ${units.requestBytesMax} bytes; write less at a time, or give the replicas more memory`;
    // A transaction or a script is checked against the ceiling when it ends.
    return !units.rollsBackAtLimit && units.exceedsCeiling ? OVER_CEILING.message : undefined;
  }

  openView(): DocumentView {
    const { records } = this.#storage;
    const { heap, pageHistory } = records;
    let changedIds: Map<number, number> | undefined;
    return {
      meter: new ElementMeter(this.#shared.work, this.#shared.state),
      sequence: records.readSequence,
      find(key, createSequence) {
        const ownId = changedIds?.get(createSequence) ?? records.idOf(key);
        if (ownId < 0) return undefined;
        const id = pageHistory.idOf(ownId);
        const type = heap.typeOf(id);
        if (!isDocumentType(type) || heap.createSequenceOf(id) !== createSequence) return undefined;
        return { type, contents: contentsOfValue(heap.valueOf(id)), expiresAtMs: heap.expiresAtMsOf(id) };
      },
      pin: () => pageHistory.pinDocuments((changedIds = new Map())),
    };
  }
}
