/** `paxosctl export`: writes keys, values and expiry times as JSON lines, Redis commands or an RDB file. */
import { decodeBytes, type EntryJson } from '../../client/entry.ts';
import { KeyApi, PAGE_ITEMS_MAX } from '../../client/key-api.ts';
import { counted } from '../../lib/counted.ts';
import { InvalidInput } from '../../lib/errors.ts';
import type { CollectionPage } from '../../src/servers/http/keys/collection-page.ts';
import { refused } from '../../lib/cli/failure.ts';
import type { CommandLine, OptionSpec } from '../../lib/cli/command-line.ts';
import { DATABASES_DEFAULT } from '../../src/kv/limits.ts';
import { ClusterDatabases, httpProbe } from '../keys/cluster-databases.ts';
import { DATABASE, databaseOf } from '../keys/database-option.ts';
import { CollectionReader } from '../keys/collection-reader.ts';
import type { Command } from '../cli/command.ts';
import { EXIT, type ExitCode } from '../../lib/cli/exit-code.ts';
import { exportRdb, RDB_OPTIONS } from '../export/rdb-export.ts';
import { liveIndexes } from '../export/live-indexes.ts';
import { DIALECT_FIELD, dialectCommand, INITIAL_DIALECT } from '../records/dialect-command.ts';
import { createCommand, createText, type ExportedSearch } from '../records/index-command.ts';
import { ALLOW_INCOMPLETE_SEARCH } from '../search/incomplete-search.ts';
import { parseRecord } from '../records/import-lines.ts';
import { type Mark, MARK_FIELD, markCommand } from '../records/export-marks.ts';
import { ALLOW_INCOMPLETE } from '../records/incomplete-copy.ts';
import { LIBRARY_FIELD } from '../records/libraries.ts';
import { liveLibraries } from '../export/live-libraries.ts';
import { requireSwitched } from '../export/unfinished-migration.ts';
import { KeyCommands, loadCommand } from '../records/key-commands.ts';
import { encodeCommands } from '../../lib/redis/encode-commands.ts';
import { bytesFields, printable } from '../keys/json-bytes.ts';
import { BASE64, parseKey } from '../keys/key-argument.ts';
import { openOutputFile, checkOutputFile, STANDARD_STREAM, printSummary } from '../../lib/cli/output-file.ts';
import { RetryingClient } from '../client/retrying-client.ts';
import { Progress } from '../../lib/cli/progress.ts';

/** The first pages of this many collections are read concurrently. Most collections have only one page. */
const CONCURRENT_READS_MAX = 32;
/** Output is buffered up to about this many characters. */
const BUFFER_LENGTH_MAX = 1024 * 1024;

interface Format {
  readonly encoding: BufferEncoding;
  /** `record` has the form of a JSON line. */
  textOf(record: object): string;
}

class Exporter {
  keys = 0;
  /** The databases from which keys were exported. */
  readonly databases = new Set<number>();
  /** The keys that changed while they were read. See `CollectionReader.isTorn`. */
  readonly torn: string[] = [];
  readonly #client: RetryingClient;
  readonly #format: Format;
  readonly #write: (bytes: Buffer) => Promise<void>;
  #buffer = '';

  constructor(client: RetryingClient, format: Format, write: (bytes: Buffer) => Promise<void>) {
    this.#format = format;
    this.#client = client;
    this.#write = write;
  }

  async add(database: number, items: readonly EntryJson[]): Promise<void> {
    const db = database === 0 ? undefined : database;
    if (items.length > 0) this.databases.add(database);
    for (let start = 0; start < items.length; start += CONCURRENT_READS_MAX) {
      const reads = items.slice(start, start + CONCURRENT_READS_MAX).map(async (item) => {
        if (item.type === undefined) return { item };
        const reader = new CollectionReader(
          this.#client,
          decodeBytes(item.key, item.keyEncoding),
          PAGE_ITEMS_MAX,
          database,
        );
        return { item, reader, first: await reader.next() };
      });
      for (const { item, reader, first } of await Promise.all(reads)) {
        if (reader === undefined) this.#buffer += this.#format.textOf({ db, ...recordOf(item) });
        else await this.#addCollection(db, item, reader, first);
        if (reader === undefined || first !== undefined) this.keys += 1;
      }
    }
    await this.#flush();
  }

  async addMark(mark: Mark): Promise<void> {
    this.#buffer += this.#format.textOf({ [MARK_FIELD]: mark });
    await this.#flush();
  }

