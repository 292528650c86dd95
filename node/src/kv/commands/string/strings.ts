/** Reading and writing whole values: `GET`, `SET` and their family. */
import { wrongArity } from '../../declaration/command.ts';
import type { Command, Context } from '../../declaration/command.ts';
import { COPIED_BYTES, KEYS_UNSORTED_MAX, STRING_BYTES_MAX } from '../../limits.ts';
import { STRING_TOO_LONG, SYNTAX_ERROR } from '../../error-replies.ts';
import { ErrorReply, OK } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import { readTexts } from '../../work/reply-size.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { DEADLINE_KINDS, positiveDeadlineMs } from '../support/deadline.ts';
import type { DeadlineKind } from '../support/deadline.ts';
import { SINCE } from '../../../paxos/cluster-version.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt, keysFrom } from '../../declaration/key-specs.ts';
import { setNotifications } from '../../declaration/notifications.ts';
import { hasOption } from '../../declaration/command-keys.ts';

export const STRING_COMMANDS: readonly Command[] = [
  command({
    syntax: 'GET key',
    summary: 'Return a value',
    group: 'string',
    code: 1,
    since: 1,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: get,
  }),
  command({
    syntax:
      'SET key value [NX|XX] [GET] [EX seconds|PX milliseconds|EXAT unix-seconds|PXAT unix-milliseconds|KEEPTTL]',
    summary: 'Set a value',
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
    run: set,
  }),
  command({
    syntax: 'SETNX key value',
    summary: 'Set a value if the key is absent',
    group: 'string',
    code: 3,
    since: 1,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'OW insert')],
    event: 'set',
    run: setIfAbsent,
  }),
  command({
    syntax: 'SETEX key seconds value',
    summary: 'Set a value with a lifetime',
    group: 'string',
    code: 4,
    since: 1,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'OW update')],
    notifications: ([key]) => setNotifications(key, true),
    run: (keyspace, args, context) => setWithDeadline(keyspace, args, context, DEADLINE_KINDS.EX, 'setex'),
  }),
  command({
    syntax: 'PSETEX key milliseconds value',
    summary: 'Set a value with a lifetime',
    group: 'string',
    code: 5,
    since: 1,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'OW update')],
    notifications: ([key]) => setNotifications(key, true),
    run: (keyspace, args, context) => setWithDeadline(keyspace, args, context, DEADLINE_KINDS.PX, 'psetex'),
  }),
  command({
    syntax: 'GETSET key value',
    summary: 'Set a value and return the old one',
    group: 'string',
    code: 6,
    since: 1,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW access update')],
    event: 'set',
    returnsValues: true,
    run: getAndSet,
  }),
  command({
    syntax: 'GETDEL key',
    summary: 'Return a value and delete it',
    group: 'string',
    code: 7,
    since: 1,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW access delete')],
    returnsValues: true,
    run: getAndDelete,
  }),
  command({
    syntax: 'GETEX key [EX seconds|PX milliseconds|EXAT unix-seconds|PXAT unix-milliseconds|PERSIST]',
    summary: 'Return a value and change its deadline',
    group: 'string',
    code: 8,
    since: 1,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW access update')],
    event: ([, option]) => (option?.toUpperCase() === 'PERSIST' ? 'persist' : 'expire'),
    returnsValues: true,
    run: getAndExpire,
  }),
  command({
    syntax: 'MGET key ...',
    summary: 'Return several values',
    group: 'string',
    code: 9,
    since: 1,
    flags: ['readonly', 'fast'],
    keys: [keysFrom(1, 'RO access')],
    run: getMany,
  }),
  command({
    syntax: 'MSET (key value) ...',
    summary: 'Set several values',
    group: 'string',
    code: 10,
    since: 1,
    flags: ['write', 'denyoom'],
    keys: [keysFrom(1, 'OW update', { step: 2 })],
    event: 'set',
    run: setMany,
  }),
  command({
    syntax: 'MSETNX (key value) ...',
    summary: 'Set several values if all keys are absent',
    group: 'string',
    code: 11,
    since: 1,
    flags: ['write', 'denyoom'],
    keys: [keysFrom(1, 'OW insert', { step: 2 })],
    event: 'set',
    run: setManyIfAbsent,
  }),
  command({
    syntax: 'DELIFEQ key value',
    summary: 'Delete a key if it has this value',
    difference: 'From Valkey 9.0',
    group: 'string',
    code: 486,
    since: 4,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RM access delete')],
    run: deleteIfEqual,
  }),
];

