/**
 * Random valid and invalid client requests, on few keys so that they interact. Expiry times are either far in
 * the future or long past, so that two servers agree on them while a test runs.
 */
import * as fc from '../../node/lib/testing/fast-check.ts';

/** A request's words; one character per byte. */
export type Words = readonly string[];

const key = fc.constantFrom('a', 'b', 'c', 'user:1', 'user:2', '', '\xff\x00');
const integer = fc.oneof(
  { arbitrary: fc.integer({ min: -1000, max: 1000 }).map(String), weight: 6 },
  { arbitrary: fc.maxSafeInteger().map(String), weight: 1 },
  {
    arbitrary: fc.constantFrom(
      '9223372036854775807',
      '-9223372036854775808',
      '9223372036854775808',
      ' 1',
      '01',
      '-0',
    ),
    weight: 1,
  },
  { arbitrary: fc.constantFrom('x', '', '1.5', '0x10', '+1'), weight: 1 },
);
const float = fc.oneof(
  fc.constantFrom('0.1', '-2.5', '1e3', '3', 'x', '', 'nan', 'inf', '1e400', '-0', ' 1'),
  fc.integer({ min: -1000, max: 1000 }).map((value) => String(value / 8)),
);
const value = fc.oneof(
  { arbitrary: integer, weight: 3 },
  { arbitrary: fc.constantFrom('', 'text', '3.5', '\x80\xff\r\n', 'x'.repeat(45)), weight: 2 },
  { arbitrary: fc.string({ unit: 'grapheme-ascii', maxLength: 20 }), weight: 1 },
);
/** TTLs in seconds or milliseconds that outlast any test, and invalid TTLs. */
const lifetime = fc.constantFrom('100000', '2000000', '100000000', '0', '-1', 'x', '9223372036854775807');
/** Unix times that lie in this century as milliseconds, and far beyond it as seconds. */
const absolute = fc.constantFrom(
  '4000000000000',
  '4000000000123',
  '4100000000499',
  '4100000000500',
  '0',
  '-5',
  'x',
);
const offset = fc.oneof(
  fc.integer({ min: -12, max: 12 }).map(String),
  fc.constantFrom('x', '600000000', '-9223372036854775808'),
);
/** Redis accepts offsets up to 2^32 − 1, and PaxosKV has a lower limit. No offset lies between the two. */
const bitOffset = fc.oneof(
  fc.integer({ min: -2, max: 100 }).map(String),
  fc.constantFrom('x', '4294967296', '9223372036854775808'),
);
const pattern = fc.constantFrom('*', 'a', 'user:*', 'user:?', '[ab]', '[^a]', '\\*', '');
const condition = fc.constantFrom('NX', 'XX', 'GT', 'LT', 'nx', 'gt', 'YY');

function words(...parts: (string | fc.Arbitrary<string>)[]): fc.Arbitrary<Words> {
  return fc.tuple(...parts.map((part) => (typeof part === 'string' ? fc.constant(part) : part)));
}
const one = (...names: string[]): fc.Arbitrary<string> => fc.constantFrom(...names);

const STRINGS: readonly fc.Arbitrary<Words>[] = [
  words('GET', key),
  words('SET', key, value),
  words('set', key, value, one('NX', 'XX', 'KEEPTTL', 'GET', 'PERSIST', 'keepttl')),
  words('SET', key, value, one('NX', 'XX', 'KEEPTTL'), one('GET', 'NX', 'XX')),
  words('SET', key, value, one('EX', 'PX', 'px'), lifetime),
  words('SET', key, value, one('PXAT', 'EXAT'), one('4000000000000', '4100000000499', '0', '-5', 'x')),
  words('SET', key, value, 'EX', lifetime, one('NX', 'XX', 'KEEPTTL', 'GET', 'PX')),
  words('SETNX', key, value),
  words(one('SETEX', 'PSETEX'), key, lifetime, value),
  words('GETSET', key, value),
  words('GETDEL', key),
  words('GETEX', key),
  words('GETEX', key, one('PERSIST', 'NX', 'KEEPTTL')),
  words('GETEX', key, one('EX', 'PX'), lifetime),
  words('GETEX', key, one('EXAT', 'PXAT'), absolute),
  words('MGET', key, key, key),
  words('MSET', key, value, key, value),
  words('MSET', key, value, key),
  words('MSETNX', key, value, key, value),
  words('APPEND', key, value),
  words('STRLEN', key),
  words(one('GETRANGE', 'SUBSTR'), key, offset, offset),
  words('SETRANGE', key, offset, value),
  words('GETBIT', key, offset),
  words('SETBIT', key, bitOffset, one('0', '1', '2', '-1', 'x', '')),
  words(one('INCR', 'DECR', 'incr'), key),
  words(one('INCRBY', 'DECRBY'), key, integer),
  words('INCRBYFLOAT', key, float),
];

