/**
 * The names that rules may use, and their categories, as in Redis 7.2. Commands that only Redis has are here too, so that rules written for it
 * are valid. Replicas consult this table while they apply the log, so the categories of a released command must not change. `ACL SETUSER`
 * accepts the name of a new command only when its version is agreed.
 */

export const CATEGORIES: readonly string[] =
  `keyspace read write set sortedset list hash string bitmap hyperloglog geo stream
  pubsub admin fast slow blocking dangerous connection transaction scripting`.split(/\s+/);

/** Commands by their categories, a subcommand behind a bar. What is not `fast` is `slow`. */
const COMMANDS_OF: Readonly<Record<string, string>> = {
  slow: `acl|cat acl|genpass acl|help acl|whoami cluster|countkeysinslot cluster|getkeysinslot cluster|help
    cluster|info cluster|keyslot cluster|links cluster|myid cluster|myshardid cluster|nodes cluster|shards
    cluster|slots config|help latency|help memory|doctor memory|help memory|malloc-stats memory|purge
    memory|stats module|help pubsub|help slowlog|help`,
  fast: 'time',
  read: 'memory|usage',
  'read fast': 'lolwut',
  'admin dangerous': `acl|deluser acl|dryrun acl|getuser acl|list acl|load acl|log acl|save acl|setuser
    acl|users bgrewriteaof bgsave cluster|addslots cluster|addslotsrange cluster|bumpepoch
    cluster|count-failure-reports cluster|delslots cluster|delslotsrange cluster|failover
    cluster|flushslots cluster|forget cluster|meet cluster|replicas cluster|replicate cluster|reset
    cluster|saveconfig cluster|set-config-epoch cluster|setslot cluster|slaves config|get config|resetstat
    config|rewrite config|set debug failover latency|doctor latency|graph latency|histogram
    latency|history latency|latest latency|reset module|list module|load module|loadex module|unload
    monitor psync replconf replicaof save shutdown slaveof slowlog|get slowlog|len slowlog|reset sync`,
  'admin fast dangerous': 'lastsave role',
  'admin dangerous connection': `client|kill client|list client|no-evict client|pause client|unblock
    client|unpause`,
  'read bitmap': 'bitcount bitpos',
  'read bitmap fast': 'bitfield_ro getbit',
  'write bitmap': 'bitfield bitop setbit',
  connection: `client|caching client|getname client|getredir client|help client|id client|info
    client|no-touch client|reply client|setinfo client|setname client|tracking client|trackinginfo command
    command|count command|docs command|getkeys command|getkeysandflags command|help command|info
    command|list wait waitaof`,
  'fast connection': 'asking auth echo hello ping quit readonly readwrite reset select',
  dangerous: 'info',
  'read geo': 'geodist geohash geopos georadius_ro georadiusbymember_ro geosearch',
  'write geo': 'geoadd georadius georadiusbymember geosearchstore',
  'read hash': 'hgetall hkeys hrandfield hscan hvals',
  'read hash fast': 'hexists hexpiretime hget hlen hmget hpexpiretime hpttl hstrlen httl',
  'write hash fast': `hdel hexpire hexpireat hincrby hincrbyfloat hmset hpersist hpexpire hpexpireat hset
    hsetnx`,
  'read hyperloglog': 'pfcount',
  'write hyperloglog': 'pfmerge',
  'write hyperloglog fast': 'pfadd',
  'hyperloglog admin dangerous': 'pfselftest',
  'write hyperloglog admin dangerous': 'pfdebug',
  keyspace: 'object|help',
  'keyspace read': 'dump object|encoding object|freq object|idletime object|refcount randomkey scan',
  'keyspace read fast': 'dbsize exists expiretime pexpiretime pttl touch ttl type',
  'keyspace write': 'copy del rename',
  'keyspace write fast': 'expire expireat move persist pexpire pexpireat renamenx unlink',
  'keyspace read dangerous': 'keys',
  'keyspace write dangerous': 'flushall flushdb migrate restore restore-asking',
  'keyspace write fast dangerous': 'swapdb',
  'read list': 'lindex lpos lrange',
  'read list fast': 'llen',
  'write list': 'linsert lmove lmpop lrem lset ltrim rpoplpush',
  'write list blocking': 'blmove blmpop blpop brpop brpoplpush',
  'write list fast': 'lpop lpush lpushx rpop rpush rpushx',
  pubsub: `psubscribe pubsub|channels pubsub|numpat pubsub|numsub pubsub|shardchannels
    pubsub|shardnumsub punsubscribe ssubscribe subscribe sunsubscribe unsubscribe`,
  'pubsub fast': 'publish spublish',
  scripting: `eval eval_ro evalsha evalsha_ro fcall fcall_ro function|dump function|help function|kill
    function|list function|stats script|debug script|exists script|flush script|help script|kill
    script|load`,
  'write scripting': 'function|delete function|flush function|load function|restore',
  'read set': 'sdiff sinter sintercard smembers srandmember sscan sunion',
  'read set fast': 'scard sismember smismember',
  'write set': 'sdiffstore sinterstore sunionstore',
  'write set fast': 'sadd smove spop srem',
  'read set sortedset list dangerous': 'sort_ro',
  'write set sortedset list dangerous': 'sort',
  'read sortedset': `zdiff zinter zintercard zrandmember zrange zrangebylex zrangebyscore zrevrange
    zrevrangebylex zrevrangebyscore zscan zunion`,
  'read sortedset fast': 'zcard zcount zlexcount zmscore zrank zrevrank zscore',
  'write sortedset': `zdiffstore zinterstore zmpop zrangestore zremrangebylex zremrangebyrank
    zremrangebyscore zunionstore`,
  'write sortedset blocking': 'bzmpop',
  'write sortedset fast': 'zadd zincrby zpopmax zpopmin zrem',
  'write sortedset fast blocking': 'bzpopmax bzpopmin',
  'read stream': 'xinfo|consumers xinfo|groups xinfo|stream xpending xrange xrevrange',
  'read stream blocking': 'xread',
  'read stream fast': 'xlen',
  stream: 'xgroup|help xinfo|help',
  'write stream': `xgroup|create xgroup|createconsumer xgroup|delconsumer xgroup|destroy xgroup|setid
    xtrim`,
  'write stream blocking': 'xreadgroup',
  'write stream fast': 'xack xadd xautoclaim xclaim xdel xsetid',
  'read string': 'getrange lcs substr',
  'read string fast': 'get mget strlen',
  'write string': 'mset msetnx psetex set setex setrange',
  'write string fast': 'append decr decrby delifeq getdel getex getset incr incrby incrbyfloat setnx',
  'fast transaction': 'discard multi unwatch watch',
  transaction: 'exec pxkv.session|help',
  'write fast transaction': 'pxkv.rollbackonerror pxkv.stoponerror',
  'write transaction': 'pxkv.once pxkv.session|end pxkv.session|open',
};

