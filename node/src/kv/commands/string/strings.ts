/** Commands that read and write whole strings. */
import { SINCE } from '../../../paxos/cluster-version.ts';
import { OK, type Reply } from '../../../redis/reply.ts';
import {
  ArgumentReader,
  flag,
  type Options,
  orRefuse,
  readText,
  refuse,
} from '../../declaration/argument-reader.ts';
import { hasOption } from '../../declaration/command-keys.ts';
import { type Command, type Context, wrongArity } from '../../declaration/command.ts';
import { command, type Run } from '../../declaration/declaration.ts';
import { keyAt, keysFrom } from '../../declaration/key-specs.ts';
import { setNotifications } from '../../declaration/notifications.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { WRONG_TYPE } from '../../error-replies.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { KEYS_UNSORTED_MAX } from '../../limits.ts';
import { DEADLINE_KINDS, type DeadlineKind, positiveDeadlineMs } from '../support/deadline.ts';
import { answerString, answerStrings } from '../support/string-replies.ts';
import { requireLength } from '../support/string-values.ts';
import { asKeyword } from '../../declaration/keyword.ts';

export const STRING_COMMANDS: readonly Command[] = [
  command({
    syntax: 'GET key',
    summary: 'Return the value of a key',
    group: 'string',
    code: 1,
    since: 1,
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
      'SET key value [NX|XX] [GET] [EX seconds|PX milliseconds|EXAT unix-seconds|PXAT unix-milliseconds|KEEPTTL]',
    summary: 'Set the value of a key',
    group: 'string',
    code: 2,
    since: 1,
    flags: ['write', 'denyoom'],
    keys: [
      {
        ...keyAt(1, 'RW access update'),
        accessOf: (args) => (hasOption(args, 2, /^get$/i) ? 'RW access update' : 'OW update'),
      },
    ],
    notifications: (args) => setNotifications(args[0], hasOption(args, 2, /^[ep]x(at)?$/i)),
    run(keyspace, args, context) {
      const [key, value] = args;
      requireLength(keyspace, value.length);
      if (args.length > 2) return setWithOptions(keyspace, args, context);
      keyspace.put(key, value, 0);
      return OK;
    },
  }),
  command({
    syntax: 'SETNX key value',
    summary: 'Set a value if the key does not exist',
    group: 'string',
    code: 3,
    since: 1,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'OW insert')],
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
    since: 1,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'OW update')],
    notifications: ([key]) => setNotifications(key, true),
    run: setWithTtl('setex', DEADLINE_KINDS.EX),
  }),
  command({
    syntax: 'PSETEX key milliseconds value',
    summary: 'Set a value and its TTL in milliseconds',
    group: 'string',
    code: 5,
    since: 1,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'OW update')],
    notifications: ([key]) => setNotifications(key, true),
    run: setWithTtl('psetex', DEADLINE_KINDS.PX),
  }),
  command({
    syntax: 'GETSET key value',
    summary: 'Set a value and return the previous one',
    group: 'string',
    code: 6,
    since: 1,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW access update')],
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
    since: 1,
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
    since: 1,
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
      const deadline = deadlineOf(options, nowMs, 'getex');
      if (deadline > nowMs) keyspace.setDeadline(record, deadline);
      else if (deadline !== 0) keyspace.remove(record);
      else if (options.PERSIST === true && record.expiresAtMs !== 0) keyspace.setDeadline(record, 0);
      return value;
    },
  }),
  command({
    syntax: 'MGET key ...',
    summary: 'Return the values of several keys',
    group: 'string',
    code: 9,
    since: 1,
    flags: ['readonly', 'fast'],
    keys: [keysFrom(1, 'RO access')],
    run(keyspace, keys) {
      keyspace.chargeWork(keys.length / 4);
      if (keyspace.agreedVersion >= SINCE.boundedReplies) return answerStrings(keyspace, keys);
      // Older versions do not limit the reply. To bound its memory, a repeated key is read only once.
      const values = new Map([...new Set(keys)].map((key) => [key, keyspace.tryGetString(key)]));
      return keys.map((key) => values.get(key) ?? null);
    },
  }),
  command({
    syntax: 'MSET (key value) ...',
    summary: 'Set the values of several keys',
    group: 'string',
    code: 10,
    since: 1,
    flags: ['write', 'denyoom'],
    keys: [keysFrom(1, 'OW update', { step: 2 })],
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
    since: 1,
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
    syntax: 'DELIFEQ key value',
    summary: 'Delete a key if it has the given value',
    difference: 'From Valkey 9.0',
    group: 'string',
    code: 486,
    since: 4,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RM access delete')],
    run(keyspace, [key, expected]) {
      const record = keyspace.findOf('string', key);
      if (record?.valueBytes !== expected.length) return 0;
      if (keyspace.strings.read(record) !== expected) return 0;
      keyspace.remove(record);
      return 1;
    },
  }),
];

