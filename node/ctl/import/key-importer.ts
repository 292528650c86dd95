/** Imports the keys of a file or of a Redis server, each atomically, and keeps the cluster's other keys. */
import { KeyApi } from '../../client/key-api.ts';
import { counted } from '../../lib/counted.ts';
import { ErrorReply } from '../../lib/redis/reply.ts';
import { checkReply, CollectionImporter } from './collection-importer.ts';
import {
  Conflict,
  countExisting,
  type Existing,
  type ImportCounts,
  requireNoConflict,
  requireNoOtherDefinition,
} from './conflicts.ts';
import { renameDrafts } from './draft-renaming.ts';
import { omissionPolicy } from '../records/incomplete-copy.ts';
import { CommandBatch } from '../redis/command-batch.ts';
import type { Invocation } from '../cli/command.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure, throwIfInterrupted } from '../../lib/cli/failure.ts';
import { ClusterDatabases } from '../keys/cluster-databases.ts';
import { commandIn } from '../redis/database-commands.ts';
import { identityOf, type ImportedData, type ImportedKey } from '../records/import-lines.ts';
import { quoted } from '../keys/json-bytes.ts';
import { loadCommand, setCommand } from '../records/key-commands.ts';
import { ImportSessions } from './import-sessions.ts';
import { importSearch, type SearchOutcome } from './index-importer.ts';
import { ALLOW_INCOMPLETE_SEARCH, incompleteSearch } from '../search/incomplete-search.ts';
import type { SkippedKeys } from '../migration/skipped-keys.ts';
import type { RedisSession } from '../redis/redis-session.ts';
import { RetryingClient } from '../client/retrying-client.ts';
import { Refusal } from '../client/problem.ts';
import { Progress } from '../../lib/cli/progress.ts';

/** The limit for requests in flight. Concurrent requests share disk writes. */
const REQUESTS_MAX = 32;
/** The limit for the values in flight. A longer value is sent alone. */
const REQUESTS_BYTES_MAX = 16 * 1024 * 1024;

/** A longer key may not fit into a URL, so it is set by a transaction. */
const URL_KEY_BYTES_MAX = 64 * 1024;

/** Sets strings over HTTP, so that those of database 0 need no Redis port. */
class JsonImporter {
  readonly #counts: ImportCounts;
  readonly #server: RetryingClient;
  readonly #collections: CollectionImporter;
  readonly #existing: Existing;
  /**
   * The requests in flight. A key has only one at a time, so that the last of two lines with the same key
   * wins.
   */
  readonly #requests = new Map<string, Promise<void>>();
  #bytes = 0;
  #failure: unknown;

  constructor(
    server: RetryingClient,
    collections: CollectionImporter,
    existing: Existing,
    counts: ImportCounts,
  ) {
    this.#server = server;
    this.#collections = collections;
    this.#counts = counts;
    this.#existing = existing;
  }