function get(keyspace: Keyspace, args: readonly string[]): Reply {
  return keyspace.getString(args[0] as string);
}

function set(keyspace: Keyspace, args: readonly string[], context: Context): Reply {
  const value = args[1] as string;
  if (value.length > STRING_BYTES_MAX) return STRING_TOO_LONG;
  if (args.length > 2) return setWithOptions(keyspace, args, context);
  keyspace.put(args[0] as string, value, 0);
  return OK;
}

function setWithOptions(keyspace: Keyspace, args: readonly string[], context: Context): Reply {
  const [key, value] = args as [string, string];
  const options = parseOptions(args, 2, SET_WORDS);
  if (options === undefined) return SYNTAX_ERROR;
  let deadline = 0;
  if (options.kind !== undefined) {
    const parsed = positiveDeadlineMs(options.amount, options.kind, context.nowMs, 'set');
    if (parsed instanceof ErrorReply) return parsed;
    deadline = parsed;
  }
  const present = keyspace.find(key);
  const valueBefore = options.get ? keyspace.getString(key) : null;
  if (
    options.condition === 'NX' ? present !== undefined : options.condition === 'XX' && present === undefined
  ) {
    return options.get ? valueBefore : null;
  }
  if (options.keepDeadline) keyspace.put(key, value, present?.expiresAtMs ?? 0);
  else putOrRemove(keyspace, key, value, deadline, context);
  return options.get ? valueBefore : OK;
}

function setIfAbsent(keyspace: Keyspace, args: readonly string[]): Reply {
  const [key, value] = args as [string, string];
  if (value.length > STRING_BYTES_MAX) return STRING_TOO_LONG;
  if (keyspace.find(key) !== undefined) return 0;
  keyspace.put(key, value, 0);
  return 1;
}

function setWithDeadline(
  keyspace: Keyspace,
  args: readonly string[],
  context: Context,
  kind: DeadlineKind,
  name: string,
): Reply {
  const [key, amount, value] = args as [string, string, string];
  const deadline = positiveDeadlineMs(amount, kind, context.nowMs, name);
  if (deadline instanceof ErrorReply) return deadline;
  if (value.length > STRING_BYTES_MAX) return STRING_TOO_LONG;
  putOrRemove(keyspace, key, value, deadline, context);
  return OK;
}

/** A key whose deadline has passed already is deleted at once; 0 is no deadline. */
function putOrRemove(
  keyspace: Keyspace,
  key: string,
  value: string,
  deadline: number,
  context: Context,
): void {
  if (deadline === 0 || deadline > context.nowMs) {
    keyspace.put(key, value, deadline);
    return;
  }
  const present = keyspace.find(key);
  if (present !== undefined) keyspace.remove(present);
}

function getAndSet(keyspace: Keyspace, args: readonly string[]): Reply {
  const [key, value] = args as [string, string];
  if (value.length > STRING_BYTES_MAX) return STRING_TOO_LONG;
  const valueBefore = get(keyspace, args);
  keyspace.put(key, value, 0);
  return valueBefore;
}

function getAndDelete(keyspace: Keyspace, args: readonly string[]): Reply {
  const record = keyspace.findOf('string', args[0] as string);
  if (record === undefined) return null;
  const { value } = record;
  keyspace.remove(record);
  return value;
}

function deleteIfEqual(keyspace: Keyspace, [key = '', expected = '']: readonly string[]): Reply {
  const record = keyspace.findOf('string', key);
  if (record?.valueBytes !== expected.length) return 0;
  keyspace.chargeWork(expected.length / COPIED_BYTES);
  if (record.value !== expected) return 0;
  keyspace.remove(record);
  return 1;
}

function getAndExpire(keyspace: Keyspace, args: readonly string[], context: Context): Reply {
  const options = parseOptions(args, 1, GETEX_WORDS);
  if (options === undefined) return SYNTAX_ERROR;
  const record = keyspace.findOf('string', args[0] as string);
  if (record === undefined) return null;
  const { value } = record;
  if (options.kind !== undefined) {
    const deadline = positiveDeadlineMs(options.amount, options.kind, context.nowMs, 'getex');
    if (deadline instanceof ErrorReply) return deadline;
    if (deadline <= context.nowMs) keyspace.remove(record);
    else keyspace.setDeadline(record, deadline);
  } else if (options.persist && record.expiresAtMs !== 0) {
    keyspace.setDeadline(record, 0);
  }
  return value;
}

