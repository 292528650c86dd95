/** Fills a Redis with values of all types and encodings, and compares what two servers hold. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { commandByName } from '../../node/src/kv/execution/registry.ts';
import * as fc from '../../node/lib/testing/fast-check.ts';
import { FAMILIES } from './families/all-families.ts';
import { keyArbitrary, one, type Words, words } from './families/family.ts';
import { type ReplyValue, RespConnection, valueOf } from './resp-connection.ts';

export const LATER_MS = Date.UTC(2100, 0, 1);
export const LIBRARY = "#!lua name=shop\nredis.register_function('answer', function() return 42 end)";

const later = fc.nat().map((ms) => String(LATER_MS + ms));
const field = one('f', 'g', 'h');

/** An older Redis rejects the commands that it does not know. */
const GENERAL: fc.Arbitrary<Words> = fc.oneof(
  words(one('PERSIST', 'GETDEL', 'INCR'), keyArbitrary),
  words(one('RENAME', 'COPY'), keyArbitrary, keyArbitrary),
  words('PEXPIREAT', keyArbitrary, later),
  words('PEXPIREAT', keyArbitrary, later, one('GT', 'LT', 'NX')),
  words('SET', 'text', '1', one('KEEPTTL', 'NX', 'GET')),
  words('SET', 'text', '2', one('IFEQ', 'IFNE'), '1'),
  words('SET', 'text', '3', 'IFDNE', '65cd25028f98f158'),
  words('DELEX', 'text', one('IFEQ', 'IFNE'), '1'),
  words('BITOP', one('DIFF', 'DIFF1', 'ANDOR', 'ONE'), 'combined', 'text', 'combined'),
  words('SET', 'text', '1', 'PXAT', later),
  words('INCRBYFLOAT', 'text', '0.1'),
  words('MSETEX', '1', 'text', '1', 'PXAT', later),
  words('EVAL', "redis.call('APPEND', KEYS[1], redis.call('TIME')[2])", '1', 'text'),
  words(one('HSET', 'HINCRBYFLOAT'), 'dated', field, '1.5'),
  words('HSETEX', 'dated', 'PXAT', later, 'FIELDS', '2', field, '1', 'fields', '2'),
  words('HPEXPIREAT', 'dated', later, one('NX', 'GT', 'LT'), 'FIELDS', '2', 'fields', field),
  words('XADD', 'deduplicated', 'IDMP', 'producer', field, '*', 'f', 'v'),
  words('HGETEX', 'dated', 'PXAT', later, 'FIELDS', '1', field),
  words(one('HPERSIST', 'HGETDEL'), 'dated', 'FIELDS', '1', field),
);

export async function connectTo(t: TestContext, port: number): Promise<RespConnection> {
  const connection = await RespConnection.open(port);
  t.after(() => connection.close());
  return connection;
}

export async function call(connection: RespConnection, ...request: Words): Promise<ReplyValue> {
  return valueOf((await connection.ask(...request)) ?? '-the connection ended\r\n');
}

/** Commands of every family. Each family has keys of its own, which end with `suffix`. */
export async function randomLoad(seed: number, suffix: number): Promise<Words[]> {
  const families = await Array.fromAsync(
    Object.entries(FAMILIES),
    async ([title, { requests, prepare }], index) => {
      const drawn = await fc.sample(fc.oneof({ arbitrary: requests, weight: 4 }, GENERAL), {
        numRuns: 60,
        seed: 100 * seed + index,
      });
      const commands = (prepare?.(drawn) ?? drawn)
        .filter((command) => isReplicated(command) && !overflowsIndex(command))
        .map((command) =>
          command.map((word) => (/^(?:[a-d]|text|dated)$/.test(word) ? `${word}:${title}:${suffix}` : word)),
        );
      // Within a transaction no command blocks.
      return commands.flatMap((command) =>
        /^(?:B|XREAD)/i.test(command[0] ?? '') ? [['MULTI'], command, ['EXEC']] : [command],
      );
    },
  );
  return families.flat();
}

/**
 * Redis does not replicate reads, a `BITFIELD` that grows its string but overflows, or a consumer's rereading
 * of its pending entries.
 */
function isReplicated(command: Words): boolean {
  if (commandByName(command[0] ?? '')?.access === 'read') return false;
  if (command[0] === 'BITFIELD') return !command.some((word) => word.toUpperCase() === 'FAIL');
  return (
    command[0] !== 'XREADGROUP' ||
    command.slice(command.indexOf('STREAMS') + 1).every((word) => /^[a-d>]$/.test(word))
  );
}

/** Redis 8.8 cuts the index of `LSET` to 32 bits. PaxosKV refuses it like Redis 7.0, which stops a copy. */
function overflowsIndex([name, , index]: Words): boolean {
  return name === 'LSET' && Math.abs(Number(index)) >= 2 ** 31;
}

/**
 * Covers every width of integers and lengths, packed and large collections, compression, TTLs and consumer
 * groups.
 */
