/** Commands that read and write whole strings. */
import { ErrorReply, OK, type Reply } from '../../../../lib/redis/reply.ts';
import {
  ArgumentReader,
  countArgument,
  flag,
  type Options,
  orRefuse,
  readText,
  refuse,
} from '../../declaration/argument-reader.ts';
import { hasOption } from '../../declaration/command-keys.ts';
import { type Command, type Context, wrongArity } from '../../declaration/command.ts';
import { command, type Run } from '../../declaration/declaration.ts';
import { countedKeys, type KeyAccess, keyAt, keysFrom } from '../../declaration/key-specs.ts';
import { setNotifications } from '../../declaration/notifications.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { WRONG_TYPE } from '../../error-replies.ts';
import type { SetOptions } from '../../keyspace/data-rules.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { EXPIRY_KINDS, type ExpiryKind, positiveExpiryMs } from '../support/expiry-time.ts';
import { answerString, answerStrings } from '../support/string-replies.ts';
import { requireLength } from '../support/string-values.ts';
import { asKeyword } from '../../declaration/keyword.ts';
import { meetsValueCondition, VALUE_CONDITIONS } from './value-conditions.ts';

export const STRING_COMMANDS: readonly Command[] = [
  command({
    syntax: 'GET key',
    summary: 'Return the value of a key',
    group: 'string',
    code: 1,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run(keyspace, [key]) {
      const found = keyspace.peekString(key);
      if (typeof found === 'string' || found === null) return found;
      return found.type === 'string' ? answerString(keyspace, found, 0, found.valueBytes) : WRONG_TYPE;
    },
  }),
  command({
    syntax:
      'SET key value [NX|XX|IFEQ value|IFNE value|IFDEQ digest|IFDNE digest] [GET] [EX seconds|PX milliseconds|EXAT unix-seconds|PXAT unix-milliseconds|KEEPTTL]',
    summary: 'Set the value of a key',
    difference: 'Conditions on the value are from Redis 8.4',
    group: 'string',
    code: 2,
    flags: ['write', 'denyoom'],
    keys: [{ ...keyAt(1, 'RW access update'), accessOf: accessOfSet }],
    storesValue: true,
    notifications: (args) => setNotifications(args[0], hasKeyword(args, 2, EXPIRY_KEYWORDS)),
    run(keyspace, args, context) {
      requireLength(keyspace, args[1].length);
      if (args.length > 2) return setWithOptions(keyspace, args, context);
      keyspace.put(args[0], args[1], 0);
      return OK;
    },
  }),
  command({
    syntax: 'SETNX key value',
    summary: 'Set a value if the key does not exist',
    group: 'string',
    code: 3,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'OW insert')],
    storesValue: true,
    event: 'set',
    run(keyspace, [key, value]) {
      requireLength(keyspace, value.length);
      if (keyspace.find(key) !== undefined) return 0;
      keyspace.put(key, value, 0);
      return 1;
    },
  }),
  command({
    syntax: 'SETEX key seconds value',
    summary: 'Set a value and its TTL in seconds',
    group: 'string',
    code: 4,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'OW update')],
    storesValue: true,
    notifications: ([key]) => setNotifications(key, true),
    run: setWithTtl('setex', EXPIRY_KINDS.EX),
  }),
  command({
    syntax: 'PSETEX key milliseconds value',
    summary: 'Set a value and its TTL in milliseconds',
    group: 'string',
    code: 5,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'OW update')],
    storesValue: true,
    notifications: ([key]) => setNotifications(key, true),
    run: setWithTtl('psetex', EXPIRY_KINDS.PX),
  }),
  command({
    syntax: 'GETSET key value',
    summary: 'Set a value and return the previous one',
    group: 'string',
    code: 6,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW access update')],
    storesValue: true,
    event: 'set',
    returnsValues: true,
    run(keyspace, [key, value]) {
      requireLength(keyspace, value.length);
      const previous = keyspace.getString(key);
      keyspace.put(key, value, 0);
      return previous;
    },
  }),
  command({
    syntax: 'GETDEL key',
    summary: 'Return a value and delete its key',
    group: 'string',
    code: 7,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW access delete')],
    returnsValues: true,
    run(keyspace, [key]) {
      const record = keyspace.findOf('string', key);
      if (record === undefined) return null;
      const value = keyspace.strings.read(record);
      keyspace.remove(record);
      return value;
    },
  }),
  command({
    syntax: 'GETEX key [EX seconds|PX milliseconds|EXAT unix-seconds|PXAT unix-milliseconds|PERSIST]',
    summary: 'Return a value and change its expiry time',
    group: 'string',
    code: 8,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW access update')],
    event: ([, option]) => (asKeyword(option) === 'PERSIST' ? 'persist' : 'expire'),
    returnsValues: true,
    run(keyspace, args, { nowMs }) {
      const [key] = args;
      const options = new ArgumentReader(args, 1).options(GETEX_OPTIONS, GETEX_RULES);
      const record = keyspace.findOf('string', key);
      if (record === undefined) return null;
      const value = keyspace.strings.read(record);
      const expiry = expiryOf(options, nowMs, 'getex');
      if (expiry > nowMs) keyspace.setExpiry(record, expiry);
      else if (expiry !== 0) keyspace.remove(record);
      else if (options.PERSIST === true && record.expiresAtMs !== 0) keyspace.setExpiry(record, 0);
      return value;
    },
  }),
  command({
    syntax: 'MGET key ...',
    summary: 'Return the values of several keys',
    group: 'string',
    code: 9,
    flags: ['readonly', 'fast'],
    keys: [keysFrom(1, 'RO access')],
    shardedTips: ['request_policy:multi_shard'],
    division: 'values',
    run(keyspace, keys) {
      keyspace.chargeWork(keys.length / 4);
      return answerStrings(keyspace, keys);
    },
  }),
  command({
    syntax: 'MSET (key value) ...',
    summary: 'Set the values of several keys',
    group: 'string',
    code: 10,
    flags: ['write', 'denyoom'],
    keys: [keysFrom(1, 'OW update', { step: 2 })],
    shardedTips: ['request_policy:multi_shard', 'response_policy:all_succeeded'],
    division: 'pairs',
    event: 'set',
    run(keyspace, args) {
      putAll(keyspace, parsePairs(keyspace, args, 'mset'));
      return OK;
    },
  }),
  command({
    syntax: 'MSETNX (key value) ...',
    summary: 'Set several values if none of the keys exists',
    group: 'string',
    code: 11,
    flags: ['write', 'denyoom'],
    keys: [keysFrom(1, 'OW insert', { step: 2 })],
    event: 'set',
    run(keyspace, args) {
      const pairs = parsePairs(keyspace, args, 'msetnx');
      if (pairs.some(([key]) => keyspace.find(key) !== undefined)) return 0;
      putAll(keyspace, pairs);
      return 1;
    },
  }),
  command({
    syntax:
      'MSETEX numkeys (key value) ... [NX|XX] [EX seconds|PX milliseconds|EXAT unix-seconds|PXAT unix-milliseconds|KEEPTTL]',
    summary: 'Set the values of several keys and their expiry time',
    difference: 'From Redis 8.4',
    group: 'string',
    code: 489,
    flags: ['write', 'denyoom'],
    keys: [countedKeys(1, 'OW update', { step: 2 })],
    notifications(args) {
      const end = 1 + 2 * Number(args[0]);
      const setsTtl = hasKeyword(args, end, EXPIRY_KEYWORDS);
      const keys = args.slice(1, end).filter((_, index) => index % 2 === 0);
      return keys.flatMap((key) => setNotifications(key, setsTtl));
    },
    run: setAllWithOptions,
  }),
];

