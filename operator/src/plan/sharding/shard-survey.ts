/** What the shards report about each other: which of them own hash slots, and which split is in progress. */
import {
  type Handover,
  isInProgress,
  type ReplicationStatus,
} from '../../../../node/lib/admin-api/replication.ts';
import type { ShardStart, Split } from '../../../../node/lib/sharding/ownership.ts';
import { parseRestoredShards, type RestoredShards } from '../../../../node/lib/sharding/restored-shards.ts';
import type { ConditionType } from '../../resource/status/conditions.ts';
import type {
  Observed,
  ObservedShard,
  ObservedShards,
  RecordedCondition,
  RecordedStatus,
} from '../observed.ts';

export const NO_RESOURCE = 'its PaxosCluster does not exist';
export const NOT_JOINED = 'it has not joined the other shards yet';
export const NOT_CURRENT = 'it does not have the current spec yet';

/** A shard whose quorum has responded. */
export type Responding = ObservedShard & { readonly replication: ReplicationStatus };

export interface OpenSplit extends Split {
  readonly source: Responding;
  readonly handover: Handover;
}

export interface ShardSurvey extends ObservedShards {
  /** The shards that own hash slots, in the order of their numbers. It is empty until sharding is enabled. */
  readonly owners: readonly (ObservedShard & ShardStart)[];
  /** The other shards that have a resource, which are usually the targets of splits. */
  readonly candidates: readonly ObservedShard[];
  readonly split: OpenSplit | undefined;
  readonly needsJoin: boolean;
  /** Set after a restore of shard 0, unless that shard is seen to have joined the others. */
  readonly restored: RestoredShards | undefined;
}

/** `own` is the next status of shard 0, and still has the last `status.shards`. */
export function surveyShards(observed: ObservedShards, own: RecordedStatus): ShardSurvey {
  const all = observed.all.map((each) =>
    each.shard === 0 && each.resource !== undefined
      ? { ...each, resource: { ...each.resource, status: own, isCurrent: true } }
      : each,
  );
  const starts = firstSlotsOf(all, own);
  const wasReplacedAlone = own.recovery !== undefined || own.shardRestore?.result !== undefined;
  const isRestoring =
    (!isResponding(all[0]) || all[0].replication.ownership?.needsJoin === true) && !wasReplacedAlone;
  return {
    ...observed,
    all,
    owners: all.flatMap((each) => {
      const firstSlot = starts.get(each.shard);
      return firstSlot === undefined ? [] : [{ ...each, firstSlot }];
    }),
    candidates: all.filter(
      ({ shard, resource }) => shard > 0 && resource !== undefined && !starts.has(shard),
    ),
    split: all.filter(isResponding).flatMap(openSplitOf)[0],
    needsJoin: all.some(({ replication }) => replication?.ownership?.needsJoin === true),
    restored: isRestoring ? parseRestoredShards(own.restore?.message ?? '') : undefined,
  };
}

/**
 * A new shard counts once another one lists it, which means that its source has dropped the range. It never
 * disappears after that, so the last status stands in for the shards that do not respond.
 */
function firstSlotsOf(all: readonly ObservedShard[], { shards }: RecordedStatus): Map<number, number> {
  const starts = new Map(shards?.members.map(({ shard, slots }) => [shard, Number.parseInt(slots, 10)]));
  if (all[0]?.replication?.ownership === null && starts.size <= 1) return new Map();
  for (const { shard: reporter, replication } of all)
    for (const { shard, firstSlot } of replication?.ownership?.shards ?? [])
      if (shard === 0 || shard !== reporter) starts.set(shard, firstSlot);
  return starts;
}

/** A target shows the handover of its source, which is not its own. */
function openSplitOf(source: Responding): OpenSplit[] {
  const { handover, target } = source.replication;
  if (target !== null || !isInProgress(handover) || handover.split === null) return [];
  return handover.split.shard === source.shard ? [] : [{ ...handover.split, source, handover }];
}

export function isResponding(shard: ObservedShard | undefined): shard is Responding {
  return shard?.replication !== undefined;
}

export function conditionOf({ resource }: ObservedShard, type: ConditionType): RecordedCondition | undefined {
  return resource?.status.conditions.find((each) => each.type === type);
}

/** Returns undefined if the shard is healthy and matches the spec. */
export function whyNotReady(shard: ObservedShard): string | undefined {
  const { resource, replication, fault } = shard;
  if (resource === undefined) return fault ?? NO_RESOURCE;
  const { summary } = resource.status;
  if (conditionOf(shard, 'Ready')?.status !== 'True')
    return summary === undefined ? 'it is starting' : `${summary.reason}: ${summary.message}`;
  if (replication?.ownership?.needsJoin === true) return NOT_JOINED;
  return resource.isCurrent ? undefined : NOT_CURRENT;
}

export function hasShardedData(reports: Observed['reports']): boolean {
  return [...reports.values()].some(({ replication }) => (replication?.ownership ?? null) !== null);
}

/** Until it takes its hash slots, a new shard gets its users and settings from the log of its source. */
export function isSplitTarget(reports: Observed['reports']): boolean {
  return [...reports.values()].some(
    ({ role, replication }) => role === 'leader' && (replication?.target ?? null) !== null,
  );
}
