/** Commands of our own servers: reading and writing with revisions for HTTP. */
import type { Command, Context } from '../../declaration/command.ts';
import { conditionHolds } from '../../wrappers/condition.ts';
import { decodeGrowth } from '../../state/space-limits.ts';
import { integerOf, parseInteger } from '../../../redis/integer.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';
import { LIST_BYTES_MAX, LIST_KEYS_MAX, STRING_BYTES_MAX } from '../../limits.ts';
import { STRING_TOO_LONG, SYNTAX_ERROR } from '../../error-replies.ts';
import { ErrorReply, OK } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import { setScriptMemory } from '../../state/script-memory.ts';
import { DEADLINE_KINDS, positiveDeadlineMs } from '../support/deadline.ts';
import { SINCE, VERSION_OLDEST } from '../../../paxos/cluster-version.ts';
import { storeCommand, type StoreScope } from '../../scope/store-scope.ts';
import { keyAt, keysFrom } from '../../declaration/key-specs.ts';
import { setNotifications } from '../../declaration/notifications.ts';

export const INTERNAL_COMMANDS: readonly Command[] = [
  storeCommand({
    syntax: 'kv.put key value condition expected ttl-ms',
    summary: 'Set a string if a condition holds',
    group: 'internal',
    code: INTERNAL.put,
    since: 1,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'OW update')],
    notifications: ([key, , , , ttlMs]) => setNotifications(key, ttlMs !== ''),
    versionOfArguments: ([, , condition]) => versionOfCondition(condition),
    run: put,
  }),
  storeCommand({
    syntax: 'kv.delete key condition expected',
    summary: 'Delete a key if a condition holds',
    group: 'internal',
    code: INTERNAL.delete,
    since: 1,
    flags: ['write'],
    keys: [keyAt(1, 'RM delete')],
    versionOfArguments: ([, condition]) => versionOfCondition(condition),
    run: remove,
  }),
  storeCommand({
    syntax: 'kv.get key',
    summary: 'Return a value with its revisions',
    group: 'internal',
    code: INTERNAL.get,
    since: 1,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: get,
  }),
  storeCommand({
    syntax: 'kv.list prefix after limit mode',
    summary: 'List the keys that have a prefix',
    group: 'internal',
    code: INTERNAL.list,
    since: 1,
    flags: ['readonly'],
    run: list,
  }),
  storeCommand({
    syntax: 'kv.nop',
    summary: 'Do nothing',
    group: 'internal',
    code: INTERNAL.nop,
    since: 1,
    flags: ['write'],
    run: () => 0,
  }),
  storeCommand({
    syntax: 'kv.check',
    summary: 'Mark the slot of a content check',
    group: 'internal',
    code: INTERNAL.check,
    since: 4,
    flags: ['write'],
    run: () => OK,
  }),
  storeCommand({
    syntax: 'kv.watch key ...',
    summary: 'Return the revisions that EXEC compares with',
    group: 'internal',
    code: INTERNAL.watch,
    since: 1,
    flags: ['readonly'],
    keys: [keysFrom(1, 'RO')],
    run: watch,
  }),
  storeCommand({
    syntax: 'kv.growth quota-bytes disk-full',
    summary: 'Set the data quota and the state of the disk',
    group: 'internal',
    code: INTERNAL.growth,
    since: 2,
    flags: ['write'],
    run: setGrowth,
  }),
  storeCommand({
    syntax: 'kv.scriptmemory bytes',
    summary: 'Set the memory budget of scripts',
    group: 'internal',
    code: INTERNAL.scriptMemory,
    since: 4,
    flags: ['write'],
    run(store, [bytes]) {
      setScriptMemory(store.state, Number(bytes));
      return OK;
    },
  }),
];

const LIST_LIMIT = new ErrorReply(`ERR limit must be an integer from 1 to ${LIST_KEYS_MAX}`);

function versionOfCondition(kind: string | undefined): number {
  return kind === 'tags' ? SINCE.tagConditions : VERSION_OLDEST;
}

/**
 * key, value, condition, expected revision, lifetime in ms ('' for no deadline) → [done, revision, created]. Done is 1 or 0;
 * the revision is the key's last change, this one if done, 0 if it is absent.
 */
