/**
 * Copies the definitions of the source's search indexes. They have no documented format in its snapshot or
 * its replication stream, so they are read with `FT.INFO`, and read again whenever they may have changed.
 */
import { ErrorReply } from '../../lib/redis/reply.ts';
import { type DatabaseChoice, targetOf } from '../records/database-choice.ts';
import { createCommand, createText, type IndexCommand, indexLabel } from '../records/index-command.ts';
import { commandIn, type DatabaseCommand } from '../redis/database-commands.ts';
import { type ListedIndexes, listIndexes } from '../search/listed-indexes.ts';
import type { SourceConnection } from './source.ts';

/** Redis has indexes only in database 0. Returns undefined if that is not copied, or has no search. */
export async function indexesOfSource(
  connection: SourceConnection,
  choice: DatabaseChoice,
  warn: (message: string) => void,
): Promise<ListedIndexes | undefined> {
  const target = targetOf(0, choice);
  if (target === undefined) return undefined;
  const listed = await listIndexes((words) => connection.attempt(words), target);
  if (listed instanceof ErrorReply) {
    if (!listed.message.includes('unknown command')) warn(`search indexes are not copied: ${listed.message}`);
    return undefined;
  }
  for (const [name, problem] of listed.problems)
    warn(`${indexLabel({ database: 0, name })} is not copied: ${problem}`);
  return listed;
}

/** Returns the commands that turn the existing indexes into the wanted ones, and keep those that match. */
export function indexChanges(existing: readonly IndexCommand[], wanted: ListedIndexes): DatabaseCommand[] {
  // The user may have created a replacement for an index that cannot be copied.
  const outdated = without(existing, wanted.indexes).filter(({ name }) => !wanted.problems.has(name));
  return [
    ...outdated.map(({ database, name }) => commandIn(database, ['FT.DROPINDEX', name])),
    ...without(wanted.indexes, existing).map((index) => commandIn(index.database, createCommand(index))),
  ];
}

function without(indexes: readonly IndexCommand[], others: readonly IndexCommand[]): IndexCommand[] {
  const excluded = new Set(others.map(identityOf));
  return indexes.filter((index) => !excluded.has(identityOf(index)));
}

function identityOf(index: IndexCommand): string {
  return `${index.database} ${createText(index)}`;
}
