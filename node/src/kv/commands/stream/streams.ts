/** Commands that append entries to a stream and delete them. Entries are ordered by their IDs. */
import type { Integer } from '../../../../lib/redis/integer.ts';
import { ErrorReply, limitError, OK, type Reply } from '../../../../lib/redis/reply.ts';
import {
  FIRST_ID,
  generateId,
  idAfter,
  idText,
  isSameTime,
  LAST_ID,
  type ParsedId,
  parseIdOrTime,
  type StreamId,
} from '../../collections/stream/stream-id.ts';
import { fieldsBytes, Stream } from '../../collections/stream/stream.ts';
import { ArgumentReader, refuse } from '../../declaration/argument-reader.ts';
import { type Command, type Context, wrongArity } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import { noNotifications } from '../../declaration/notifications.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { NO_SUCH_KEY } from '../../error-replies.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { idArgument, NOT_AN_ID } from './id-arguments.ts';
import { identify, NEEDS_GENERATED_ID, rememberMessage, takeDuplicate } from './idempotence.ts';
import { checkTrimOptions, planTrim, readTrimOptions } from './trim.ts';

export const STREAM_COMMANDS: readonly Command[] = [
  command({
    syntax:
      'XADD key [NOMKSTREAM] [KEEPREF|DELREF|ACKED] [IDMPAUTO producer|IDMP producer message] [(MAXLEN|MINID) [=|~] threshold [LIMIT count]] (*|id) (field value) ...',
    summary: 'Append an entry',
    difference: 'KEEPREF, DELREF and ACKED are from Redis 8.2, and IDMP and IDMPAUTO from Redis 8.6',
    group: 'stream',
    code: 400,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW update')],
    tips: ['nondeterministic_output'],
    notifications: noNotifications,
    run: add,
  }),
  command({
    syntax: 'XLEN key',
    summary: 'Count the entries',
    group: 'stream',
    code: 401,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO')],
    run: (keyspace, [key]) => new Stream(keyspace, key).length,
  }),
  command({
    syntax: 'XDEL key id ...',
    summary: 'Delete entries',
    group: 'stream',
    code: 404,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW delete')],
    run(keyspace, args) {
      const [key] = args;
      const stream = new Stream(keyspace, key);
      if (!stream.exists) return 0;
      const ids = args.slice(1).map((text) => idArgument(text));
      keyspace.chargeWork(args.length / 4);
      const deleted = ids.filter((id) => stream.delete(id)).length;
      if (deleted > 0) stream.save();
      return deleted;
    },
  }),
  command({
    syntax: 'XTRIM key (MAXLEN|MINID) [=|~] threshold [LIMIT count] [KEEPREF|DELREF|ACKED]',
    summary: 'Delete the oldest entries',
    difference:
      'With ~, blocks can end at other entries than in Redis. KEEPREF, DELREF and ACKED are from Redis 8.2',
    group: 'stream',
    code: 405,
    flags: ['write'],
    keys: [keyAt(1, 'RW delete')],
    tips: ['nondeterministic_output'],
    run(keyspace, args) {
      const reader = new ArgumentReader(args);
      const key = reader.next();
      const options = readTrimOptions(reader, 'xtrim', keyspace.rules);
      reader.end();
      checkTrimOptions(options, 'xtrim');
      const stream = new Stream(keyspace, key);
      const trim = planTrim(keyspace, stream, options);
      const trimmed = trim();
      if (trimmed > 0) stream.save();
      return trimmed;
    },
  }),
  command({
    syntax: 'XSETID key id [ENTRIESADDED count] [MAXDELETEDID id]',
    summary: 'Set the last ID of a stream',
    group: 'stream',
    code: 407,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW update')],
    run: setLastId,
  }),
];

const NOT_ABOVE_ZERO = new ErrorReply('ERR The ID specified in XADD must be greater than 0-0');
const NO_ID_LEFT = new ErrorReply(
  'ERR The stream has exhausted the last possible ID, unable to add more items',
);
const NOT_ABOVE_LAST = new ErrorReply(
  'ERR The ID specified in XADD is equal or smaller than the target stream top item',
);
const TOO_LARGE = limitError('ERR Elements are too large to be stored');

