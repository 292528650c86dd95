/** Gauges for the role of the cluster, for how well a standby follows its primary, and for shards. */
import { Gauge, type Registry } from 'prom-client';
import { handoverAgeMsOf } from '../../lib/admin-api/handover-age.ts';
import { CLUSTER_ROLES, PROBLEM_CAUSES, type ReplicationStatus } from '../../lib/admin-api/replication.ts';
import { rangeText, slotCount, type SlotRange } from '../../lib/sharding/ownership.ts';

type NumberOf = (status: ReplicationStatus) => number | undefined;

/** Gauges without labels. Each is 0 where it does not apply. */
const PLAIN: readonly (readonly [name: string, help: string, NumberOf])[] = [
  [
    'paxoskv_standby_lag_seconds',
    "Time since this standby last had all of the primary's writes; 0 in other roles",
    ({ following }) => (following?.lagMs ?? 0) / 1_000,
  ],
  [
    'paxoskv_standby_primary_slot',
    'Newest slot that the primary of this standby is known to have',
    ({ following }) => following?.primarySlot,
  ],
  [
    'paxoskv_standby_replayed_slot',
    'Newest slot of the primary that this standby has replayed',
    ({ following }) => following?.slot,
  ],
  [
    'paxoskv_standby_verified_slot',
    'Newest slot of the primary at which this standby was found to have the same digest',
    ({ following }) => following?.verifiedSlot,
  ],
  [
    'paxoskv_standbys_awaited',
    'Standbys of which this restarted primary needs news before it accepts writes',
    ({ awaitedStandbys }) => awaitedStandbys?.length,
  ],
  [
    'paxoskv_switchover_in_progress_seconds',
    'Time since the unfinished switchover was requested; 0 if there is none',
    (status) => (status.handover?.split === null ? handoverSeconds(status) : 0),
  ],
  [
    'paxoskv_replication_handover',
    'Number of the last completed switchover; 0 if there was none',
    ({ term }) => term.handover,
  ],
  [
    'paxoskv_replication_promotions',
    'Forced promotions in the history of the data',
    ({ term }) => term.promotions,
  ],
  [
    'paxoskv_shards',
    'Shards that this shard knows of, including itself; 0 without sharding',
    ({ ownership }) => ownership?.shards.length,
  ],
  [
    'paxoskv_shard_hash_slots',
    'Hash slots that this shard serves; 0 without sharding',
    ({ ownership, target, isSuspended }) =>
      target === null && ownership?.needsJoin === false && isSuspended !== true
        ? slotCount(ownership.slots)
        : 0,
  ],
  [
    'paxoskv_shard_needs_join',
    '1 when this shard was restored or recovered, and has not joined the other shards yet',
    ({ ownership, isSuspended }) => Number(ownership?.needsJoin === true || isSuspended === true),
  ],
  [
    'paxoskv_shard_is_sweeping',
    '1 while this shard deletes the keys that a split has left to another shard',
    ({ ownership }) => Number(ownership?.isSweeping === true),
  ],
  [
    'paxoskv_split_in_progress_seconds',
    'Time since the unfinished split of this shard began; 0 if there is none',
    (status) => (status.target === null && status.handover?.split ? handoverSeconds(status) : 0),
  ],
  [
    'paxoskv_split_given_hash_slots',
    'Hash slots that this shard has stopped serving, and that the new shard is not known to serve yet',
    (status) => {
      const slots = givenSlots(status);
      return slots && slotCount(slots);
    },
  ],
];

function givenSlots({ handover, target }: ReplicationStatus): SlotRange | undefined {
  return target === null && handover?.phase === 'given' ? handover.split?.slots : undefined;
}

function handoverSeconds(status: ReplicationStatus): number {
  return handoverAgeMsOf(status) / 1_000;
}

export class ReplicationGauges {
  readonly #plain: readonly (readonly [Gauge, NumberOf])[];
  readonly #info: Gauge;
  readonly #problem: Gauge;
  readonly #given: Gauge;

  constructor(registry: Registry) {
    const registers = [registry];
    this.#plain = PLAIN.map(([name, help, numberOf]) => [new Gauge({ name, help, registers }), numberOf]);
    this.#given = new Gauge({
      name: 'paxoskv_split_given_info',
      help: 'Always 1, but present only while this shard has given hash slots to a new shard; the label contains their range',
      labelNames: ['slots'],
      registers,
    });
    this.#info = new Gauge({
      name: 'paxoskv_replication_info',
      help: `Always 1; the labels contain the role of the cluster (${CLUSTER_ROLES.join(', ')}), its ID, the lineage that it shares with its standbys or the other shards, and its number if it is a shard`,
      labelNames: ['role', 'cluster_id', 'lineage', 'shard'],
      registers,
    });
    this.#problem = new Gauge({
      name: 'paxoskv_replication_problem',
      help: `1 for the cause that has stopped replication (${PROBLEM_CAUSES.join(', ')})`,
      labelNames: ['cause'],
      registers,
    });
  }

  /** The status is undefined until the replica has joined a cluster. */
  collect(status: ReplicationStatus | undefined): void {
    for (const [gauge, numberOf] of this.#plain) gauge.set((status && numberOf(status)) ?? 0);
    for (const cause of PROBLEM_CAUSES)
      this.#problem.set({ cause }, Number(status?.problem?.cause === cause));
    this.#info.reset();
    this.#given.reset();
    if (status === undefined) return;
    const given = givenSlots(status);
    if (given !== undefined) this.#given.set({ slots: rangeText(given) }, 1);
    const { role, cluster, lineage, ownership, target } = status;
    const shard = (target ?? ownership)?.shard;
    this.#info.set({ role, cluster_id: cluster, lineage, ...(shard === undefined ? {} : { shard }) }, 1);
  }
}
