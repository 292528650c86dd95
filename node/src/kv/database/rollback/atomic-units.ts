/** Runs transactions and scripts so that they take effect either completely or not at all. */
import assert from 'node:assert/strict';
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import { IndexingRefusal, OUT_OF_MEMORY, OVER_CEILING } from '../../error-replies.ts';
import type { Ceiling } from '../../keyspace/data-rules.ts';
import type { AtomicUnitLimits } from '../../keyspace/keyspace.ts';
import type { Quota } from '../quota.ts';
import type { SharedParts } from '../shared-parts.ts';
import { UndoJournal } from './undo-journal.ts';
import { WORK_BUDGET_SETTING } from '../../limits.ts';
import { settingOf } from '../../state/settings.ts';

/** Returns the error for commands that may enlarge that database, or undefined if it has space. */
type GrowthRefusals = (database: number) => ErrorReply | undefined;

/** With `undefined` in a field, V8 would allocate memory for each large number that is stored there. */
const UNSET = Number.NEGATIVE_INFINITY;

/** A transaction announces its memory at each MiB. */
const ANNOUNCED_BYTES_LOG2 = 20;

interface OpenTransaction {
  readonly mayGrow: boolean;
  readonly fullDatabases: ReadonlySet<number> | undefined;
  hasFailedScript: boolean;
  heldBytes: number;
}

/** Changes that have been made, and can still be rolled back. */
interface Uncommitted {
  commit(): void;
  rollBack?(): void;
}

interface UnitOwner extends SharedParts {
  /** See `ScriptHost`. */
  readonly scripts: SharedParts['scripts'] & {
    readonly host: { readonly onExpected?: ((bytes: number) => void) | undefined };
  };
  /** See `Databases`. */
  readonly databases: SharedParts['databases'] & {
    readonly journal: UndoJournal | undefined;
    readonly usedBytes: number;
    readonly selected: { readonly storage: { readonly index: number } };
    within<Result>(index: number, work: () => Result): Result;
    beginJournal(journal: UndoJournal): void;
    endJournal(): void;
  };
}

export class AtomicUnits implements AtomicUnitLimits {
  readonly #shared: UnitOwner;
  readonly #quota: Quota;
  #transaction: OpenTransaction | undefined;
  #isInScript = false;
  /** The size of the data when the journal was opened, and the room that it had then (`Quota.memoryRoomBytes`). */
  #usedBytes = 0;
  #roomBytes = 0;
  /** `MemoryAccount.copyShare` at that time. */
  #copyShare = 0;
  /** `requestBytesMax` when the journal was opened. */
  #requestBytesMax = 0;
  #argumentsBytes = 0;
  /** The size of all databases when the journal was opened. Definitions check the ceiling themselves. */
  #startBytes = 0;
  #ceiling: Ceiling = 'general';
  /** Set by a script before each of its commands, and `UNSET` otherwise. */
  #scriptHeldBytes = UNSET;
  #scriptStepsLeft = UNSET;
  #isCommitHeld = false;
  /** What waits for `commit` or `rollBack`, in order. */
  #uncommitted: Uncommitted[] | undefined;

  constructor(shared: UnitOwner, quota: Quota) {
    this.#shared = shared;
    this.#quota = quota;
  }

  get isInTransaction(): boolean {
    return this.#transaction !== undefined;
  }

  get isInScript(): boolean {
    return this.#isInScript;
  }

