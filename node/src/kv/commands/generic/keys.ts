/** Commands that test, delete and rename keys of any type. */
import { OK, type Reply, Status } from '../../../../lib/redis/reply.ts';
import type { Command, Context } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt, keysFrom } from '../../declaration/key-specs.ts';
import type { Notification } from '../../declaration/notifications.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { NO_SUCH_KEY } from '../../error-replies.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { nextRandom } from '../../declaration/next-random.ts';
import { COPY_COMMANDS } from './copies.ts';
import { typeName } from './type-name.ts';

export const KEY_COMMANDS: readonly Command[] = [
  command({
    syntax: 'DEL key ...',
    summary: 'Delete keys',
    group: 'generic',
    code: 30,
    flags: ['write'],
    keys: [keysFrom(1, 'RM delete')],
    shardedTips: ['request_policy:multi_shard', 'response_policy:agg_sum'],
    division: 'removal',
    run: deleteKeys,
  }),
  command({
    syntax: 'UNLINK key ...',
    summary: 'Delete keys',
    difference: 'The same as DEL: both free memory in the background',
    group: 'generic',
    code: 31,
    flags: ['write', 'fast'],
    keys: [keysFrom(1, 'RM delete')],
    shardedTips: ['request_policy:multi_shard', 'response_policy:agg_sum'],
    division: 'removal',
    run: deleteKeys,
  }),
  command({
    syntax: 'EXISTS key ...',
    summary: 'Count the keys that exist',
    group: 'generic',
    code: 32,
    flags: ['readonly', 'fast'],
    keys: [keysFrom(1, 'RO')],
    shardedTips: ['request_policy:multi_shard', 'response_policy:agg_sum'],
    division: 'count',
    run: countExisting,
  }),
  command({
    syntax: 'TOUCH key ...',
    summary: 'Mark keys as used, and count those that exist',
    group: 'generic',
    code: 37,
    flags: ['readonly', 'fast'],
    keys: [keysFrom(1, 'RO')],
    tips: ['request_policy:multi_shard', 'response_policy:agg_sum'],
    division: 'count',
    run: countExisting,
  }),
  command({
    syntax: 'TYPE key',
    summary: 'Return the type of a key',
    group: 'generic',
    code: 33,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO')],
    run(keyspace, [key]) {
      const record = keyspace.find(key);
      return record === undefined ? TYPE_NONE : new Status(typeName(record.type));
    },
  }),
  command({
    syntax: 'RENAME key newkey',
    summary: 'Rename a key',
    group: 'generic',
    code: 34,
    flags: ['write'],
    onlyMoves: true,
    keys: [keyAt(1, 'RW access delete'), keyAt(2, 'OW update')],
    storesAnyType: true,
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
    flags: ['write', 'fast'],
    onlyMoves: true,
    keys: [keyAt(1, 'RW access delete'), keyAt(2, 'OW insert')],
    storesAnyType: true,
    notifications: renameNotifications,
    run(keyspace, [key, newKey]) {
      const record = keyspace.find(key);
      if (record === undefined) return NO_SUCH_KEY;
      if (keyspace.find(newKey) !== undefined) return 0;
      keyspace.rename(record, newKey);
      return 1;
    },
  }),
  ...COPY_COMMANDS,
  command({
    syntax: 'RANDOMKEY',
    summary: 'Return a random key',
    group: 'generic',
    code: 38,
    flags: ['readonly'],
    allKeysOf: 'selectedDatabase',
    merge: 'any',
    tips: ['request_policy:all_shards', 'response_policy:special', 'nondeterministic_output'],
    run: randomKey,
  }),
];

/** `RANDOMKEY` tries this many positions to find a key that has not expired. */
const RANDOM_KEY_ATTEMPTS = 100;

const TYPE_NONE = new Status('none');

/** Many keys are deleted faster in key order. */
function deleteKeys(keyspace: Keyspace, keys: readonly string[]): Reply {
  const sorts = keys.length > keyspace.rules.unsortedKeysMax;
  let count = 0;
  for (const key of sorts ? keys.toSorted() : keys) if (keyspace.delete(key)) count += 1;
  return count;
}

/** A key that is named twice counts twice, as in Redis. */
function countExisting(keyspace: Keyspace, keys: readonly string[]): Reply {
  keyspace.chargeWork(keys.length / 4);
  let count = 0;
  for (const key of keys) if (keyspace.find(key) !== undefined) count += 1;
  return count;
}

function randomKey(keyspace: Keyspace, _args: readonly string[], context: Context): Reply {
  const isForeign = keyspace.foreignKeyTest();
  let { random } = context;
  for (let attempt = 0; attempt < RANDOM_KEY_ATTEMPTS; attempt += 1) {
    const record = keyspace.createdAt(Math.floor(random * keyspace.size));
    if (record === undefined) return null;
    if (!keyspace.isExpired(record) && !isForeign(record.key)) return record.key;
    random = nextRandom(random);
  }
  // Nearly all keys have expired or moved to another shard. They are deleted soon, so this search is rare.
  for (const record of keyspace.recordsFrom('')) {
    keyspace.chargeWork(1 / 16);
    if (!keyspace.isExpired(record) && !isForeign(record.key)) return record.key;
  }
  return null;
}

function renameNotifications([key, newKey]: Arguments<2>): Notification[] {
  return [
    ['rename_from', key],
    ['rename_to', newKey],
  ];
}
