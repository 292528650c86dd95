/**
 * What a command sees if it executes other commands or uses cluster-wide state, such as sessions or users.
 * Data commands get only the `Keyspace`. The parts in `kv/execution` import all commands, so they appear here
 * as interfaces.
 */
import type { ErrorReply, Reply } from '../../../lib/redis/reply.ts';
import type { AtomicUnits } from '../database/rollback/atomic-units.ts';
import type { Quota } from '../database/quota.ts';
import type { Databases } from '../database/databases.ts';
import type { Command, Context } from '../declaration/command.ts';
import { compileCommand, type Declaration } from '../declaration/declaration.ts';
import type { ArgumentsOf } from '../declaration/syntax.ts';
import type { Keyspace, Rules } from '../keyspace/keyspace.ts';
import type { WaitPlan } from '../keyspace/wait-plan.ts';
import type { MemoryAccount } from '../state/memory-account.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Tallies } from '../state/tallies.ts';
import type { WorkMeter } from '../metering/work-meter.ts';
import type { ExecutionRules } from './execution-rules.ts';
import type { ScriptEnvironment } from './script-environment.ts';

/** See `AtomicUnits.growthRefusals`. */
export type GrowthRefusals = NonNullable<AtomicUnits['growthRefusals']>;

export interface StoreRules extends Rules, ExecutionRules<StoreScope> {}

export interface StoreScope {
  /** The rules that apply at the current slot. */
  readonly rules: StoreRules;
  /** The keyspace of the selected database. */
  readonly keyspace: Keyspace;
  readonly databases: Databases;
  readonly state: ClusterState;
  readonly work: WorkMeter;
  readonly tallies: Tallies;
  readonly account: MemoryAccount;
  readonly quota: Quota;
  readonly units: AtomicUnits;
  readonly scripts: ScriptEnvironment;
  readonly rehearsal: ScriptObserver;
  /** See `Effects`. It differs between replicas, so it must not affect a result. */
  readonly effects: { readonly recordsKeys: boolean };
  readonly commands: CommandLookup;
  readonly admission: AdmissionChecks;
  readonly executor: NestedExecutor;
}

/** The table of commands as the agreed version knows it. */
export interface CommandLookup {
  /** Finds a client command by its upper-case name, unless it belongs to a later version. */
  byName(name: string): Command | undefined;
  /** The code must be that of a command. */
  byCode(code: number): Command;
  /** Returns what a blocking command waits for when it finds nothing. */
  planWait(code: number, args: readonly string[]): WaitPlan | ErrorReply;
}

/** Each check returns the error with which a write is refused, or undefined if it may be executed. */
export interface AdmissionChecks {
  /** Must be called before the commands of a batch. */
  beginBatch(guardsImports: boolean): void;
  /** Checks the permissions of the user who sent the write, and that it does not disturb a live import. */
  refuseAccess(code: number, args: readonly string[]): ErrorReply | undefined;
  /** Checks that a script of that write does not reach into a live import. */
  refuseCall(code: number, args: readonly string[]): ErrorReply | undefined;
  /** Checks that `CLIENT PAUSE` does not forbid the write. */
  refusePaused(code: number, args: readonly string[]): ErrorReply | undefined;
  /** Checks that this shard serves the keys that the request names. */
  refuseHashSlots(code: number, args: readonly string[]): ErrorReply | undefined;
  /** Checks the quota and the disk if the write may enlarge the data. */
  refuseGrowth(code: number, args: readonly string[]): ErrorReply | undefined;
}

/** Learns what scripts do, in order to find those that a shard would refuse. It never affects a result. */
export interface ScriptObserver {
  /** `args` are those of `kv.exec`. */
  beginTransaction(args: readonly string[]): void;
  endTransaction(): void;
  /** `keys` are those that the request declares. */
  beginScript(name: string, keys: readonly string[], nowMs: number): void;
  /** Called before the current script executes a command. */
  noteCall(command: Command, args: readonly string[]): void;
}

/** The holder of a delivery, and the number of the request in that holder. */
export interface Recipient {
  readonly holder: string;
  readonly position: number;
}

export interface NestedExecutor {
  /**
   * The serialized length up to which this replica needs the reply to the current request. It is 0 if only
   * the digest needs it. It differs between replicas, and must never decide a result.
   */
  readonly neededReplyBytes: number;
  /** Whether a client of this replica waits for the reply. It must never decide a result either. */
  readonly isRequestLocal: boolean;
  /** Who gets the reply to the current request, if the log says so. */
  readonly recipient: Recipient | undefined;
  /** Whether `kv.once` keeps the reply to the current request, and wraps it. */
  readonly isOnce: boolean;
  /** Executes a command as part of the current one, without pausing. Their changes share one revision. */
  executeWithin(code: number, args: readonly string[], context: Context): Reply;
  /** Records that a blocking command has been served, so that it causes its keyspace notifications. */
  noteServed(code: number, args: readonly string[], reply: Reply): void;
}

/** Declares a command that needs more than a `Keyspace`. */
export function storeCommand<const Syntax extends string>(
  declaration: Declaration<Syntax, ArgumentsOf<Syntax>, StoreScope>,
): Command {
  return compileCommand(declaration, 'store');
}
