/** Keys as such: whether they are there, their names, removing them. */
import type { Command, Context } from '../../declaration/command.ts';
import { parseInteger } from '../../../redis/integer.ts';
import { KEYS_UNSORTED_MAX, STEP_COST } from '../../limits.ts';
import { NOT_AN_INTEGER, NO_SUCH_KEY, SYNTAX_ERROR } from '../../error-replies.ts';
import { ErrorReply, OK, Status } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { SINCE } from '../../../paxos/cluster-version.ts';
import { type ElementPlaces, elementPlaces, placesValue } from '../../collections/collection-value.ts';
import type { SequenceRoot } from '../../collections/pages/sequence.ts';
import type { KeyRecord } from '../../heap/key-record.ts';
import { COST, LongWork, type Steps } from '../../work/long-work.ts';
import { nextRandom } from '../support/random-choice.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt, keysFrom } from '../../declaration/key-specs.ts';
import { type Notification } from '../../declaration/notifications.ts';
import { type Arguments } from '../../declaration/syntax.ts';

/** A flush creates empty indexes, and the undo journal of a script keeps the previous ones. */
const FLUSH_OVERHEAD_BYTES = 128 * 1024;

export const KEY_COMMANDS: readonly Command[] = [
  command({
    syntax: 'DEL key ...',
    summary: 'Delete keys',
    group: 'generic',
    code: 30,
    since: 1,
    flags: ['write'],
    keys: [keysFrom(1, 'RM delete')],
    run: remove,
  }),
  command({
    syntax: 'UNLINK key ...',
    summary: 'Delete keys',
    difference: 'The same as DEL: both free memory in the background',
    group: 'generic',
    code: 31,
    since: 1,
    flags: ['write', 'fast'],
    keys: [keysFrom(1, 'RM delete')],
    run: remove,
  }),
  command({
    syntax: 'EXISTS key ...',
    summary: 'Count the keys that exist',
    group: 'generic',
    code: 32,
    since: 1,
    flags: ['readonly', 'fast'],
    keys: [keysFrom(1, 'RO')],
    run: countPresent,
  }),
  command({
    syntax: 'TYPE key',
    summary: 'Return the type of a key',
    group: 'generic',
    code: 33,
    since: 1,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO')],
    run: type,
  }),
  command({
    syntax: 'RENAME key newkey',
    summary: 'Rename a key',
    group: 'generic',
    code: 34,
    since: 1,
    flags: ['write'],
    keys: [keyAt(1, 'RW access delete'), keyAt(2, 'OW update')],
    notifications: renameNotifications,
    run: rename,
  }),
  command({
    syntax: 'RENAMENX key newkey',
    summary: 'Rename a key if the new name is free',
    group: 'generic',
    code: 35,
    since: 1,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW access delete'), keyAt(2, 'OW insert')],
    notifications: renameNotifications,
    run: renameIfAbsent,
  }),
  command({
    syntax: 'COPY source destination [DB db] [REPLACE]',
    summary: 'Copy a key',
    difference: 'Database 0 only',
    group: 'generic',
    code: 36,
    since: 1,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RO access'), keyAt(2, 'OW update')],
    event: 'copy_to',
    scriptStepFactor: 2,
    run: copy,
  }),
  command({
    syntax: 'TOUCH key ...',
    summary: 'Count the keys that exist',
    difference: 'Keys have no access time',
    group: 'generic',
    code: 37,
    since: 1,
    flags: ['readonly', 'fast'],
    keys: [keysFrom(1, 'RO')],
    run: countPresent,
  }),
  command({
    syntax: 'RANDOMKEY',
    summary: 'Return any key',
    group: 'generic',
    code: 38,
    since: 1,
    flags: ['readonly'],
    run: randomKey,
  }),
  command({
    syntax: 'DBSIZE',
    summary: 'Count the keys',
    difference: 'Counts expired keys until they are deleted',
    group: 'server',
    code: 41,
    since: 1,
    flags: ['readonly', 'fast'],
    categories: ['keyspace'],
    run: (keyspace) => keyspace.size,
  }),
  command({
    syntax: 'FLUSHALL [ASYNC|SYNC]',
    summary: 'Delete all keys',
    group: 'server',
    code: 42,
    since: 1,
    flags: ['write'],
    categories: ['keyspace', 'dangerous'],
    scriptOverheadBytes: FLUSH_OVERHEAD_BYTES,
    run: flush,
  }),
  command({
    syntax: 'FLUSHDB [ASYNC|SYNC]',
    summary: 'Delete all keys',
    group: 'server',
    code: 43,
    since: 1,
    flags: ['write'],
    categories: ['keyspace', 'dangerous'],
    scriptOverheadBytes: FLUSH_OVERHEAD_BYTES,
    run: flush,
  }),
  command({
    syntax: 'TIME',
    summary: 'Return the time',
    difference: 'That of the cluster, which deadlines follow',
    group: 'server',
    code: 45,
    since: 1,
    flags: ['loading', 'stale', 'fast'],
    run: time,
  }),
  command({
    syntax: 'MOVE key db',
    summary: 'Move a key to another database',
    difference: 'Refused: there is only one',
    group: 'generic',
    code: 482,
    since: 3,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW access update')],
    run: (_keyspace, args) => refuseDatabase(args[1] as string) ?? SAME_KEY,
  }),
  command({
    syntax: 'SWAPDB index1 index2',
    summary: 'Swap two databases',
    difference: 'Database 0 only',
    group: 'server',
    code: 484,
    since: 3,
    flags: ['write', 'fast'],
    categories: ['keyspace', 'dangerous'],
    run: swapDatabases,
  }),
];

/** Positions that `RANDOMKEY` looks at, each far from those before it, until it finds a key that has not ended. */
const RANDOM_KEY_ATTEMPTS = 100;

