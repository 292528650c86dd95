/** Shard 0 of a cluster whose split the test advances. */
import type { ReplicationStatus } from '../../../../lib/admin-api/replication.ts';
import type { ShardReport, ShardView } from '../../../../lib/admin-api/shards.ts';
import {
  ALL_SLOTS,
  containsSlot,
  type Ownership,
  type SplitTarget,
} from '../../../../lib/sharding/ownership.ts';
import type { OwnershipChange } from '../../../replica/replica-api.ts';
import { STANDBY_STATUS } from '../../../replica/testing/standby-status.ts';
import type { PortSharding } from '../../resp/cluster/port-shards.ts';

export const UPPER_HALF = { first: 8192, last: 16_383 };
const WHOLE: Ownership = { shard: 0, slots: ALL_SLOTS, shards: [], isSweeping: false, needsJoin: false };

export const SECOND_SHARD: ShardReport = {
  replication: { ...STANDBY_STATUS, role: 'primary', ownership: { ...WHOLE, shard: 1, slots: UPPER_HALF } },
  applied: 1,
  ballotRound: 1,
  leader: 'b',
  hasQuorum: true,
  members: ['a', 'b'].map((id) => ({
    id,
    isVoter: true,
    isHealthy: true,
    host: `${id}.invalid`,
    peerPort: 7379,
    redisPort: 6379,
    clusterPort: 5379,
    httpPort: 8379,
    adminPort: 9379,
  })),
  loadBalancer: null,
  keys: 0,
  dataBytes: 0,
  quotaBytes: 0,
  revision: 0,
};

export class ScriptedShards {
  readonly sharding: PortSharding = { replication: this, directory: this };
  ownership: Ownership | null = WHOLE;
  target: SplitTarget | null = null;
  isSplitPending = false;
  /** What shard 1 has reported. */
  report: ShardReport | null = SECOND_SHARD;
  readonly #listeners: ((change: OwnershipChange) => void)[] = [];

  log(step: 'give' | 'drop' | 'reclaim'): void {
    const from = this.ownership;
    this.ownership = step === 'reclaim' ? WHOLE : { ...WHOLE, slots: { first: 0, last: 8191 } };
    this.isSplitPending = step === 'give';
    for (const listener of this.#listeners) listener({ from, to: this.ownership });
  }

  get shards(): ShardView[] {
    const { report, ownership } = this;
    if (ownership === null) return [];
    const own = { shard: 0, slots: ownership.slots, endpoints: [], report: null, isReachable: true };
    const endpoints = ['https://a.invalid:9379'];
    const other = { shard: 1, slots: UPPER_HALF, endpoints, report, isReachable: report !== null };
    return ownership === WHOLE ? [own] : [own, other];
  }

  ownerOf(slot: number): ShardView | undefined {
    return this.shards.find(({ slots }) => containsSlot(slots, slot));
  }

  status(): ReplicationStatus {
    return { ...STANDBY_STATUS, role: 'primary', ownership: this.ownership, target: this.target };
  }

  onOwnershipChange(listener: (change: OwnershipChange) => void): void {
    this.#listeners.push(listener);
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  findScript(): void {
    throw new Error('these shards have no scripts');
  }
}
