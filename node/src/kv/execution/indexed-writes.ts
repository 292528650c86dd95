/** Finds the writes that need an undo journal, because indexing their result may exceed a limit. */
import type { Databases } from '../database/databases.ts';
import { keysOfRequest } from '../declaration/command-keys.ts';
import type { Command } from '../declaration/command.ts';
import { coversKey } from '../search/storage/search-index.ts';

/** These commands can give a key a value of any type. */
const TRANSFERS: ReadonlySet<string> = new Set(['RENAME', 'RENAMENX', 'COPY', 'MOVE', 'RESTORE']);

export function writesIndexedKey(databases: Databases, command: Command, args: readonly string[]): boolean {
  const { access, group, name } = command;
  if (access !== 'write' || (group !== 'hash' && group !== 'json' && !TRANSFERS.has(name))) return false;
  const target = command.targetDatabase?.(args);
  const indexes = (target === undefined ? databases.selected : databases.find(target))?.keyspace.indexes;
  if (indexes === undefined || indexes.all.length === 0) return false;
  return keysOfRequest(command, args).some(({ key }) =>
    indexes.all.some((index) => coversKey(indexes, index, key)),
  );
}
