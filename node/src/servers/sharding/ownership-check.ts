/**
 * Refuses, redirects or holds the requests of a direct client in a sharded cluster. It judges by the
 * state that this replica has applied, so the state machine may still refuse a request that has passed it.
 * `OvertakenRequests` handles that case.
 */
import { containsSlot, type SplitTarget } from '../../../lib/sharding/ownership.ts';
import { catchUp } from '../replica-as-user.ts';
import { keysOfCommand } from '../../kv/acl/catalog.ts';
import { keySlot } from '../../../lib/redis/key-slot.ts';
import { SPLIT_PENDING } from '../../kv/sharding/refusals.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { isJedis, JEDIS_RELEASE_MS_MAX } from '../resp/client/quirks/jedis.ts';
import { mistakesSelfRedirection } from '../resp/client/quirks/redis-py.ts';
import type { Caller } from '../resp/client/caller.ts';
import type { CommandEntry } from '../resp/commands/command-entry.ts';
import type { ConnectionParts } from '../resp/dispatch/connection-parts.ts';
import { fullName } from '../resp/commands/connection-command.ts';
import { SHARED_COMMANDS } from '../../sharding/shared-commands.ts';
import { innerRequestOf } from './inner-request.ts';
import {
  EVENTS_OF_ONE_SHARD,
  NOT_TAKEN,
  ONLY_ON_FIRST_SHARD,
  unknownOwner,
} from '../resp/cluster/port-refusals.ts';
import { HOLD_MS_MAX, type PortShards, servesSlot } from '../resp/cluster/port-shards.ts';
import type { ShardReadinessCounter } from './shard-readiness-counter.ts';
import { currentDatabase, type Place, placeOf, subscribesToShardedEvents } from './request-place.ts';

/** After `later`, the request is checked again. */
type Verdict = ErrorReply | 'later' | undefined;

/** How often a held request looks for a new leader. This is a fraction of the time that an election takes. */
const ELECTION_POLL_MS = 50;

const SHARED_IN_TRANSACTION = new ErrorReply(
  'CROSSSLOT a change of users or settings goes to all shards: send it outside of MULTI',
);

export class OwnershipCheck {
  readonly #caller: Caller;
  readonly #parts: ConnectionParts;
  readonly #shards: PortShards;
  readonly #readiness: ShardReadinessCounter;
  #isHolding = false;
  /** The requests that arrived together or behind a held one share one catch-up and one deadline. */
  #arrivedMs = -1;
  #hasCaughtUp = false;
  #deadlineMs: number | undefined;
  /** If the handover ends after this time, the held requests are redirected instead of executed. */
  #releaseDeadlineMs: number | undefined;

  constructor(caller: Caller, parts: ConnectionParts, shards: PortShards, readiness: ShardReadinessCounter) {
    this.#caller = caller;
    this.#parts = parts;
    this.#shards = shards;
    this.#readiness = readiness;
  }