  /** Resolves when there is room for another key, and rejects with the first failure. */
  async add(imported: ImportedKey): Promise<void> {
    const { value } = imported;
    const key = identityOf(imported);
    if (this.#collections.holds(imported)) await this.#collections.flush();
    if (typeof value !== 'string') {
      await this.#requests.get(key);
      this.#throwFailure();
      await this.#collections.add(imported, value);
      return;
    }
    while (
      this.#requests.has(key) ||
      this.#requests.size >= REQUESTS_MAX ||
      (this.#requests.size > 0 && this.#bytes + value.length > REQUESTS_BYTES_MAX)
    ) {
      await Promise.race(this.#requests.values());
    }
    this.#throwFailure();
    this.#bytes += value.length;
    this.#requests.set(key, this.#execute(imported, value));
  }

  async finish(): Promise<void> {
    await Promise.all(this.#requests.values());
    this.#throwFailure();
    await this.#collections.flush();
  }

  /** Waits for the requests in flight, so that they are counted. */
  async close(): Promise<void> {
    await Promise.all(this.#requests.values());
    await this.#collections.close();
  }

  #throwFailure(): void {
    if (this.#failure !== undefined) throw this.#failure;
  }

  async #execute(imported: ImportedKey, value: string): Promise<void> {
    try {
      await this.#put(imported, value);
    } catch (error) {
      this.#failure ??= error;
    }
    this.#requests.delete(identityOf(imported));
    this.#bytes -= value.length;
  }

  async #put(imported: ImportedKey, value: string): Promise<void> {
    const { line, database, key, expiresAtMs } = imported;
    const replaces = this.#existing === 'replace';
    if (hasPassed(expiresAtMs)) {
      this.#counts.expired += 1;
      return;
    }
    const api = new KeyApi(this.#server, database);
    const put = { put: Buffer.from(key, 'latin1'), value: Buffer.from(value, 'latin1'), expiresAtMs };
    const create = { compare: [{ key: put.put, exists: false }], success: [put] };
    try {
      if (key.length <= URL_KEY_BYTES_MAX) {
        const { created } = await api.put(put.put, put.value, {
          expiresAtMs,
          ifRevision: replaces ? undefined : 0,
        });
        this.#counts[created ? 'created' : 'replaced'] += 1;
      } else if ((await api.transaction({ ...create, failure: replaces ? [put] : [] })).succeeded)
        this.#counts.created += 1;
      else countExisting(this.#counts, this.#existing, imported);
    } catch (error) {
      // After 503 or 504, the cluster is unavailable and the line is not at fault.
      if (!(error instanceof Refusal) || error.status === 503 || error.status === 504) throw error;
      if (error.status !== 412 || replaces)
        throw new CommandFailure(
          error.exitCode,
          `line ${line} cannot be imported: ${error.message}`,
          error.hint,
        );
      countExisting(this.#counts, this.#existing, imported);
    }
  }
}

/**
 * Sets strings in batched transactions, which is many times faster. An RDB file contains each key only once,
 * so the order does not matter.
 */
class RdbImporter {
  readonly #sessions: ImportSessions;
  readonly #collections: CollectionImporter;
  readonly #existing: Existing;
  readonly #counts: ImportCounts;
  #batch = new CommandBatch();
  #strings: ImportedKey[] = [];

  constructor(
    sessions: ImportSessions,
    collections: CollectionImporter,
    existing: Existing,
    counts: ImportCounts,
  ) {
    this.#sessions = sessions;
    this.#collections = collections;
    this.#existing = existing;
    this.#counts = counts;
  }

  async add(imported: ImportedKey): Promise<void> {
    const { database, key, value, expiresAtMs } = imported;
    // `SCAN` may return a key twice.
    if (this.#collections.holds(imported)) await this.#collections.flush();
    if (typeof value !== 'string') await this.#collections.add(imported, value);
    else if (hasPassed(expiresAtMs)) this.#counts.expired += 1;
    else {
      const command = commandIn(database, [
        ...setCommand(key, value, expiresAtMs),
        ...(this.#existing === 'replace' ? [] : ['NX']),
      ]);
      // One `EXISTS` counts the keys of a batch, so they must share a database.
      if (!this.#batch.hasRoomFor([command]) || database !== (this.#strings[0] ?? imported).database)
        await this.finish();
      this.#batch.add([command]);
      this.#strings.push(imported);
    }
  }

  async finish(): Promise<void> {
    await this.#collections.flush();
    const strings = this.#strings;
    if (strings.length === 0) return;
    const keys = strings.map(({ key }) => key);
    const counts = (this.#sessions.isSharded ? keys.map((key) => [key]) : [keys]).map((group) =>
      commandIn(strings[0]?.database, ['EXISTS', ...group]),
    );
    const replies = await this.#sessions.executeAll([...counts, ...this.#batch.commands]);
    const existing = (replies.splice(0, counts.length) as number[]).reduce((sum, count) => sum + count, 0);
    for (const [index, imported] of strings.entries()) checkReply(imported, replies[index]);
    this.#counts.created += strings.length - existing;
    this.#batch = new CommandBatch();
    this.#strings = [];
    if (this.#existing === 'replace') this.#counts.replaced += existing;
    for (const [index, imported] of strings.entries())
      if (replies[index] === null) countExisting(this.#counts, this.#existing, imported);
  }

  async close(): Promise<void> {
    await this.#collections.close();
  }
}

export interface KeyImport {
  readonly existing: Existing;
  readonly unsupported: SkippedKeys | undefined;
  /** Reads the data once more. It is undefined unless that is possible. */
  readonly reread?: (() => Promise<ImportedData>) | undefined;
}

/** Imports the keys and prints the result. Throws a `CommandFailure` that says how far the import got. */
export async function importKeys(
  data: ImportedData,
  { existing, unsupported, reread }: KeyImport,
  invocation: Invocation,
): Promise<void> {
  const { connections, signal, output, line } = invocation;
  const { format, items, highestDatabase = 0, warnings = [], omissions = [] } = data;
  const allowsIncomplete = line.has(ALLOW_INCOMPLETE_SEARCH.name);
  const counts: ImportCounts = { created: 0, replaced: 0, skipped: 0, expired: 0 };
  const server = new RetryingClient(connections, signal);
  const sessions = await ImportSessions.open({ connections, signal });
  const losses = new Set<string>();
  const omit = omissionPolicy(invocation, (loss) => losses.add(loss));
  const collections = new CollectionImporter(sessions, renameDrafts(sessions, existing, counts), omit);
  const importer =
    format === 'json'
      ? new JsonImporter(server, collections, existing, counts)
      : new RdbImporter(sessions, collections, existing, counts);
  const cluster = new ClusterDatabases((database) => sessions.home.hasDatabase(database));
  const progress = new Progress(output.streams, 'import');
  for (const warning of warnings) output.note(warning);
  let search: SearchOutcome;
  try {
    for (const omission of omissions) omit(omission);
    await cluster.require(highestDatabase);
    if (existing === 'refuse')
      await (reread
        ? requireNoConflict(await reread(), sessions, server)
        : requireNoOtherDefinition(data, sessions));
    for await (const imported of items) {
      throwIfInterrupted(signal);
      await cluster.require(imported.database ?? 0);
      await importer.add(imported);
      progress.show(undefined, summaryOf(counts));
    }
    await importer.finish();
    await importLibraries(data, sessions, existing);
    search = await importSearch(sessions, cluster, data, {
      replaces: existing === 'replace',
      allowsIncomplete,
    });
    for (const omission of omissions) omit(omission);
    await importer.close();
  } catch (error) {
    await importer.close();
    throw error instanceof CommandFailure ? partialFailure(error, counts, existing) : error;
  } finally {
    progress.end();
  }
  const late = [...losses, ...search.warnings, ...(allowsIncomplete ? search.problems : [])];
  if (unsupported?.summary !== undefined) late.push(unsupported.summary);
  for (const warning of late) output.warn(warning);
  const summary = summaryOf(counts);
  if (search.problems.length > 0 && !allowsIncomplete)
    throw incompleteSearch(`the keys are imported (${summary}), but search is incomplete`, search.problems);
  const all = [...warnings, ...late];
  const extras = {
    ...(unsupported && { unsupported: unsupported.types.size }),
    ...(all.length > 0 && { warnings: all }),
  };
  output.result({ ...counts, ...extras }, summary);
}

function summaryOf({ created, replaced, skipped, expired }: ImportCounts): string {
  return `${counted(created, 'key')} created, ${replaced} replaced, ${skipped} skipped, ${expired} expired`;
}

function partialFailure(error: CommandFailure, counts: ImportCounts, existing: Existing): CommandFailure {
  const hasCreated = counts.created > 0;
  const choice = existing === 'refuse' && hasCreated ? ' with --existing skip or --existing replace' : '';
  return new CommandFailure(
    error instanceof Conflict && hasCreated ? EXIT.no : error.exitCode,
    `${error.message} (so far: ${summaryOf(counts)})`,
    error.hint ?? `repeat the command${choice}`,
  );
}

/** Call it after reading all items. */
async function importLibraries(
  data: ImportedData,
  sessions: ImportSessions,
  existing: Existing,
): Promise<void> {
  const { libraries } = data;
  if (existing === 'refuse') await requireNoOtherDefinition(data, sessions);
  for (const session of sessions.sessionsFor('everywhere'))
    for (const library of libraries) await loadLibrary(session, library, existing === 'replace');
  if (libraries.length > 0) await sessions.requireSameShards();
}

async function loadLibrary(session: RedisSession, library: string, replaces: boolean): Promise<void> {
  const [reply] = await session.transaction([
    replaces ? loadCommand(library) : ['FUNCTION', 'LOAD', library],
  ]);
  if (!(reply instanceof ErrorReply) || /^ERR Library .* already exists/.test(reply.message)) return;
  throw new CommandFailure(EXIT.no, `the library ${quoted(library)} cannot be imported: ${reply.message}`);
}

function hasPassed(expiryMs: number | undefined): boolean {
  return expiryMs !== undefined && expiryMs <= Date.now();
}
