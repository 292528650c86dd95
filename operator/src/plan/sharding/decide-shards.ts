/**
 * Adds the management of the shards to the decision for shard 0. The logs of the shards and the specs of
 * their resources hold all progress, so another operator process can continue after any step.
 */
import { withHealth } from '../conditions/health.ts';
import { type Decision, isIntent, type Step } from '../decision.ts';
import { isSuspended } from '../hibernation.ts';
import type { Observed, ObservedShard, RecordedShards, RecordedStatus } from '../observed.ts';
import { dated } from '../status.ts';
import { isLeftAlone } from '../upgrade-hold.ts';
import { createMissing, discardFailed, joinShards, keptOrigins } from './shard-resources.ts';
import { type ShardSurvey, surveyShards } from './shard-survey.ts';
import { shardEvents, shardsReady, shardsStatusOf } from './shards-status.ts';
import { openSplit, superviseSplit, switchSharding } from './splits.ts';
import { wholeBackup } from './whole-backup.ts';
import { wholeCondition } from './whole-conditions.ts';

/** No object changes when a split advances, so the operator polls. */
const POLL_MS = 1_000;

export function withShards(decision: Decision, observed: Observed): Decision {
  const { shards: before } = observed.status;
  if (observed.shards === undefined || observed.deleting) return decision;
  const own = withHealth(decision.status, observed);
  const survey = surveyShards(observed.shards, { ...own, ...(before && { shards: before }) });
  if (survey.desired === 0 && survey.owners.length === 0) return decision;
  const step =
    isSuspended(observed.spec) || isLeftAlone(observed) ? undefined : nextShardStep(survey, observed.nowMs);
  const shards = shardsStatusOf(survey, observed);
  const { split } = shards;
  const needed = [
    ...survey.owners,
    ...survey.candidates.filter(({ shard }) => split?.phase === 'HandingOver' && shard === split.target),
  ];
  const conditions = [
    ...decision.status.conditions.map((each) => wholeCondition(each, needed, step)),
    shardsReady(survey, shards, step),
  ].map((each) => dated(each, observed));
  // They come last, so that a refusal does not hold up the repair of shard 0.
  const actions = decision.actions.some(isIntent) ? [] : (step?.actions ?? []);
  return {
    ...decision,
    shards: keptOrigins(survey),
    actions: [...decision.actions, ...actions],
    status: { ...decision.status, ...withBackups(shards, needed, observed), conditions },
    events: [...decision.events, ...shardEvents(before, shards)],
    requeueAfterMs: step === undefined ? decision.requeueAfterMs : Math.min(decision.requeueAfterMs, POLL_MS),
  };
}

function withBackups(
  shards: RecordedShards,
  needed: readonly ObservedShard[],
  { status }: Observed,
): Pick<RecordedStatus, 'shards' | 'backup'> {
  const ownBackup = needed[0]?.resource?.status.backup;
  if (ownBackup === undefined || needed.length === 1) return { shards };
  const all = needed.map(({ name, resource }, index) => {
    const backup = resource?.status.backup;
    // After a change of the destination, a shard reports its earlier archive until its new archiver works.
    return { ...shards.members[index], ...(backup?.destination === ownBackup.destination && backup), name };
  });
  return { shards: { ...shards, ownBackup }, backup: wholeBackup(ownBackup, all, status.backup) };
}

function nextShardStep(survey: ShardSurvey, nowMs: number): Step | undefined {
  const supervision = superviseSplit(survey, nowMs);
  // A split is also aborted if its target cannot be created.
  if (supervision !== undefined && supervision.actions.length > 0 && !survey.needsJoin) return supervision;
  return (
    discardFailed(survey) ??
    createMissing(survey) ??
    joinShards(survey) ??
    switchSharding(survey) ??
    supervision ??
    openSplit(survey)
  );
}
