/** Runs `paxosctl import`: checks its options, and imports from the source that they name. */
import { createReadStream, statSync } from 'node:fs';
import { counted } from '../../lib/counted.ts';
import { InvalidInput } from '../../lib/errors.ts';
import { IMPORT_STATE_KEY } from '../../src/kv/state/import-state.ts';
import { appendOnlyOmission } from './append-only-files.ts';
import type { SplitPolicy } from '../redis/batch-execution.ts';
import { importCommands } from './command-importer.ts';
import type { Invocation } from '../cli/command.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure, Interrupted, refused, throwIfInterrupted } from '../../lib/cli/failure.ts';
import { shardsOf } from '../cluster/cluster-shards.ts';
import type { FileCommand } from './command-file.ts';
import { type DatabaseChoice, databaseChoiceOf } from '../records/database-choice.ts';
import { databasesUsedBy } from '../redis/database-commands.ts';
import { TargetDatabases } from '../migration/target-databases.ts';
import { type ImportFile, openImportFile } from './import-file.ts';
import { importKeys } from './key-importer.ts';
import { LineWarnings, type WarnOfLine } from '../records/line-warnings.ts';
import type { Existing } from './conflicts.ts';
import { withIndexFile } from './index-file.ts';
import type { ImportedData } from '../records/import-lines.ts';
import { omissionPolicy } from '../records/incomplete-copy.ts';
import { ALLOW_INCOMPLETE_SEARCH, incompleteSearch } from '../search/incomplete-search.ts';
import { SKIP_OPTION, SkippedKeys } from '../migration/skipped-keys.ts';
import { type Checkpoint, choiceOf, Copy } from '../migration/copy.ts';
import { Follower } from '../migration/follower.ts';
import { Reporter } from '../migration/reporter.ts';
import { readOnce } from '../migration/single-copy.ts';
import { parseSource, type Source, SOURCE_OPTIONS, SourceConnection } from '../migration/source.ts';
import { WriteBarrier } from '../migration/write-barrier.ts';
import { STANDARD_STREAM } from '../../lib/cli/output-file.ts';
import { RedisSession } from '../redis/redis-session.ts';
import { RetryingClient } from '../client/retrying-client.ts';

const UNFINISHED_COPY =
  'the file was made during a live migration, so its keys lack their real expiry times, and their database refuses writes until paxosctl import --keep';

export async function runImport(invocation: Invocation): Promise<void> {
  const {
    operands: [file = STANDARD_STREAM],
    line,
    connections,
    signal,
  } = invocation;
  const given = line.text('existing');
  if (given !== undefined && given !== 'replace' && given !== 'skip')
    throw new InvalidInput('--existing', given, 'must be replace or skip');
  const existing = given ?? 'refuse';
  checkCombination(invocation);
  const source = line.has('from') ? parseSource(line, connections.timeoutMs) : undefined;
  const list = line.text(SKIP_OPTION);
  const skipped = list === undefined ? undefined : await SkippedKeys.open(list);
  try {
    if (source !== undefined && line.has('once')) {
      await SourceConnection.with(source, signal, async (connection) => {
        const data = await readOnce(source, connection, skipped?.add);
        await importKeys(data, { existing, unsupported: skipped }, invocation);
      });
    } else if (source !== undefined || line.has('keep')) await migrate(source, invocation, skipped);
    else await importFile(file, existing, invocation, skipped);
  } finally {
    skipped?.close();
  }
}

