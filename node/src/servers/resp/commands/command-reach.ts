/** Classifies the commands by the data that they may use, so that most requests need no search for keys. */
import type { Command } from '../../../kv/declaration/command.ts';
import { WHOLE_DATABASE_COMMANDS } from '../../../kv/execution/request-slot.ts';

/**
 * - `key`: only the first argument, which is a key.
 * - `keys`: keys and databases that depend on the arguments.
 * - `database`: all keys of a database, or any of them.
 * - `channels`: shard channels.
 */
export type Reach = 'nothing' | 'key' | 'keys' | 'database' | 'channels';

/** Further commands whose reach does not follow from a declaration of their keys. */
const REACH_BY_NAME: Readonly<Record<string, Reach>> = {
  SWAPDB: 'database',
  MEMORY: 'keys',
  WATCH: 'keys',
  SPUBLISH: 'channels',
  SSUBSCRIBE: 'channels',
};

/** `name` is in upper case. */
export function reachOf(name: string, data: Command | undefined): Reach {
  if (WHOLE_DATABASE_COMMANDS.has(name)) return 'database';
  const listed = REACH_BY_NAME[name];
  if (listed !== undefined || data === undefined) return listed ?? 'nothing';
  if ([data, ...data.subcommands].every(({ keySpecs }) => keySpecs.length === 0)) return 'nothing';
  const { keys, keySpecs, targetDatabase, optionWithKeyPattern } = data;
  const hasOneKey = keySpecs.length === 1 && keys.first === 1 && keys.last === 1;
  return hasOneKey && targetDatabase === undefined && optionWithKeyPattern === undefined ? 'key' : 'keys';
}