const BY_NAME = new Map<string, readonly string[]>();
const CONTAINERS = new Set<string>();

for (const [text, names] of Object.entries(COMMANDS_OF)) {
  const words = text.split(' ');
  if (!words.includes('fast')) words.push('slow');
  const categories = CATEGORIES.filter((category) => words.includes(category));
  for (const name of names.split(/\s+/)) {
    BY_NAME.set(name, categories);
    if (name.includes('|')) CONTAINERS.add(name.slice(0, name.indexOf('|')));
  }
}

/** `name` in lower case, such as `get` or `client|kill`; the categories are without their `@`. */
export function categoriesOf(name: string): readonly string[] {
  return BY_NAME.get(name) ?? ['slow'];
}

/** `category` in any case. */
export function commandsIn(category: string): string[] {
  const names = [...new Set([...BY_NAME.keys(), ...CONTAINERS])];
  return names.filter((name) => categoriesOf(name).includes(category.toLowerCase()));
}

export function isCommandName(name: string): boolean {
  return BY_NAME.has(name) || CONTAINERS.has(name);
}

export function hasSubcommands(name: string): boolean {
  return CONTAINERS.has(name);
}

/** The name of a request with that of its subcommand, if it has a known one. */
export function fullName(name: string, args: readonly string[]): string {
  if (!CONTAINERS.has(name)) return name;
  const full = `${name}|${args[0]?.toLowerCase()}`;
  return BY_NAME.has(full) ? full : name;
}
