/**
 * Sums up the other conditions as `Ready` and `Stalled`, which Flux, `helm --wait` and other users of kstatus
 * understand, and as the column REASON.
 */
import assert from 'node:assert/strict';
import { SHARD_REASONS, SHARDS_BLOCKED } from '../../resource/status/conditions.ts';
import type { Condition } from '../decision.ts';
import type { Observed, RecordedCondition, RecordedStatus } from '../observed.ts';
import { dated } from '../status.ts';
import { summaryOf } from '../summary.ts';

/**
 * Every start and every rolling update passes through some of these. Seeding fails until the primary runs,
 * which may be created at the same time.
 */
const PASSING_REASONS = new Set([
  'VoterMissing',
  'PodFailing',
  'NoLeader',
  'QuorumLost',
  'SecretMissing',
  'SeedingFailed',
]);
/** The default of a Deployment's progress deadline: enough to get a node, a volume and an image. */
export const PROGRESS_DEADLINE_MS = 600_000;

export function withHealth(status: RecordedStatus, observed: Observed): RecordedStatus {
  if (observed.deleting) return status;
  const others = status.conditions.filter(({ type }) => type !== 'Ready' && type !== 'Stalled');
  // `ShardsReady` reports the same as these two, with a more precise reason.
  const causes = others.filter(
    ({ reason }) => reason !== SHARD_REASONS.Degraded && reason !== SHARD_REASONS.Progressing,
  );
  const troubles = causes.filter(({ type, status: is }) =>
    type === 'Degraded' ? is === 'True' : (type === 'SpecValid' || type === 'SecretsReady') && is === 'False',
  );
  const shards = causes.find(({ type, status: is }) => type === 'ShardsReady' && is === 'False');
  const lasting =
    troubles.find((trouble) => lasts(trouble, observed)) ??
    (shards?.reason === SHARDS_BLOCKED ? shards : undefined);
  const stalled: Condition =
    lasting === undefined
      ? {
          type: 'Stalled',
          status: 'False',
          reason: 'NotStalled',
          message: 'no persistent failure was detected',
        }
      : { ...lasting, type: 'Stalled', status: 'True' };
  const ready = readiness(causes, lasting ?? unfinished(causes, observed) ?? troubles[0] ?? shards);
  return {
    ...status,
    conditions: [...others, dated(ready, observed), dated(stalled, observed)],
    summary: summaryOf(causes, observed),
  };
}

/**
 * A new spec restarts the progress deadline. Otherwise, Flux would roll back a change that repairs a stalled
 * cluster.
 */
function lasts({ reason, sinceMs }: RecordedCondition, { status, generation, nowMs }: Observed): boolean {
  if (!PASSING_REASONS.has(reason)) return true;
  const last = status.conditions.find(({ type }) => type === 'Stalled');
  if (last?.observedGeneration !== generation) return false;
  const startMs = last.status === 'True' ? sinceMs : Math.max(sinceMs, last.sinceMs);
  return nowMs - startMs >= PROGRESS_DEADLINE_MS;
}

/** With `OnDelete`, outdated pods do not count as unfinished work. */
function unfinished(conditions: readonly Condition[], { spec }: Observed): Condition | undefined {
  return conditions.find(
    ({ type, status, reason }) =>
      type === 'Progressing' && status !== 'False' && (spec.rolls || reason !== 'PodsOutdated'),
  );
}

function readiness(conditions: readonly Condition[], obstacle: Condition | undefined): Condition {
  const type = 'Ready';
  if (obstacle !== undefined)
    return { ...obstacle, type, status: obstacle.status === 'Unknown' ? 'Unknown' : 'False' };
  const goal =
    conditions.find((each) => each.type === 'Hibernated' && each.status === 'True') ??
    conditions.find((each) => each.type === 'Available');
  assert.ok(goal, 'the status has every condition');
  return { ...goal, type };
}