const KEYS: readonly fc.Arbitrary<Words>[] = [
  words(one('DEL', 'UNLINK', 'EXISTS', 'TOUCH'), key, key),
  words('TYPE', key),
  words(one('RENAME', 'RENAMENX'), key, key),
  words('COPY', key, key),
  words('COPY', key, key, one('REPLACE', 'replace', 'nonsense')),
  words('COPY', key, key, 'DB', one('0', 'x')),
  words('DBSIZE'),
  words('KEYS', pattern),
  words('SCAN', '0', 'COUNT', '1000'),
  words('SCAN', '0', 'MATCH', pattern, 'COUNT', '1000'),
  words('SCAN', one('x', '-1', '0'), one('COUNT', 'MATCH', 'nonsense'), one('0', '-1', 'x')),
  words('SCAN', '0', 'TYPE', one('string', 'hash', 'nonsense'), 'COUNT', '1000'),
  words('OBJECT', one('ENCODING', 'encoding', 'FREQ', 'nonsense'), key),
  words(one('FLUSHALL', 'FLUSHDB'), one('ASYNC', 'SYNC', 'nonsense')),
  words(one('EXPIRE', 'PEXPIRE'), key, lifetime),
  words(one('EXPIRE', 'PEXPIRE'), key, lifetime, condition),
  words(one('EXPIREAT', 'PEXPIREAT'), key, absolute),
  words('PEXPIREAT', key, absolute, condition, condition),
  words(one('TTL', 'PTTL', 'EXPIRETIME', 'PEXPIRETIME', 'PERSIST'), key),
];

const CONNECTION: readonly fc.Arbitrary<Words>[] = [
  words('PING'),
  words('PING', value),
  words('ECHO', value),
  words('nonsense', value, key),
];

const database = one('0', '1', '1', '16', 'x');
const DATABASES: readonly fc.Arbitrary<Words>[] = [
  words('SELECT', database),
  words('SELECT', one('0', '1')),
  words('MOVE', key, database),
  words('COPY', key, key, 'DB', database),
  words('SWAPDB', one('0', '1'), database),
];

const TRANSACTION: readonly fc.Arbitrary<Words>[] = [
  words('MULTI'),
  words('EXEC'),
  words('EXEC'),
  words('DISCARD'),
  words('WATCH', key),
  words('WATCH', key, key),
  words('UNWATCH'),
];

/** Too few words, or too many. */
const MISCOUNTED = fc
  .tuple(fc.oneof(...STRINGS, ...KEYS, ...TRANSACTION), fc.boolean())
  .map(([good, more]): Words => (more ? [...good, 'more', 'words'] : good.slice(0, -1)))
  .filter((all) => all.length > 0);

/** Well-formed data commands. */
export const dataRequestArbitrary: fc.Arbitrary<Words> = fc.oneof(
  { arbitrary: fc.oneof(...STRINGS), weight: 3 },
  { arbitrary: fc.oneof(...KEYS), weight: 1 },
);

export const requestArbitrary: fc.Arbitrary<Words> = fc.oneof(
  { arbitrary: dataRequestArbitrary, weight: 20 },
  { arbitrary: fc.oneof(...TRANSACTION), weight: 4 },
  { arbitrary: fc.oneof(...DATABASES), weight: 3 },
  { arbitrary: MISCOUNTED, weight: 1 },
  { arbitrary: fc.oneof(...CONNECTION), weight: 1 },
);
