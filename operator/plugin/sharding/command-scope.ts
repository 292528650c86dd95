/** Says which Redis commands would mislead if only one shard received them. */
import { mergeOf } from '../../../node/lib/gateway-protocol/shard-rules.ts';
import type { Words } from '../redis-session.ts';

/** A gateway sends these to all shards, but they also make sense for a single one. */
const USEFUL_ON_ONE = /^(?:script exists|pxkv\.session) /i;
/** The user is told that these describe or affect only one shard. */
const LOCAL =
  /^(?:info|monitor|slowlog|latency|(?:bg|last)?save|pubsub|config|acl|script|function|memory(?! usage)|client (?:list|kill|pause|unpause|tracking)|pxkv\.session) /i;

/** A command is wrong unless `every` shard gets it, describes `one` shard, or works on `any` of them. */
export function scopeOf([command = '', ...args]: Words, database: number): 'every' | 'one' | 'any' {
  const start = `${command} ${args[0] ?? ''} `;
  if (
    coversAllShards(command.toLowerCase(), args[0]?.toLowerCase() ?? '', database) &&
    !USEFUL_ON_ONE.test(start)
  )
    return 'every';
  const isOfKeyspace = /^p?subscribe$/i.test(command) && args.some((name) => name.startsWith('__key'));
  return isOfKeyspace || LOCAL.test(start) ? 'one' : 'any';
}

/** Whether a gateway would visit all shards. For `SCAN`, it does so in the course of the iteration. */
function coversAllShards(command: string, subcommand: string, database: number): boolean {
  if (command === 'scan') return database === 0;
  return (mergeOf(command, database) ?? mergeOf(`${command}|${subcommand}`, database)) !== undefined;
}
