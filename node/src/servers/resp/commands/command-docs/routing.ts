/** What `COMMAND INFO` tells cluster clients and proxies about where to send a command. */

/**
 * Full command names by their tips, which have the meaning that Redis gives them. `MGET`, `MSET`, `DEL` and
 * the like have Redis's `multi_shard` only in a sharded cluster. In another one, they are atomic across hash
 * slots unless a client splits them. `TOUCH` always has it, because it only marks each key as used.
 */
const NAMES_BY_TIPS: Readonly<Record<string, string>> = {
  nondeterministic_output: `client|info client|list cluster|getkeysinslot cluster|info cluster|links
    cluster|myshardid cluster|nodes cluster|replicas cluster|shards cluster|slaves cluster|slots dump hpttl
    hrandfield hscan httl lastsave object|encoding object|freq object|idletime object|refcount pttl spop
    srandmember sscan time ttl xadd xautoclaim xclaim xinfo|consumers xpending xtrim zrandmember zscan`,
  nondeterministic_output_order: `command command|docs command|info command|list function|list hgetall hkeys
    hvals module|list sdiff sinter smembers sunion`,
  'request_policy:all_nodes response_policy:all_succeeded': `acl|deluser acl|save acl|setuser client|setinfo
    client|setname config|resetstat config|rewrite config|set script|flush script|load slowlog|reset`,
  'request_policy:all_nodes response_policy:agg_sum': 'latency|reset',
  'request_policy:all_nodes response_policy:agg_sum nondeterministic_output': 'slowlog|len',
  'request_policy:all_nodes nondeterministic_output': 'slowlog|get',
  'nondeterministic_output request_policy:all_nodes response_policy:special': `latency|doctor latency|graph
    latency|histogram latency|history latency|latest`,
  'request_policy:all_shards response_policy:all_succeeded': `flushall flushdb function|delete function|flush
    function|load function|restore memory|purge ping`,
  'request_policy:all_shards response_policy:one_succeeded': 'function|kill script|kill',
  'request_policy:all_shards response_policy:agg_logical_and': 'script|exists',
  'request_policy:all_shards response_policy:agg_min': 'wait waitaof',
  'request_policy:all_shards response_policy:agg_sum': 'dbsize',
  'request_policy:all_shards response_policy:special nondeterministic_output': 'randomkey',
  'request_policy:all_shards nondeterministic_output_order': 'keys',
  'nondeterministic_output request_policy:all_shards response_policy:special':
    'function|stats info memory|doctor memory|malloc-stats memory|stats',
  'request_policy:multi_shard response_policy:agg_sum': 'touch',
  'nondeterministic_output request_policy:special response_policy:special': 'scan',
};

const TIPS: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries(NAMES_BY_TIPS).flatMap(([tips, names]) =>
    names.split(/\s+/).map((name) => [name, tips.split(' ')] as const),
  ),
);

const MULTI_SHARD = 'request_policy:multi_shard';

/** `MSETNX` and `MSETEX` are missing, because their conditions would no longer cover all of their keys. */
const SHARDED_TIPS: ReadonlyMap<string, readonly string[]> = new Map([
  ['mget', [MULTI_SHARD]],
  ['mset', [MULTI_SHARD, 'response_policy:all_succeeded']],
  ['del', [MULTI_SHARD, 'response_policy:agg_sum']],
  ['exists', [MULTI_SHARD, 'response_policy:agg_sum']],
  ['unlink', [MULTI_SHARD, 'response_policy:agg_sum']],
]);

/** Takes a full name, such as `get` or `script|load`. */
export function tipsOf(name: string, isSharded: boolean): readonly string[] {
  return (isSharded ? SHARDED_TIPS.get(name) : undefined) ?? TIPS.get(name) ?? [];
}

/**
 * The position of the last shard channel of each command, where -1 is the last argument. The first is at
 * position 1. Clients route by these channels as by keys, but they are not keys for ACL rules.
 */
export const LAST_SHARD_CHANNEL: ReadonlyMap<string, number> = new Map([
  ['spublish', 1],
  ['ssubscribe', -1],
  ['sunsubscribe', -1],
]);
