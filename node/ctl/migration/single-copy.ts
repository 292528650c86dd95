/**
 * Reads the keys of a running Redis server once: from a snapshot, or one by one if the server does not accept
 * replicas.
 */
import { ErrorReply } from '../../lib/redis/reply.ts';
import type { ImportedData, ImportedKey } from '../records/import-lines.ts';
import { librariesIn, RdbReader } from '../rdb/rdb-reader.ts';
import { payloadParts, type SkipKey } from '../rdb/values.ts';
import { ReplicationLink } from './replication-link.ts';
import { checkSource, type CopiedDatabase, isShard } from './source-checks.ts';
import { searchOfSource } from './source-indexes.ts';
import type { Source, SourceConnection } from './source.ts';

/** The source holds the payloads of a page in memory until we have read them. */
const PAGE_KEYS = 200;

/** Throws `CommandFailure`. */
export async function readOnce(
  source: Source,
  connection: SourceConnection,
  skip?: SkipKey,
): Promise<ImportedData> {
  const info = await connection.info();
  const databases = checkSource(source, info);
  const highestDatabase = databases.reduce((highest, { target }) => Math.max(highest, target), 0);
  const warnings = isShard(info)
    ? [`${source.name} is a node of a Redis Cluster: copy the other masters, too`]
    : [];
  const { listed, dialect, problems } = await searchOfSource(connection, source.choice);
  const search = { indexes: listed?.indexes ?? [], dialect: () => dialect, searchProblems: () => problems };
  const link = await ReplicationLink.open(connection);
  if (!(link instanceof ErrorReply)) {
    const reader = new RdbReader(connection.input, source.choice, skip);
    return {
      format: 'rdb',
      items: link.snapshot(reader),
      libraries: reader.libraries,
      ...search,
      highestDatabase,
      warnings,
    };
  }
  warnings.push(
    `${source.name} does not accept replicas, so keys are read one by one: concurrent writes may be missed`,
  );
  const functions = await connection.attempt(['FUNCTION', 'DUMP']);
  // Redis 6 has no functions.
  const isRefused = functions instanceof ErrorReply && !functions.message.includes('unknown command');
  const omissions = isRefused ? [`the function libraries cannot be read: ${functions.message}`] : [];
  const libraries = typeof functions === 'string' ? librariesIn(functions) : [];
  const items = scannedDatabases(connection, databasesToScan(source, databases), skip);
  return { format: 'rdb', items, libraries, ...search, highestDatabase, warnings, omissions };
}

type ScannedDatabase = Pick<CopiedDatabase, 'source' | 'target'>;

/** The chosen database, or database 0, is scanned even if `INFO` omits it, which can happen with a proxy. */
function databasesToScan({ choice }: Source, listed: readonly CopiedDatabase[]): ScannedDatabase[] {
  if (choice !== 'all') return [{ source: choice.source ?? 0, target: choice.target }];
  return [{ source: 0, target: 0 }, ...listed.filter(({ source }) => source !== 0)];
}

/**
 * If the list includes database 0, it must come first. It then needs no `SELECT`, which some sources refuse.
 */
async function* scannedDatabases(
  connection: SourceConnection,
  databases: readonly ScannedDatabase[],
  skip: SkipKey | undefined,
): AsyncGenerator<ImportedKey> {
  for (const { source, target } of databases) {
    if (source !== 0) await connection.ask('SELECT', String(source));
    yield* scannedKeys(connection, target, skip);
  }
}

async function* scannedKeys(
  connection: SourceConnection,
  database: number,
  skip: SkipKey | undefined,
): AsyncGenerator<ImportedKey> {
  // Redis 6 reports only the remaining TTL.
  const isAbsolute = !((await connection.attempt(['PEXPIRETIME', ''])) instanceof ErrorReply);
  const expiry = isAbsolute ? 'PEXPIRETIME' : 'PTTL';
  let cursor = '0';
  do {
    const [next, keys] = (await connection.ask('SCAN', cursor, 'COUNT', String(PAGE_KEYS))) as [
      string,
      string[],
    ];
    cursor = next;
    const startMs = isAbsolute ? 0 : Date.now();
    connection.send(
      keys.flatMap((key) => [
        ['DUMP', key],
        [expiry, key],
      ]),
    );
    for (const key of keys) {
      const payload = await connection.replyTo('DUMP');
      const time = Number(await connection.replyTo(expiry));
      const isGone = typeof payload !== 'string' || time === -2;
      if (!isGone)
        yield* payloadParts(
          payload,
          {
            database,
            key,
            expiresAtMs: time === -1 ? undefined : startMs + time,
          },
          skip,
        );
    }
  } while (cursor !== '0');
}
