/**
 * Sends a direct client to the server of its keys, as Redis Cluster does: to the shard that owns their hash
 * slot, and on the cluster port to that shard's leader.
 */
import type { ErrorReply } from '../../../lib/redis/reply.ts';
import { keysOfCommand } from '../../kv/acl/catalog.ts';
import { isRerouted, NotOwned } from '../../kv/sharding/refusals.ts';
import type { Outcome, ReplySink } from '../../replica/replica-api.ts';
import type { Caller } from '../resp/client/caller.ts';
import type { PortShards } from '../resp/cluster/port-shards.ts';
import type { CommandEntry } from '../resp/commands/command-entry.ts';
import { refuseInClusterMode } from '../resp/commands/select-command.ts';
import type { ConnectionParts } from '../resp/dispatch/connection-parts.ts';
import {
  type CheckedArguments,
  OUTCOME_FOLLOWS,
  type ReviewedOutcome,
  type SlotCheck,
} from '../resp/dispatch/request-hooks.ts';
import type { PendingRequest } from '../resp/output/reply-queue.ts';
import type { ClientReply, CommandResult } from '../resp/wire/client-reply.ts';
import { AllKeysRequests } from './all-keys-requests.ts';
import { emptyDatabaseReply } from './empty-databases.ts';
import { OvertakenRequests } from './overtaken-requests.ts';
import { OwnershipCheck } from './ownership-check.ts';
import type { RefusalCounts } from './refusal-counts.ts';
import { isScriptForReplicas } from './replica-scripts.ts';
import { ShardReadinessCounter } from './shard-readiness-counter.ts';
import { onAllShards } from '../resp/cluster/shared-changes.ts';

export class DirectSlotCheck implements SlotCheck {
  mayResend = false;
  readonly #caller: Caller;
  readonly #parts: ConnectionParts;
  readonly #readiness: ShardReadinessCounter;
  /** Only the cluster port serves a sharded database. */
  readonly #allKeys: AllKeysRequests | undefined;
  /** Both are undefined until a request needs them, which takes a sharded cluster. */
  #ownership: OwnershipCheck | undefined;
  #overtaken: OvertakenRequests | undefined;

  constructor(caller: Caller, parts: ConnectionParts, counts: RefusalCounts) {
    this.#caller = caller;
    this.#parts = parts;
    this.#readiness = new ShardReadinessCounter(parts, counts);
    this.#allKeys = caller.server.mode === 'cluster' ? new AllKeysRequests(parts) : undefined;
  }

  check(entry: CommandEntry, args: readonly string[], arrivedMs: number): CheckedArguments {
    const { sharding } = this.#parts.server;
    const checked =
      sharding?.isSharded === true
        ? this.#checkInShard(entry, args, arrivedMs, sharding)
        : this.#checkWithoutShards(entry, args, arrivedMs);
    // A replica that lags may learn of the shards and of a split while the request is in flight.
    this.mayResend = checked === args && this.#allKeys?.usesAllKeys(entry, args) === true;
    return checked;
  }

  review(request: PendingRequest, outcome: Outcome, sink: ReplySink): ReviewedOutcome {
    this.#readiness.noteOutcome(request, outcome);
    if (!isRerouted(outcome)) return outcome;
    const isForeign = outcome instanceof NotOwned && this.#parts.server.mode === 'cluster';
    const empty = isForeign ? emptyDatabaseReply(request) : undefined;
    if (empty !== undefined) return empty;
    this.#overtaken ??= new OvertakenRequests(this.#parts, this.#parts.server.sharding as PortShards);
    return this.#overtaken.holds(request, outcome, sink) ? OUTCOME_FOLLOWS : outcome;
  }

  completeChange(args: readonly string[], reply: ClientReply): CommandResult {
    return onAllShards(this.#caller, args, reply);
  }

  #checkWithoutShards(entry: CommandEntry, args: readonly string[], arrivedMs: number): CheckedArguments {
    this.#readiness.note(entry, args);
    return this.#refusedOr(entry, args, this.#refusalOfPort(entry, args, arrivedMs));
  }

  #checkInShard(
    entry: CommandEntry,
    args: readonly string[],
    arrivedMs: number,
    shards: PortShards,
  ): CheckedArguments {
    this.#ownership ??= new OwnershipCheck(this.#caller, this.#parts, shards, this.#readiness);
    const verdict = this.#ownership.check(entry, args, arrivedMs);
    if (verdict === 'later') return verdict;
    return this.#refusedOr(entry, args, verdict ?? this.#refusalOfPort(entry, args, arrivedMs));
  }

  #refusedOr(
    entry: CommandEntry,
    args: readonly string[],
    refusal: ErrorReply | undefined,
  ): CheckedArguments {
    // This replica may serve the next request for the key.
    if (refusal !== undefined && entry.transaction === 'watch') this.#parts.transaction.missWatch(args);
    return refusal ?? args;
  }

  #refusalOfPort(entry: CommandEntry, args: readonly string[], arrivedMs: number): ErrorReply | undefined {
    if (this.#parts.server.mode !== 'cluster') return undefined;
    return refuseInClusterMode(entry, args) ?? this.#redirectionToLeader(entry, args, arrivedMs);
  }

  #redirectionToLeader(
    entry: CommandEntry,
    args: readonly string[],
    arrivedMs: number,
  ): ErrorReply | undefined {
    const { client, server } = this.#caller;
    const { name, keys, data } = entry;
    const key = keys.first > 0 ? args[keys.first - 1] : data && keysOfCommand(name, args)[0]?.key;
    if (key === undefined || (client.readOnly && onlyReads(entry))) return undefined;
    if (client.readOnly && isScriptForReplicas(server.replica.definitions, name, args[0])) return undefined;
    return server.topology.redirectionOf(key, arrivedMs);
  }
}

/** Clients choose a replica by the flag, which `EVAL_RO` has although it goes through the log. */
function onlyReads({ data, flags, transaction }: CommandEntry): boolean {
  return data?.access === 'read' || transaction === 'watch' || flags.includes('readonly');
}
