/** Creates the imported search indexes, which the cluster builds in the background, and sets their dialect. */
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { ErrorReply } from '../../lib/redis/reply.ts';
import type { ClusterDatabases } from '../keys/cluster-databases.ts';
import type { ImportedData } from '../records/import-lines.ts';
import { importDialect, unstatedDialectWarning } from '../search/default-dialect.ts';
import { createCommand, type IndexCommand, indexLabel } from '../records/index-command.ts';
import { commandIn } from '../redis/database-commands.ts';
import { asReply } from '../search/listed-indexes.ts';
import type { ImportSessions } from './import-sessions.ts';

export interface SearchOutcome {
  /** What is left out, and why. */
  readonly problems: readonly string[];
  readonly warnings: readonly string[];
}

/** Call it after reading all items. Throws `CommandFailure`. */
export async function importSearch(
  sessions: ImportSessions,
  cluster: ClusterDatabases,
  { format, indexes = [], dialect: dialectOf, searchProblems }: ImportedData,
  { replaces, allowsIncomplete }: { readonly replaces: boolean; readonly allowsIncomplete: boolean },
): Promise<SearchOutcome> {
  const problems = [...(searchProblems?.() ?? [])];
  for (const index of indexes) {
    await cluster.require(index.database);
    const problem = await importIndex(sessions, index, replaces);
    if (problem === undefined) continue;
    // A line can be removed from a file, but a running Redis still needs its index.
    if (format === 'json' && !allowsIncomplete)
      throw new CommandFailure(EXIT.no, problem, `remove the cause, or line ${index.line}`);
    problems.push(problem);
  }
  const dialect = dialectOf?.();
  if (dialect === undefined) {
    const isUnstated = indexes.length > 0 && problems.length === 0;
    const warning = isUnstated ? await unstatedDialectWarning(sessions.home) : undefined;
    return { problems, warnings: warning === undefined ? [] : [warning] };
  }
  const problem = await importDialect(sessions.home, sessions.sessionsFor('everywhere'), dialect, (other) =>
    indexes.some(({ database, name }) => database === other.database && name === other.name),
  );
  return { problems: problem === undefined ? problems : [...problems, problem], warnings: [] };
}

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