/** The amounts are read as texts, because Redis reports a syntax error before an invalid number. */
const EXPIRY_OPTIONS = { EX: readText, PX: readText, EXAT: readText, PXAT: readText };
const EXPIRY_KEYWORDS = ['EX', 'PX', 'EXAT', 'PXAT'] as const;

const TTL_RIVALS = ['KEEPTTL', ...EXPIRY_KEYWORDS] as const;

const MSETEX_OPTIONS = { NX: flag, XX: flag, KEEPTTL: flag, ...EXPIRY_OPTIONS };
const MSETEX_RULES = { exclusive: [['NX', 'XX'], TTL_RIVALS] } as const;

const SET_OPTIONS = {
  ...MSETEX_OPTIONS,
  GET: flag,
  IFEQ: readText,
  IFNE: readText,
  IFDEQ: readText,
  IFDNE: readText,
};
const SET_RULES = { exclusive: [['NX', 'XX', ...VALUE_CONDITIONS], TTL_RIVALS] } as const;

const KEYWORDS_WITH_VALUE: ReadonlySet<string> = new Set([...EXPIRY_KEYWORDS, ...VALUE_CONDITIONS]);

const INVALID_KEY_COUNT = new ErrorReply('ERR invalid numkeys value');
const MISSING_PAIRS = new ErrorReply('ERR wrong number of key-value pairs');
/** Redis reads the number of keys into a signed 32-bit integer. */
const KEY_COUNT_MAX = 2 ** 31 - 1;

const GETEX_OPTIONS = { PERSIST: flag, ...EXPIRY_OPTIONS };
const GETEX_RULES = { exclusive: [['PERSIST', ...EXPIRY_KEYWORDS]] } as const;

/** Whether one of the keywords is among the options from `start` on. Their values may look like keywords. */
function hasKeyword(args: readonly string[], start: number, keywords: readonly string[]): boolean {
  for (let at = start; at < args.length; at += 1) {
    const word = asKeyword(args[at]);
    if (keywords.includes(word)) return true;
    if (KEYWORDS_WITH_VALUE.has(word)) at += 1;
  }
  return false;
}

/** As in Redis, a condition on the value needs no read permission. */
function accessOfSet(args: readonly string[]): KeyAccess {
  if (hasOption(args, 2, /^get$/i)) return 'RW access update';
  return hasKeyword(args, 2, VALUE_CONDITIONS) ? 'RW update' : 'OW update';
}

