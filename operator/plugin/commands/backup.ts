/**
 * The `backup` command. Either the archiver writes the backup to the destination in `spec.backup`, or the
 * plugin downloads it from a replica to a local file.
 */
import { randomUUID } from 'node:crypto';
import { EXIT, type ExitCode } from '../../../node/lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../../node/lib/cli/failure.ts';
import { openOutputFile, checkOutputFile, printSummary } from '../../../node/lib/cli/output-file.ts';
import { bytesText } from '../../../node/lib/cli/output.ts';
import { BACKUP_ANNOTATION } from '../../src/resource/annotations.ts';
import { AdminPorts } from '../admin-ports.ts';
import { checkBackup } from '../backup-check.ts';
import { conditionOf, holds, patchCluster, readAwakeCluster, requireUnpaused } from '../cluster.ts';
import { CLUSTER_NAME, type Command, type Invocation } from '../command.ts';
import { noAnswer, SILENCE_MS_MAX } from '../pod-socket.ts';
import { joined, leaderOf, unavailable } from '../survey.ts';
import { WAIT_OPTIONS, waiterOf } from '../waiting.ts';

export const BACKUP: Command = {
  name: 'backup',
  operands: [CLUSTER_NAME],
  summary: 'Take a backup now',
  notes:
    'Writes the backup to spec.backup.destination. With --file, writes it to a local file instead, which needs neither the operator nor a quorum. The file appears only when it is complete and verified.',
  examples: ['demo', 'demo --file monday.backup'],
  options: [
    { name: 'file', value: 'FILE', help: 'write to this new file, or to standard output with -' },
    ...WAIT_OPTIONS,
  ],
  run(invocation) {
    const file = invocation.line.text('file');
    return file === undefined ? toArchive(invocation) : toFile(invocation, file);
  },
};

async function toArchive(invocation: Invocation): Promise<ExitCode> {
  const { kubectl, name, line, output } = invocation;
  const wait = waiterOf(invocation);
  const before = await readAwakeCluster(kubectl, name);
  if (before.spec.backup === undefined)
    throw refused(
      `${name} has no backup destination, because spec.backup is not set`,
      `kubectl paxoskv backup ${name} --file FILE`,
    );
  requireUnpaused(before);
  const id = randomUUID();
  await patchCluster(kubectl, name, { metadata: { annotations: { [BACKUP_ANNOTATION]: id } } });
  if (line.has('no-wait')) {
    output.result({ request: id, done: false }, `requested backup ${id}`);
    return EXIT.ok;
  }
  const { status } = await wait((cluster) => {
    const { request, running } = cluster.status.backup ?? {};
    // A later request replaces this one, and its backup contains at least the same writes.
    const isOurs = request?.id === (cluster.metadata.annotations[BACKUP_ANNOTATION] ?? id);
    if (!isOurs) return 'waiting for the operator';
    if (request.phase === 'Completed') return undefined;
    if (request.phase === 'Failed')
      throw new CommandFailure(
        EXIT.unknown,
        `the backup failed, and the archiver will retry it: ${request.message}`,
        `kubectl paxoskv logs ${name}`,
      );
    if (running !== undefined) return `backup in progress: ${bytesText(running.bytes)}`;
    return `waiting for the archiver${holds(cluster, 'BackupsReady') ? '' : `: ${conditionOf(cluster, 'BackupsReady')?.message}`}`;
  });
  const backup = status.backup?.request?.backup;
  output.result({ request: id, done: true, backup }, `the backup ${backup} is complete and verified`);
  return EXIT.ok;
}

async function toFile(invocation: Invocation, file: string): Promise<ExitCode> {
  const { kubectl, name, output } = invocation;
  checkOutputFile(file);
  const admin = new AdminPorts(kubectl, await readAwakeCluster(kubectl, name));
  const { pod, upToDate } = await sourceOf(admin, name);
  if (!upToDate) output.note(`${name} has no leader: ${pod} may lack the last acknowledged writes`);
  const target = await openOutputFile(file);
  try {
    const response = await admin.open(pod, '/v1/backup');
    const { header, bytes } = await checkBackup(`the backup from ${pod}`, response, output, target).catch(
      (error: unknown) => {
        throw error === response.errored ? noAnswer(pod, error) : error;
      },
    );
    await target.finish();
    const { keys, revision } = header.store;
    printSummary(
      output,
      file,
      { file, pod, keys, revision, bytes, upToDate },
      `${file}: ${keys} keys at revision ${revision}, ${bytesText(bytes)}, from ${pod}`,
    );
    return EXIT.ok;
  } catch (error) {
    await target.discard();
    throw error;
  }
}

/**
 * Picks a replica that has applied every slot chosen so far, preferably a follower. If there is no leader,
 * picks the most up-to-date replica.
 */
async function sourceOf(admin: AdminPorts, name: string): Promise<{ pod: string; upToDate: boolean }> {
  let replicas = await admin.survey();
  const leader = leaderOf(replicas)?.status;
  if (leader === undefined) {
    const [best] = joined(replicas);
    if (best === undefined)
      throw unavailable(replicas, name, `no replica of ${name} is running and has data`);
    return { pod: best.name, upToDate: false };
  }
  // A new leader has accepted every slot that its predecessor chose, but may not know yet that they are
  // chosen.
  const slot = Math.max(leader.chosen, leader.durable);
  for (const deadline = performance.now() + SILENCE_MS_MAX; performance.now() < deadline;) {
    const current = joined(replicas).filter(
      ({ status }) => status.cluster === leader.cluster && status.applied >= slot,
    );
    const source = current.find(({ status }) => status.id !== leader.id) ?? current[0];
    if (source !== undefined) return { pod: source.name, upToDate: true };
    replicas = await admin.survey();
  }
  throw unavailable(replicas, name, `no replica of ${name} has applied slot ${slot}`);
}
