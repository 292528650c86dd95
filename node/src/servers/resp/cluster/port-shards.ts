/** What the connections of one port share in a sharded cluster: the map of shards, and held requests. */
import { containsSlot, type Ownership } from '../../../../lib/sharding/ownership.ts';
import type { EventLoop } from '../../../flow/event-loop.ts';
import { AWAITS_JOIN } from '../../../kv/sharding/refusals.ts';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import type { ReplicationApi } from '../../../replica/replica-api.ts';
import type { ShardDirectory } from '../../../sharding/shard-directory.ts';
import type { ShardSurvey } from '../../../sharding/survey/shard-survey.ts';
import type { LoadBalancer, Topology } from '../topology.ts';
import { masterOfReport, ownShard } from './cluster-map.ts';
import { useClusterPort } from './port-refusals.ts';

/**
 * How long a request is held at a time. Jedis sends a request again after 2 s without a reply, so one that is
 * released at the last moment must still have time to run.
 */
export const HOLD_MS_MAX = 1_500;

export interface PortSharding {
  readonly replication: Pick<
    ReplicationApi,
    'ownership' | 'target' | 'isSplitPending' | 'onOwnershipChange' | 'status'
  >;
  readonly directory: ShardDirectory;
  /** Without it, the clients of gateways get the figures of one shard. */
  readonly survey?: ShardSurvey;
}

export class PortShards implements PortSharding {
  readonly replication: PortSharding['replication'];
  readonly directory: ShardDirectory;
  /** Whether this replica belongs to a shard, or to the target of a split. Every request reads it. */
  isSharded: boolean;
  readonly #survey: ShardSurvey | undefined;
  readonly #topology: Topology;
  readonly #loop: EventLoop;
  /** Each belongs to a request of a connection, and ends by its deadline. */
  readonly #waiters = new Set<() => void>();

  constructor({ replication, directory, survey }: PortSharding, topology: Topology, loop: EventLoop) {
    this.replication = replication;
    this.directory = directory;
    this.#survey = survey;
    this.#topology = topology;
    this.#loop = loop;
    // The replica must not be called from within its own turn.
    const changed = (): void => loop.defer(() => Array.from(this.#waiters).forEach((wake) => wake()));
    const isSharded = (): boolean => replication.ownership !== null || replication.target !== null;
    this.isSharded = isSharded();
    replication.onOwnershipChange(() => {
      this.isSharded = isSharded();
      changed();
    });
    directory.onChange(changed);
  }

  /** Whether the store may contain keys that this shard does not serve. */
  get mayHoldForeignKeys(): boolean {
    const { ownership, target, isSplitPending } = this.replication;
    return ownership === null
      ? target !== null
      : isSplitPending || ownership.isSweeping || ownership.needsJoin;
  }

  /** A client behind a gateway sees all shards as one server. For any other, this returns undefined. */
  surveyFor({ isResumable }: { readonly isResumable: boolean }): ShardSurvey | undefined {
    return isResumable && this.directory.shards.length > 1 ? this.#survey : undefined;
  }

  /** Calls `wake` once, when the ownership or the map has changed or at `deadlineMs`, whichever is first. */
  whenChanged(deadlineMs: number, wake: () => void): void {
    const waiter = (): void => {
      this.#waiters.delete(waiter);
      cancelTimer();
      wake();
    };
    const cancelTimer = this.#loop.after(Math.max(1, deadlineMs - this.#loop.nowMs()), waiter);
    this.#waiters.add(waiter);
  }

  /**
   * Returns the reply that sends a cluster client to the owner of a hash slot, or undefined while its address
   * is unknown. The owner is this shard if it has reclaimed the slot since it refused the request. The reply
   * names `shownSlot`, which differs for a key of another database.
   */
  redirectionTo(slot: number, shownSlot = slot): ErrorReply | undefined {
    const { ownership, target } = this.replication;
    if (ownership?.needsJoin === true) return AWAITS_JOIN;
    if (servesSlot(ownership, slot)) return this.redirectionHere(shownSlot);
    const owner = this.directory.ownerOf(slot);
    const report = owner?.shard === (target ?? ownership)?.shard ? undefined : owner?.report;
    return report ? moved(shownSlot, masterOfReport(report)) : undefined;
  }

  /** Returns the reply that makes a cluster client send its request to this shard again. */
  redirectionHere(slot: number): ErrorReply | undefined {
    return moved(slot, ownShard(this.#announced()).master);
  }

  /** Returns the error that sends a client of the Redis port to the cluster port. */
  redisPortRefusal(what?: string): ErrorReply {
    const { id, members } = this.#announced();
    return useClusterPort(members.find((member) => member.id === id)?.addresses.clusterPort, what);
  }

  #announced(): ReturnType<Topology['announced']> {
    return this.#topology.announced(this.#topology.recentStatus(this.#loop.nowMs()));
  }
}

function moved(slot: number, master: LoadBalancer | undefined): ErrorReply | undefined {
  return master && new ErrorReply(`MOVED ${slot} ${master.host}:${master.clusterPort}`);
}

export function servesSlot(ownership: Ownership | null, slot: number): boolean {
  return ownership !== null && !ownership.needsJoin && containsSlot(ownership.slots, slot);
}
