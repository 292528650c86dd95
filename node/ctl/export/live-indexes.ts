/** Reads the definitions of the search indexes of a running cluster, and its default dialect. */
import { ErrorReply } from '../../lib/redis/reply.ts';
import type { Invocation } from '../cli/command.ts';
import { survey } from '../client/cluster-status.ts';
import { RetryingClient } from '../client/retrying-client.ts';
import { shardsOf } from '../cluster/cluster-shards.ts';
import { ClusterDatabases } from '../keys/cluster-databases.ts';
import { INITIAL_DIALECT } from '../records/dialect-command.ts';
import { type ExportedSearch, type IndexCommand, indexLabel } from '../records/index-command.ts';
import { ALLOW_INCOMPLETE_SEARCH, incompleteSearch } from '../search/incomplete-search.ts';
import { RedisSession } from '../redis/redis-session.ts';

/**
 * Uses the Redis port only if a replica reports an index. Call it after reading the keys, because a replica
 * has then applied all earlier writes. Throws `CommandFailure`.
 */
export async function liveIndexes(
  { connections: given, output, signal, line }: Invocation,
  chosen?: readonly number[],
): Promise<ExportedSearch> {
  const [firstShard] = await shardsOf(given, signal);
  const connections = firstShard?.connections ?? given;
  const client = new RetryingClient(connections, signal);
  const { reached } = await client.repeat(() => survey(connections, signal));
  const [newest] = reached.toSorted((left, right) => right.status.applied - left.status.applied);
  const dialect = newest?.status.search.defaultDialect ?? INITIAL_DIALECT;
  if (reached.every(({ status }) => status.search.count === 0)) return { indexes: [], dialect };
  // The parser of definitions would slow down the start of every other command.
  const { indexesOfCluster } = await import('../search/listed-indexes.ts');
  const session = new RedisSession(connections, client);
  const indexes: IndexCommand[] = [];
  const problems: string[] = [];
  try {
    for (const database of chosen ??
      (await new ClusterDatabases((each) => session.hasDatabase(each)).all())) {
      if (database === 0 && firstShard !== undefined) continue;
      const listed = await indexesOfCluster(session, database);
      if (listed instanceof ErrorReply) {
        problems.push(`the search indexes of database ${database} are not exported: ${listed.message}`);
        continue;
      }
      for (const [name, problem] of listed.problems)
        problems.push(`${indexLabel({ database, name })} is not exported: ${problem}`);
      indexes.push(...listed.indexes);
    }
  } finally {
    await session.close([]);
  }
  if (problems.length > 0 && !line.has(ALLOW_INCOMPLETE_SEARCH.name))
    throw incompleteSearch('the export has failed', problems);
  for (const problem of problems) output.warn(problem);
  return { indexes, dialect };
}