  async addLibraries(libraries: readonly string[]): Promise<void> {
    for (const code of libraries)
      this.#buffer += this.#format.textOf(bytesFields(LIBRARY_FIELD, Buffer.from(code, 'latin1')));
    await this.#flush();
  }

  /** The dialect applies to the whole cluster, so a single database includes it only if it has an index. */
  async addSearch({ indexes, dialect }: ExportedSearch, isOneDatabase: boolean): Promise<void> {
    if (dialect !== INITIAL_DIALECT && (indexes.length > 0 || !isOneDatabase))
      this.#buffer += this.#format.textOf({ [DIALECT_FIELD]: dialect });
    for (const index of indexes)
      this.#buffer += this.#format.textOf({ db: index.database || undefined, index: createText(index) });
    await this.#flush();
  }

  async #addCollection(
    db: number | undefined,
    { key, keyEncoding }: EntryJson,
    reader: CollectionReader,
    first: CollectionPage | undefined,
  ): Promise<void> {
    for (let page = first; page !== undefined;) {
      const { type, elements, stream, expiresAtMs } = page;
      page = await reader.next();
      const more = page === undefined ? undefined : true;
      this.#buffer += this.#format.textOf({
        db,
        key,
        keyEncoding,
        type,
        elements,
        stream,
        expiresAtMs,
        more,
      });
      if (this.#buffer.length > BUFFER_LENGTH_MAX) await this.#flush();
    }
    if (!reader.isTorn) return;
    this.torn.push(printable({ key, keyEncoding }, 'key') + (db === undefined ? '' : ` (database ${db})`));
  }

  async #flush(): Promise<void> {
    if (this.#buffer !== '') await this.#write(Buffer.from(this.#buffer, this.#format.encoding));
    this.#buffer = '';
  }
}

const FILTER_OPTIONS: readonly OptionSpec[] = [
  { name: 'prefix', value: 'PREFIX', help: 'export only the keys with this prefix' },
  BASE64,
  {
    name: DATABASE.name,
    value: 'N',
    help: 'export only this database; its keys keep their database number',
  },
];

