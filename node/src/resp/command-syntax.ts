/** What the arguments of each command about data are, by group: for people, in `docs/commands.md`, and for clients, in `COMMAND DOCS`. */

/** As Redis names them. */
export type CommandGroup =
  | 'string'
  | 'generic'
  | 'hash'
  | 'list'
  | 'set'
  | 'sorted-set'
  | 'stream'
  | 'bitmap'
  | 'hyperloglog'
  | 'pubsub'
  | 'geo';

const RANGE_OPTIONS = '[WITHSCORES] [LIMIT offset count]';
const TIME_CONDITION = '[NX, XX, GT or LT]';
const FIELDS = 'FIELDS numfields field …';
const AGGREGATE = 'numkeys key … [WEIGHTS weight …] [AGGREGATE SUM, MIN or MAX]';
const GEO_SHAPE =
  'FROMMEMBER member or FROMLONLAT longitude latitude, BYRADIUS radius unit or BYBOX width height unit, [ASC or DESC] [COUNT n [ANY]]';
const GEO_OLD_OPTIONS = '[WITHCOORD] [WITHDIST] [WITHHASH] [COUNT n [ANY]] [ASC or DESC]';
const TRIM = 'MAXLEN or MINID [= or ~] threshold [LIMIT count]';

/** By name, in the order of the documents. */
export const COMMAND_SYNTAX: Readonly<Record<CommandGroup, Readonly<Record<string, string>>>> = {
  string: {
    GET: 'key',
    SET: 'key value [NX or XX] [GET] [EX s, PX ms, EXAT s, PXAT ms or KEEPTTL]',
    SETNX: 'key value',
    SETEX: 'key seconds value',
    PSETEX: 'key milliseconds value',
    GETSET: 'key value',
    GETDEL: 'key',
    GETEX: 'key [EX s, PX ms, EXAT s, PXAT ms or PERSIST]',
    MGET: 'key …',
    MSET: 'key value …',
    MSETNX: 'key value …',
    APPEND: 'key value',
    STRLEN: 'key',
    GETRANGE: 'key first last',
    SUBSTR: 'key first last',
    SETRANGE: 'key offset value',
    INCR: 'key',
    INCRBY: 'key integer',
    DECR: 'key',
    DECRBY: 'key integer',
    INCRBYFLOAT: 'key number',
  },
  generic: {
    DEL: 'key …',
    UNLINK: 'key …',
    EXISTS: 'key …',
    TYPE: 'key',
    RENAME: 'key newkey',
    RENAMENX: 'key newkey',
    COPY: 'key newkey [DB 0] [REPLACE]',
    TOUCH: 'key …',
    RANDOMKEY: '',
    SCAN: 'cursor [MATCH pattern] [COUNT n] [TYPE type]',
    KEYS: 'pattern',
    SORT: 'key [BY pattern] [LIMIT offset count] [GET pattern …] [ASC or DESC] [ALPHA] [STORE newkey]',
    SORT_RO: 'key [BY pattern] [LIMIT offset count] [GET pattern …] [ASC or DESC] [ALPHA]',
    DBSIZE: '',
    FLUSHALL: '[ASYNC or SYNC]',
    FLUSHDB: '[ASYNC or SYNC]',
    OBJECT: 'ENCODING, REFCOUNT, IDLETIME or FREQ, and a key; HELP',
    EXPIRE: `key seconds ${TIME_CONDITION}`,
    PEXPIRE: `key milliseconds ${TIME_CONDITION}`,
    EXPIREAT: `key seconds since 1970 ${TIME_CONDITION}`,
    PEXPIREAT: `key milliseconds since 1970 ${TIME_CONDITION}`,
    TTL: 'key',
    PTTL: 'key',
    EXPIRETIME: 'key',
    PEXPIRETIME: 'key',
    PERSIST: 'key',
  },
  hash: {
    HSET: 'key field value …',
    HMSET: 'key field value …',
    HSETNX: 'key field value',
    HGET: 'key field',
    HMGET: 'key field …',
    HDEL: 'key field …',
    HLEN: 'key',
    HSTRLEN: 'key field',
    HEXISTS: 'key field',
    HKEYS: 'key',
    HVALS: 'key',
    HGETALL: 'key',
    HINCRBY: 'key field integer',
    HINCRBYFLOAT: 'key field number',
    HRANDFIELD: 'key [count [WITHVALUES]]',
    HSCAN: 'key cursor [MATCH pattern] [COUNT n] [NOVALUES]',
    HEXPIRE: `key seconds ${TIME_CONDITION} ${FIELDS}`,
    HPEXPIRE: `key milliseconds ${TIME_CONDITION} ${FIELDS}`,
    HEXPIREAT: `key seconds since 1970 ${TIME_CONDITION} ${FIELDS}`,
    HPEXPIREAT: `key milliseconds since 1970 ${TIME_CONDITION} ${FIELDS}`,
    HTTL: `key ${FIELDS}`,
    HPTTL: `key ${FIELDS}`,
    HEXPIRETIME: `key ${FIELDS}`,
    HPEXPIRETIME: `key ${FIELDS}`,
    HPERSIST: `key ${FIELDS}`,
  },
  list: {
    LPUSH: 'key element …',
    RPUSH: 'key element …',
    LPUSHX: 'key element …',
    RPUSHX: 'key element …',
    LPOP: 'key [count]',
    RPOP: 'key [count]',
    LLEN: 'key',
    LRANGE: 'key first last',
    LINDEX: 'key position',
    LSET: 'key position element',
    LINSERT: 'key BEFORE or AFTER pivot element',
    LREM: 'key count element',
    LTRIM: 'key first last',
    LPOS: 'key element [RANK rank] [COUNT n] [MAXLEN length]',
    LMOVE: 'key newkey LEFT or RIGHT, LEFT or RIGHT',
    RPOPLPUSH: 'key newkey',
    LMPOP: 'numkeys key … LEFT or RIGHT [COUNT n]',
    BLPOP: 'key … timeout',
    BRPOP: 'key … timeout',
    BLMOVE: 'key newkey LEFT or RIGHT, LEFT or RIGHT, timeout',
    BRPOPLPUSH: 'key newkey timeout',
    BLMPOP: 'timeout numkeys key … LEFT or RIGHT [COUNT n]',
  },
  set: {
    SADD: 'key member …',
    SREM: 'key member …',
    SMEMBERS: 'key',
    SISMEMBER: 'key member',
    SMISMEMBER: 'key member …',
    SCARD: 'key',
    SPOP: 'key [count]',
    SRANDMEMBER: 'key [count]',
    SMOVE: 'key newkey member',
    SINTER: 'key …',
    SINTERSTORE: 'newkey key …',
    SINTERCARD: 'numkeys key … [LIMIT n]',
    SUNION: 'key …',
    SUNIONSTORE: 'newkey key …',
    SDIFF: 'key …',
    SDIFFSTORE: 'newkey key …',
    SSCAN: 'key cursor [MATCH pattern] [COUNT n]',
  },
  'sorted-set': {
    ZADD: 'key [NX or XX] [GT or LT] [CH] [INCR] score member …',
    ZINCRBY: 'key increment member',
    ZREM: 'key member …',
    ZCARD: 'key',
    ZSCORE: 'key member',
    ZMSCORE: 'key member …',
    ZRANK: 'key member [WITHSCORE]',
    ZREVRANK: 'key member [WITHSCORE]',
    ZRANGE: `key first last [BYSCORE or BYLEX] [REV] ${RANGE_OPTIONS}`,
    ZRANGESTORE: 'newkey key first last [BYSCORE or BYLEX] [REV] [LIMIT offset count]',
    ZREVRANGE: 'key first last [WITHSCORES]',
    ZRANGEBYSCORE: `key min max ${RANGE_OPTIONS}`,
    ZREVRANGEBYSCORE: `key max min ${RANGE_OPTIONS}`,
    ZRANGEBYLEX: 'key min max [LIMIT offset count]',
    ZREVRANGEBYLEX: 'key max min [LIMIT offset count]',
    ZCOUNT: 'key min max',
    ZLEXCOUNT: 'key min max',
    ZREMRANGEBYRANK: 'key first last',
    ZREMRANGEBYSCORE: 'key min max',
    ZREMRANGEBYLEX: 'key min max',
    ZPOPMIN: 'key [count]',
    ZPOPMAX: 'key [count]',
    ZMPOP: 'numkeys key … MIN or MAX [COUNT n]',
    BZPOPMIN: 'key … timeout',
    BZPOPMAX: 'key … timeout',
    BZMPOP: 'timeout numkeys key … MIN or MAX [COUNT n]',
    ZRANDMEMBER: 'key [count [WITHSCORES]]',
    ZSCAN: 'key cursor [MATCH pattern] [COUNT n]',
    ZUNION: `${AGGREGATE} [WITHSCORES]`,
    ZINTER: `${AGGREGATE} [WITHSCORES]`,
    ZDIFF: 'numkeys key … [WITHSCORES]',
    ZUNIONSTORE: `newkey ${AGGREGATE}`,
    ZINTERSTORE: `newkey ${AGGREGATE}`,
    ZDIFFSTORE: 'newkey numkeys key …',
    ZINTERCARD: 'numkeys key … [LIMIT n]',
  },
  stream: {
    XADD: `key [NOMKSTREAM] [${TRIM}] * or id, field value …`,
    XLEN: 'key',
    XRANGE: 'key first last [COUNT n]',
    XREVRANGE: 'key last first [COUNT n]',
    XDEL: 'key id …',
    XTRIM: `key ${TRIM}`,
    XREAD: '[COUNT n] [BLOCK ms] STREAMS key … id …',
    XSETID: 'key id [ENTRIESADDED n] [MAXDELETEDID id]',
    XINFO: 'STREAM key [FULL [COUNT n]]; GROUPS key; CONSUMERS key group; HELP',
    XGROUP:
      'CREATE key group id or $ [MKSTREAM] [ENTRIESREAD n]; SETID key group id or $ [ENTRIESREAD n]; DESTROY key group; CREATECONSUMER key group consumer; DELCONSUMER key group consumer; HELP',
    XREADGROUP: 'GROUP group consumer [COUNT n] [BLOCK ms] [NOACK] STREAMS key … > or id …',
    XACK: 'key group id …',
    XPENDING: 'key group [[IDLE ms] start end count [consumer]]',
    XCLAIM:
      'key group consumer min-idle-ms id … [IDLE ms] [TIME unix-ms] [RETRYCOUNT n] [FORCE] [JUSTID] [LASTID id]',
    XAUTOCLAIM: 'key group consumer min-idle-ms start [COUNT n] [JUSTID]',
  },
  bitmap: {
    GETBIT: 'key offset',
    SETBIT: 'key offset bit',
    BITCOUNT: 'key [first last [BYTE or BIT]]',
    BITPOS: 'key bit [first [last [BYTE or BIT]]]',
    BITOP: 'AND, OR, XOR or NOT, newkey key …',
    BITFIELD:
      'key [GET type offset, SET type offset value, INCRBY type offset increment, OVERFLOW WRAP, SAT or FAIL] …',
    BITFIELD_RO: 'key [GET type offset] …',
  },
  hyperloglog: {
    PFADD: 'key element …',
    PFCOUNT: 'key …',
    PFMERGE: 'newkey key …',
    PFDEBUG: 'subcommand key',
    PFSELFTEST: '',
  },
  pubsub: { PUBLISH: 'channel message', SPUBLISH: 'channel message' },
  geo: {
    GEOADD: 'key [NX or XX] [CH] longitude latitude member …',
    GEOPOS: 'key member …',
    GEOHASH: 'key member …',
    GEODIST: 'key member member [unit]',
    GEOSEARCH: `key ${GEO_SHAPE} [WITHCOORD] [WITHDIST] [WITHHASH]`,
    GEOSEARCHSTORE: `newkey key ${GEO_SHAPE} [STOREDIST]`,
    GEORADIUS: `key longitude latitude radius unit ${GEO_OLD_OPTIONS} [STORE or STOREDIST newkey]`,
    GEORADIUSBYMEMBER: `key member radius unit ${GEO_OLD_OPTIONS} [STORE or STOREDIST newkey]`,
    GEORADIUS_RO: `key longitude latitude radius unit ${GEO_OLD_OPTIONS}`,
    GEORADIUSBYMEMBER_RO: `key member radius unit ${GEO_OLD_OPTIONS}`,
  },
};

const GROUPS = new Map(
  Object.entries(COMMAND_SYNTAX).flatMap(([group, commands]) =>
    Object.keys(commands).map((name) => [name.toLowerCase(), group as CommandGroup] as const),
  ),
);

/** Undefined for a command that is not about data. `name` in lower case. */
export function groupOfCommand(name: string): CommandGroup | undefined {
  return GROUPS.get(name);
}
