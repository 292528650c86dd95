/** What the clients of the memory test send. Each writer grows its data until `OOM`, and then trims it. */
import { randomInt } from 'node:crypto';

const MIB = 1024 * 1024;
type Request = readonly string[];

export interface Writer {
  readonly name: string;
  /** Returns the requests of one pipeline. */
  readonly write: () => Request[];
  /** Returns requests that free memory. They must work above the quota. */
  readonly trim: () => Request[];
  /** The pause between two pipelines. */
  readonly pauseMs?: number;
}

export interface Sizes {
  readonly quotaBytes: number;
  /** The memory budget of one script, as `INFO` reports it. */
  readonly commandBytes: number;
}

const FIELD = 'f'.repeat(4000);
/** Scripts write any further fields, which is much faster than sending them through the log. */
const SENT_FIELDS_MAX = 40_000;
export const FILLER_BYTES = 100_000;
const SHORT = 's'.repeat(60);

/** Returns one of `count` names at random. */
function name(count: number): string {
  return String(randomInt(count));
}

function times<Item>(count: number, make: (index: number) => Item): Item[] {
  return Array.from({ length: count }, (_, index) => make(index));
}

/** Half the budget of a command: 100 MiB at a limit of 2Gi. */
function largeValueBytes({ quotaBytes, commandBytes }: Sizes): number {
  return Math.floor(Math.min(commandBytes / 2, quotaBytes / 4, 100 * MIB));
}

/**
 * The bulk of the data is one hash with long fields, which a snapshot has to keep while it is overwritten.
 */
function hashFields({ quotaBytes }: Sizes): number {
  return Math.floor((0.6 * quotaBytes) / FIELD.length);
}

/** Yields requests that write the hash, and then a list that never ends. */
export function* fillRequests(sizes: Sizes): Generator<Request, never> {
  let field = 0;
  for (; field < Math.min(hashFields(sizes), SENT_FIELDS_MAX); field += 25)
    yield ['HSET', 'hash', ...times(25, (index) => [String(field + index), FIELD]).flat()];
  const addFields = "for i = ARGV[1], ARGV[1] + 249 do redis.call('HSET', 'hash', i, ARGV[2]) end";
  for (; field < hashFields(sizes); field += 250) yield ['EVAL', addFields, '0', String(field), FIELD];
  const addElements = `for i = 1, 10 do redis.call('RPUSH', 'filler', string.rep('e', ${FILLER_BYTES})) end`;
  for (;;) yield ['EVAL', addElements, '0'];
}

export function writers(sizes: Sizes): Writer[] {
  const someField = (): string => name(hashFields(sizes));
  const strings = Math.ceil(sizes.quotaBytes / 4 / FIELD.length);
  return [
    {
      name: 'hash',
      write: () => times(8, () => ['HSET', 'hash', ...times(25, () => [someField(), FIELD]).flat()]),
      trim: () => [['HDEL', 'hash', ...times(200, someField)]],
    },
    {
      name: 'strings',
      write: () => times(8, () => ['MSET', ...times(25, () => [`string:${name(strings)}`, FIELD]).flat()]),
      trim: () => [['DEL', ...times(400, () => `string:${name(strings)}`)]],
    },
    {
      name: 'small keys',
      write: () => times(200, () => ['SET', `small:${name(200_000)}`, SHORT, 'EX', '20']),
      trim: () => [['DEL', ...times(200, () => `small:${name(200_000)}`)]],
    },
    {
      name: 'list',
      write: () => times(4, () => ['RPUSH', 'list', ...times(50, () => FIELD)]),
      trim: () => [['LTRIM', 'list', '400', '-1']],
    },
    {
      name: 'sets',
      write: () => [
        ['SADD', 'set', ...times(100, () => name(1e9) + SHORT)],
        ['ZADD', 'sorted', ...times(100, () => [name(1e9), name(1e9) + SHORT]).flat()],
        ['PFADD', 'distinct', ...times(100, () => name(1e9))],
        ['GEOADD', 'places', name(90), name(80), name(10_000)],
        ['SETBIT', 'bitmap', name(8 * MIB), '1'],
      ],
      trim: () => [
        ['SPOP', 'set', '200'],
        ['ZREMRANGEBYRANK', 'sorted', '0', '200'],
      ],
    },
    {
      name: 'stream',
      write: () => times(50, () => ['XADD', 'stream', '*', 'field', FIELD]),
      trim: () => [['XTRIM', 'stream', 'MAXLEN', '100']],
    },
    {
      name: 'transactions',
      write: () => [['MULTI'], ...times(200, () => ['HSET', 'hash', someField(), FIELD]), ['EXEC']],
      trim: () => [['HDEL', 'hash', ...times(200, someField)]],
    },
    {
      name: 'messages',
      write: () => times(50, () => ['PUBLISH', 'channel', FIELD]),
      trim: () => [],
      pauseMs: 20,
    },
    ...largeWriters(sizes),
  ];
}

function largeWriters(sizes: Sizes): Writer[] {
  const large = 'v'.repeat(largeValueBytes(sizes));
  const pauseMs = 20 * (sizes.commandBytes / MIB);
  const scripts = [
    "local t = {} while true do t[#t + 1] = string.rep('x', 100000) .. #t end",
    'local t = {} while true do t[#t + 1] = {} end',
    "for i = 1, 1e9 do redis.call('SET', 'script:' .. i, string.rep('x', 100000)) end",
    "return #redis.call('HVALS', 'hash')",
  ];
  let turn = 0;
  return [
    { name: 'large values', write: () => [['SET', 'large', large]], trim: () => [['DEL', 'large']], pauseMs },
    {
      name: 'scripts',
      write: () => [['EVAL', scripts[turn++ % scripts.length] ?? '', '0']],
      trim: () => [],
      pauseMs,
    },
    {
      name: 'copies',
      write: () => [
        ['COPY', 'hash', 'copy'],
        ['DEL', 'copy'],
      ],
      trim: () => [],
      pauseMs: 4 * pauseMs,
    },
  ];
}

/** Clients send these and then read slowly, or not at all. */
export const SLOW_READS: readonly (readonly Request[])[] = [
  [['HGETALL', 'hash']],
  times(50, () => ['GET', 'large']),
  times(2000, () => ['LRANGE', 'list', '0', '200']),
  [['SUBSCRIBE', 'channel']],
];

/** HTTP clients request these and read nothing. */
export const SLOW_PATHS: readonly string[] = ['/v1/kv/large', '/v1/watch?prefix=string:'];
