/** The forms that a step of the shards can take. */
import type { ReplicationStep } from '../../../../node/lib/admin-api/replication.ts';
import type { Action, Step } from '../decision.ts';
import type { Responding } from './shard-survey.ts';
import { SHARDS_BLOCKED } from '../../resource/status/conditions.ts';

export function splitting(message: string, ...actions: Action[]): Step {
  return { reason: 'Splitting', message, actions };
}

export function blocked(message: string): Step {
  return { reason: SHARDS_BLOCKED, message, actions: [], needsPerson: true };
}

export function logAt({ shard, replication }: Responding, step: ReplicationStep): Action {
  return { kind: 'logShardStep', shard, clusterId: replication.cluster, step };
}