  check(entry: CommandEntry, args: readonly string[], arrivedMs: number): Verdict {
    const inner = innerRequestOf(entry, args);
    if (inner !== undefined) return this.check(...inner, arrivedMs);
    if (arrivedMs !== this.#arrivedMs && !this.#isHolding) {
      this.#hasCaughtUp = false;
      this.#deadlineMs = undefined;
      this.#releaseDeadlineMs = undefined;
    }
    this.#arrivedMs = arrivedMs;
    const place = placeOf(entry, args, currentDatabase(this.#parts));
    const verdict = this.#judge(entry, args, place);
    this.#isHolding = verdict === 'later';
    if (!this.#isHolding) this.#readiness.notePlaced(entry, args, place);
    return verdict;
  }

  #judge(entry: CommandEntry, args: readonly string[], place: Place): Verdict {
    if (this.#parts.transaction.open && SHARED_COMMANDS.has(fullName(entry, args)))
      return SHARED_IN_TRANSACTION;
    if (this.#caller.server.mode === 'plain')
      return subscribesToShardedEvents(entry, args) ? EVENTS_OF_ONE_SHARD : this.#onRedisPort(entry, place);
    if (place instanceof ErrorReply) return place;
    if (place === 'otherDatabase') return this.#forOtherDatabase(entry, args);
    const { target } = this.#shards.replication;
    if (target === null)
      return typeof place === 'number' ? this.#forSlot(entry, place) : this.#withoutSlot(entry);
    if (typeof place === 'number') return this.#forSlotAtTarget(place, target);
    const usesStore = entry.kind === 'session' || (entry.data ?? entry.delegate?.(this.#caller, args));
    return usesStore === undefined ? undefined : (this.#hold() ?? NOT_TAKEN);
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

  /**
   * The other databases are on shard 0, like hash slot 0. A client takes the hash slot in a redirection to be
   * that of its key. See `emptyDatabaseReply` for the commands over all keys.
   */
  #forOtherDatabase(entry: CommandEntry, args: readonly string[]): Verdict {
    const { ownership, target } = this.#shards.replication;
    if (entry.reach === 'database') return target === null ? undefined : (this.#hold() ?? NOT_TAKEN);
    if (ownership?.shard === 0) return this.#holdForLeader(entry);
    const key = keysOfCommand(entry.name, args)[0]?.key;
    return this.#redirect(0, key === undefined ? 0 : keySlot(key));
  }

  /** Only the range of a pending split can return, so other redirections need no quorum. */
  #forSlot(entry: CommandEntry, slot: number): Verdict {
    const { ownership, isSplitPending } = this.#shards.replication;
    if (servesSlot(ownership, slot)) return this.#forOwnSlot(entry, slot);
    const mayBeOutdated = isSplitPending || ownership?.needsJoin === true;
    return mayBeOutdated && !this.#hasCaughtUp ? this.#catchUp() : this.#redirect(slot);
  }

  #forOwnSlot(entry: CommandEntry, slot: number): Verdict {
    if (this.#releaseDeadlineMs !== undefined) {
      if (this.#parts.server.loop.nowMs() > this.#releaseDeadlineMs) return this.#askAgain(slot);
      // The first request after the handover decides for all that were held with it.
      this.#releaseDeadlineMs = undefined;
    }
    return this.#holdForLeader(entry);
  }

  /** Jedis and Lettuce do not retry after `CLUSTERDOWN`, so requests wait for the end of an election. */
  #holdForLeader({ data }: CommandEntry): Verdict {
    const { client, server } = this.#caller;
    // The leader may have changed while the request was held.
    if (!server.topology.awaitsLeader(this.#isHolding ? server.loop.nowMs() : this.#arrivedMs))
      return undefined;
    return client.readOnly && data?.access === 'read' ? undefined : this.#hold(ELECTION_POLL_MS);
  }

  /** The source may have sent the client here, and clients follow only a few redirections. */
  #forSlotAtTarget(slot: number, { slots, number }: SplitTarget): Verdict {
    if (!containsSlot(slots, slot)) return this.#redirect(slot);
    if (isJedis(this.#caller.client))
      this.#releaseDeadlineMs ??= this.#parts.server.loop.nowMs() + JEDIS_RELEASE_MS_MAX;
    const hasDeclined = (this.#shards.replication.status()?.declined ?? 0) >= number;
    return (
      (hasDeclined ? this.#shards.redirectionTo(slot) : undefined) ?? this.#hold() ?? this.#askAgain(slot)
    );
  }

  /** Makes the client send its request to this shard again. */
  #askAgain(slot: number): ErrorReply {
    if (mistakesSelfRedirection(this.#caller.client)) return NOT_TAKEN;
    return this.#shards.redirectionHere(slot) ?? NOT_TAKEN;
  }

  #withoutSlot({ reach }: CommandEntry): Verdict {
    if (reach !== 'database' || this.#parts.transaction.open) return undefined;
    return this.#shards.replication.isSplitPending ? (this.#hold() ?? SPLIT_PENDING) : undefined;
  }

  #redirect(slot: number, shownSlot = slot): Verdict {
    return this.#shards.redirectionTo(slot, shownSlot) ?? this.#hold() ?? unknownOwner(slot);
  }

  /** Waits for a change, or for at most `pauseMs`. Returns undefined once the deadline has passed. */
  #hold(pauseMs = HOLD_MS_MAX): 'later' | undefined {
    const { server, wait } = this.#parts;
    const nowMs = server.loop.nowMs();
    this.#deadlineMs ??= nowMs + HOLD_MS_MAX;
    if (nowMs >= this.#deadlineMs) return undefined;
    wait.begin('slot');
    this.#shards.whenChanged(Math.min(this.#deadlineMs, nowMs + pauseMs), () => wait.resume('slot'));
    return 'later';
  }

  /** Without a quorum, the applied state is the best guess, and refusing a request is always safe. */
  #catchUp(): 'later' {
    const { server, wait } = this.#parts;
    this.#deadlineMs ??= server.loop.nowMs() + HOLD_MS_MAX;
    wait.begin('slot');
    catchUp(server.replica, 'read', () => {
      this.#hasCaughtUp = true;
      wait.resume('slot');
    });
    return 'later';
  }
}
