/** The commands that read and write keys together with their revisions, for the HTTP API and for `WATCH`. */
import type { Command, Context } from '../../declaration/command.ts';
import { conditionHolds } from '../../wrappers/condition.ts';
import { integerOf, parseInteger } from '../../../../lib/redis/integer.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';
import { LIST_BYTES_MAX, LIST_KEYS_MAX } from '../../limits.ts';
import { SYNTAX_ERROR } from '../../error-replies.ts';
import { requireLength } from '../support/string-values.ts';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import type { Reply } from '../../../../lib/redis/reply.ts';
import { EXPIRY_KINDS, positiveExpiryMs } from '../support/expiry-time.ts';
import { command } from '../../declaration/declaration.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { storeCommand, type StoreScope } from '../../scope/store-scope.ts';
import { keyAt, keysFrom } from '../../declaration/key-specs.ts';
import { setNotifications } from '../../declaration/notifications.ts';
import { answerStringWith } from '../support/string-replies.ts';
import type { LongWork } from '../../work/long-work.ts';

export const KEY_REVISION_COMMANDS: readonly Command[] = [
  storeCommand({
    syntax: 'kv.put key value condition expected ttl-ms',
    summary: 'Set a string if a condition holds',
    group: 'internal',
    code: INTERNAL.put,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'OW update')],
    notifications: ([key, , , , ttlMs]) => setNotifications(key, ttlMs !== ''),
    storesValue: true,
    run: put,
  }),
  storeCommand({
    syntax: 'kv.delete key condition expected',
    summary: 'Delete a key if a condition holds',
    group: 'internal',
    code: INTERNAL.delete,
    flags: ['write'],
    keys: [keyAt(1, 'RM delete')],
    run: remove,
  }),
  command({
    syntax: 'kv.get key',
    summary: 'Return a value with its revisions',
    group: 'internal',
    code: INTERNAL.get,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: get,
  }),
  storeCommand({
    syntax: 'kv.list prefix after limit mode',
    summary: 'List the keys that have a prefix',
    group: 'internal',
    code: INTERNAL.list,
    flags: ['readonly'],
    allKeysOf: 'selectedDatabase',
    run: list,
  }),
  storeCommand({
    syntax: 'kv.watch key ...',
    summary: 'Return the revisions that EXEC compares with',
    group: 'internal',
    code: INTERNAL.watch,
    flags: ['readonly'],
    keys: [keysFrom(1, 'RO')],
    run: watch,
  }),
];

const LIST_LIMIT = new ErrorReply(`ERR limit must be an integer from 1 to ${LIST_KEYS_MAX}`);

/**
 * Returns [done, revision, created], where `done` and `created` are 1 or 0. The revision is that of the key's
 * last change, or 0 if the key is absent. An empty TTL means no expiry time.
 */
function put(store: StoreScope, args: Arguments<5>, context: Context): Reply {
  const [key, value, condition, expected, lifetime] = args;
  requireLength(store.keyspace, value.length);
  let expiry = 0;
  if (lifetime !== '') {
    const parsed = positiveExpiryMs(lifetime, EXPIRY_KINDS.PX, context.nowMs, 'kv.put');
    if (parsed instanceof ErrorReply) return parsed;
    expiry = parsed;
  }
  const present = store.keyspace.find(key);
  const revision = store.keyspace.revisionOf(present);
  const held = conditionHolds(revision, condition, expected);
  if (held === undefined) return SYNTAX_ERROR;
  if (!held) return [0, revision, 0];
  const created = present === undefined ? 1 : 0;
  store.keyspace.put(key, value, expiry);
  return [1, store.state.revision, created];
}

/**
 * Returns [done, revision, deleted]. Deleting an absent key without a condition succeeds and changes nothing.
 * The revision is that of the deletion, or else that of the key's last change, or 0 if the key is absent.
 */
function remove(store: StoreScope, [key, condition, expected]: Arguments<3>): Reply {
  const present = store.keyspace.find(key);
  const revision = store.keyspace.revisionOf(present);
  const held = conditionHolds(revision, condition, expected);
  if (held === undefined) return SYNTAX_ERROR;
  if (!held) return [0, revision, 0];
  return store.keyspace.delete(key) ? [1, store.state.revision, 1] : [1, 0, 0];
}

/**
 * Returns [value, creation revision, modification revision, version, expiry time or 0], or nil if the key is
 * absent. For a collection, the value is nil and the type follows as the sixth element.
 */
function get(keyspace: Keyspace, [key]: Arguments<1>): Reply | LongWork {
  const record = keyspace.find(key);
  if (record === undefined) return null;
  const { type, createRevision, version, expiresAtMs } = record;
  const about = [createRevision, keyspace.revisionOf(record), version, integerOf(expiresAtMs)];
  return type === 'string' ? answerStringWith(keyspace, record, about) : [null, ...about, type];
}

/**
 * Returns [entries, the store's revision, more]. If `more` is 1, the next page starts after the last key.
 *
 * An entry is [key, value or nil, revision]. The mode `keys` omits values, and `records` adds the expiry time
 * or
 * 0. For a collection, the value is nil, and the expiry time and the type always follow.
 */
function list(store: StoreScope, [prefix, after, limitText, content]: Arguments<4>): Reply {
  const limit = parseInteger(limitText);
  if (limit === undefined || limit < 1 || limit > LIST_KEYS_MAX) return LIST_LIMIT;
  if (content !== 'keys' && content !== 'values' && content !== 'records') return SYNTAX_ERROR;
  const entries: Reply[] = [];
  const isForeign = store.keyspace.foreignKeyTest();
  let bytes = 0;
  let counted = 0;
  for (const record of store.keyspace.recordsFrom(after > prefix ? after : prefix)) {
    const { key } = record;
    if (key === after && after !== '') continue;
    if (!key.startsWith(prefix)) break;
    if (store.keyspace.isExpired(record) || isForeign(key)) {
      store.work.charge(1 / 16);
      continue;
    }
    if (counted >= limit || bytes > LIST_BYTES_MAX) return [entries, store.state.revision, 1];
    const isString = record.type === 'string';
    const value = content === 'keys' || !isString ? null : store.keyspace.strings.read(record);
    const entry: Reply[] = [key, value, store.keyspace.revisionOf(record)];
    if (content === 'records' || !isString) entry.push(integerOf(record.expiresAtMs));
    if (!isString) entry.push(record.type);
    entries.push(entry);
    store.keyspace.collections.meter.visited(2);
    bytes += key.length + (value?.length ?? 0);
    // The empty key does not count toward the limit, because a page that ended with it could not be
    // continued.
    if (key !== '') counted += 1;
  }
  return [entries, store.state.revision, 0];
}

/** Returns the store's revision, followed by the revision of each key or 0. `EXEC` compares against these. */
function watch({ state, keyspace }: StoreScope, args: readonly string[]): Reply {
  return [state.revision, ...args.map((key) => keyspace.revisionOf(keyspace.find(key)))];
}