const NEGATIVE_ADDED = new ErrorReply('ERR entries_added must be positive');
const BELOW_GIVEN_DELETED = new ErrorReply(
  'ERR The ID specified in XSETID is smaller than the provided max_deleted_entry_id',
);
const BELOW_DELETED = new ErrorReply(
  'ERR The ID specified in XSETID is smaller than current max_deleted_entry_id',
);
const BELOW_LAST = new ErrorReply(
  'ERR The ID specified in XSETID is smaller than the target stream top item',
);
const ADDED_BELOW_LENGTH = new ErrorReply(
  'ERR The entries_added specified in XSETID is smaller than the target stream length',
);

function add(keyspace: Keyspace, args: readonly string[], { nowMs }: Context): Reply {
  const reader = new ArgumentReader(args);
  const key = reader.next();
  const options = readTrimOptions(reader, 'xadd', keyspace.rules);
  // A missing ID is reported further down, as a wrong number of arguments.
  const requestedText = reader.remaining === 0 ? '*' : reader.next();
  const requested = requestedText === '*' ? undefined : (parseIdOrTime(requestedText) ?? refuse(NOT_AN_ID));
  if (options.idempotence !== undefined && requested !== undefined) return NEEDS_GENERATED_ID;
  checkTrimOptions(options, 'xadd');
  if (reader.remaining === 0 || reader.remaining % 2 !== 0) return wrongArity('xadd');
  if (requested?.hasNumber === true && requested.id === FIRST_ID) return NOT_ABOVE_ZERO;
  const stream = new Stream(keyspace, key);
  if (!stream.exists && !options.mayCreate) return null;
  const fields = reader.rest();
  const message = options.idempotence && identify(keyspace, options.idempotence, fields);
  const knownId = message && takeDuplicate(stream, message, nowMs);
  if (knownId !== undefined) return idText(knownId);
  const { lastId } = stream;
  const id = requested === undefined ? generateId(lastId, nowMs) : completeId(lastId, requested);
  if (id === undefined) return lastId === LAST_ID ? NO_ID_LEFT : NOT_ABOVE_LAST;
  if (fieldsBytes(fields) > keyspace.rules.streamEntryBytesMax) return TOO_LARGE;
  keyspace.chargeWork(args.length / 16);
  const trim = planTrim(keyspace, stream, options, id);
  stream.add(id, fields);
  const trimmed = trim();
  if (message !== undefined) rememberMessage(keyspace, stream, message, id, nowMs);
  stream.save();
  stream.notify('xadd');
  if (trimmed > 0) stream.notify('xtrim');
  return idText(id);
}

/** Chooses the sequence number if the request has `*` in its place. The result is above `lastId`. */
function completeId(lastId: StreamId, { id, hasNumber }: ParsedId): StreamId | undefined {
  if (hasNumber || !isSameTime(id, lastId)) return id > lastId ? id : undefined;
  const next = idAfter(lastId);
  return next !== undefined && isSameTime(next, id) ? next : undefined;
}

function setLastId(keyspace: Keyspace, args: Arguments<2>): Reply {
  const [key, lastIdText] = args;
  const id = idArgument(lastIdText);
  // This table is not a constant, because each `MAXDELETEDID` is compared with the ID as soon as it is read.
  const { ENTRIESADDED: added, MAXDELETEDID: highestDeletedId = FIRST_ID } = new ArgumentReader(
    args,
    2,
  ).options({
    ENTRIESADDED(reader: ArgumentReader): Integer {
      const count = reader.integer();
      return count < 0 ? refuse(NEGATIVE_ADDED) : count;
    },
    MAXDELETEDID(reader: ArgumentReader): StreamId {
      const deletedId = idArgument(reader.next());
      return id < deletedId ? refuse(BELOW_GIVEN_DELETED) : deletedId;
    },
  });
  const stream = new Stream(keyspace, key);
  if (!stream.exists) return NO_SUCH_KEY;
  if (id < stream.highestDeletedId) return BELOW_DELETED;
  const last = stream.at(stream.length - 1);
  if (last !== undefined && id < last.id) return BELOW_LAST;
  if (added !== undefined && added < stream.length) return ADDED_BELOW_LENGTH;
  stream.lastId = id;
  if (added !== undefined) stream.added = added;
  if (highestDeletedId !== FIRST_ID) stream.highestDeletedId = highestDeletedId;
  stream.save();
  return OK;
}