const TYPE_NONE = new Status('none');
const NO_SUCH_DATABASE = new ErrorReply('ERR DB index is out of range');
const DATABASE_NOT_AN_INT = new ErrorReply(
  'ERR value is out of range, value must between -2147483648 and 2147483647',
);
const SAME_KEY = new ErrorReply('ERR source and destination objects are the same');

function remove(keyspace: Keyspace, args: readonly string[]): Reply {
  let count = 0;
  const isSorted = args.length > KEYS_UNSORTED_MAX && keyspace.agreedVersion >= SINCE.sortedKeys;
  for (const key of isSorted ? args.toSorted() : args) {
    const record = keyspace.find(key);
    if (record === undefined) continue;
    keyspace.remove(record);
    count += 1;
  }
  return count;
}

/** A key that is named twice counts twice, as in Redis. */
function countPresent(keyspace: Keyspace, args: readonly string[]): Reply {
  keyspace.chargeWork(args.length / 4);
  let count = 0;
  for (const key of args) if (keyspace.find(key) !== undefined) count += 1;
  return count;
}

function type(keyspace: Keyspace, args: readonly string[]): Reply {
  const record = keyspace.find(args[0] as string);
  return record === undefined ? TYPE_NONE : new Status(record.type);
}

function rename(keyspace: Keyspace, args: readonly string[]): Reply {
  const [source, target] = args as [string, string];
  const record = keyspace.find(source);
  if (record === undefined) return NO_SUCH_KEY;
  if (source === target) return OK;
  keyspace.rename(record, target);
  return OK;
}

function renameIfAbsent(keyspace: Keyspace, args: readonly string[]): Reply {
  const [source, target] = args as [string, string];
  if (keyspace.find(source) === undefined) return NO_SUCH_KEY;
  if (keyspace.find(target) !== undefined) return 0;
  rename(keyspace, args);
  return 1;
}

function copy(keyspace: Keyspace, args: readonly string[]): Reply | LongWork {
  const [source, target] = args as [string, string];
  let replace = false;
  for (let index = 2; index < args.length; index += 1) {
    const word = (args[index] as string).toUpperCase();
    if (word === 'REPLACE') {
      replace = true;
    } else if (word === 'DB' && index + 1 < args.length) {
      index += 1;
      const refusal = refuseDatabase(args[index] as string);
      if (refusal !== undefined) return refusal;
    } else {
      return SYNTAX_ERROR;
    }
  }
  if (source === target) return SAME_KEY;
  const record = keyspace.find(source);
  if (record === undefined) return 0;
  if (!replace && keyspace.find(target) !== undefined) return 0;
  const places = record.type === 'string' ? undefined : elementPlaces(record.value);
  if (places !== undefined)
    return new LongWork(places.bytes * COST.byte, copyPages(keyspace, record, places, target));
  keyspace.copy(record, target);
  return 1;
}

function* copyPages(keyspace: Keyspace, record: KeyRecord, places: ElementPlaces, target: string): Steps {
  const roots: SequenceRoot[] = [];
  for (const root of places.roots) {
    const copying = keyspace.collections.sequence(root).copy();
    let copied = copying.next();
    for (let cost = 0; copied.done !== true; copied = copying.next()) {
      cost += COST.change + copied.value * COST.byte;
      if (cost < STEP_COST) continue;
      cost = 0;
      yield;
    }
    roots.push(copied.value);
  }
  keyspace.collections.replace(target, record.type, placesValue({ ...places, roots }), record.expiresAtMs);
  return 1;
}

function swapDatabases(_keyspace: Keyspace, args: readonly string[]): Reply {
  const [first, second] = args.map(refuseDatabase);
  if (first !== undefined && first !== NO_SUCH_DATABASE) return new ErrorReply('ERR invalid first DB index');
  if (second !== undefined && second !== NO_SUCH_DATABASE)
    return new ErrorReply('ERR invalid second DB index');
  return first ?? second ?? OK;
}

/** There is one database, number 0. */
function refuseDatabase(text: string): ErrorReply | undefined {
  const database = parseInteger(text);
  if (database === undefined) return NOT_AN_INTEGER;
  if (database < -(2 ** 31) || database > 2 ** 31 - 1) return DATABASE_NOT_AN_INT;
  return database === 0 ? undefined : NO_SUCH_DATABASE;
}

function randomKey(keyspace: Keyspace, _args: readonly string[], context: Context): Reply {
  let { random } = context;
  for (let attempt = 0; attempt < RANDOM_KEY_ATTEMPTS; attempt += 1) {
    const record = keyspace.createdAt(Math.floor(random * keyspace.size));
    if (record === undefined) return null;
    if (!keyspace.isExpired(record)) return record.key;
    random = nextRandom(random);
  }
  // Nearly all have ended together, and are deleted within a second or so.
  for (const record of keyspace.recordsFrom('')) {
    keyspace.chargeWork(1 / 16);
    if (!keyspace.isExpired(record)) return record.key;
  }
  return null;
}

function flush(keyspace: Keyspace, args: readonly string[]): Reply {
  const mode = args[0]?.toUpperCase();
  if (args.length > 1 || (mode !== undefined && mode !== 'ASYNC' && mode !== 'SYNC')) return SYNTAX_ERROR;
  keyspace.clear();
  return OK;
}

/** Seconds, and the microseconds beside them. */
function time(_keyspace: Keyspace, _args: readonly string[], context: Context): Reply {
  return [String(Math.floor(context.nowMs / 1000)), String((context.nowMs % 1000) * 1000)];
}

function renameNotifications([key, newKey]: Arguments<2>): Notification[] {
  return [
    ['rename_from', key],
    ['rename_to', newKey],
  ];
}