  #isInUnit(): boolean {
    return this.#isInScript || this.#transaction !== undefined;
  }

  get rollsBackAtLimit(): boolean {
    return this.#isInUnit() && this.#shared.state.rules.rollsBackAtLimit;
  }

  get memoryBudgetBytes(): number {
    return this.#shared.account.budgetBytes;
  }

  get requestBytesMax(): number {
    const { account, databases } = this.#shared;
    return databases.journal === undefined ? account.requestBytesMax(this.freeBytes) : this.#requestBytesMax;
  }

  /** The memory that the account leaves free beside the arguments of the current request. */
  get freeBytes(): number {
    return this.#shared.account.freeBytes - this.#argumentsBytes;
  }

  /** Runs a request whose arguments take this much memory. */
  withArguments<Result>(bytes: number, request: () => Result): Result {
    this.#argumentsBytes = bytes;
    try {
      return request();
    } finally {
      this.#argumentsBytes = 0;
    }
  }

  get replyCopies(): number {
    return this.#shared.account.isKept ? 2 : 1;
  }

  expectBytes(bytes: number): void {
    this.#shared.scripts.host.onExpected?.(this.#argumentsBytes + this.heldBytes + bytes);
  }

  get heldBytes(): number {
    return this.#scriptHeldBytes === UNSET ? (this.#transaction?.heldBytes ?? 0) : this.#scriptHeldBytes;
  }

  get stepsLeft(): number {
    return this.#scriptStepsLeft === UNSET
      ? Number(settingOf(this.#shared.state.definitions, WORK_BUDGET_SETTING))
      : this.#scriptStepsLeft;
  }

  /** Sets `heldBytes` and `stepsLeft` before the next command of a script. */
  noteScriptUse(heldBytes: number, stepsLeft: number): void {
    this.#scriptHeldBytes = heldBytes;
    this.#scriptStepsLeft = stepsLeft;
  }

  /** Sets `heldBytes` before the next command of a transaction. */
  hold(bytes: number): void {
    if (this.#transaction === undefined) return;
    const hasGrown = bytes >>> ANNOUNCED_BYTES_LOG2 > this.#transaction.heldBytes >>> ANNOUNCED_BYTES_LOG2;
    this.#transaction.heldBytes = bytes;
    if (hasGrown) this.expectBytes(0);
  }

  /**
   * The part of the memory budget that the changes of the current transaction or script use: the journal,
   * plus any new data and old values that exceed the room under the quota. It is the same on every replica.
   */
  get changesBytes(): number {
    const { journal } = this.#shared.databases;
    if (journal === undefined) return 0;
    const { overheadBytes, keptBytes, copiedBytes } = journal;
    const grownBytes = this.#quota.usedBytes + keptBytes - this.#usedBytes;
    if (this.#copyShare === 0) return overheadBytes + Math.max(0, grownBytes - this.#roomBytes);
    // A value that has shrunk pays for nothing else, because it may have been on disk.
    const bytes = Math.max(0, grownBytes - copiedBytes) + Math.ceil(this.#copyShare * copiedBytes);
    return overheadBytes + Math.max(0, bytes - this.#roomBytes);
  }

  /** See `UndoJournal.deletedKeys`. */
  get deletedKeys(): number {
    return this.#shared.databases.journal?.deletedKeys ?? 0;
  }

  /** What scripts of version 3 are charged for the copies that a rollback needs. */
  get undoBytes(): number {
    return this.#shared.databases.journal?.bytes ?? 0;
  }

  /** Like `Quota.refusal`, but a transaction that had space at its start may grow the data until its end. */
  get growthRefusal(): ErrorReply | undefined {
    return this.#transaction?.mayGrow === true ? undefined : this.#quota.refusal;
  }

  get refusesMoves(): boolean {
    return this.#quota.refusesMoves;
  }

  roomBelow(ceiling: Ceiling): number {
    return this.#isInUnit() ? Infinity : this.#quota.roomBelow(ceiling);
  }

  /** Raises the ceiling of the current transaction or script, because it takes jobs from a queue. */
  noteWorker(): void {
    this.#ceiling = 'workers';
  }

  /**
   * Whether the transaction or script that is about to end must be rolled back. Only its net effect counts,
   * so that it can free space however large the data is. The memory budget bounds it while it runs.
   */
  get exceedsCeiling(): boolean {
    return this.#quota.exceedsCeiling(this.#ceiling, this.#shared.databases.usedBytes - this.#startBytes);
  }

  /** Like `Quota.fullDatabases`, but within a transaction as of its start. */
  get fullDatabases(): ReadonlySet<number> | undefined {
    return (this.#transaction ?? this.#quota).fullDatabases;
  }

  /**
   * Captures `growthRefusal` and `fullDatabases` for a script. It is undefined if all databases have space.
   */
  get growthRefusals(): GrowthRefusals | undefined {
    const refusal = this.growthRefusal;
    if (refusal !== undefined) return () => refusal;
    const { fullDatabases } = this;
    return fullDatabases && ((database) => (fullDatabases.has(database) ? OUT_OF_MEMORY : undefined));
  }

  /**
   * Runs the commands of a transaction, and rolls them back if they return an error or exceed the ceiling.
   */
  runTransaction<Replies extends Reply>(execute: () => Replies): Replies | ErrorReply {
    const commands = (): Replies | ErrorReply => {
      const replies = execute();
      return !isFailure(replies) && this.exceedsCeiling ? OVER_CEILING : replies;
    };
    const { definitions } = this.#shared.state;
    const mayGrow = this.growthRefusal === undefined;
    const transaction = {
      mayGrow,
      fullDatabases: this.#quota.fullDatabases,
      hasFailedScript: false,
      heldBytes: 0,
    };
    this.#transaction = transaction;
    definitions.beginTransaction();
    const result = this.#withJournal(commands, isFailure);
    this.#transaction = undefined;
    assert(
      isFailure(result) || !transaction.hasFailedScript,
      'WholeOrNothing: a script that reaches a limit rolls back its transaction',
    );
    if (isFailure(result)) definitions.rollBack();
    else this.#commitUnlessHeld(definitions);
    return result;
  }

  /**
   * Runs a script. If it returns undefined, its changes are rolled back, either at once or together with its
   * transaction, which must then fail. While it runs, `WorkMeter.counted` is the work of the script alone.
   */
  runScript<Result>(script: () => Result | undefined): Result | undefined {
    this.#isInScript = true;
    try {
      return this.#shared.work.countSeparately(() => {
        if (this.#transaction === undefined) return this.#withJournal(script, isUndefined);
        const result = this.#keepingSelection(script);
        if (result === undefined) this.#transaction.hasFailedScript = true;
        return result;
      });
    } finally {
      this.#isInScript = false;
      this.#scriptHeldBytes = this.#scriptStepsLeft = UNSET;
    }
  }

  /**
   * Runs a single command so that `rollBack` or an `IndexingRefusal` can undo it. The limits of a transaction
   * do not apply. While it runs, `WorkMeter.counted` is the work of the command alone.
   */
  runReversibly(command: () => Reply): Reply {
    return this.#shared.work.countSeparately(() => this.#withJournal(command, isIndexingRefusal));
  }

  /** Leaves the next transaction, script or reversible command undecided until `commit` or `rollBack`. */
  holdCommit(): void {
    this.#isCommitHeld = true;
  }

  /** Runs an action that cannot be undone, as soon as the current command can no longer be rolled back. */
  afterCommit(action: () => void): void {
    this.#commitUnlessHeld({ commit: action });
  }

  commit(): void {
    this.#isCommitHeld = false;
    if (this.#uncommitted !== undefined) this.#commitHeld();
  }

  rollBack(): void {
    this.#isCommitHeld = false;
    for (const changes of this.#takeUncommitted()) changes.rollBack?.();
  }

  #commitUnlessHeld(changes: Uncommitted): void {
    if (this.#isCommitHeld) (this.#uncommitted ??= []).push(changes);
    else changes.commit();
  }

  #commitHeld(): void {
    for (const changes of this.#takeUncommitted()) changes.commit();
  }

  #takeUncommitted(): Uncommitted[] {
    const uncommitted = this.#uncommitted ?? [];
    this.#uncommitted = undefined;
    return uncommitted;
  }

  /** A `SELECT` in a transaction or a script lasts until its end. */
  #keepingSelection<Result>(part: () => Result): Result {
    const { databases } = this.#shared;
    return databases.within(databases.selected.storage.index, part);
  }

  #withJournal<Result>(part: () => Result, mustUndo: (result: Result) => boolean): Result {
    const { state, effects, changes, databases, account } = this.#shared;
    assert(databases.journal === undefined, 'undo-is-whole: one journal holds all changes of a command');
    // A library is loaded, which changes no data, before its function is called.
    if (this.#uncommitted !== undefined) this.#commitHeld();
    const { revision, createSequence } = state;
    const effectsMark = effects.mark();
    const journal = new UndoJournal(revision, state.rules.hasMemoryAccount);
    databases.beginJournal(journal);
    const { freeBytes } = this;
    this.#requestBytesMax = account.requestBytesMax(freeBytes);
    this.#usedBytes = this.#quota.usedBytes;
    this.#roomBytes = this.#quota.memoryRoomBytes(freeBytes) ?? 0;
    this.#copyShare = account.copyShare;
    this.#startBytes = databases.usedBytes;
    this.#ceiling = 'general';
    const deferred = changes.defer();
    let result: Result;
    try {
      result = this.#keepingSelection(part);
    } finally {
      // A replica continues after an exception in a read-only script.
      changes.resume();
      databases.endJournal();
    }
    const rollBack = (): void => {
      journal.undo();
      effects.dropFrom(effectsMark);
      state.rollBackCounters(revision, createSequence);
    };
    const commit = (): void => {
      journal.commit();
      deferred?.deliver();
    };
    if (mustUndo(result)) rollBack();
    // The journal comes before the actions that its command has deferred.
    else if (this.#isCommitHeld) (this.#uncommitted ??= []).unshift({ commit, rollBack });
    else commit();
    return result;
  }
}

function isFailure(result: Reply): boolean {
  return result instanceof ErrorReply;
}

function isIndexingRefusal(result: Reply): boolean {
  return result instanceof IndexingRefusal;
}

function isUndefined(result: unknown): boolean {
  return result === undefined;
}
