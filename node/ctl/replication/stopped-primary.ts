/**
 * Looks for signs that the old primary still runs, before a forced promotion. Their absence proves nothing,
 * because the primary may only be cut off. That is why a person must confirm that it is stopped.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { ReplicationStatus } from '../../lib/admin-api/replication.ts';
import { refused } from '../../lib/cli/failure.ts';
import { joined } from '../archive/catalog.ts';
import { timeText } from '../../lib/cli/output.ts';
import { type Endpoint, without } from '../client/endpoint.ts';
import type { ArchivedLog } from './archived-log.ts';
import { causeOf, failureText } from './cannot-follow.ts';
import type { ClusterLink } from './cluster-link.ts';

const STOP_IT = 'stop all of its replicas first, or use paxosctl switchover, which loses nothing';
const ARCHIVE_POLL_MS = 500;
/** An archiver writes what it has buffered even after its cluster has stopped. */
const LATE_FILES_MAX = 2;

/**
 * Returns true if the old primary responds, but is fenced. Throws `CommandFailure` if a cluster
 * with the same data may accept writes. It asks the addresses of `peer`, and all of `recorded`.
 */
export async function requireNoPrimary(
  own: ReplicationStatus,
  peer: ClusterLink,
  recorded: readonly Endpoint[],
  signal: AbortSignal,
): Promise<boolean> {
  peer.useRecorded(recorded);
  // A secret that is meant for TLS must not be sent to an address from before TLS was enabled.
  const needsTls = peer.endpoints.some(usesTls);
  const others = without(recorded, peer.endpoints).filter((endpoint) => usesTls(endpoint) || !needsTls);
  // The cluster may have left the other addresses, so a server that refuses the request there proves nothing.
  const [{ results: named, failures }, { results: elsewhere }] = await Promise.all([
    peer.discover('leader', signal),
    peer.statusesAt(others, signal),
  ]);
  const results = [...named, ...elsewhere];
  const denied = failures.find(
    (failure) => causeOf(failure) === 'credentials' || /requires TLS|not use TLS/.test(failure.message),
  );
  if (denied !== undefined)
    throw refused(
      `the old primary may still be running: ${failureText(denied)}`,
      `${STOP_IT}. If another server now has that address, name the remaining addresses with --primary, and add --ignore-recorded`,
    );
  for (const { endpoint, status } of results) {
    const { cluster, replication } = status;
    const isRelated = cluster === own.following?.primary || (replication?.lineage ?? cluster) === own.lineage;
    if (cluster === undefined || cluster === own.cluster || !isRelated) continue;
    const role = replication?.role ?? 'primary';
    if (role === 'primary' || role === 'giving')
      throw refused(
        `the primary is still running: ${endpoint} responds as a replica of cluster ${cluster}`,
        STOP_IT,
      );
    if (role === 'standby' && own.role === 'giving' && cluster === own.handover?.to)
      throw refused(
        `cluster ${cluster} responds at ${endpoint}, and may still complete the switchover`,
        'run paxosctl switchover to finish it, with --cancel to undo it, or stop all replicas of that cluster',
      );
  }
  return results.some(
    ({ status }) => status.replication?.role === 'fenced' && status.cluster === own.following?.primary,
  );
}

function usesTls(endpoint: Endpoint): boolean {
  return endpoint.startsWith('https:');
}

/**
 * Resolves when the archive has not grown for `quietMs`. Throws `CommandFailure` if it keeps growing.
 * The times of its files are only compared with each other, because the standby has another clock.
 */
export async function requireQuietArchive(
  own: ReplicationStatus,
  log: ArchivedLog,
  quietMs: number,
  signal: AbortSignal,
): Promise<void> {
  const readEndMs = async (): Promise<number> =>
    joined(await log.filesAround(own.following?.slot ?? 0)).at(-1)?.timeMs ?? 0;
  let endMs = await readEndMs();
  let files = 0;
  for (let sinceMs = performance.now(); performance.now() - sinceMs < quietMs;) {
    await pause(ARCHIVE_POLL_MS, undefined, { signal });
    const nextMs = await readEndMs();
    if (nextMs <= endMs) continue;
    endMs = nextMs;
    sinceMs = performance.now();
    files += 1;
    if (files > LATE_FILES_MAX)
      throw refused(
        `the primary is still running: its archive has just advanced to ${timeText(endMs)}`,
        STOP_IT,
      );
  }
}