export const EXPORT: Command = {
  name: 'export',
  operands: [{ name: 'FILE', optional: true, isFile: true }],
  summary: 'Write keys, values and expiry times as JSON lines, Redis commands or an RDB file',
  notes:
    'Writes keys of all types and all databases to FILE or to standard output.\n' +
    'With --format rdb, the result is a point-in-time copy that Redis or Valkey can load, including functions. ' +
    'It comes from the running cluster, or with --from from a backup or an archive. The shards of a ' +
    'running cluster are copied one after the other, through temporary backups next to FILE.\n' +
    'For the other formats, the command reads up to 1000 keys or ' +
    'elements at a time, so the result is not a point-in-time copy. For a consistent copy, use paxosctl ' +
    'backup. A change to a collection during the export can cause missing or repeated elements. If that ' +
    'may have happened, the command reports the key and exits with 1. Scripts and users are not ' +
    'exported: only a backup contains them.\n' +
    'The first line is {"export":"begin"} and the last is {"export":"end"}, by which paxosctl import notices a ' +
    'truncated file. With --format resp, these marks are ECHO commands. Function libraries follow the keys, ' +
    'unless --prefix is given, in JSON as {"library":"#!lua …"}.\n' +
    'The JSON line of a key has the form {"key":…,"value":…}. It also has "db" if the database is not 0, ' +
    '"expiresAtMs" if the key expires, and "keyEncoding":"base64" or "valueEncoding":"base64" for bytes ' +
    'that are not UTF-8. A line for a collection has "type" and "elements", as in the HTTP API. If the ' +
    'collection continues on the next line, the line also has "more":true. A stream is exported with its ' +
    'groups and pending entries. The export omits consumers that have no pending entries. It also omits ' +
    'pending entries whose stream entry was deleted, and the messages that IDMP remembers.\n' +
    'Search indexes follow the keys as FT.CREATE commands, unless --prefix is given. In JSON, such a line is ' +
    '{"index":"FT.CREATE …"}. With --format rdb, the commands go to FILE.indexes. A default search dialect ' +
    'other than 1 precedes them, in JSON as {"searchDialect":2}. If an index cannot be read, the export fails.',
  options: [
    ...FILTER_OPTIONS,
    { name: 'format', value: 'FORMAT', help: 'json, rdb, or resp for redis-cli --pipe', fallback: 'json' },
    ALLOW_INCOMPLETE_SEARCH,
    ALLOW_INCOMPLETE,
    ...RDB_OPTIONS,
  ],
  async run(invocation): Promise<ExitCode> {
    const { operands, line, output, connections, signal } = invocation;
    const [file = STANDARD_STREAM] = operands;
    if (line.text('format') === 'rdb') {
      line.refuseOptions(FILTER_OPTIONS, 'must not be given with --format rdb, which exports all keys');
      return await exportRdb(invocation, file);
    }
    line.refuseOptions(RDB_OPTIONS, 'needs --format rdb');
    const format = formatNamed(line.text('format'));
    checkOutputFile(file);
    const prefix = parseKey(line, line.text('prefix') ?? '');
    const client = new RetryingClient(connections, signal);
    const chosen = await databasesToExport(line, client);
    await requireSwitched(invocation);
    const target = await openOutputFile(file);
    const progress = new Progress(output.streams, 'export');
    const exporter = new Exporter(client, format, (bytes) => target.write(bytes));
    try {
      await exporter.addMark('begin');
      for (const database of chosen) {
        for await (const { items } of new KeyApi(client, database).pages(prefix, { values: true })) {
          await exporter.add(database, items);
          progress.show(undefined, counted(exporter.keys, 'key'));
        }
      }
      if (!line.has('prefix')) {
        await exporter.addLibraries(await liveLibraries(invocation));
        await exporter.addSearch(await liveIndexes(invocation, chosen), line.has(DATABASE.name));
      }
      await exporter.addMark('end');
      await target.finish();
    } catch (error) {
      await target.discard();
      throw error;
    } finally {
      progress.end();
    }
    const { keys, torn } = exporter;
    const databases = [...exporter.databases];
    const highest = databases.at(-1) ?? 0;
    if (line.text('format') === 'resp' && highest >= DATABASES_DEFAULT)
      output.warn(
        `the target Redis needs at least ${highest + 1} databases: if a SELECT fails, redis-cli --pipe keeps writing to the previous database`,
      );
    const result = highest === 0 ? { file, keys } : { file, keys, databases };
    const origin =
      highest === 0 ? '' : ` from database${databases.length > 1 ? 's' : ''} ${databases.join(', ')}`;
    if (torn.length === 0) {
      printSummary(output, file, result, `exported ${counted(keys, 'key')}${origin}`);
      return EXIT.ok;
    }
    const text = `exported ${counted(keys, 'key')}${origin}, but these changed while they were read, and may lack or repeat elements: ${torn.join(', ')}. Use paxosctl backup for a consistent copy`;
    printSummary(output, file, { ...result, changed: torn }, text);
    return EXIT.no;
  },
};

async function databasesToExport(line: CommandLine, client: RetryingClient): Promise<number[]> {
  const databases = new ClusterDatabases(httpProbe(client));
  if (!line.has(DATABASE.name)) return await databases.all();
  const database = databaseOf(line);
  if (await databases.has(database)) return [database];
  throw refused(`the cluster has no database ${database}`, 'CONFIG GET databases shows how many it has');
}

function recordOf({ key, keyEncoding, value, valueEncoding, expiresAtMs }: EntryJson): object {
  return { key, keyEncoding, value, valueEncoding, expiresAtMs };
}

function formatNamed(name: string | undefined): Format {
  if (name === 'json') return { encoding: 'utf8', textOf: (record) => `${JSON.stringify(record)}\n` };
  if (name !== 'resp') throw new InvalidInput('--format', name, 'must be json, resp or rdb');
  const commands = new KeyCommands({ replaces: true });
  let selected = 0;
  const textOf = (record: object): string => {
    const imported = parseRecord(0, record, true);
    if ('mark' in imported) return encodeCommands([markCommand(imported.mark)]);
    if (LIBRARY_FIELD in imported) return encodeCommands([loadCommand(imported.library)]);
    if (DIALECT_FIELD in imported) return encodeCommands([dialectCommand(imported.searchDialect)]);
    const { database = 0 } = imported;
    const select = database === selected ? [] : [['SELECT', String(database)]];
    selected = database;
    return encodeCommands([
      ...select,
      ...('key' in imported ? commands.of(imported) : [createCommand(imported)]),
    ]);
  };
  return { encoding: 'latin1', textOf };
}
