/** `status.shards`, the condition `ShardsReady`, and the events of their changes. */
import { hotShards } from '../../../../node/lib/shard-status/hot-shard.ts';
import { reachableCounts, withRanges } from '../../../../node/lib/sharding/layout.ts';
import { rangeText } from '../../../../node/lib/sharding/ownership.ts';
import { statusMessage } from '../../resource/status/message.ts';
import type { ShardStatus, SplitStatus } from '../../resource/status/shards.ts';
import type { Condition, PlannedEvent, Step } from '../decision.ts';
import type { Observed, ObservedShard, RecordedShards } from '../observed.ts';
import { countShards } from './shard-figures.ts';
import { SHARDS_BLOCKED } from '../../resource/status/conditions.ts';
import { IMAGE_HELD } from '../upgrade-hold.ts';
import { conditionOf, isResponding, type ShardSurvey, whyNotReady } from './shard-survey.ts';
import { splitStatus } from './splits.ts';

/** The condition `UpgradeFinished` already reports the unfinished upgrades of all shards. */
const HEALTHY_REASONS = new Set([
  'Serving',
  'UpgradeUnfinished',
  'Hibernated',
  'Paused',
  'UpgradeUnfinished,Paused',
  'Hibernated,Paused',
]);

export function shardsStatusOf(survey: ShardSurvey, { status, nowMs }: Observed): RecordedShards {
  const before = status.shards;
  const { owners, desired, time } = survey;
  const { figures, countedMs } = countShards(owners, before, nowMs);
  const hot = hotShards(
    figures.map(({ revision, changesPerSecond = 0 }, index) => ({
      index,
      changesPerSecond: revision === undefined ? null : changesPerSecond,
    })),
  );
  const members = withRanges(owners)
    .toSorted((one, other) => one.shard - other.shard)
    .map((owner, index): ShardStatus => {
      const splitAt =
        before?.members[index]?.splitAt ?? (before?.split?.target === owner.shard ? time : undefined);
      return {
        ...memberOf(owner, rangeText(owner.slots)),
        ...figures[index],
        ...(hot.some((each) => each.index === index) && { hot: true }),
        ...(splitAt !== undefined && { splitAt }),
      };
    });
  const ready = members.filter((member) => member.ready).length;
  const split = splitOf(survey, before?.split);
  const given =
    split?.phase === 'HandingOver'
      ? [{ shard: split.target, firstSlot: Number.parseInt(split.slots, 10) }]
      : [];
  const [minimum] = reachableCounts([...owners, ...given]);
  const updating = split === undefined ? nextToUpdate(survey, before?.updating) : undefined;
  const isComplete = members.length === desired && before?.split === undefined;
  const lastFailure =
    failureOf(survey) ?? (before?.count === members.length ? before.lastFailure : undefined);
  const joined = owners.find(({ replication }) => replication?.ownership?.needsJoin === false);
  const lineage = joined?.replication?.lineage ?? before?.lineage;
  return {
    desired,
    count: members.length,
    ...(minimum !== undefined && { minimum }),
    ...(lineage !== undefined && { lineage }),
    ready,
    text: `${ready}/${desired}${remarkOn(members)}`,
    ...(updating !== undefined && { updating }),
    ...(split && { split }),
    ...(lastFailure !== undefined && !isComplete && { lastFailure }),
    members,
    countedMs,
  };
}

function remarkOn(members: readonly ShardStatus[]): string {
  const sick = members.find(({ ready }) => !ready) ?? members.find(({ problem }) => problem !== undefined);
  if (sick !== undefined) return ` (${sick.name})`;
  const hot = members.find((member) => member.hot === true);
  return hot === undefined ? '' : ` (${hot.name} is hot)`;
}

function memberOf(owner: ObservedShard, slots: string): ShardStatus {
  const { leader, summary } = owner.resource?.status ?? {};
  const obstacle = whyNotReady(owner);
  const isHealthy = summary === undefined || HEALTHY_REASONS.has(summary.reason);
  const problem = obstacle ?? (isHealthy ? undefined : `${summary.reason}: ${summary.message}`);
  return {
    shard: owner.shard,
    name: owner.name,
    slots,
    ready: obstacle === undefined,
    ...(leader !== undefined && { leader }),
    ...(problem !== undefined && { problem: statusMessage(problem) }),
  };
}

