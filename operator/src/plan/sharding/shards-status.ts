/** `status.shards`, the condition `ShardsReady`, and the events of their changes. */
import { withRanges } from '../../../../node/lib/sharding/layout.ts';
import { rangeText } from '../../../../node/lib/sharding/ownership.ts';
import { statusMessage } from '../../resource/status/backup.ts';
import type { ShardStatus, SplitStatus } from '../../resource/status/shards.ts';
import type { Condition, PlannedEvent, Step } from '../decision.ts';
import type { Observed, ObservedShard, RecordedShards } from '../observed.ts';
import { SHARDS_BLOCKED } from './shard-steps.ts';
import { conditionOf, isResponding, type ShardSurvey, whyNotReady } from './shard-survey.ts';
import { splitStatus } from './splits.ts';

/** The figures change with every write, and each change of the status starts another reconcile. */
const COUNT_INTERVAL_MS = 60_000;
const HEALTHY_REASONS = new Set(['Serving', 'Hibernated', 'Paused', 'Hibernated,Paused']);

export function shardsStatusOf(survey: ShardSurvey, { status, nowMs }: Observed): RecordedShards {
  const before = status.shards;
  const isDue = before?.count !== survey.owners.length || nowMs - before.countedMs >= COUNT_INTERVAL_MS;
  const members = withRanges(survey.owners)
    .toSorted((one, other) => one.shard - other.shard)
    .map((owner, index) => {
      const figures = (isDue ? owner.figures : undefined) ?? before?.members[index];
      return memberOf(owner, rangeText(owner.slots), figures);
    });
  const isUnchanged = members.every(
    ({ keys, dataBytes }, index) =>
      keys === before?.members[index]?.keys && dataBytes === before?.members[index]?.dataBytes,
  );
  const ready = members.filter((member) => member.ready).length;
  const troubled =
    members.find((member) => !member.ready) ?? members.find(({ problem }) => problem !== undefined);
  const split = splitOf(survey, before?.split);
  const updating = split === undefined ? nextToUpdate(survey, before?.updating) : undefined;
  const lastFailure =
    failureOf(survey) ?? (before?.count === members.length ? before.lastFailure : undefined);
  return {
    desired: survey.desired,
    count: members.length,
    ready,
    text: `${ready}/${survey.desired}${troubled === undefined ? '' : ` (${troubled.name})`}`,
    ...(updating !== undefined && { updating }),
    ...(split && { split }),
    ...(lastFailure !== undefined && { lastFailure }),
    members,
    countedMs: before !== undefined && isUnchanged ? before.countedMs : nowMs,
  };
}

function memberOf(
  owner: ObservedShard,
  slots: string,
  { keys, dataBytes }: Pick<ShardStatus, 'keys' | 'dataBytes'> = {},
): ShardStatus {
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
    ...(keys !== undefined && dataBytes !== undefined && { keys, dataBytes }),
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
    (['MembersUpdated', 'MembersReady'] as const).some(
      (type) => conditionOf(holder, type)?.status !== 'True',
    );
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
