/** Derives the map of all shards from a replica's own state and the reports of the other shards. Pure. */
import { hostAndPort } from '../../lib/addresses.ts';
import type { Handover, ReplicationStatus } from '../../lib/admin-api/replication.ts';
import { shardOf, type ShardReport, type ShardView } from '../../lib/admin-api/shards.ts';
import { withRanges } from '../../lib/sharding/layout.ts';
import { containsSlot, type KnownShard } from '../../lib/sharding/ownership.ts';

export type Observation = Pick<ShardView, 'report' | 'isReachable'>;
/** By the number of the shard. */
export type Observations = ReadonlyMap<number, Observation>;

export function shardViews(own: ShardReport, others: Observations): ShardView[] {
  const self = shardOf(own.replication);
  return withRanges(knownShards(own.replication, others, ['given'])).map(({ shard, slots, endpoints }) => {
    const seen = shard === self ? { report: own, isReachable: true } : others.get(shard);
    return { shard, slots, endpoints, report: seen?.report ?? null, isReachable: seen?.isReachable ?? false };
  });
}

/** It includes the targets of open splits, so that their addresses are known before the first redirection. */
export function shardsToPoll(own: ReplicationStatus, others: Observations): KnownShard[] {
  // A restored copy must never contact the shards of the original. A fenced shard makes itself known.
  if (own.ownership?.needsJoin !== false && own.ownership?.isFenced !== true) return [];
  return knownShards(own, others, ['given', 'open']).filter(({ shard }) => shard !== shardOf(own));
}

/** Returns the shards that the log lacks, and those whose voters have other addresses than it says. */
export function shardsToLearn(own: ShardReport, others: Observations): KnownShard[] {
  const { ownership, target } = own.replication;
  if (ownership === null || ownership.needsJoin || target !== null) return [];
  return knownShards(own.replication, others, []).flatMap((known) => {
    const seen =
      known.shard === ownership.shard ? { report: own, isReachable: true } : others.get(known.shard);
    const report = seen?.isReachable === true && seen.report?.hasQuorum === true ? seen.report : undefined;
    // A rival may only have borrowed an address, so it must not replace those of the real shard.
    const isRival = report !== own && claims(report?.replication, ownership.slots.first);
    const members = isRival ? [] : (report?.members ?? []);
    const endpoints = members
      .filter(({ isVoter }) => isVoter)
      .map(({ host, adminPort }) => hostAndPort(host, adminPort));
    const hasChanged = String(endpoints.toSorted()) !== String(known.endpoints.map(addressOf).toSorted());
    if (hasChanged && endpoints.length > 0) return [{ ...known, endpoints }];
    return ownership.shards.includes(known) ? [] : [known];
  });
}

function claims(status: ReplicationStatus | undefined, slot: number): boolean {
  return status?.target === null && status.ownership !== null && containsSlot(status.ownership.slots, slot);
}

/** Returns the shards whose split is complete or in one of `phases`. The replica's own state prevails. */
function knownShards(
  own: ReplicationStatus,
  others: Observations,
  phases: readonly Handover['phase'][],
): KnownShard[] {
  const { ownership, target } = own;
  if (ownership === null) return [];
  const reported = Array.from(others.values(), ({ report }) => report?.replication)
    .filter((status) => status !== undefined)
    .filter((status) => status.target === null && status.ownership?.needsJoin === false);
  const hearsay = [
    // A split is final only when its source has recorded it, so a shard cannot vouch for itself.
    ...reported.flatMap(
      (status) => status.ownership?.shards.filter(({ shard }) => shard !== shardOf(status)) ?? [],
    ),
    ...reported.flatMap((status) => splitTargets(status, phases)),
  ].filter(({ firstSlot }) => target !== null || !containsSlot(ownership.slots, firstSlot));
  // A target that has declined may never replay `reclaim`, so only its source can tell where the range is.
  const hasDeclined = target !== null && own.declined >= target.number;
  const knowsBetter = hasDeclined && reported.some((status) => shardOf(status) === ownership.shard);
  const shards: KnownShard[] = [];
  for (const each of [...ownership.shards, ...(knowsBetter ? [] : splitTargets(own, phases)), ...hearsay]) {
    if (shards.every(({ shard, firstSlot }) => shard !== each.shard && firstSlot !== each.firstSlot))
      shards.push(each);
  }
  return shards;
}

export function splitTargets(
  { handover }: ReplicationStatus,
  phases: readonly Handover['phase'][],
): KnownShard[] {
  if (handover === null || handover.split === null || !phases.includes(handover.phase)) return [];
  const { shard, slots, endpoints } = handover.split;
  return [{ shard, firstSlot: slots.first, endpoints }];
}

/** Removes the scheme, because the replica's own options decide whether it uses TLS. */
export function addressOf(endpoint: string): string {
  return endpoint.replace(/^https?:\/\//, '');
}