function put(store: StoreScope, args: readonly string[], context: Context): Reply {
  const [key, value, condition, expected, lifetime] = args as [string, string, string, string, string];
  if (value.length > STRING_BYTES_MAX) return STRING_TOO_LONG;
  let deadline = 0;
  if (lifetime !== '') {
    const parsed = positiveDeadlineMs(lifetime, DEADLINE_KINDS.PX, context.nowMs, 'kv.put');
    if (parsed instanceof ErrorReply) return parsed;
    deadline = parsed;
  }
  const present = store.keyspace.find(key);
  const held = conditionHolds(present, condition, expected);
  if (held === undefined) return SYNTAX_ERROR;
  if (!held) return [0, present?.modifyRevision ?? 0, 0];
  const created = present === undefined ? 1 : 0;
  store.keyspace.put(key, value, deadline);
  return [1, store.state.revision, created];
}

/**
 * key, condition, expected revision → [done, revision, deleted]. Deleting an absent key without a condition is done, and
 * changes nothing. The revision is that of the deletion, or the key's last change if it was not done, 0 if it is absent.
 */
function remove(store: StoreScope, args: readonly string[]): Reply {
  const [key, condition, expected] = args as [string, string, string];
  const present = store.keyspace.find(key);
  const held = conditionHolds(present, condition, expected);
  if (held === undefined) return SYNTAX_ERROR;
  if (!held) return [0, present?.modifyRevision ?? 0, 0];
  if (present === undefined) return [1, 0, 0];
  store.keyspace.remove(present);
  return [1, store.state.revision, 1];
}

/**
 * key → [value, creation revision, modification revision, version, deadline in ms or 0], nil when absent. The value of a collection is nil, and its
 * type stands sixth.
 */
function get(store: StoreScope, args: readonly string[]): Reply {
  const record = store.keyspace.find(args[0] as string);
  if (record === undefined) return null;
  const { type, createRevision, modifyRevision, version, expiresAtMs } = record;
  const about = [createRevision, modifyRevision, version, integerOf(expiresAtMs)];
  return type === 'string' ? [record.value, ...about] : [null, ...about, type];
}

/**
 * prefix, key to start after ('' for the beginning), limit, 'keys', 'values' or 'records' → [entries, store's revision, more].
 * An entry is [key, value or nil, revision], and of a record its deadline in ms or 0. The value of a collection is nil, and its type stands fifth, behind
 * a deadline. More is 1 when keys are left: the next page starts after the last key.
 */
function list(store: StoreScope, args: readonly string[]): Reply {
  const [prefix, after, limitText, content] = args as [string, string, string, string];
  const limit = parseInteger(limitText);
  if (limit === undefined || limit < 1 || limit > LIST_KEYS_MAX) return LIST_LIMIT;
  if (content !== 'keys' && content !== 'values' && content !== 'records') return SYNTAX_ERROR;
  const entries: Reply[] = [];
  let bytes = 0;
  let counted = 0;
  for (const record of store.keyspace.recordsFrom(after > prefix ? after : prefix)) {
    const { key } = record;
    if (key === after && after !== '') continue;
    if (!key.startsWith(prefix)) break;
    if (store.keyspace.isExpired(record)) {
      store.work.charge(1 / 16);
      continue;
    }
    if (counted >= limit || bytes > LIST_BYTES_MAX) return [entries, store.state.revision, 1];
    const isString = record.type === 'string';
    const value = content === 'keys' || !isString ? null : record.value;
    const entry: Reply[] = [key, value, record.modifyRevision];
    if (content === 'records' || !isString) entry.push(integerOf(record.expiresAtMs));
    if (!isString) entry.push(record.type);
    entries.push(entry);
    bytes += key.length + (value?.length ?? 0);
    // The empty key comes on top of the limit: a page that ended with it could not say where to go on.
    if (key !== '') counted += 1;
  }
  return [entries, store.state.revision, 0];
}

/** keys → [store's revision, revision of each key's last change or 0]: what `EXEC` will compare with. */
function watch(store: StoreScope, args: readonly string[]): Reply {
  return [store.state.revision, ...args.map((key) => store.keyspace.find(key)?.modifyRevision ?? 0)];
}

/** quota in bytes (0: none), '1' when the leader's disk is full → nothing. */
function setGrowth(store: StoreScope, args: readonly string[]): Reply {
  store.state.growth = decodeGrowth(args);
  return OK;
}
