/** Extends the conditions in `SHARD_REASONS` from shard 0 to the whole cluster. */
import { isFenced } from '../../../../node/lib/admin-api/replication.ts';
import { statusMessage } from '../../resource/status/message.ts';
import {
  type ConditionType,
  normalStatus,
  OTHER_SHARDS,
  SHARD_REASONS,
} from '../../resource/status/conditions.ts';
import { isRestorePhase } from '../../resource/status/shard-restore.ts';
import type { Condition, Step } from '../decision.ts';
import { isHibernationReason } from '../hibernation.ts';
import type { ObservedShard } from '../observed.ts';
import { conditionOf, NO_RESOURCE, NOT_CURRENT, NOT_JOINED } from './shard-survey.ts';

type Finding = Pick<Condition, 'status' | 'message'>;

/**
 * `needed` are the shards that have hash slots, beginning with shard 0, and `step` is the next step of the
 * shards. A problem of shard 0 keeps its own reason, and its message also names those of the others.
 */
export function wholeCondition(
  own: Condition,
  needed: readonly ObservedShard[],
  step: Step | undefined,
): Condition {
  const { type } = own;
  const reason = SHARD_REASONS[type];
  if (reason === undefined || own.reason === 'NotAskedFor') return own;
  const isNormal = own.status === normalStatus(type);
  const concernsStep = type === 'Progressing' || (type === 'Degraded' && step?.needsPerson === true);
  if (isNormal && step !== undefined && concernsStep)
    return { type, status: 'True', reason, message: step.message };
  const isPaused = needed[0] !== undefined && conditionOf(needed[0], 'Paused')?.status === 'True';
  // All shards hibernate and wake together.
  const isRepetition = (message: string): boolean =>
    isHibernationReason(own.reason) && message === own.message;
  const unmet = needed
    .filter(({ shard }) => isNormal || shard > 0)
    .map((shard) => ({ name: shard.name, ...findingOf(shard, type, isPaused) }))
    .filter(({ status, message }) => status !== normalStatus(type) && !isRepetition(message));
  const certain = unmet.filter(({ status }) => status !== 'Unknown');
  const named = isNormal ? unmet : certain;
  if (named.length === 0) return own;
  const message = statusMessage(named.map((each) => `${each.name}: ${each.message}`).join('; '));
  if (!isNormal && own.status !== 'Unknown') return { ...own, message: own.message + OTHER_SHARDS + message };
  return { type, status: certain[0]?.status ?? 'Unknown', reason, message };
}

function findingOf(shard: ObservedShard, type: ConditionType, isClusterPaused: boolean): Finding {
  const { resource, replication } = shard;
  const status = normalStatus(type) === 'True' ? 'False' : 'True';
  if (resource === undefined) return { status, message: shard.fault ?? NO_RESOURCE };
  const concernsServing = type === 'Available' || type === 'Writable' || type === 'Degraded';
  if (concernsServing) {
    if (isFenced(replication))
      return { status, message: 'it is fenced, because another group serves its hash slots' };
    if (replication?.ownership?.needsJoin === true) return { status, message: NOT_JOINED };
  }
  if (type === 'Progressing') {
    if (!resource.isCurrent) return { status, message: NOT_CURRENT };
    if (!isClusterPaused && conditionOf(shard, 'Paused')?.status === 'True')
      return { status, message: 'it is paused, although the cluster is not' };
  }
  const found = conditionOf(shard, type);
  if (found === undefined || found.reason === 'NotAskedFor')
    return { status: 'Unknown', message: 'it has not reported this yet' };
  if (found.status !== normalStatus(type)) return found;
  if (concernsServing && replication === undefined && isRestorePhase(resource.status, 'Starting', 'Joining'))
    return { status, message: NOT_JOINED };
  const doubt = shard.shard > 0 ? doubtAbout(shard, found) : undefined;
  return doubt === undefined ? found : { status: 'Unknown', message: doubt };
}

/** Returns why good news in the status of a shard may be outdated. */
function doubtAbout(shard: ObservedShard, { type, reason }: Condition): string | undefined {
  if (type !== 'Degraded' && type !== 'BackupsReady') return undefined;
  if (shard.resource?.isCurrent !== true) return NOT_CURRENT;
  const isSilent = shard.replication === undefined && !isHibernationReason(reason);
  return type === 'Degraded' && isSilent ? 'the leader in its status is not responding' : undefined;
}
