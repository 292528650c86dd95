/** Collections that are large enough for commands to run in several steps, and commands that do so. */

const LENGTH = 6_000;

function each(elementsOf: (index: number) => (string | number)[]): string[] {
  return Array.from({ length: LENGTH }, (_, index) => elementsOf(index).map(String)).flat();
}

export const FILLING: readonly (readonly [string, ...string[]])[] = [
  ['HSET', 'hash', ...each((index) => [`m${index}`, index])],
  ['RPUSH', 'list', ...each((index) => [index, 7, -index - 1, index])],
  ['SADD', 'set', ...each((index) => [`m${index}`])],
  ['SADD', 'even', ...each((index) => [`m${2 * index}`])],
  ['ZADD', 'zset', ...each((index) => [index % 1_000, `m${index}`])],
  ['GEOADD', 'places', ...each((index) => [10 + index / 1_000, 50, `m${index}`])],
  ['MSET', 'left', 'abcde'.repeat(200), 'right', 'badec'.repeat(200)],
  ...Array.from({ length: 1_500 }, (_, index) => ['XADD', 'stream', `${index}-1`, 'field', 'value'] as const),
];

export const ORDERED_READS: readonly string[] = [
  'LRANGE list 3 -2',
  'LPOS list 7 COUNT 0',
  'ZRANGE zset 0 -1 WITHSCORES',
  'ZREVRANGEBYSCORE zset +inf (3 LIMIT 5 5500',
  'ZUNION 2 zset even WEIGHTS 2 3 WITHSCORES',
  'ZINTER 2 zset even AGGREGATE MAX',
  'ZDIFF 2 zset even',
  'ZINTERCARD 2 zset even LIMIT 2000',
  'SINTERCARD 2 set even',
  'SDIFF set set',
  'XRANGE stream - +',
  'XREVRANGE stream + - COUNT 1200',
  'GEOSEARCH places FROMLONLAT 9 50 BYRADIUS 400 km DESC WITHHASH',
  'SORT_RO set ALPHA DESC',
  'LCS left right IDX',
];

export const UNORDERED_READS: readonly string[] = [
  'HGETALL hash',
  'HKEYS hash',
  'HVALS hash',
  'SMEMBERS set',
  'SUNION set even',
  'SINTER set even',
  'SDIFF set even',
  'SRANDMEMBER set 9000',
  'HRANDFIELD hash 6000 WITHVALUES',
];

/** Each write is paired with a read that shows its effect. */
export const LONG_WRITES: readonly (readonly [write: string, read: string])[] = [
  ['SINTERSTORE to set even', 'SMEMBERS to'],
  ['SDIFFSTORE to set even', 'SMEMBERS to'],
  ['SUNIONSTORE set set even', 'SMEMBERS set'],
  ['ZRANGESTORE to zset 10 -10', 'ZRANGE to 0 -1'],
  ['GEOSEARCHSTORE to places FROMLONLAT 9 50 BYRADIUS 400 km', 'ZRANGE to 0 -1'],
  ['ZUNIONSTORE zset 2 zset even', 'ZRANGE zset 0 -1 WITHSCORES'],
  ['ZREMRANGEBYRANK zset 100 2000', 'ZINTER 2 even zset'],
  ['ZREMRANGEBYRANK zset 500 -500', 'ZDIFF 2 even zset'],
  ['LINSERT list BEFORE -6000 1', 'LRANGE list 0 -1'],
  ['SORT list LIMIT 5 9000 GET # STORE to', 'LRANGE to 0 -1'],
  ['LREM list 0 7', 'LRANGE list 0 -1'],
];