function getMany(keyspace: Keyspace, args: readonly string[]): Reply {
  keyspace.chargeWork(args.length / 4);
  if (keyspace.agreedVersion >= SINCE.boundedReplies)
    return readTexts(keyspace, args, (key) => keyspace.tryGetString(key) ?? null);
  // Replies are a part of what replicas agree on, and an older release has no limit here. It holds each value once.
  const values = new Map([...new Set(args)].map((key) => [key, keyspace.tryGetString(key)]));
  return args.map((key) => values.get(key) ?? null);
}

function setMany(keyspace: Keyspace, args: readonly string[]): Reply {
  const refusal = refusePairs(args, 'mset');
  if (refusal !== undefined) return refusal;
  putPairs(keyspace, args);
  return OK;
}

function setManyIfAbsent(keyspace: Keyspace, args: readonly string[]): Reply {
  const refusal = refusePairs(args, 'msetnx');
  if (refusal !== undefined) return refusal;
  for (let index = 0; index < args.length; index += 2) {
    if (keyspace.find(args[index] as string) !== undefined) return 0;
  }
  putPairs(keyspace, args);
  return 1;
}

function refusePairs(args: readonly string[], name: string): ErrorReply | undefined {
  if (args.length % 2 !== 0) return wrongArity(name);
  for (let index = 1; index < args.length; index += 2) {
    if ((args[index] as string).length > STRING_BYTES_MAX) return STRING_TOO_LONG;
  }
  return undefined;
}

function putPairs(keyspace: Keyspace, args: readonly string[]): void {
  if (args.length > 2 * KEYS_UNSORTED_MAX && keyspace.agreedVersion >= SINCE.sortedKeys)
    return putSorted(keyspace, args);
  for (let index = 0; index < args.length; index += 2) {
    keyspace.put(args[index] as string, args[index + 1] as string, 0);
  }
}

/** Of a key that is named twice the last value counts: sorting keeps the order of equals. */
function putSorted(keyspace: Keyspace, args: readonly string[]): void {
  const positions: number[] = [];
  for (let index = 0; index < args.length; index += 2) positions.push(index);
  positions.sort((left, right) =>
    (args[left] as string) < (args[right] as string) ? -1 : args[left] === args[right] ? left - right : 1,
  );
  for (const index of positions) keyspace.put(args[index] as string, args[index + 1] as string, 0);
}

interface Options {
  condition: 'NX' | 'XX' | undefined;
  get: boolean;
  keepDeadline: boolean;
  persist: boolean;
  kind: DeadlineKind | undefined;
  amount: string;
}

const SET_WORDS: ReadonlySet<string> = new Set(['NX', 'XX', 'GET', 'KEEPTTL', 'EX', 'PX', 'EXAT', 'PXAT']);
const GETEX_WORDS: ReadonlySet<string> = new Set(['PERSIST', 'EX', 'PX', 'EXAT', 'PXAT']);

/** Undefined for a word that is not allowed or does not go with those before it. Any may be repeated, as in Redis. */
function parseOptions(
  args: readonly string[],
  start: number,
  words: ReadonlySet<string>,
): Options | undefined {
  const options: Options = {
    condition: undefined,
    get: false,
    keepDeadline: false,
    persist: false,
    kind: undefined,
    amount: '',
  };
  for (let index = start; index < args.length; index += 1) {
    const word = (args[index] as string).toUpperCase();
    if (!words.has(word)) return undefined;
    if (word === 'NX' || word === 'XX') {
      if (options.condition !== undefined && options.condition !== word) return undefined;
      options.condition = word;
    } else if (word === 'GET') {
      options.get = true;
    } else if (word === 'KEEPTTL' || word === 'PERSIST') {
      if (options.kind !== undefined) return undefined;
      if (word === 'KEEPTTL') options.keepDeadline = true;
      else options.persist = true;
    } else {
      const kind = DEADLINE_KINDS[word as keyof typeof DEADLINE_KINDS];
      index += 1;
      const amount = args[index];
      const fits = options.kind === undefined || options.kind === kind;
      if (amount === undefined || !fits || options.keepDeadline || options.persist) return undefined;
      options.kind = kind;
      options.amount = amount;
    }
  }
  return options;
}
