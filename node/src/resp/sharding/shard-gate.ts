/**
 * Refuses, redirects or holds the requests of one connection in a sharded cluster. The gate judges by the
 * state that this replica has applied, so the state machine may still refuse a request that has passed it.
 * `RedirectingResponder` handles that case.
 */
import { containsSlot, type SplitTarget } from '../../../lib/sharding/ownership.ts';
import { catchUp } from '../../auth/replica-as-user.ts';
import { STALL_MS_MAX } from '../../flow/limits.ts';
import { SPLIT_PENDING } from '../../kv/sharding/refusals.ts';
import { ErrorReply } from '../../redis/reply.ts';
import type { Caller } from '../commands/connection-command.ts';
import type { CommandEntry } from '../dispatch/command-entry.ts';
import type { ConnectionParts } from '../dispatch/connection-parts.ts';
import { innerRequestOf } from './inner-request.ts';
import { EVENTS_OF_ONE_SHARD, NOT_TAKEN, ONLY_ON_FIRST_SHARD, unknownOwner } from './port-refusals.ts';
import { type PortShards, servesSlot } from './port-shards.ts';
import { currentDatabase, type Place, placeOf, subscribesToShardedEvents } from './request-place.ts';

/** After `later`, the request is checked again. Later requests wait for one that must run `alone`. */
export type Verdict = ErrorReply | 'later' | 'alone' | undefined;

export class ShardGate {
  readonly #caller: Caller;
  readonly #parts: ConnectionParts;
  readonly #shards: PortShards;
  /** The requests that arrived together share one catch-up and one deadline. */
  #arrivedMs = -1;
  #hasCaughtUp = false;
  #deadlineMs: number | undefined;
  #transactionUsesAllKeys = false;

  constructor(caller: Caller, parts: ConnectionParts, shards: PortShards) {
    this.#caller = caller;
    this.#parts = parts;
    this.#shards = shards;
  }

  check(entry: CommandEntry, args: readonly string[], arrivedMs: number): Verdict {
    const { client, server } = this.#caller;
    // A gateway finds the owner itself, from the refusals of the state machine.
    if (client.isBehindGateway) return undefined;
    if (server.mode === 'plain' && subscribesToShardedEvents(entry, args)) return EVENTS_OF_ONE_SHARD;
    const inner = innerRequestOf(entry, args);
    if (inner !== undefined) return this.check(...inner, arrivedMs);
    if (arrivedMs !== this.#arrivedMs) {
      this.#arrivedMs = arrivedMs;
      this.#hasCaughtUp = false;
      this.#deadlineMs = undefined;
    }
    const place = placeOf(entry, args, currentDatabase(this.#parts));
    if (server.mode === 'plain') return this.#onRedisPort(entry, place);
    if (place instanceof ErrorReply) return place;
    const { target } = this.#shards.replication;
    if (target === null) return typeof place === 'number' ? this.#forSlot(place) : this.#withoutSlot(entry);
    if (typeof place === 'number') return this.#forSlotAtTarget(place, target);
    const usesStore = entry.kind === 'session' || (entry.data ?? entry.delegate?.(this.#caller, args));
    return usesStore === undefined ? undefined : this.#hold(NOT_TAKEN);
  }

  #onRedisPort({ name, reach }: CommandEntry, place: Place): Verdict {
    if (place === undefined) return undefined;
    const { ownership } = this.#shards.replication;
    if (place === 'otherDatabase') return ownership?.shard === 0 ? undefined : ONLY_ON_FIRST_SHARD;
    // A cluster with one shard may have disabled sharding again.
    if (ownership?.shards.length === 1 && !this.#hasCaughtUp) return this.#catchUp();
    if (reach === 'channels') return this.#shards.redisPortRefusal('shard channels');
    if (place instanceof ErrorReply && this.#caller.client.database !== 0) return place;
    return this.#shards.redisPortRefusal(name === 'flushall' ? 'FLUSHALL' : undefined);
  }

  /** Only the range of a pending split can return, so other redirections need no quorum. */
  #forSlot(slot: number): Verdict {
    const { ownership, isSplitPending } = this.#shards.replication;
    if (servesSlot(ownership, slot)) return undefined;
    const mayBeOutdated = isSplitPending || ownership?.needsJoin === true;
    return mayBeOutdated && !this.#hasCaughtUp ? this.#catchUp() : this.#redirect(slot);
  }

  /** The source may have sent the client here, and clients follow only a few redirections. */
  #forSlotAtTarget(slot: number, { slots, number }: SplitTarget): Verdict {
    const mayTake = containsSlot(slots, slot) && (this.#shards.replication.status()?.declined ?? 0) < number;
    return mayTake ? this.#hold(NOT_TAKEN) : this.#redirect(slot);
  }

  /** A request over all keys is repeated if a split overtakes it, so no later request may run before it. */
  #withoutSlot(entry: CommandEntry): Verdict {
    const { open } = this.#parts.transaction;
    if (entry.transaction === 'multi' && !open) this.#transactionUsesAllKeys = false;
    if (entry.transaction === 'exec') return open && this.#transactionUsesAllKeys ? 'alone' : undefined;
    if (entry.reach !== 'database' || entry.name === 'dbsize') return undefined;
    if (!open) return this.#shards.replication.isSplitPending ? this.#hold(SPLIT_PENDING) : 'alone';
    this.#transactionUsesAllKeys = true;
    return undefined;
  }

  #redirect(slot: number): Verdict {
    return this.#shards.redirectionTo(slot) ?? this.#hold(unknownOwner(slot));
  }

  #hold(afterDeadline: ErrorReply): Verdict {
    const { server, wait } = this.#parts;
    const nowMs = server.loop.nowMs();
    this.#deadlineMs ??= nowMs + STALL_MS_MAX;
    if (nowMs >= this.#deadlineMs) return afterDeadline;
    wait.begin('shard');
    this.#shards.whenChanged(this.#deadlineMs, () => wait.resume('shard'));
    return 'later';
  }

  /** Without a quorum, the applied state is the best guess, and refusing a request is always safe. */
  #catchUp(): 'later' {
    const { server, wait } = this.#parts;
    wait.begin('shard');
    catchUp(server.replica, 'read', () => {
      this.#hasCaughtUp = true;
      wait.resume('shard');
    });
    return 'later';
  }
}
