/** Extends the conditions that clients and backups depend on from shard 0 to the whole cluster. */
import { statusMessage } from '../../resource/status/backup.ts';
import { SHARD_REASONS } from '../../resource/status/conditions.ts';
import type { Condition } from '../decision.ts';
import type { ObservedShard } from '../observed.ts';
import { conditionOf, NO_RESOURCE, NOT_JOINED } from './shard-survey.ts';

/** `needed` are the shards that have hash slots. A problem of shard 0 keeps its own reason. */
export function wholeCondition(own: Condition, needed: readonly ObservedShard[]): Condition {
  const reason = SHARD_REASONS[own.type];
  if (reason === undefined || own.status !== 'True' || own.reason === 'NotAskedFor') return own;
  const unmet = needed
    .map((shard) => ({ name: shard.name, ...findingOf(shard, own) }))
    .filter(({ status }) => status !== 'True');
  if (unmet.length === 0) return own;
  return {
    type: own.type,
    status: unmet.some(({ status }) => status === 'False') ? 'False' : 'Unknown',
    reason,
    message: statusMessage(unmet.map(({ name, message }) => `${name}: ${message}`).join('; ')),
  };
}

function findingOf(shard: ObservedShard, { type }: Condition): Pick<Condition, 'status' | 'message'> {
  if (shard.resource === undefined) return { status: 'False', message: shard.fault ?? NO_RESOURCE };
  if (type !== 'BackupsReady' && shard.replication?.ownership?.needsJoin === true)
    return { status: 'False', message: NOT_JOINED };
  const found = conditionOf(shard, type);
  return found === undefined || found.reason === 'NotAskedFor'
    ? { status: 'Unknown', message: 'it has not reported this yet' }
    : found;
}
