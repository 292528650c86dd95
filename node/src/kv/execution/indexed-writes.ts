/** Finds the writes that need an undo journal, because indexing their result may exceed a limit. */
import type { Databases } from '../database/databases.ts';
import { keysOfRequest } from '../declaration/command-keys.ts';
import type { Command } from '../declaration/command.ts';
import { coversKey } from '../search/storage/search-index.ts';

export function writesIndexedKey(databases: Databases, command: Command, args: readonly string[]): boolean {
  const { access, group, storesAnyType } = command;
  if (access !== 'write' || (group !== 'hash' && group !== 'json' && !storesAnyType)) return false;
  const target = command.targetDatabase?.(args);
  const indexes = (target === undefined ? databases.selected : databases.find(target))?.keyspace.indexes;
  if (indexes === undefined || indexes.all.length === 0) return false;
  return keysOfRequest(command, args).some(({ key }) =>
    indexes.all.some((index) => coversKey(indexes, index, key)),
  );
}
