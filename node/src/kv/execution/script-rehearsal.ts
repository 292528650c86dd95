/**
 * Finds the calls of scripts that a shard refuses, also in a cluster without shards. It only observes:
 * nothing here affects a reply, a work count or the state, so replicas may differ in what they examine.
 */
import type { ErrorReply } from '../../../lib/redis/reply.ts';
import type { Command } from '../declaration/command.ts';
import type { ScriptObserver, StoreScope } from '../scope/store-scope.ts';
import { INTERNAL } from '../wrappers/internal-codes.ts';
import { RequestReach } from './request-slot.ts';

/** The first call of a request's scripts that breaks a rule of sharding. */
export interface ScriptFinding {
  /** The SHA-1 of a script, or the name of a function. */
  readonly script: string;
  /** The name of the command that it has called. */
  readonly call: string;
  readonly refusal: ErrorReply;
}

/** So many runs of each script are examined in each period. This covers all but the hottest scripts. */
const EXAMINED_RUNS_MIN = 100;
const PERIOD_MS = 1000;
/** Beyond those, one in so many runs is examined. A prime does not fall in step with a client's loop. */
const SAMPLE_INTERVAL = 17;
/** Bounds the memory for clients that send ever new scripts. */
const SCRIPTS_MAX = 1024;

export class ScriptRehearsal implements ScriptObserver {
  /** Only the replica that has received a request reports its findings. */
  #isRequestLocal = true;
  readonly #store: Pick<StoreScope, 'state' | 'keyspace'>;
  /** The number of runs of each script in this period. */
  readonly #runs = new Map<string, number>();
  #periodStartMs = 0;
  /** The scripts that have had a finding. All of their runs are examined. */
  readonly #suspects = new Set<string>();
  #transactionArgs: readonly string[] | undefined;
  #transactionDatabase = 0;
  #script = '';
  /** What the current request has used. It is created for the first script that is examined. */
  #reach: RequestReach | undefined;
  #isExamining = false;
  #finding: ScriptFinding | undefined;

  constructor(store: Pick<StoreScope, 'state' | 'keyspace'>) {
    this.#store = store;
  }

  beginRequest(isLocal: boolean): void {
    this.#isRequestLocal = isLocal;
    this.#finding = undefined;
  }

  /** Returns the finding of the request that was executed last, but only once. */
  takeFinding(): ScriptFinding | undefined {
    const finding = this.#finding;
    this.#finding = undefined;
    return finding;
  }

  beginTransaction(args: readonly string[]): void {
    this.#transactionArgs = args;
    this.#transactionDatabase = this.#store.keyspace.database;
    this.#reach = undefined;
  }

  endTransaction(): void {
    this.#transactionArgs = undefined;
  }

  /** A request whose arguments already break a rule is not examined, because the server has counted it. */
  beginScript(name: string, keys: readonly string[], nowMs: number): void {
    this.#script = name;
    this.#isExamining = false;
    if (!this.#isRequestLocal || this.#store.state.shard !== undefined) return;
    if (!this.#isSampled(name, nowMs)) return;
    this.#reach = this.#declaredReach(keys);
    this.#reach.isInScript = true;
    this.#isExamining = this.#reach.conflict === undefined;
  }

  noteCall(command: Command, args: readonly string[]): void {
    if (!this.#isExamining) return;
    const { conflict } = (this.#reach as RequestReach).add(command.code, args, this.#store.keyspace.database);
    if (conflict === undefined) return;
    this.#isExamining = false;
    this.noteRefusal(command, conflict);
    if (this.#suspects.size >= SCRIPTS_MAX) this.#suspects.clear();
    this.#suspects.add(this.#script);
  }

  /** In a shard, the executor checks every call anyway, and reports a conflict here. */
  noteRefusal({ name }: Command, refusal: ErrorReply): void {
    this.#finding ??= { script: this.#script, call: name, refusal };
  }

  #declaredReach(keys: readonly string[]): RequestReach {
    if (this.#transactionArgs !== undefined)
      return (
        this.#reach ?? new RequestReach().add(INTERNAL.exec, this.#transactionArgs, this.#transactionDatabase)
      );
    const { database } = this.#store.keyspace;
    const reach = new RequestReach();
    // A script in another database is bound to shard 0, even without keys.
    for (const key of database === 0 ? keys : ['']) reach.addKey(key, database);
    return reach;
  }

  #isSampled(name: string, nowMs: number): boolean {
    if (Math.abs(nowMs - this.#periodStartMs) >= PERIOD_MS || this.#runs.size >= SCRIPTS_MAX) {
      this.#periodStartMs = nowMs;
      this.#runs.clear();
    }
    const runs = (this.#runs.get(name) ?? 0) + 1;
    this.#runs.set(name, runs);
    return runs <= EXAMINED_RUNS_MIN || runs % SAMPLE_INTERVAL === 0 || this.#suspects.has(name);
  }
}
