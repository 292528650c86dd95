/** Without `--existing`, an import fails if the cluster has something that it would replace. */
import { KeyApi } from '../../client/key-api.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { ErrorReply } from '../../lib/redis/reply.ts';
import { isRefusal } from '../client/problem.ts';
import type { RetryingClient } from '../client/retrying-client.ts';
import { quoted } from '../keys/json-bytes.ts';
import type { ImportedData, ImportedKey } from '../records/import-lines.ts';
import { indexLabel } from '../records/index-command.ts';
import { librariesOfCluster, libraryName } from '../records/libraries.ts';
import { bytesOf } from '../redis/command-batch.ts';
import { commandIn } from '../redis/database-commands.ts';
import { canonicalArguments } from '../search/index-info.ts';
import { indexesOfCluster } from '../search/listed-indexes.ts';
import type { FileCommand } from './command-file.ts';
import type { ImportSessions } from './import-sessions.ts';

/** `refuse` is the choice if `--existing` is not given. */
export type Existing = 'replace' | 'skip' | 'refuse';

export type ImportCounts = Record<'created' | 'replaced' | 'skipped' | 'expired', number>;

type KeyName = Pick<ImportedKey, 'database' | 'key'>;

/** One transaction asks for this many keys, whose replies a session can keep. */
const BATCH_KEYS_MAX = 1_000;
/** The limit for HTTP requests in flight. */
const REQUESTS_MAX = 32;
/** Commands wait in memory until their keys are checked. */
const HELD_BYTES_MAX = 16 * 1024 * 1024;

const CHOICES =
  'add --existing skip to keep what the cluster has, or --existing replace to overwrite it. Nothing has been overwritten';

/** What the cluster has. The exit code says that nothing was changed, which the caller may have to correct. */
export class Conflict extends CommandFailure {
  constructor(what: string, hint = CHOICES) {
    super(EXIT.refused, `--existing is required, because the cluster already has ${what}`, hint);
  }
}

function keyLabel({ database = 0, key }: KeyName): string {
  return `the key ${quoted(key)}${database === 0 ? '' : ` in database ${database}`}`;
}

/** Counts a key that the cluster had when it was to be written. Throws `Conflict`. */
export function countExisting(counts: ImportCounts, existing: Existing, imported: KeyName): void {
  if (existing === 'refuse') throw new Conflict(keyLabel(imported));
  counts[existing === 'replace' ? 'replaced' : 'skipped'] += 1;
}

/** Reads all of the data, and changes nothing. Throws `Conflict`, or another `CommandFailure`. */
export async function requireNoConflict(
  data: ImportedData,
  sessions: ImportSessions,
  server: RetryingClient,
): Promise<void> {
  const [overHttp, overRedis]: [KeyName[], KeyName[]] = [[], []];
  const check = async (): Promise<void> => {
    const found =
      (await firstOverHttp(server, overHttp.splice(0))) ??
      (await firstExisting(sessions, overRedis.splice(0)));
    if (found !== undefined) throw new Conflict(keyLabel(found));
  };
  for await (const { database = 0, key, value, expiresAtMs = Infinity } of data.items) {
    if (expiresAtMs <= Date.now() || (typeof value !== 'string' && value.more)) continue;
    // The strings of JSON lines need no access to the Redis port.
    (data.format === 'json' && typeof value === 'string' ? overHttp : overRedis).push({ database, key });
    if (overHttp.length >= REQUESTS_MAX || overRedis.length >= BATCH_KEYS_MAX) await check();
  }
  await check();
  await requireNoOtherDefinition(data, sessions);
}

/** A library or an index that equals the imported one is no conflict. Throws `Conflict`. */
export async function requireNoOtherDefinition(
  { libraries, indexes = [] }: Pick<ImportedData, 'libraries' | 'indexes'>,
  sessions: ImportSessions,
): Promise<void> {
  for (const session of libraries.length > 0 ? sessions.sessionsFor('everywhere') : []) {
    const present = await librariesOfCluster(session);
    for (const code of libraries) {
      const name = libraryName(code) ?? '';
      if ((present.get(name) ?? code) !== code)
        throw new Conflict(`another function library ${quoted(name)}`);
    }
  }
  for (const [database, imported] of Map.groupBy(indexes, (index) => index.database)) {
    // If the cluster offers no search there, the creation of the index reports that.
    if (sessions.isSharded && database === 0) continue;
    const listed = await indexesOfCluster(sessions.home, database);
    if (listed instanceof ErrorReply) continue;
    for (const index of imported) {
      const present = listed.indexes.find(({ name }) => name === index.name);
      if (
        present !== undefined &&
        JSON.stringify(present.args) !== JSON.stringify(canonicalArguments(index.args))
      )
        throw new Conflict(`${indexLabel(index)} with another definition`);
    }
  }
}

/**
 * Passes on a file of commands. In an export, each key begins with `SET` or `DEL`, and these wait until the key
 * is known to be absent. Other files are executed as they are. Throws `Conflict`.
 */
export async function* withoutConflicts(
  transactions: AsyncIterable<readonly FileCommand[]>,
  sessions: ImportSessions,
  hasDatabase: (database: number) => Promise<boolean>,
): AsyncGenerator<readonly FileCommand[]> {
  const held: (readonly FileCommand[])[] = [];
  let heldBytes = 0;
  const release = async (): Promise<(readonly FileCommand[])[]> => {
    const keys: KeyName[] = [];
    const libraries: string[] = [];
    for (const { words, isExported } of held.flat()) {
      const { database = 0 } = words;
      if (isExported !== true || !(await hasDatabase(database))) continue;
      if (words[0] === 'SET' || words[0] === 'DEL') keys.push({ database, key: words[1] as string });
      if (words[0] === 'FUNCTION') libraries.push(words.at(-1) as string);
    }
    const found = await firstExisting(sessions, keys);
    if (found !== undefined)
      throw new Conflict(
        keyLabel(found),
        'add --existing replace to overwrite such keys. Nothing has been overwritten',
      );
    await requireNoOtherDefinition({ libraries }, sessions);
    heldBytes = 0;
    return held.splice(0);
  };
  for await (const commands of transactions) {
    held.push(commands);
    for (const { words } of commands) heldBytes += bytesOf(words);
    if (commands[0]?.isExported !== true || held.length >= BATCH_KEYS_MAX || heldBytes >= HELD_BYTES_MAX)
      yield* await release();
  }
  yield* await release();
}

async function firstExisting(
  sessions: ImportSessions,
  keys: readonly KeyName[],
): Promise<KeyName | undefined> {
  if (keys.length === 0) return undefined;
  const replies = await sessions.executeAll(
    keys.map(({ database, key }) => commandIn(database, ['EXISTS', key])),
  );
  return keys.find((_, index) => replies[index] === 1);
}

async function firstOverHttp(server: RetryingClient, keys: readonly KeyName[]): Promise<KeyName | undefined> {
  const exists = async ({ database, key }: KeyName): Promise<boolean> => {
    try {
      await new KeyApi(server, database).get(Buffer.from(key, 'latin1'));
      return true;
    } catch (error) {
      // The key is absent (404), or holds a collection (409).
      if (!isRefusal(error, 404, 409)) throw error;
      return error.status === 409;
    }
  };
  const found = await Promise.all(keys.map(exists));
  return keys.find((_, index) => found[index]);
}
