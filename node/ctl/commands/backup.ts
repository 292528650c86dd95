/** `paxosctl backup FILE`: writes all data of a running cluster to a file, or to one file for each shard. */
import { shardOf } from '../../lib/admin-api/shards.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { refused } from '../../lib/cli/failure.ts';
import { checkOutputFile, printSummary, STANDARD_STREAM } from '../../lib/cli/output-file.ts';
import { bytesText } from '../../lib/cli/output.ts';
import { counted } from '../../lib/counted.ts';
import { SHARDS_MAX } from '../../lib/sharding/layout.ts';
import { ALLOW_STALE, type Download, downloadBackup, finishDownloads } from '../backup/download.ts';
import { downloadAllShards, downloadSibling } from '../backup/shard-backups.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { replicationOf } from '../cluster/cluster-shards.ts';
import { survey } from '../client/cluster-status.ts';

export const BACKUP: Command = {
  name: 'backup',
  operands: [{ name: 'FILE', isFile: true }],
  summary: 'Write a consistent backup of all data from a running cluster',
  notes:
    'The backup includes every write that was acknowledged before the command started. If that cannot be ' +
    'guaranteed, the command exits with 4, unless --allow-stale is given. The backup is written to FILE.part, and renamed to FILE ' +
    'once it is complete and synced to disk. If FILE is -, writes to standard output.\n' +
    'A sharded cluster is written to FILE.shard-0, FILE.shard-1 and so on. Each file is consistent, but ' +
    'they are from different moments.',
  options: [
    {
      name: 'replica',
      value: 'ID',
      help: 'read from this replica (default: a follower)',
    },
    { name: 'shard', value: 'N', help: 'write only this shard, to FILE' },
    ALLOW_STALE,
  ],
  async run(invocation: Invocation): Promise<ExitCode> {
    const { operands, output } = invocation;
    const [file = ''] = operands;
    checkOutputFile(file);
    const downloads = await download(invocation, file);
    await finishDownloads(downloads);
    const rows = downloads.map(rowOf);
    const lines = rows.map(
      (row) =>
        `${row.file}: ${counted(row.keys, 'key')} at slot ${row.slot} (revision ${row.revision}) of cluster ${row.cluster}, ` +
        `${bytesText(row.bytes)}, from ${row.replica}`,
    );
    printSummary(output, file, rows.find((row) => row.file === file) ?? { shards: rows }, lines.join('\n'));
    return EXIT.ok;
  },
};

async function download(invocation: Invocation, file: string): Promise<Download[]> {
  const { line, connections, signal } = invocation;
  const chosen = line.has('shard') ? line.integer('shard', 0, SHARDS_MAX - 1) : undefined;
  const found = await survey(connections, signal);
  const own = replicationOf(found);
  const shard = shardOf(own);
  if (chosen === shard || chosen === (shard ?? 0)) return [await downloadBackup(invocation, found, file)];
  if (own === undefined || shard === undefined) throw refused('the cluster is not sharded', 'omit --shard');
  if (chosen !== undefined) return [await downloadSibling(invocation, own, chosen, file)];
  if (file === STANDARD_STREAM || line.has('replica'))
    throw refused(
      `the cluster is sharded, and ${line.has('replica') ? 'a replica' : 'standard output'} can hold only one shard`,
      'choose a shard with --shard',
    );
  return await downloadAllShards(invocation, own, file);
}

function rowOf({ file, replica, header: { cluster, applier, store }, bytes }: Download) {
  const { revision, keys } = store;
  const shard = shardOf(applier.replication);
  return { file, replica, cluster, shard, slot: applier.applied, revision, keys, bytes };
}
