import type { PeerStatus, ReplicaStatus } from '../replica-api.ts';

/** Whether clients may be sent to this member, which is the case unless it is known to be down. */
export function isHealthy(status: ReplicaStatus, member: PeerStatus): boolean {
  // Only the leader's links count: a member that a follower cannot reach may still be serving clients.
  return member.connected || member.id === status.id || status.role !== 'leader';
}
