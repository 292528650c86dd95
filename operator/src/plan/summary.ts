/**
 * The column REASON of `kubectl get pxkv`. It names what affects clients and what causes it, as in
 * `QuorumLost,OOMKilled`, and says `Serving` only if there is neither.
 */
import assert from 'node:assert/strict';
import { type ConditionType, isShardReason, isUnrequested } from '../resource/status/conditions.ts';
import { statusMessage } from '../resource/status/message.ts';
import { isRestorePhase } from '../resource/status/shard-restore.ts';
import { refusesWrites } from './conditions/writable.ts';
import { ignoredFieldsWarning } from './copies.ts';
import type { Condition } from './decision.ts';
import { isHibernationReason } from './hibernation.ts';
import type { Observed, Summary } from './observed.ts';
import { failureSummary, OOM_KILLED, podTrouble, recentFailures, unstartedPod } from './pod-trouble.ts';
import { LIMIT_BELOW_DATA } from './steps/memory-limit.ts';
import { SIZE_BELOW_DATA } from './storage/wanted-storage.ts';

/** Reasons of `Degraded` that do not explain a fault. */
const NOT_CAUSES = new Set([
  'VoterMissing',
  'PodFailing',
  'QuorumLost',
  'NoLeader',
  'RecoveryRefused',
  LIMIT_BELOW_DATA,
  SIZE_BELOW_DATA,
]);
/** Reasons of `Available` that say only that the operator sees no cluster. A known fault replaces them. */
const VAGUE = new Set(['NoAnswer', 'NotFounded']);

type Conditions = (type: ConditionType, status: Condition['status']) => Condition | undefined;

export function summaryOf(conditions: readonly Condition[], observed: Observed): Summary {
  const find: Conditions = (type, status) =>
    conditions.find((each) => each.type === type && each.status === status && !isUnrequested(each));
  const available = conditions.find(({ type }) => type === 'Available');
  assert.ok(available, 'the status has every condition');
  const fault = faultOf(find, observed);
  const effect = available.status === 'True' ? conditions.find(refusesWrites) : available;
  const degraded = find('Degraded', 'True');
  const paused = find('Paused', 'True');
  const parts = [
    fault !== undefined && VAGUE.has(effect?.reason ?? '') ? undefined : effect,
    fault ?? activityOf(find, conditions) ?? (effect === undefined ? warningOf(find, observed) : undefined),
    degraded?.reason === 'RecoveryRefused' ? degraded : undefined,
    paused && { ...paused, reason: 'Paused' },
  ]
    .filter((part) => part !== undefined)
    .filter(({ reason }, index, all) => all.findIndex((other) => other.reason === reason) === index);
  if (parts.length === 0) return { reason: available.reason, message: available.message };
  return {
    reason: parts.map(({ reason }) => reason).join(','),
    message: statusMessage(parts.map(({ message }) => message).join('; ')),
  };
}

/** The deepest known cause of a problem. */
function faultOf(find: Conditions, observed: Observed): Summary | undefined {
  const degraded = find('Degraded', 'True');
  const killed = recentFailures(observed).find(({ reason }) => reason === OOM_KILLED);
  return (
    find('SpecValid', 'False') ??
    find('SecretsReady', 'False') ??
    (degraded === undefined || NOT_CAUSES.has(degraded.reason) ? undefined : degraded) ??
    lostVolume(observed) ??
    podTrouble(observed) ??
    (killed && failureSummary(killed, observed)) ??
    unstartedPod(observed)
  );
}

function lostVolume({ status, reports }: Observed): Summary | undefined {
  // A recovery and a restore give every pod a new replica on purpose.
  if (status.recovery?.done === false || isRestorePhase(status, 'Starting')) return undefined;
  const lost = status.members.flatMap(({ id, pod = '' }) =>
    (reports.get(pod)?.id ?? id) === id ? [] : [pod],
  );
  if (lost.length === 0) return undefined;
  return {
    reason: 'VolumeLost',
    message: `pods that no longer have the volume of their member: ${lost.join(', ')}`,
  };
}

/** What the operator is doing, or else what it waits for. */
function activityOf(find: Conditions, conditions: readonly Condition[]): Summary | undefined {
  const progressing = find('Progressing', 'True');
  // Without a step, `Progressing` repeats the reason of a condition that is not met yet.
  const isStep = !conditions.some(
    ({ type, reason }) => type !== 'Progressing' && reason === progressing?.reason,
  );
  if (progressing !== undefined && (isStep || isHibernationReason(progressing.reason))) return progressing;
  const shards = find('ShardsReady', 'False');
  const isNamed = shards?.reason === 'ShardNotReady' && isShardReason(find('Available', 'False')?.reason);
  return find('Degraded', 'True') ?? progressing ?? (isNamed ? undefined : shards);
}

/** Problems that the replicas' clients do not notice at present. */
function warningOf(find: Conditions, observed: Observed): Summary | undefined {
  const [failure] = recentFailures(observed);
  const shards = find('ShardsReady', 'True');
  return (
    (shards?.reason === 'ShardWarning' ? shards : undefined) ??
    ignoredFieldsWarning(observed) ??
    find('StandbyReady', 'False') ??
    find('GatewaysReady', 'False') ??
    find('BackupsReady', 'False') ??
    (failure && failureSummary(failure, observed)) ??
    find('MonitoringReady', 'False') ??
    find('UpgradeFinished', 'False')
  );
}
