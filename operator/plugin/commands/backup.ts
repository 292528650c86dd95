/**
 * The `backup` command. Either the archiver writes the backup to the destination in `spec.backup`, or the
 * plugin downloads it from a replica to a local file.
 */
import { randomUUID } from 'node:crypto';
import { EXIT, type ExitCode } from '../../../node/lib/cli/exit-code.ts';
import { CommandFailure, refused } from '../../../node/lib/cli/failure.ts';
import { checkOutputFile, printSummary } from '../../../node/lib/cli/output-file.ts';
import { bytesText } from '../../../node/lib/cli/output.ts';
import { counted } from '../../../node/lib/counted.ts';
import { BACKUP_ANNOTATION } from '../../src/resource/annotations.ts';
import type { PaxosCluster } from '../../src/resource/paxos-cluster.ts';
import { type Download, downloadBackup } from '../backup-download.ts';
import { conditionOf, holds, patchCluster, readAwakeCluster, requireUnpaused } from '../cluster.ts';
import { CLUSTER_NAME, type Command, type Invocation } from '../command.ts';
import {
  chosenShard,
  hasSeveralShards,
  noteSingleShard,
  progressOfShards,
  requireWholeCluster,
  SHARD_OPTION,
} from '../sharding/shards.ts';
import { WAIT_OPTIONS, waiterOf } from '../waiting.ts';
import type { Kubectl } from '../kubectl.ts';

export const BACKUP: Command = {
  name: 'backup',
  operands: [CLUSTER_NAME],
  summary: 'Take a backup now',
  notes:
    'Writes the backup to spec.backup.destination. With --file, writes it to a local file instead, which does not need the operator. The file appears only when it is complete and verified. A sharded cluster is written to FILE.shard-0, FILE.shard-1 and so on.',
  examples: ['demo', 'demo --file monday.backup'],
  options: [
    { name: 'file', value: 'FILE', help: 'write to this new file, or to standard output with -' },
    { ...SHARD_OPTION, help: 'write only this shard to --file' },
    {
      name: 'allow-stale',
      help: 'write --file even if it may lack writes: without a quorum, or from a standby',
    },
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
  if (line.has('shard'))
    throw new CommandFailure(
      EXIT.usage,
      '--shard needs --file, because the archivers back up all shards together',
    );
  line.refuseOptions([{ name: 'allow-stale' }], 'must be given only with --file');
  const before = await readAwakeCluster(kubectl, name);
  requireWholeCluster(kubectl, before, 'backup');
  if (before.spec.backup === undefined)
    throw refused(
      `${name} has no backup destination, because spec.backup is not set`,
      kubectl.suggest('paxoskv', 'backup', name, '--file', 'FILE'),
    );
  requireUnpaused(kubectl, before);
  const id = randomUUID();
  await patchCluster(kubectl, name, { metadata: { annotations: { [BACKUP_ANNOTATION]: id } } });
  if (line.has('no-wait')) {
    output.result({ request: id, done: false }, `requested backup ${id}`);
    return EXIT.ok;
  }
  const backups = new Map<string, string | undefined>();
  await wait((parent) => {
    backups.clear();
    // A later request replaces this one, and its backup contains at least the same writes.
    const latest = parent.metadata.annotations[BACKUP_ANNOTATION] ?? id;
    return progressOfShards(kubectl, parent, (cluster, shard) => {
      // The source of a split still has all keys of the new shard.
      if (shard.isNew && parent.status.shards?.split?.phase !== 'HandingOver') return undefined;
      backups.set(shard.name, cluster.status.backup?.request?.backup);
      return progressOf(kubectl, cluster, latest);
    });
  });
  const shards = Array.from(backups, ([shard, backup]) => ({ name: shard, backup }));
  const isSharded = hasSeveralShards(before);
  output.result(
    { request: id, done: true, backup: backups.get(name), ...(isSharded && { shards }) },
    shards
      .map(
        (each) => `the backup ${each.backup}${isSharded ? ` of ${each.name}` : ''} is complete and verified`,
      )
      .join('\n'),
  );
  return EXIT.ok;
}

function progressOf(kubectl: Kubectl, cluster: PaxosCluster, id: string): string | undefined {
  const { name } = cluster.metadata;
  const { request, running } = cluster.status.backup ?? {};
  if (request?.id !== id) return 'waiting for the operator';
  if (request.phase === 'Completed') return undefined;
  if (request.phase === 'Failed')
    throw new CommandFailure(
      EXIT.unknown,
      `the backup failed, and the archiver will retry it: ${request.message}`,
      kubectl.suggest('paxoskv', 'logs', name),
    );
  if (running !== undefined) return `backup in progress: ${bytesText(running.bytes)}`;
  return `waiting for the archiver${holds(cluster, 'BackupsReady') ? '' : `: ${conditionOf(cluster, 'BackupsReady')?.message}`}`;
}

async function toFile(invocation: Invocation, file: string): Promise<ExitCode> {
  checkOutputFile(file);
  const downloads = await download(invocation, file);
  for (const [index, { target }] of downloads.entries())
    await target.finish().catch(async (error: unknown) => {
      for (const unfinished of downloads.slice(index)) await unfinished.target.discard();
      throw error;
    });
  const rows = downloads.map(rowOf);
  const lines = rows.map(
    (row) =>
      `${row.file}: ${counted(row.keys, 'key')} at revision ${row.revision}, ${bytesText(row.bytes)}, from ${row.pod}`,
  );
  printSummary(
    invocation.output,
    file,
    rows.find((row) => row.file === file) ?? { shards: rows },
    lines.join('\n'),
  );
  return EXIT.ok;
}

async function download(invocation: Invocation, file: string): Promise<Download[]> {
  const { kubectl, name } = invocation;
  const cluster = await readAwakeCluster(kubectl, name);
  const chosen = chosenShard(invocation, cluster);
  if (chosen !== undefined)
    return [await downloadBackup(invocation, await readAwakeCluster(kubectl, chosen), file)];
  noteSingleShard(invocation, cluster);
  if (cluster.spec.shards === undefined) return [await downloadBackup(invocation, cluster, file)];
  // Imported lazily, so that other commands start faster.
  const { downloadShards } = await import('../sharding/shard-backups.ts');
  return await downloadShards(invocation, file);
}

function rowOf({ file, pod, header, bytes, upToDate }: Download) {
  const { keys, revision } = header.store;
  return { file, pod, keys, revision, bytes, upToDate };
}
