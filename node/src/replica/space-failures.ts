/** The reasons for which a write is not submitted although the cluster is available. */
import type { Failure } from './replica-api.ts';

export const LEADER_DISK_FULL = "the leader's disk is full";
export const REPLICA_LOW_ON_MEMORY = 'this replica is low on memory';

export function isSpaceFailure({ kind, reason }: Failure): boolean {
  return kind === 'notDone' && (reason === LEADER_DISK_FULL || reason === REPLICA_LOW_ON_MEMORY);
}
