/** Says which Redis commands would mislead if only one shard received them. */
import type { Words } from '../redis-session.ts';

const OVER_DATABASE = /^(?:dbsize|keys|scan|randomkey|flushdb) /i;
const OVER_CLUSTER =
  /^(?:flushall|config set|acl (?:setuser|deluser)|script (?:load|flush)|function (?:load|delete|flush|restore)) /i;
const LOCAL =
  /^(?:info|monitor|slowlog|latency|(?:bg|last)?save|pubsub|config|acl|script|function|memory(?! usage)|client (?:list|kill|pause|unpause|tracking)|pxkv\.session) /i;

/** A command is wrong unless `every` shard gets it, describes `one` shard, or works on `any` of them. */
export function scopeOf([command = '', ...args]: Words, database: number): 'every' | 'one' | 'any' {
  const start = `${command} ${args[0] ?? ''} `;
  if (OVER_CLUSTER.test(start) || (database === 0 && OVER_DATABASE.test(start))) return 'every';
  const isOfKeyspace = /^p?subscribe$/i.test(command) && args.some((name) => name.startsWith('__key'));
  return isOfKeyspace || LOCAL.test(start) ? 'one' : 'any';
}