/** Returns the expiry time that the options ask for, or 0 if they have none. `name` is in lower case. */
function expiryOf(
  { EX, PX, EXAT, PXAT }: Options<typeof EXPIRY_OPTIONS>,
  nowMs: number,
  name: string,
): number {
  if (EX !== undefined) return orRefuse(positiveExpiryMs(EX, EXPIRY_KINDS.EX, nowMs, name));
  if (PX !== undefined) return orRefuse(positiveExpiryMs(PX, EXPIRY_KINDS.PX, nowMs, name));
  if (EXAT !== undefined) return orRefuse(positiveExpiryMs(EXAT, EXPIRY_KINDS.EXAT, nowMs, name));
  return PXAT === undefined ? 0 : orRefuse(positiveExpiryMs(PXAT, EXPIRY_KINDS.PXAT, nowMs, name));
}

export function readSetOptions(args: readonly string[]): SetOptions {
  return new ArgumentReader(args, 2).options(SET_OPTIONS, SET_RULES);
}

function setWithOptions(keyspace: Keyspace, args: Arguments<2>, { nowMs }: Context): Reply {
  const [key, value] = args;
  const options = keyspace.rules.readSetOptions(args);
  const expiry = expiryOf(options, nowMs, 'set');
  const record = (options.NX ?? options.XX ?? options.KEEPTTL) === undefined ? undefined : keyspace.find(key);
  const previous = options.GET === true ? keyspace.getString(key) : null;
  const isPrevented = record === undefined ? options.XX : options.NX;
  if (isPrevented === true || !meetsConditionOf(keyspace, key, options)) return previous;
  if (options.KEEPTTL === true) keyspace.put(key, value, record?.expiresAtMs ?? 0);
  else putOrRemove(keyspace, key, value, expiry, nowMs);
  return options.GET === true ? previous : OK;
}

function meetsConditionOf(keyspace: Keyspace, key: string, options: SetOptions): boolean {
  if ((options.IFEQ ?? options.IFNE ?? options.IFDEQ ?? options.IFDNE) === undefined) return true;
  for (const condition of VALUE_CONDITIONS) {
    const operand = options[condition];
    if (operand !== undefined)
      return meetsValueCondition(keyspace, keyspace.findOf('string', key), condition, operand);
  }
  return true;
}

function setAllWithOptions(keyspace: Keyspace, args: Arguments<1>, { nowMs }: Context): Reply {
  const count = countArgument(args[0], 1, INVALID_KEY_COUNT);
  if (count > KEY_COUNT_MAX) return INVALID_KEY_COUNT;
  const reader = new ArgumentReader(args, 1);
  const words = reader.take(2 * count, MISSING_PAIRS);
  const options = reader.options(MSETEX_OPTIONS, MSETEX_RULES);
  const expiry = expiryOf(options, nowMs, 'msetex');
  const pairs = parsePairs(keyspace, words, 'msetex');
  keyspace.chargeWork(count / 4);
  const exists = ([key]: Pair): boolean => keyspace.find(key) !== undefined;
  if (options.NX === true && pairs.some(exists)) return 0;
  if (options.XX === true && !pairs.every(exists)) return 0;
  for (const [key, value] of inInsertionOrder(keyspace, pairs)) {
    if (options.KEEPTTL === true) keyspace.put(key, value, keyspace.find(key)?.expiresAtMs ?? 0);
    else putOrRemove(keyspace, key, value, expiry, nowMs);
  }
  return 1;
}

function setWithTtl(name: string, kind: ExpiryKind): Run<Arguments<3>> {
  return (keyspace, [key, ttl, value], { nowMs }) => {
    const expiry = orRefuse(positiveExpiryMs(ttl, kind, nowMs, name));
    requireLength(keyspace, value.length);
    putOrRemove(keyspace, key, value, expiry, nowMs);
    return OK;
  };
}

/**
 * Deletes the key instead of setting it if the expiry time has already passed. An expiry time of 0 means
 * none.
 */
function putOrRemove(keyspace: Keyspace, key: string, value: string, expiry: number, nowMs: number): void {
  if (expiry === 0 || expiry > nowMs) keyspace.put(key, value, expiry);
  else keyspace.delete(key);
}

type Pair = readonly [key: string, value: string];

function parsePairs(keyspace: Keyspace, args: readonly string[], name: string): readonly Pair[] {
  if (args.length % 2 !== 0) refuse(wrongArity(name));
  const pairs = new ArgumentReader(args).pairs();
  for (const [, value] of pairs) requireLength(keyspace, value.length);
  return pairs;
}

function putAll(keyspace: Keyspace, pairs: readonly Pair[]): void {
  for (const [key, value] of inInsertionOrder(keyspace, pairs)) keyspace.put(key, value, 0);
}

/** Many keys are inserted faster in key order. The sort is stable, so a repeated key's last value wins. */
function inInsertionOrder(keyspace: Keyspace, pairs: readonly Pair[]): readonly Pair[] {
  const sorts = pairs.length > keyspace.rules.unsortedKeysMax;
  return sorts ? pairs.toSorted(compareKeys) : pairs;
}

function compareKeys(left: Pair, right: Pair): number {
  if (left[0] < right[0]) return -1;
  return left[0] === right[0] ? 0 : 1;
}
