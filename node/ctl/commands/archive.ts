/**
 * `paxosctl archive` keeps backups and the log of a cluster at a destination; `paxosctl archive list` shows
 * them.
 */
import { LOG_OPTIONS } from '../../lib/logging/logging-options.ts';
import { windowsOf } from '../archive/catalog.ts';
import { ARCHIVE_FORMS, destinationOf, STORE_OPTIONS } from '../archive/destination-options.ts';
import { hasBackup, listArchives, type ListedArchive, windowsText } from '../archive/listed-archives.ts';
import { ENCRYPTION_OPTIONS } from '../archive/s3/encryption.ts';
import { shardFolder, shardsAt } from '../archive/shards/shard-folder.ts';
import type { ShardRecord } from '../archive/shards/shard-record.ts';
import type { Command, Invocation } from '../cli/command.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { bytesText, tableOf } from '../../lib/cli/output.ts';

export const ARCHIVE: Command = {
  name: 'archive',
  operands: [],
  summary: 'Continuously archive backups and the log to an object store or directory',
  notes:
    'Runs until it is stopped, and retries after failures. Takes the first backup immediately. paxosctl restore --from can restore any point in time since the oldest backup. In a sharded cluster, run one archiver for each shard, all with the same --to. See docs/operate/backups.md.',
  options: [
    { name: 'to', value: 'URL', help: ARCHIVE_FORMS },
    { name: 'schedule', value: 'CRON', help: 'when to make backups, in UTC', fallback: '0 0 * * *' },
    { name: 'keep', value: 'N', help: 'keep at least N backups, and the log since then', fallback: '7' },
    {
      name: 'keep-days',
      value: 'N',
      help: 'also keep the files needed to restore the last N days; with 0, only --keep counts',
      fallback: '7',
    },
    {
      name: 'replay-time',
      value: 'TIME',
      help: 'make an interim backup when a restore would replay for longer',
      fallback: '1m',
    },
    { name: 'log-interval', value: 'TIME', help: 'how often to write a log file', fallback: '5s' },
    {
      name: 'port',
      value: 'PORT',
      help: 'serve status, metrics and backup requests (default: no server)',
    },
    { name: 'listen-host', value: 'ADDRESS', help: 'address of that server', fallback: '127.0.0.1' },
    { name: 'token-file', value: 'FILE', help: 'bearer token required for backup requests' },
    ...STORE_OPTIONS,
    ...ENCRYPTION_OPTIONS,
    LOG_OPTIONS.format,
    LOG_OPTIONS.level,
  ],
  async run(invocation: Invocation): Promise<ExitCode> {
    // Imported lazily, because its libraries would slow down the start of every other command.
    const { runArchiver } = await import('../archive/run-archiver.ts');
    await runArchiver(invocation);
    return EXIT.ok;
  },
};

/** Both fields are undefined for a cluster without shards. */
interface ListedShard extends ListedArchive {
  readonly shard: number | undefined;
  readonly record: ShardRecord | undefined;
}

export const ARCHIVE_LIST: Command = {
  name: 'archive list',
  operands: [],
  summary: 'Show the backups and restorable time ranges of an archive',
  notes: 'Does not need a running cluster. Exits with 1 if there is no backup, or if a shard has none.',
  options: [{ name: 'from', value: 'URL', help: ARCHIVE_FORMS }, ...STORE_OPTIONS],
  async run({ line, output, signal }: Invocation): Promise<ExitCode> {
    const destination = destinationOf(line, 'from', signal);
    const all: ListedShard[] = [];
    for (const folder of [0, ...(await shardsAt(destination))]) {
      for (const listed of await listArchives(shardFolder(destination, folder), (text) =>
        output.warn(text),
      )) {
        const record = await listed.archive.readShardRecord();
        all.push({ ...listed, record, shard: folder === 0 ? record?.shard : folder });
      }
    }
    if (output.json) {
      output.value(
        all.map(({ archive, catalog, shard }) => ({
          cluster: archive.cluster,
          shard,
          backups: catalog.backups,
          windows: windowsOf(catalog),
        })),
      );
    } else output.print(all.map(archiveText).join('\n'));
    const missing = shardsWithoutBackup(all);
    for (const shard of missing) output.warn(`shard ${shard} has no backup: run paxosctl archive for it`);
    if (all.some(hasBackup)) return missing.size === 0 ? EXIT.ok : EXIT.no;
    output.note(`${destination.url} has no backup.`);
    return EXIT.no;
  },
};

function shardsWithoutBackup(all: readonly ListedShard[]): Set<number> {
  const usable = all.filter(hasBackup);
  return new Set(
    all.flatMap(({ record }) =>
      (record?.shards ?? [])
        .map(({ shard }) => shard)
        .filter(
          (shard) => !usable.some((each) => each.shard === shard && each.record?.lineage === record?.lineage),
        ),
    ),
  );
}

function archiveText(listed: ListedShard): string {
  const heading = `${listed.shard === undefined ? '' : `shard ${listed.shard}: `}${windowsText(listed)}\n`;
  if (!hasBackup(listed)) return heading;
  const table = tableOf(
    listed.catalog.backups.map((backup) => ({ ...backup, size: bytesText(backup.bytes) })),
    [
      { field: 'name', heading: 'BACKUP' },
      { field: 'time' },
      { field: 'keys', align: 'right' },
      { field: 'size', align: 'right' },
    ],
  );
  return heading + table;
}