/** The amounts are read as texts, because Redis reports a syntax error before an invalid number. */
const EXPIRY_OPTIONS = { EX: readText, PX: readText, EXAT: readText, PXAT: readText };
const EXPIRY_KEYWORDS = ['EX', 'PX', 'EXAT', 'PXAT'] as const;

const SET_OPTIONS = { NX: flag, XX: flag, GET: flag, KEEPTTL: flag, ...EXPIRY_OPTIONS };
const SET_RULES = {
  exclusive: [
    ['NX', 'XX'],
    ['KEEPTTL', ...EXPIRY_KEYWORDS],
  ],
} as const;

const GETEX_OPTIONS = { PERSIST: flag, ...EXPIRY_OPTIONS };
const GETEX_RULES = { exclusive: [['PERSIST', ...EXPIRY_KEYWORDS]] } as const;

/** Returns the deadline that the options ask for, or 0 if they have none. `name` is in lower case. */
function deadlineOf(
  { EX, PX, EXAT, PXAT }: Options<typeof EXPIRY_OPTIONS>,
  nowMs: number,
  name: string,
): number {
  if (EX !== undefined) return orRefuse(positiveDeadlineMs(EX, DEADLINE_KINDS.EX, nowMs, name));
  if (PX !== undefined) return orRefuse(positiveDeadlineMs(PX, DEADLINE_KINDS.PX, nowMs, name));
  if (EXAT !== undefined) return orRefuse(positiveDeadlineMs(EXAT, DEADLINE_KINDS.EXAT, nowMs, name));
  return PXAT === undefined ? 0 : orRefuse(positiveDeadlineMs(PXAT, DEADLINE_KINDS.PXAT, nowMs, name));
}

function setWithOptions(keyspace: Keyspace, args: Arguments<2>, { nowMs }: Context): Reply {
  const [key, value] = args;
  const options = new ArgumentReader(args, 2).options(SET_OPTIONS, SET_RULES);
  const deadline = deadlineOf(options, nowMs, 'set');
  const record = keyspace.find(key);
  const previous = options.GET === true ? keyspace.getString(key) : null;
  const isPrevented = record === undefined ? options.XX : options.NX;
  if (isPrevented === true) return previous;
  if (options.KEEPTTL === true) keyspace.put(key, value, record?.expiresAtMs ?? 0);
  else putOrRemove(keyspace, key, value, deadline, nowMs);
  return options.GET === true ? previous : OK;
}

function setWithTtl(name: string, kind: DeadlineKind): Run<Arguments<3>> {
  return (keyspace, [key, ttl, value], { nowMs }) => {
    const deadline = orRefuse(positiveDeadlineMs(ttl, kind, nowMs, name));
    requireLength(keyspace, value.length);
    putOrRemove(keyspace, key, value, deadline, nowMs);
    return OK;
  };
}

/** Deletes the key instead of setting it if the deadline has already passed. A deadline of 0 means none. */
function putOrRemove(keyspace: Keyspace, key: string, value: string, deadline: number, nowMs: number): void {
  if (deadline === 0 || deadline > nowMs) {
    keyspace.put(key, value, deadline);
    return;
  }
  const record = keyspace.find(key);
  if (record !== undefined) keyspace.remove(record);
}

type Pair = readonly [key: string, value: string];

function parsePairs(keyspace: Keyspace, args: readonly string[], name: string): readonly Pair[] {
  if (args.length % 2 !== 0) refuse(wrongArity(name));
  const pairs = new ArgumentReader(args).pairs();
  for (const [, value] of pairs) requireLength(keyspace, value.length);
  return pairs;
}

/** Many keys are inserted faster in key order. The sort is stable, so a repeated key's last value wins. */
function putAll(keyspace: Keyspace, pairs: readonly Pair[]): void {
  const sorts = pairs.length > KEYS_UNSORTED_MAX && keyspace.agreedVersion >= SINCE.sortedKeys;
  for (const [key, value] of sorts ? pairs.toSorted(compareKeys) : pairs) keyspace.put(key, value, 0);
}

function compareKeys(left: Pair, right: Pair): number {
  if (left[0] < right[0]) return -1;
  return left[0] === right[0] ? 0 : 1;
}
