/**
 * The behavior of requests, transactions, sessions and scripts that differs between cluster versions.
 * `rules/current.ts` has the current rules.
 */
import type { BudgetExceeded } from '../lua/budget.ts';
import type { CompilingCosts } from '../lua/compiler/compiling-costs.ts';
import type { LuaTable } from '../lua/values.ts';
import type { ErrorReply, Reply } from '../../../lib/redis/reply.ts';
import type { Command, Context, KeyCountRules } from '../declaration/command.ts';
import type { ChannelMessage } from '../keyspace/channel-message.ts';
import type { Commands, QueuedCommand } from '../wrappers/multi-exec.ts';

/** `Store` is a parameter because `StoreScope` contains this interface. Other files use `StoreRules`. */
export interface ExecutionRules<Store> extends KeyCountRules {
  /** Whether the log refuses writes that disturb a live import. If not, only the receiving replica does. */
  readonly guardsImports: boolean;

  // Standbys, shards and snapshots.

  /** Whether a cluster can take over from another one, and so can issue a receipt. */
  readonly issuesReceipts: boolean;
  /** Whether a standby records when it was last current, and `take` carries the primary's time. */
  readonly recordsStandbyTimes: boolean;
  /** Whether a primary records its standbys. */
  readonly recordsStandbys: boolean;
  /** Whether a shard records the origin of its data. */
  readonly recordsShardOrigin: boolean;
  /** Whether a snapshot stores a long element of a collection in pieces. */
  readonly splitsLongElements: boolean;

  // Transactions and sessions.

  /** The keys of a transaction in the log, and also its commands. */
  readonly transactionKeysMax: number;
  /** Returns an error if the transaction of `kv.exec` is too large. */
  readonly refuseExec: (store: Store, watchedKeys: number, commands: Commands) => ErrorReply | undefined;
  readonly transactionWorkMax: (store: Store, commands: Commands, argumentCount: number) => number;
  readonly runTransaction: (store: Store, commands: Commands, workMax: number, context: Context) => Reply;
  /** Whether a transaction is rolled back at `heldRepliesBytesMax`. If not, its long replies are dropped. */
  readonly limitsHeldReplies: boolean;
  readonly runTxnBranch: (
    store: Store,
    branch: readonly QueuedCommand[],
    context: Context,
  ) => Reply[] | ErrorReply;
  readonly txnReplyTooLarge: ErrorReply;
  readonly sessionErrors: SessionErrors;

  // Scripts.

  /** The size of a script or a library. */
  readonly scriptBytesMax: number;
  /** The size of all libraries, and that of the distinct scripts of a transaction. */
  readonly compiledAtOnceBytesMax: number;
  readonly compilingCosts: CompilingCosts;
  readonly scriptGlobals: ScriptGlobals;
  /** The Redis version in the reply of `INFO`, which is also that in `scriptGlobals`. */
  readonly scriptingVersion: string;
  /** Returns the limits of all scripts of `SCRIPT LOAD` together. */
  readonly loadedScriptsLimits: (memoryBudgetBytes: number) => StoredScriptsLimits;
  readonly scriptBudget: (store: Store, name: string, stepsMax: number, nowMs: number) => ScriptBudget;
  /** The memory of a script, including the overhead of the host. */
  readonly scriptFootprintBytesMax: (store: Store) => number;
  /** Lowers the budget of later scripts, and returns the outcome of the one that was rolled back. */
  readonly endRunaway: (store: Store, runaway: Runaway, nowMs: number) => ErrorReply | BudgetExceeded;
  /** The advice in the error of a script that has run out of steps, or of memory. */
  readonly scriptStepsRemedy: string;
  readonly scriptMemoryRemedy: string;
  /** Returns the code of the libraries in a `FUNCTION DUMP` of Redis or Valkey, or undefined if invalid. */
  readonly openRedisLibraries: (store: Store, payload: string) => string[] | undefined;

  // The commands that scripts call.

  /** It is asked only for commands without the flag `noscript`. */
  readonly isAllowedInScript: (command: Command) => boolean;
  readonly refuseScriptOptions: (command: Command, args: readonly string[]) => ErrorReply | undefined;
  /** Whether a call that may enlarge the data is executed although there is no space. */
  readonly isAllowedWhenFull: (store: Store, command: Command, args: readonly string[]) => boolean;
  /** Executes a call, and charges the script for its work and its memory. */
  readonly executeInScript: (caller: ScriptCaller<Store>, command: Command, args: readonly string[]) => Reply;
  readonly selectInScript: (args: readonly string[], execute: ExecuteInScript) => Reply;
  /** Returns the reply of `PUBLISH`. */
  readonly countReceivers: (store: Store, message: ChannelMessage) => number;
}

export interface SessionErrors {
  readonly noSession: ErrorReply;
  readonly otherRequest: ErrorReply;
  readonly oldSequence: (sequence: number, last: number) => ErrorReply;
  readonly replyNotKept: (bytesMax: number) => ErrorReply;
}

export interface StoredScriptsLimits {
  readonly countMax: number;
  readonly bytesMax: number;
}

export interface ScriptGlobals {
  readonly scripts: LuaTable;
  readonly functions: LuaTable;
  /**
   * The metatable of a library's environment while its body runs. A body cannot catch the error from reading
   * an undefined name. A body that loaded under an earlier version therefore never reads names that later
   * versions add, and still registers the same functions.
   */
  readonly whileLoading: LuaTable;
  readonly afterLoading: LuaTable;
}

/** `lua/budget.ts` explains the fields that have no comment here. */
export interface ScriptBudget {
  readonly steps: number;
  /** What `steps` would be if no script had run away. */
  readonly wholeSteps: number;
  readonly bytes: number;
  readonly stepsWithoutOverhead: number;
  readonly reclaimsGarbage: boolean;
}

/** A script that was rolled back. */
export interface Runaway {
  readonly name: string;
  /** It is an error reply if a command of the script has reached a limit. */
  readonly cause: ErrorReply | BudgetExceeded;
  readonly usedSteps: number;
  /** Whether earlier runaways had lowered its budget. */
  readonly isReduced: boolean;
}

export interface ScriptCaller<Store> {
  readonly store: Store;
  /** Executes a command, and charges the script for its work but not for its memory. */
  executeAndSpendSteps(command: Command, args: readonly string[]): Reply;
  /** Returns by how much the changes have grown beyond their earlier peak. */
  takeUnpaidChangesBytes(): number;
}

/** Executes a command of the store, and charges the script for it. */
export type ExecuteInScript = (code: number, args: readonly string[]) => Reply;
