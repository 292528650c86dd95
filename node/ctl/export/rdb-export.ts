/** `paxosctl export --format rdb`: writes a point-in-time copy that Redis or Valkey can load. */
import { existsSync, rmSync, statSync } from 'node:fs';
import type { OptionSpec } from '../../lib/cli/command-line.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { throwIfInterrupted } from '../../lib/cli/failure.ts';
import { checkOutputFile, openOutputFile, printSummary, STANDARD_STREAM } from '../../lib/cli/output-file.ts';
import { bytesText } from '../../lib/cli/output.ts';
import { Progress } from '../../lib/cli/progress.ts';
import { InvalidInput } from '../../lib/errors.ts';
import { rdbTargetOf } from '../../src/kv/dump/dump-format.ts';
import { FILE_HEADER_BYTES } from '../../lib/redis/rdb/encoder/file.ts';
import { RDB_TARGETS, type RdbTarget } from '../../lib/redis/rdb/versions.ts';
import { ARCHIVE_FORMS, STORE_OPTIONS } from '../archive/destination-options.ts';
import { TARGET_OPTIONS } from '../archive/restore-target.ts';
import { ALLOW_STALE } from '../backup/download.ts';
import { ALLOW_INCOMPLETE_SEARCH, incompleteSearch } from '../search/incomplete-search.ts';
import { requireSwitched } from './unfinished-migration.ts';
import { shardFile } from '../backup/shard-backups.ts';
import type { Invocation } from '../cli/command.ts';
import { RetryingClient } from '../client/retrying-client.ts';
import { replicationOf } from '../cluster/cluster-shards.ts';
import { survey } from '../client/cluster-status.ts';
import { SKIP_OPTIONS } from '../offline/skip-rules.ts';
import { dialectCommand, INITIAL_DIALECT } from '../records/dialect-command.ts';
import { createText, type ExportedSearch, INDEX_SUFFIX } from '../records/index-command.ts';
import { liveIndexes } from './live-indexes.ts';
import { rdbOfCluster } from './live-rdb.ts';
import { serversThatLoad } from './rdb-servers.ts';
import type { RdbSource } from './stored-sources.ts';

const ARCHIVE_OPTIONS = [...TARGET_OPTIONS, ...SKIP_OPTIONS, ...STORE_OPTIONS];

export const RDB_OPTIONS: readonly OptionSpec[] = [
  {
    name: 'target',
    value: 'SERVER',
    help: 'redis (default) or valkey; redis-8.6 or valkey-9.0 for releases up to those',
  },
  {
    name: 'from',
    value: 'SOURCE',
    help: `backup file or archive (${ARCHIVE_FORMS}) to read instead of the cluster`,
  },
  ALLOW_STALE,
  ...ARCHIVE_OPTIONS,
];

export async function exportRdb(invocation: Invocation, file: string): Promise<ExitCode> {
  const { line, output, signal } = invocation;
  const target = rdbTargetOf(line.text('target') ?? 'redis');
  if (target === undefined)
    throw new InvalidInput('--target', line.text('target'), `must be one of ${RDB_TARGETS.join(', ')}`);
  checkOutputFile(file);
  if (file !== STANDARD_STREAM) checkOutputFile(file + INDEX_SUFFIX);
  const progress = new Progress(output.streams, 'export');
  const { chunks, indexes, origin, time } = await openSource(invocation, file, target, progress).finally(() =>
    progress.end(),
  );
  const written = await openOutputFile(file);
  let header = '';
  let bytes = 0;
  let indexFile: string | undefined;
  try {
    for await (const chunk of chunks) {
      throwIfInterrupted(signal);
      header += chunk.toString('latin1', 0, FILE_HEADER_BYTES - header.length);
      bytes += chunk.length;
      await written.write(chunk);
      progress.show(undefined, bytesText(bytes));
    }
    indexFile = await exportIndexes(await indexes(), file, invocation);
    await written.finish();
  } catch (error) {
    await written.discard();
    throw error;
  } finally {
    progress.end();
  }
  const rdbVersion = Number(header.replace(/^\D+/, ''));
  printSummary(
    output,
    file,
    { file, bytes, rdbVersion, time, indexFile },
    `exported ${bytesText(bytes)} from ${origin}; the file needs ${serversThatLoad(rdbVersion, target)}. JSON documents, if there are any, also need a JSON module, and Bloom filters need RedisBloom`,
  );
  return EXIT.ok;
}

/** RDB has no shared format for search indexes. Returns the name of the file with their commands, if any. */
async function exportIndexes(
  { indexes, dialect }: ExportedSearch,
  file: string,
  { line, output }: Invocation,
): Promise<string | undefined> {
  const commands = [
    ...(dialect === INITIAL_DIALECT ? [] : [dialectCommand(dialect).join(' ')]),
    ...[...Map.groupBy(indexes, ({ database }) => database)].flatMap(([database, own]) => [
      `SELECT ${database}`,
      ...own.map(createText),
    ]),
  ].join('\n');
  if (commands === '') {
    // An import would take the indexes of an earlier export for those of this one.
    if (file !== STANDARD_STREAM) rmSync(file + INDEX_SUFFIX, { force: true });
    return undefined;
  }
  const advice =
    'an RDB file has no search indexes or default dialect: after loading it into Redis or Valkey, run';
  if (file === STANDARD_STREAM) {
    if (!line.has(ALLOW_INCOMPLETE_SEARCH.name))
      throw incompleteSearch('the export is incomplete', [
        'search indexes and the default dialect go to a second file, so FILE must not be standard output',
      ]);
    output.warn(`${advice} these commands:\n${commands}`);
    return undefined;
  }
  const name = file + INDEX_SUFFIX;
  const written = await openOutputFile(name);
  try {
    await written.write(Buffer.from(`${commands}\n`));
    await written.finish();
  } catch (error) {
    await written.discard();
    throw error;
  }
  output.warn(`${advice} the commands in ${name}`);
  return name;
}

/** The store is imported on demand, because it would slow down the start of every other command. */
async function openSource(
  invocation: Invocation,
  file: string,
  target: RdbTarget,
  progress: Progress,
): Promise<RdbSource> {
  const { line, connections, signal } = invocation;
  const from = line.text('from');
  const isArchive = from !== undefined && namesArchive(from);
  if (!isArchive) line.refuseOptions(ARCHIVE_OPTIONS, 'needs an archive, given with --from');
  if (from !== undefined) {
    const { archiveSource, backupSource } = await import('./stored-sources.ts');
    return await (isArchive
      ? archiveSource(invocation, target, progress)
      : backupSource(invocation, from, target));
  }
  await requireSwitched(invocation);
  const own = replicationOf(
    await new RetryingClient(connections, signal).repeat(() => survey(connections, signal)),
  );
  if (own === undefined || own.ownership === null)
    return {
      chunks: rdbOfCluster(connections, target, signal),
      indexes: () => liveIndexes(invocation),
      origin: 'the cluster',
    };
  const { shardsSource } = await import('./stored-sources.ts');
  return shardsSource(invocation, own, file, target);
}

/** A backup is read twice, so it cannot come from a pipe. */
export function namesArchive(from: string): boolean {
  const found = statSync(from, { throwIfNoEntry: false });
  if (found?.isFile() === true || (found === undefined && existsSync(shardFile(from, 0)))) return false;
  if (found?.isDirectory() === true || /^\w+:/.test(from)) return true;
  throw new InvalidInput('--from', from, `must be a backup file or an archive (${ARCHIVE_FORMS})`);
}
