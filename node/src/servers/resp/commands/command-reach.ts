/** Classifies the commands by the data that they may use, so that most requests need no search for keys. */
import { keySpecsOf } from '../../../kv/acl/catalog.ts';
import type { Command } from '../../../kv/declaration/command.ts';
import type { CommandFacts } from './connection-command.ts';

/**
 * - `key`: only the first argument, which is a key.
 * - `keys`: keys and databases that depend on the arguments.
 * - `database`: all keys of a database, or any of them.
 * - `channels`: shard channels.
 */
export type Reach = 'nothing' | 'key' | 'keys' | 'database' | 'channels';

/** `data` is the command of the state machine, if that executes the requests. */
export function reachOf(facts: CommandFacts, data: Command | undefined): Reach {
  const { allKeysOf, swapsDatabases, shardChannels, shard } = facts.routing;
  if (allKeysOf !== undefined || swapsDatabases) return 'database';
  if (shardChannels !== undefined && shard !== 'any') return 'channels';
  if (!hasKeys(facts)) return 'nothing';
  if (data === undefined) return 'keys';
  const { keys, keySpecs, targetDatabase, optionWithKeyPattern } = data;
  const hasOneKey = keySpecs.length === 1 && keys.first === 1 && keys.last === 1;
  return hasOneKey && targetDatabase === undefined && optionWithKeyPattern === undefined ? 'key' : 'keys';
}

function hasKeys({ name, subcommands }: CommandFacts): boolean {
  const fullNames = [name, ...subcommands.map((each) => `${name}|${each.name}`)];
  return fullNames.some((each) => keySpecsOf(each.toLowerCase()).length > 0);
}