function splitOf({ split, all }: ShardSurvey, before: SplitStatus | undefined): SplitStatus | undefined {
  if (split === undefined)
    return before === undefined || isResponding(all[before.source]) ? undefined : before;
  const now = splitStatus(split, all[split.shard]);
  return { ...now, message: statusMessage(now.message) };
}

function failureOf({ owners }: ShardSurvey): string | undefined {
  const failed = owners
    .flatMap(({ replication }) => replication?.handover ?? [])
    .find(({ split, reason }) => split?.shard === owners.length && reason !== null);
  return failed && statusMessage(failed.reason ?? '');
}

/** A shard keeps its turn until all its members are back, so a bad image stops at the first one. */
function nextToUpdate({ all }: ShardSurvey, before: number | undefined): number | undefined {
  const holder = before === undefined ? undefined : all[before];
  const isUnfinished =
    holder?.resource !== undefined &&
    (['MembersUpdated', 'MembersReady'] as const)
      .map((type) => conditionOf(holder, type))
      // The other shards may have to restart before the new image is released.
      .some((condition) => condition?.status !== 'True' && condition?.reason !== IMAGE_HELD);
  if (isUnfinished) return before;
  return all.find((each) => conditionOf(each, 'MembersUpdated')?.reason === 'PodsOutdated')?.shard;
}

/** The other conditions already report the problems of shard 0. */
export function shardsReady(
  { all, owners }: ShardSurvey,
  { members, count, desired, updating }: RecordedShards,
  step: Step | undefined,
): Condition {
  const unmet = { type: 'ShardsReady', status: 'False' } as const;
  if (step?.needsPerson === true) return { ...unmet, reason: step.reason, message: step.message };
  const stalled = owners.find(
    (each) =>
      each.shard > 0 && each.resource?.isCurrent === true && conditionOf(each, 'Stalled')?.status === 'True',
  );
  if (stalled !== undefined)
    return { ...unmet, reason: SHARDS_BLOCKED, message: `${stalled.name}: ${whyNotReady(stalled)}` };
  const sick = owners.find((each) => each.shard > 0 && conditionOf(each, 'Degraded')?.status === 'True');
  if (step !== undefined && (sick === undefined || step.actions.length > 0))
    return { ...unmet, reason: step.reason, message: step.message };
  const unready = members.filter(({ ready }) => !ready);
  const first = unready.find(({ shard }) => shard === (sick?.shard ?? updating)) ?? unready[0];
  if (first !== undefined) return { ...unmet, reason: 'ShardNotReady', message: problemText(first) };
  const isHibernated = all.some((each) => conditionOf(each, 'Hibernated')?.status === 'True');
  if (count < desired && !isHibernated)
    return { ...unmet, reason: 'ShardsMissing', message: `${count} of ${desired} shards exist` };
  const warned = members.find(({ shard, problem }) => shard > 0 && problem !== undefined);
  return warned === undefined
    ? { ...unmet, status: 'True', reason: 'AllShardsReady', message: 'all shards are ready' }
    : { ...unmet, status: 'True', reason: 'ShardWarning', message: problemText(warned) };
}

function problemText({ name, slots, problem }: ShardStatus): string {
  return `${name}, which has the hash slots ${slots}: ${problem}`;
}

export function shardEvents(before: RecordedShards | undefined, now: RecordedShards): PlannedEvent[] {
  const { split } = now;
  if (split !== undefined && before?.split === undefined) {
    const message = `shard ${split.source} is giving the hash slots ${split.slots} to the new shard ${split.target}`;
    return [{ type: 'Normal', reason: 'SplitStarted', message }];
  }
  if (split !== undefined || before?.split === undefined) return [];
  const { target, slots } = before.split;
  return now.members.some(({ shard }) => shard === target)
    ? [
        {
          type: 'Normal',
          reason: 'SplitCompleted',
          message: `shard ${target} serves the hash slots ${slots}`,
        },
      ]
    : [
        {
          type: 'Warning',
          reason: 'SplitAborted',
          message: now.lastFailure ?? 'a recovery interrupted the split',
        },
      ];
}
