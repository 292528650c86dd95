/** Decides when the replicator of a primary tells its cluster about a standby. */
import type { ReplicationStatus, RosterStep } from '../../../lib/admin-api/replication.ts';

/**
 * The step records the standby, and ends the wait of a primary that has restarted. `peer` must therefore have
 * been requested after `own` was received, or it could be from before a promotion.
 */
export function enlistingStep(own: ReplicationStatus, peer: ReplicationStatus): RosterStep | undefined {
  if (own.role !== 'primary' || own.ownership !== null) return undefined;
  if (peer.following?.primary !== own.cluster) return undefined;
  const { standbys = [], awaitedStandbys = [] } = own;
  const isNews = !standbys.includes(peer.cluster) || awaitedStandbys.includes(peer.cluster);
  return isNews ? { step: 'enlist', standby: peer.cluster } : undefined;
}
