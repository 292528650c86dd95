/** Creates an imported search index. The cluster then builds it in the background. */
import { ErrorReply } from '../../lib/redis/reply.ts';
import { createCommand, type IndexCommand, indexLabel } from '../records/index-command.ts';
import { commandIn } from '../redis/database-commands.ts';
import { asReply } from '../search/listed-indexes.ts';
import type { ImportSessions } from './import-sessions.ts';

/** Returns what went wrong, or undefined. Throws `CommandFailure` if the cluster is unavailable. */
export async function importIndex(
  { home, isSharded }: ImportSessions,
  index: IndexCommand,
  replaces: boolean,
): Promise<string | undefined> {
  const failure = `${indexLabel(index)} cannot be imported`;
  if (isSharded && index.database === 0)
    return `${failure}: a sharded database has no indexes; choose another one with --to-database`;
  // If there is nothing to drop, the transaction goes on after that error.
  const commands = [...(replaces ? [['FT.DROPINDEX', index.name]] : []), createCommand(index)];
  const reply = await home
    .transaction(commands.map((words) => commandIn(index.database, words)))
    .then((replies) => replies.at(-1), asReply);
  if (!(reply instanceof ErrorReply) || (!replaces && reply.message === 'Index already exists'))
    return undefined;
  return `${failure}: ${reply.message}`;
}
