/** Where the keys of each command stand among its arguments, and what it does to them: Redis's key specifications. */

/** Positions count the command's name as 0. */
export type KeyPlace =
  /** `last` counts from `first`, or from the end if it is negative. */
  | { readonly kind: 'range'; readonly first: number; readonly last: number; readonly step: number }
  /** The argument at `first` is the number of keys that follow it. */
  | { readonly kind: 'counted'; readonly first: number }
  /** The value of an option; options begin at `first`. */
  | { readonly kind: 'option'; readonly first: number; readonly keyword: string }
  /** The first half of what follows STREAMS, which stands at `first` or later. */
  | { readonly kind: 'streams'; readonly first: number };

export interface KeySpec {
  /**
   * One of `RO` (read), `RW` (changed), `OW` (overwritten), `RM` (removed); then `access` if the reply or another key gets data of it,
   * and `insert`, `update` or `delete` for a change.
   */
  readonly flags: readonly string[];
  readonly place: KeyPlace;
}

const spec = (flags: string, place: KeyPlace): KeySpec => ({ flags: flags.split(' '), place });
const at = (first: number, flags: string): KeySpec => from(first, flags, 0);
const from = (first: number, flags: string, last = -1, step = 1): KeySpec =>
  spec(flags, { kind: 'range', first, last, step });
const counted = (first: number, flags: string): KeySpec => spec(flags, { kind: 'counted', first });
const stored = (first: number, keyword: string): KeySpec => spec(REPLACE, { kind: 'option', first, keyword });

const READ = 'RO access';
const TAKE = 'RW access delete';
const EXCHANGE = 'RW access update';
const REPLACE = 'OW update';

/** Names of commands, a subcommand behind a bar, and their specifications. */
const ROWS: readonly (readonly [string, ...KeySpec[]])[] = [
  ['hexists hlen hstrlen llen scard sismember strlen type xlen zcard', at(1, 'RO')],
  ['memory|usage object|encoding object|freq object|idletime object|refcount', at(2, 'RO')],
  ['exists touch watch', from(1, 'RO')],
  [
    `get getrange substr getbit bitcount bitpos bitfield_ro dump ttl pttl expiretime pexpiretime sort_ro
    hget hgetall hkeys hmget hrandfield hscan hvals httl hpttl hexpiretime hpexpiretime lindex lpos lrange
    smembers smismember srandmember sscan xpending xrange xrevrange
    zcount zlexcount zmscore zrandmember zrange zrangebylex zrangebyscore zrank zrevrange zrevrangebylex
    zrevrangebyscore zrevrank zscan zscore geodist geohash geopos georadius_ro georadiusbymember_ro geosearch`,
    at(1, READ),
  ],
  ['xinfo|consumers xinfo|groups xinfo|stream', at(2, READ)],
  ['mget sdiff sinter sunion', from(1, READ)],
  ['lcs', from(1, READ, 1)],
  ['sintercard zdiff zinter zintercard zunion', counted(1, READ)],
  ['eval_ro evalsha_ro fcall_ro', counted(2, READ)],
  ['xread', spec(READ, { kind: 'streams', first: 1 })],
  ['xreadgroup', spec(READ, { kind: 'streams', first: 4 })],
  ['pfcount', from(1, 'RW access')],
  ['pfdebug', at(2, 'RW access')],

  ['append hsetnx linsert lpush lpushx pfadd rpush rpushx sadd', at(1, 'RW insert')],
  ['xgroup|create xgroup|createconsumer', at(2, 'RW insert')],
  [
    `expire expireat pexpire pexpireat persist hexpire hexpireat hpexpire hpexpireat hpersist
    geoadd hmset hset lset setrange xack xadd xclaim xsetid zadd`,
    at(1, 'RW update'),
  ],
  ['xgroup|setid', at(2, 'RW update')],
  [
    'decr decrby getex getset hincrby hincrbyfloat incr incrby incrbyfloat move setbit zincrby',
    at(1, EXCHANGE),
  ],
  ['bitfield set', at(1, `${EXCHANGE} variable_flags`)],
  ['eval evalsha fcall', counted(2, EXCHANGE)],
  ['setnx', at(1, 'OW insert')],
  ['msetnx', from(1, 'OW insert', -1, 2)],
  ['psetex restore setex', at(1, REPLACE)],
  ['mset', from(1, REPLACE, -1, 2)],

  ['del unlink', from(1, 'RM delete')],
  [
    'hdel lrem ltrim srem xautoclaim xdel xtrim zrem zremrangebylex zremrangebyrank zremrangebyscore',
    at(1, 'RW delete'),
  ],
  ['xgroup|delconsumer xgroup|destroy', at(2, 'RW delete')],
  ['getdel lpop rpop spop zpopmax zpopmin', at(1, TAKE)],
  ['delifeq', at(1, 'RM access delete')],
  ['blpop brpop bzpopmax bzpopmin', from(1, TAKE, -2)],
  ['lmpop zmpop', counted(1, TAKE)],
  ['blmpop bzmpop', counted(2, TAKE)],

  ['rename', at(1, TAKE), at(2, REPLACE)],
  ['renamenx', at(1, TAKE), at(2, 'OW insert')],
  ['blmove brpoplpush lmove rpoplpush smove', at(1, TAKE), at(2, 'RW insert')],
  ['copy', at(1, READ), at(2, REPLACE)],
  ['geosearchstore zrangestore', at(1, REPLACE), at(2, READ)],
  ['sdiffstore sunionstore', at(1, REPLACE), from(2, READ)],
  ['sinterstore', at(1, 'RW update'), from(2, READ)],
  ['zdiffstore zinterstore zunionstore', at(1, REPLACE), counted(2, READ)],
  ['pfmerge', at(1, 'RW access insert'), from(2, READ)],
  ['bitop', at(2, REPLACE), from(3, READ)],
  ['sort', at(1, READ), stored(2, 'STORE')],
  ['georadius', at(1, READ), stored(6, 'STORE'), stored(6, 'STOREDIST')],
  ['georadiusbymember', at(1, READ), stored(5, 'STORE'), stored(5, 'STOREDIST')],
];

const BY_NAME = new Map(
  ROWS.flatMap(([names, ...specs]) => names.split(/\s+/).map((name) => [name, specs] as const)),
);

/** `name` in lower case, such as `get` or `xinfo|stream`. Undefined for a command without keys. */
export function keySpecsOf(name: string): readonly KeySpec[] | undefined {
  return BY_NAME.get(name);
}
