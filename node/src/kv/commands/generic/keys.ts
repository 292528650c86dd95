/** Commands that test, delete, rename and copy keys of any type. */
import { SINCE } from '../../../paxos/cluster-version.ts';
import { ErrorReply, OK, type Reply, Status } from '../../../redis/reply.ts';
import { type ElementPlaces, elementPlaces, placesValue } from '../../collections/collection-value.ts';
import type { SequenceRoot } from '../../collections/pages/sequence.ts';
import { ArgumentReader, flag } from '../../declaration/argument-reader.ts';
import type { Command, Context } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt, keysFrom } from '../../declaration/key-specs.ts';
import type { Notification } from '../../declaration/notifications.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { NO_SUCH_KEY } from '../../error-replies.ts';
import { COST, LongWork, type Steps } from '../../work/long-work.ts';
import type { KeyRecord } from '../../heap/key-record.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { KEYS_UNSORTED_MAX, STEP_COST } from '../../limits.ts';
import { databaseArgument, requireDatabase } from '../support/databases.ts';
import { nextRandom } from '../support/random-choice.ts';

export const KEY_COMMANDS: readonly Command[] = [
  command({
    syntax: 'DEL key ...',
    summary: 'Delete keys',
    group: 'generic',
    code: 30,
    since: 1,
    flags: ['write'],
    keys: [keysFrom(1, 'RM delete')],
    run: deleteKeys,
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
    run: deleteKeys,
  }),
  command({
    syntax: 'EXISTS key ...',
    summary: 'Count the keys that exist',
    group: 'generic',
    code: 32,
    since: 1,
    flags: ['readonly', 'fast'],
    keys: [keysFrom(1, 'RO')],
    run: countExisting,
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
    run: countExisting,
  }),
  command({
    syntax: 'TYPE key',
    summary: 'Return the type of a key',
    group: 'generic',
    code: 33,
    since: 1,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO')],
    run(keyspace, [key]) {
      const record = keyspace.find(key);
      return record === undefined ? TYPE_NONE : new Status(record.type);
    },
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
    run(keyspace, [key, newKey]) {
      const record = keyspace.find(key);
      if (record === undefined) return NO_SUCH_KEY;
      if (key !== newKey) keyspace.rename(record, newKey);
      return OK;
    },
  }),
  command({
    syntax: 'RENAMENX key newkey',
    summary: 'Rename a key if the new key does not exist',
    group: 'generic',
    code: 35,
    since: 1,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW access delete'), keyAt(2, 'OW insert')],
    notifications: renameNotifications,
    run(keyspace, [key, newKey]) {
      const record = keyspace.find(key);
      if (record === undefined) return NO_SUCH_KEY;
      if (keyspace.find(newKey) !== undefined) return 0;
      keyspace.rename(record, newKey);
      return 1;
    },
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
    syntax: 'MOVE key db',
    summary: 'Move a key to another database',
    difference: 'Refused: there is only one',
    group: 'generic',
    code: 482,
    since: 3,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW access update')],
    run(_keyspace, [, database]) {
      requireDatabase(databaseArgument(database));
      return SAME_KEY;
    },
  }),
  command({
    syntax: 'RANDOMKEY',
    summary: 'Return a random key',
    group: 'generic',
    code: 38,
    since: 1,
    flags: ['readonly'],
    run: randomKey,
  }),
];

const COPY_OPTIONS = {
  DB: (reader: ArgumentReader) => requireDatabase(databaseArgument(reader.next())),
  REPLACE: flag,
};

/** `RANDOMKEY` tries this many positions to find a key that has not expired. */
const RANDOM_KEY_ATTEMPTS = 100;

const TYPE_NONE = new Status('none');
const SAME_KEY = new ErrorReply('ERR source and destination objects are the same');

/** Many keys are deleted faster in key order. */
function deleteKeys(keyspace: Keyspace, keys: readonly string[]): Reply {
  const sorts = keys.length > KEYS_UNSORTED_MAX && keyspace.agreedVersion >= SINCE.sortedKeys;
  let count = 0;
  for (const key of sorts ? keys.toSorted() : keys) {
    const record = keyspace.find(key);
    if (record === undefined) continue;
    keyspace.remove(record);
    count += 1;
  }
  return count;
}

/** A key that is named twice counts twice, as in Redis. */
function countExisting(keyspace: Keyspace, keys: readonly string[]): Reply {
  keyspace.chargeWork(keys.length / 4);
  let count = 0;
  for (const key of keys) if (keyspace.find(key) !== undefined) count += 1;
  return count;
}

function copy(keyspace: Keyspace, args: Arguments<2>): Reply | LongWork {
  const [source, destination] = args;
  const { REPLACE: replaces = false } = new ArgumentReader(args, 2).options(COPY_OPTIONS);
  if (source === destination) return SAME_KEY;
  const record = keyspace.find(source);
  if (record === undefined) return 0;
  if (!replaces && keyspace.find(destination) !== undefined) return 0;
  const places = record.type === 'string' ? undefined : elementPlaces(record.value);
  if (places !== undefined)
    return new LongWork(places.bytes * COST.byte, copyPages(keyspace, record, places, destination), {
      storedBytes: places.bytes,
    });
  keyspace.copy(record, destination);
  return 1;
}

function* copyPages(
  keyspace: Keyspace,
  record: KeyRecord,
  places: ElementPlaces,
  destination: string,
): Steps {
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
  keyspace.collections.replace(
    destination,
    record.type,
    placesValue({ ...places, roots }),
    record.expiresAtMs,
  );
  return 1;
}

function randomKey(keyspace: Keyspace, _args: readonly string[], context: Context): Reply {
  let { random } = context;
  for (let attempt = 0; attempt < RANDOM_KEY_ATTEMPTS; attempt += 1) {
    const record = keyspace.createdAt(Math.floor(random * keyspace.size));
    if (record === undefined) return null;
    if (!keyspace.isExpired(record)) return record.key;
    random = nextRandom(random);
  }
  // Nearly all keys have expired at once. They are deleted within about a second, so this search is rare.
  for (const record of keyspace.recordsFrom('')) {
    keyspace.chargeWork(1 / 16);
    if (!keyspace.isExpired(record)) return record.key;
  }
  return null;
}

function renameNotifications([key, newKey]: Arguments<2>): Notification[] {
  return [
    ['rename_from', key],
    ['rename_to', newKey],
  ];
}