function checkCombination({ operands: [file], line }: Invocation): void {
  if (/^(?:redis|valkey)s?:\/\//.test(file ?? '')) throw usage('the URL of a Redis must follow --from');
  if ([file !== undefined, line.has('from'), line.has('keep')].filter(Boolean).length > 1)
    throw usage('only one of FILE, --from and --keep may be given');
  if (line.has('once') && line.has('switch')) throw usage('only one of --once and --switch may be given');
  const dependent = ['once', 'switch', ...SOURCE_OPTIONS.map(({ name }) => name)].find((name) =>
    line.has(name),
  );
  if (dependent !== undefined && !line.has('from')) throw usage(`--${dependent} needs --from`);
}

function splitPolicy({ line, output }: Invocation): SplitPolicy {
  return { splitsUnits: line.has('split-transactions'), warn: (message) => output.warn(message) };
}

function usage(message: string): CommandFailure {
  return new CommandFailure(EXIT.usage, message, 'paxosctl import --help');
}

async function importFile(
  file: string,
  existing: Existing,
  invocation: Invocation,
  skipped: SkippedKeys | undefined,
): Promise<void> {
  const { line, output, signal } = invocation;
  const choice = databaseChoiceOf(line);
  const warnings = new LineWarnings((message) => output.warn(message));
  const open = async (
    chunks: AsyncIterable<Buffer>,
    warn: WarnOfLine = () => undefined,
  ): Promise<ImportFile> => {
    const content = await openImportFile(chunks, warn, choice, skipped?.add);
    if (content.format !== 'rdb') return content;
    return await withIndexFile(content, file === STANDARD_STREAM ? undefined : file, choice);
  };
  const isRepeatable = isRegularFile(file);
  const omission = appendOnlyOmission(file);
  if (omission !== undefined) omissionPolicy(invocation, (message) => output.warn(message))(omission);
  const highestDatabase = isRepeatable
    ? await checkFile(await open(createReadStream(file), warnings.add), invocation)
    : 0;
  const chunks = file === STANDARD_STREAM ? process.stdin : createReadStream(file);
  // A read from a terminal or a pipe could otherwise block forever.
  signal.addEventListener('abort', () => chunks.destroy(new Interrupted()));
  try {
    const content = await open(chunks, isRepeatable ? undefined : warnings.add);
    if (content.format !== 'commands') {
      const reread = isRepeatable
        ? async () => (await open(createReadStream(file))) as ImportedData
        : undefined;
      await importKeys(
        { ...content, highestDatabase },
        { existing, unsupported: skipped, reread },
        invocation,
      );
    } else if (existing !== 'skip') {
      const reread = isRepeatable ? () => commandsIn(file, choice) : undefined;
      const commands = {
        transactions: content.items,
        highestDatabase,
        reread,
        replaces: existing === 'replace',
      };
      await importCommands(commands, splitPolicy(invocation), invocation);
    } else throw usage('--existing skip needs JSON lines or an RDB file: commands are executed as they are');
  } finally {
    chunks.destroy();
    warnings.end();
  }
}

async function* commandsIn(file: string, choice: DatabaseChoice): AsyncGenerator<readonly FileCommand[]> {
  const content = await openImportFile(createReadStream(file), () => undefined, choice);
  if (content.format === 'commands') yield* content.items;
}

/** Reads the whole file, and throws if it has a flaw or a gap. Returns the highest database that it needs. */
async function checkFile(file: ImportFile, invocation: Invocation): Promise<number> {
  const { line, signal } = invocation;
  let highest = 0;
  for await (const item of file.items) {
    throwIfInterrupted(signal);
    if (
      'key' in item ? item.key === IMPORT_STATE_KEY : item.some(({ words }) => words[1] === IMPORT_STATE_KEY)
    )
      omissionPolicy(invocation, (message) => invocation.output.warn(message))(UNFINISHED_COPY);
    const used = 'key' in item ? [item.database ?? 0] : item.flatMap(({ words }) => databasesUsedBy(words));
    for (const database of used) highest = Math.max(highest, database);
  }
  if (file.format === 'commands') return highest;
  const { indexes = [], omissions = [] } = file;
  // If they are allowed, the import itself warns of them.
  for (const omission of omissions) omissionPolicy(invocation, () => undefined)(omission);
  const problems = file.searchProblems?.() ?? [];
  if (problems.length > 0 && !line.has(ALLOW_INCOMPLETE_SEARCH.name))
    throw incompleteSearch('nothing is imported', problems);
  return indexes.reduce((max, { database }) => Math.max(max, database), highest);
}

/** Without a source, finishes the cluster's current copy as it is. */
async function migrate(
  source: Source | undefined,
  invocation: Invocation,
  skipped: SkippedKeys | undefined,
): Promise<void> {
  const { line, connections, output, signal } = invocation;
  // Ctrl-C does not abort writes, so that everything already read is stored before exiting.
  const session = new RedisSession(
    connections,
    new RetryingClient(connections, new AbortController().signal),
  );
  const choice = source?.choice ?? databaseChoiceOf(line);
  const home = choice === 'all' ? 0 : choice.target;
  const copy = new Copy(session, connections.timeoutMs, splitPolicy(invocation), home);
  const targets = new TargetDatabases(session, (message) => output.warn(message));
  const reporter = new Reporter(output);
  const barrier = new WriteBarrier(invocation);
  const switches = line.has('switch');
  const allowsIncompleteSearch = line.has(ALLOW_INCOMPLETE_SEARCH.name);
  try {
    if ((await shardsOf(connections, signal)).length > 0)
      throw refused(
        'the cluster is sharded, and so it cannot follow a Redis',
        'stop the writes and copy with --once; or import into a cluster without shards, and split it afterwards',
      );
    await targets.requireExisting(home);
    if (source === undefined && !allowsIncompleteSearch) requireSearch(await copy.read());
    const checkpoint = await (source === undefined
      ? copy.takeOver('if the copy was begun with --to-database, pass that option again')
      : new Follower({
          source,
          copy,
          targets,
          barrier,
          reporter,
          signal,
          switches,
          allowsIncompleteSearch,
          omit: omissionPolicy(invocation, reporter.warn),
          skipped,
        }).run());
    if (skipped?.summary !== undefined) reporter.warn(skipped.summary);
    if (checkpoint === undefined) {
      reporter.show(
        'stopped',
        'the cluster is not ready for clients; run again to continue, with --switch to end the copy',
      );
      return;
    }
    const copied = choiceOf(checkpoint);
    reporter.show('switching', 'restoring expiry times');
    await copy.finish(checkpoint, await targets.of(copied), signal);
    await barrier.publish();
    const keys = (await targets.keyCounts(copied)).values().reduce((sum, count) => sum + count, 0);
    reportSwitch(reporter, home, keys, checkpoint);
  } finally {
    reporter.end();
    await copy.close();
  }
}

/** Throws `CommandFailure` if a copy that is to be kept as it is lacks an index or the dialect. */
function requireSearch(checkpoint: Checkpoint | undefined): void {
  if (checkpoint?.lacksSearch !== true || checkpoint.isSwitching === true) return;
  throw incompleteSearch('the copy is not finished', [
    'it lacks a search index or the default search dialect of the source',
  ]);
}

function reportSwitch(reporter: Reporter, home: number, keys: number, checkpoint: Checkpoint): void {
  const place = home === 0 ? 'the cluster' : `database ${home}`;
  const lacks = [
    ...(checkpoint.lacksSearch === true ? ['a search index or the default search dialect'] : []),
    ...(checkpoint.lacksKeys === true ? ['the keys of unsupported types'] : []),
  ];
  const verdict = lacks.length === 0 ? ' and is ready for clients' : `, but lacks ${lacks.join(', and ')}`;
  const fields = lacks.length === 0 ? { keys } : { keys, lacks };
  reporter.show('switched', `${place} has ${counted(keys, 'key')}${verdict}`, fields);
}

/** A regular file can be read twice. Throws `InvalidInput` when there is no file. */
function isRegularFile(file: string): boolean {
  if (file === STANDARD_STREAM) return false;
  const stats = statSync(file, { throwIfNoEntry: false });
  if (stats === undefined || stats.isDirectory())
    throw new InvalidInput('FILE', file, 'must be an existing file');
  return stats.isFile();
}
