/** Extends the conditions in `SHARD_REASONS` from shard 0 to the whole cluster. */
import { statusMessage } from '../../resource/status/message.ts';
import { type ConditionType, normalStatus, SHARD_REASONS } from '../../resource/status/conditions.ts';
import type { Condition, Step } from '../decision.ts';
import type { ObservedShard } from '../observed.ts';
import { conditionOf, NO_RESOURCE, NOT_CURRENT, NOT_JOINED } from './shard-survey.ts';

/**
 * `needed` are the shards that have hash slots, and `step` is the next step of the shards. A problem of
 * shard 0 keeps its own reason.
 */
export function wholeCondition(
  own: Condition,
  needed: readonly ObservedShard[],
  step: Step | undefined,
): Condition {
  const { type } = own;
  const reason = SHARD_REASONS[type];
  if (reason === undefined || own.status !== normalStatus(type) || own.reason === 'NotAskedFor') return own;
  if (step !== undefined && (type === 'Progressing' || (type === 'Degraded' && step.needsPerson === true)))
    return { type, status: 'True', reason, message: step.message };
  const unmet = needed
    .map((shard) => ({ name: shard.name, ...findingOf(shard, type) }))
    .filter(({ status }) => status !== own.status);
  if (unmet.length === 0) return own;
  return {
    type,
    status: unmet.find(({ status }) => status !== 'Unknown')?.status ?? 'Unknown',
    reason,
    message: statusMessage(unmet.map(({ name, message }) => `${name}: ${message}`).join('; ')),
  };
}

function findingOf(shard: ObservedShard, type: ConditionType): Pick<Condition, 'status' | 'message'> {
  const status = normalStatus(type) === 'True' ? 'False' : 'True';
  if (shard.resource === undefined) return { status, message: shard.fault ?? NO_RESOURCE };
  if ((type === 'Available' || type === 'Writable') && shard.replication?.ownership?.needsJoin === true)
    return { status, message: NOT_JOINED };
  if (type === 'Progressing' && !shard.resource.isCurrent) return { status, message: NOT_CURRENT };
  const found = conditionOf(shard, type);
  return found === undefined || found.reason === 'NotAskedFor'
    ? { status: 'Unknown', message: 'it has not reported this yet' }
    : found;
}