export function allEncodings(): Words[] {
  const integers = [0, 3, 7, 12, 15, 23, 31, 62].flatMap((bits) =>
    [2n ** BigInt(bits), -(2n ** BigInt(bits))].map(String),
  );
  const texts = [0, 63, 64, 125, 126, 300, 4_096, 16_377, 16_378, 16_379, 70_000].map((length) =>
    ''.padEnd(length, '\xff\r\n\0'),
  );
  const many = Array.from({ length: 2_500 }, (_, index) => String(index + 1));
  return [
    ...[...integers, ...texts].map((value, index) => ['SET', `\xff\0 \r\n${index}`, value]),
    ['SET', '', 'no name', 'PXAT', String(LATER_MS)],
    ['SET', 'far', '', 'PXAT', String(Date.UTC(9999, 0, 1))],
    ['RPUSH', 'list', ...integers, ...texts, ...many],
    ['PEXPIREAT', 'list', String(LATER_MS + 1)],
    ...[4, 12, 16].map((count) => ['SADD', `integers${count}`, ...integers.slice(0, count)]),
    ...[integers, many].flatMap((names) => [
      ['SADD', `set${names.length}`, 'x', ...names],
      [
        'ZADD',
        `zset${names.length}`,
        'inf',
        'top',
        '-inf',
        'bottom',
        ...names.flatMap((name) => [`${name}.1`, name]),
      ],
      ['HSET', `hash${names.length}`, 'x', '', ...names.flatMap((name) => [name, name])],
    ]),
    ...many.map((name) => [
      'XADD',
      'stream',
      `${name}-${Number(name) % 7}`,
      name.endsWith('3') ? 'other' : 'field',
      name,
    ]),
    ['XGROUP', 'CREATE', 'stream', '\xfe', '0'],
    ['XREADGROUP', 'GROUP', '\xfe', 'worker', 'COUNT', '1200', 'STREAMS', 'stream', '>'],
    ['XCLAIM', 'stream', '\xfe', 'another', '0', '5-5'],
    ['XGROUP', 'CREATE', 'empty stream', 'group', '$', 'MKSTREAM'],
    ['XADD', 'full stream', '18446744073709551615-18446744073709551615', 'a', 'b'],
  ];
}

/** Additions to `allEncodings` that a Redis snapshot preserves, but an export or Redis 7.0 does not. */
export function snapshotExtras(): Words[] {
  return [
    ['XTRIM', 'stream', 'MINID', '3'],
    ['XDEL', 'stream', '6-6'],
    ['XGROUP', 'CREATECONSUMER', 'stream', '\xfe', 'idle'],
    ['XADD', 'produced', 'IDMP', 'producer', 'message', '*', 'a', 'b'],
    ['FUNCTION', 'LOAD', LIBRARY],
    ...['hash16', 'hash2500'].flatMap((key) =>
      ['1', '8', '128'].map((name) => [
        'HPEXPIREAT',
        key,
        String(LATER_MS + Number(name)),
        'FIELDS',
        '1',
        name,
      ]),
    ),
  ];
}

/**
 * Compares every key with its value and expiry times, as far as both servers can report them. Returns the
 * number of keys.
 */
export async function assertSameContents(actual: RespConnection, expected: RespConnection): Promise<number> {
  const compare = async (
    request: Words,
    essence: (reply: never) => unknown = (reply) => reply,
  ): Promise<unknown> => {
    const [ours, theirs] = await Promise.all([call(actual, ...request), call(expected, ...request)]);
    if ([ours, theirs].some((reply) => reply instanceof Error && /unknown command/.test(reply.message)))
      return undefined;
    assert.deepEqual([request, essence(ours as never)], [request, essence(theirs as never)]);
    return essence(theirs as never);
  };
  const keys = (await compare(['KEYS', '*'], sorted)) as string[];
  const compareKey = async (key: string): Promise<void> => {
    const type = await compare(['TYPE', key]);
    await compare(['PEXPIRETIME', key]);
    await compare(['TTL', key], (seconds: number) => Math.round(seconds / 1e9));
    if (type === 'list') await compare(['LRANGE', key, '0', '-1']);
    else if (type === 'set') await compare(['SMEMBERS', key], sorted);
    else if (type === 'zset')
      await compare(['ZRANGE', key, '0', '-1', 'WITHSCORES'], (reply: string[]) => reply.map(scoreAt(key)));
    else if (type === 'hash') {
      const fields = (await compare(['HKEYS', key], sorted)) as string[];
      await compare(['HMGET', key, ...fields]);
      await compare(['HPEXPIRETIME', key, 'FIELDS', String(fields.length), ...fields]);
    } else if (type === 'stream')
      await compare(['XINFO', 'STREAM', key, 'FULL', 'COUNT', '0'], streamEssence);
    // A HyperLogLog caches its estimate in bytes 8 to 15.
    else await compare(['GET', key], (value: string) => value.replace(/^(HYLL.{4}).{8}/s, '$1'));
  };
  for (let start = 0; start < keys.length; start += 50)
    await Promise.all(keys.slice(start, start + 50).map(compareKey));
  await compare(['FCALL', 'answer', '0']);
  return keys.length;
}

function sorted(texts: readonly string[]): string[] {
  return texts.toSorted();
}

/** Releases print scores differently, and the last digits of a distance depend on the C library. */
function scoreAt(key: string): (text: string, index: number) => string {
  return (text, index) => {
    if (index % 2 === 0 || text.endsWith('inf')) return text;
    return key.includes('places') ? Number(text).toFixed(3) : String(Number(text));
  };
}

/** Omits the fields that also differ between a Redis and its own replicas. */
function streamEssence(reply: readonly ReplyValue[]): unknown[] {
  return reply.flatMap((value, index): unknown[] => {
    const name = index % 2 === 1 ? (reply[index - 1] as string) : '';
    if (name === 'groups' || name === 'consumers')
      return [name, (value as ReplyValue[][]).map(streamEssence)];
    return ['name', 'entries', 'last-generated-id', 'last-delivered-id', 'pending'].includes(name)
      ? [name, value]
      : [];
  });
}
