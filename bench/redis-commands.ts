/**
 * Commands for the Redis data types, and a script, in the form that redis-benchmark sends. As in its built-in
 * tests, each type has one large collection, with as many fields or members as there are keys. A value is as
 * long as that of `SET`, and so are the ten elements of a range in total.
 */
import { createHash } from 'node:crypto';

type Words = (value: string) => readonly string[];

export interface RedisCommand {
  readonly name: string;
  readonly words: Words;
  /** The number of commands in `words`, if there are several. Semicolons separate them. */
  readonly sequenceLength?: number;
  /**
   * A command that creates the data to read before the first run. It is sent `timesPerKey` times for each
   * key, but at least a few hundred times.
   */
  readonly setup?: { readonly words: Words; readonly timesPerKey: number };
}

/** redis-benchmark replaces this with a random twelve-digit number that is less than the number of keys. */
const RANDOM = '__rand_int__';
const MEMBER = `member:of:set:${RANDOM}`;

const hset: Words = (value) => ['HSET', 'hash', `field:${RANDOM}`, value];
const zadd: Words = () => ['ZADD', 'sorted-set', RANDOM, MEMBER];

export const TYPE_WRITES: readonly RedisCommand[] = [
  { name: 'hset', words: hset },
  { name: 'lpush', words: (value) => ['LPUSH', 'list', value] },
  { name: 'sadd', words: () => ['SADD', 'set', MEMBER] },
  { name: 'zadd', words: zadd },
  { name: 'xadd', words: (value) => ['XADD', 'stream', '*', 'field', value] },
];

/** What a web application writes for one request: a cached page, a counter and a session. */
export const MIXED_WRITES: RedisCommand = {
  name: 'mixed',
  sequenceLength: 4,
  words: (value) =>
    [
      `SET page:${RANDOM} ${value} EX 3600`,
      `INCR views:${RANDOM}`,
      // Both commands get the same random number.
      `HSET session:__rand_1st__ page ${RANDOM}`,
      'EXPIRE session:__rand_1st__ 3600',
    ]
      .join(' ; ')
      .split(' '),
};

export const TYPE_READS: readonly RedisCommand[] = [
  // Three random writes per field create 95% of the fields.
  { name: 'hget', words: () => ['HGET', 'hash', `field:${RANDOM}`], setup: { words: hset, timesPerKey: 3 } },
  {
    name: 'lrange',
    words: () => ['LRANGE', 'members', '0', '9'],
    setup: { words: () => ['LPUSH', 'members', MEMBER], timesPerKey: 1 },
  },
  { name: 'zrange', words: () => ['ZRANGE', 'sorted-set', '0', '9'], setup: { words: zadd, timesPerKey: 1 } },
];

/**
 * A token bucket that also counts the requests. The script is a single line, because redis-benchmark prints
 * the command in its results.
 */
const TOKEN_BUCKET = [
  "local now = tonumber(redis.call('TIME')[1])",
  "local bucket = redis.call('HMGET', KEYS[1], 'tokens', 'at')",
  'local capacity = tonumber(ARGV[1])',
  'local tokens = math.min(capacity, (tonumber(bucket[1]) or capacity) + now - (tonumber(bucket[2]) or now))',
  'local taken = tokens >= 1 and 1 or 0',
  "redis.call('HSET', KEYS[1], 'tokens', tokens - taken, 'at', now)",
  "redis.call('HINCRBY', KEYS[1], 'requests', 1)",
  "redis.call('EXPIRE', KEYS[1], 3600)",
  'return taken',
].join(' ');

export const RATE_LIMITER: RedisCommand = {
  name: 'evalsha',
  words: () => [
    'EVALSHA',
    createHash('sha1').update(TOKEN_BUCKET).digest('hex'),
    '1',
    `bucket:${RANDOM}`,
    '100',
  ],
  setup: { words: () => ['SCRIPT', 'LOAD', TOKEN_BUCKET], timesPerKey: 0 },
};
