/** A standby is seeded from the cluster whose log it will follow. */
import type { ClusterRole, ReplicationStatus } from '../../lib/admin-api/replication.ts';
import { refused } from '../../lib/cli/failure.ts';

const STATES: Readonly<Record<Exclude<ClusterRole, 'primary'>, string>> = {
  standby: 'a standby itself',
  giving: 'in the middle of a switchover',
  fenced: 'fenced',
};

/** `replication` is undefined for a cluster that has never been anything but a primary. */
export function requirePrimary(
  source: string,
  replication: Pick<ReplicationStatus, 'role' | 'peerEndpoints'> | undefined,
): void {
  if (replication === undefined || replication.role === 'primary') return;
  const { role, peerEndpoints } = replication;
  const place = peerEndpoints.length === 0 ? '' : `, which may be at ${peerEndpoints.join(',')}`;
  throw refused(`${source} is not a primary: it is ${STATES[role]}`, `seed from the current primary${place}`);
}
