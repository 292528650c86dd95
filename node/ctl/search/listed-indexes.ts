/** Reads the definitions of the search indexes of one database, from Redis or from the cluster. */
import { CommandFailure } from '../../lib/cli/failure.ts';
import { ErrorReply } from '../../lib/redis/reply.ts';
import type { IndexCommand } from '../records/index-command.ts';
import { commandIn } from '../redis/database-commands.ts';
import type { RedisCommand } from '../redis/redis-connection.ts';
import type { RedisSession } from '../redis/redis-session.ts';
import { argumentsOfInfo } from './index-info.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';

export interface ListedIndexes {
  readonly indexes: IndexCommand[];
  /** The other indexes by name, each with the reason why it cannot be copied. */
  readonly problems: Map<string, string>;
}

/** `ask` returns errors as replies. The indexes get the given database. */
export async function listIndexes(
  ask: (command: RedisCommand) => Promise<unknown>,
  database: number,
): Promise<ListedIndexes | ErrorReply> {
  const names = await ask(['FT._LIST']);
  if (names instanceof ErrorReply) return names;
  const listed: ListedIndexes = { indexes: [], problems: new Map() };
  for (const name of (names as string[]).toSorted()) {
    const info = await ask(['FT.INFO', name]);
    const args = info instanceof ErrorReply ? info : argumentsOfInfo(info);
    if (args instanceof ErrorReply) listed.problems.set(name, args.message);
    else listed.indexes.push({ database, name, args });
  }
  return listed;
}

/** Throws `CommandFailure` if the cluster is unavailable. */
export async function indexesOfCluster(
  session: RedisSession,
  database: number,
): Promise<ListedIndexes | ErrorReply> {
  return await listIndexes(
    (words) => session.repeatable(commandIn(database, words)).catch(asReply),
    database,
  );
}

/** Turns a refusal of the cluster into an error reply, and throws any other error. */
export function asReply(error: unknown): ErrorReply {
  if (error instanceof CommandFailure && error.exitCode === EXIT.refused)
    return new ErrorReply(error.message);
  throw error;
}
