/** Downloads and verifies a backup from one of the replicas of a PaxosCluster. */
import { BackupInterrupted, openBackup } from '../../node/lib/admin-api/backup-download.ts';
import { refused } from '../../node/lib/cli/failure.ts';
import { checkOutputFile, openOutputFile, type OutputFile } from '../../node/lib/cli/output-file.ts';
import type { SnapshotSummary } from '../../node/src/storage/snapshot/format/snapshot.ts';
import type { PaxosCluster } from '../src/resource/paxos-cluster.ts';
import { AdminPorts } from './admin-ports.ts';
import { checkBackup } from './backup-check.ts';
import type { Invocation } from './command.ts';
import { noAnswer, SILENCE_MS_MAX } from './pod-socket.ts';
import { joined, leaderOf, unavailable } from './survey.ts';
import type { Kubectl } from './kubectl.ts';

export interface Download extends Pick<SnapshotSummary, 'header' | 'bytes'> {
  readonly file: string;
  readonly pod: string;
  readonly upToDate: boolean;
  /** The caller must finish or discard it. */
  readonly target: OutputFile;
}

export async function downloadBackup(
  { kubectl, line, output }: Invocation,
  cluster: PaxosCluster,
  file: string,
): Promise<Download> {
  const { name } = cluster.metadata;
  checkOutputFile(file);
  const admin = new AdminPorts(kubectl, cluster);
  const { pod, whyStale } = await sourceOf(kubectl, admin, name);
  const upToDate = whyStale === undefined;
  if (!upToDate) {
    const doubt = `${name} ${whyStale}, so ${pod} may lack the last acknowledged writes`;
    if (!line.has('allow-stale')) throw refused(doubt, 'add --allow-stale to save what that replica has');
    output.warn(doubt);
  }
  const target = await openOutputFile(file);
  try {
    const { chunks } = await openBackup(({ path }) => admin.open(pod, path));
    const { header, bytes } = await checkBackup(`the backup from ${pod}`, chunks, output, target);
    return { file, pod, upToDate, target, header, bytes };
  } catch (error) {
    await target.discard();
    throw error instanceof BackupInterrupted ? noAnswer(pod, error.cause) : error;
  }
}

/**
 * Picks a replica that has applied every slot chosen so far, preferably a follower. If there is no leader,
 * picks the most up-to-date replica.
 */
async function sourceOf(
  kubectl: Kubectl,
  admin: AdminPorts,
  name: string,
): Promise<{ pod: string; whyStale: string | undefined }> {
  let replicas = await admin.survey();
  const leader = leaderOf(replicas)?.status;
  if (leader === undefined) {
    const [best] = joined(replicas);
    if (best === undefined)
      throw unavailable(kubectl, replicas, name, `no replica of ${name} is running and has data`);
    return { pod: best.name, whyStale: 'has no leader' };
  }
  const { role = 'primary', ownership = null } = leader.replication ?? {};
  // During a split, the backup of the source has the keys that its new shard has not taken yet.
  const whyStale =
    role === 'primary' || ownership !== null ? undefined : `is not the primary (its role is ${role})`;
  // A new leader has accepted every slot that its predecessor chose, but may not know yet that they are
  // chosen.
  const slot = Math.max(leader.chosen, leader.durable);
  for (const deadline = performance.now() + SILENCE_MS_MAX; performance.now() < deadline;) {
    const current = joined(replicas).filter(
      ({ status }) => status.cluster === leader.cluster && status.applied >= slot,
    );
    const source = current.find(({ status }) => status.id !== leader.id) ?? current[0];
    if (source !== undefined) return { pod: source.name, whyStale };
    replicas = await admin.survey();
  }
  throw unavailable(kubectl, replicas, name, `no replica of ${name} has applied slot ${slot}`);
}
