/** Streams: entries that only come at the end, in the order of their ids. See also `stream-reads.ts` and `stream-info.ts`. */
import { wrongArity } from '../../declaration/command.ts';
import type { Command, Context } from '../../declaration/command.ts';
import { withLength } from '../../collections/pages/entry-text.ts';
import { Stream } from '../../collections/stream/stream.ts';
import {
  FIRST_ID,
  firstIdOf,
  idAfter,
  idText,
  isSameTime,
  LAST_ID,
  type ParsedId,
  parseId,
  parseIdOrTime,
  type StreamId,
} from '../../collections/stream/stream-id.ts';
import { NO_SUCH_KEY, NOT_AN_INTEGER, SYNTAX_ERROR } from '../../error-replies.ts';
import { type Integer, parseInteger } from '../../../redis/integer.ts';
import { STRING_BYTES_MAX } from '../../limits.ts';
import { ErrorReply, limitError, OK } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { about } from './info.ts';
import { range, read, watching, refuseBlockInScript } from './reads.ts';
import { NOT_AN_ID, parseTrim, refuseTrim, trim } from './trim.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt, streamKeys } from '../../declaration/key-specs.ts';
import { noNotifications } from '../../declaration/notifications.ts';

export const STREAM_COMMANDS: readonly Command[] = [
  command({
    syntax: 'XADD key [NOMKSTREAM] [(MAXLEN|MINID) [=|~] threshold [LIMIT count]] (*|id) (field value) ...',
    summary: 'Add an entry',
    group: 'stream',
    code: 400,
    since: 3,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW update')],
    notifications: noNotifications,
    run: add,
  }),
  command({
    syntax: 'XLEN key',
    summary: 'Count the entries',
    group: 'stream',
    code: 401,
    since: 3,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO')],
    run: (keyspace, args) => streamOf(keyspace, args).length,
  }),
  command({
    syntax: 'XRANGE key start end [COUNT count]',
    summary: 'Return a range',
    group: 'stream',
    code: 402,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: (keyspace, args) => range(keyspace, args, 1),
  }),
  command({
    syntax: 'XREVRANGE key end start [COUNT count]',
    summary: 'Return a range, backwards',
    group: 'stream',
    code: 403,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: (keyspace, args) => range(keyspace, args, -1),
  }),
  command({
    syntax: 'XDEL key id ...',
    summary: 'Delete entries',
    group: 'stream',
    code: 404,
    since: 3,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW delete')],
    run: remove,
  }),
  command({
    syntax: 'XTRIM key (MAXLEN|MINID) [=|~] threshold [LIMIT count]',
    summary: 'Delete the oldest entries',
    difference: 'Blocks for ~ are counted in entries, not in bytes',
    group: 'stream',
    code: 405,
    since: 3,
    flags: ['write'],
    keys: [keyAt(1, 'RW delete')],
    run: shorten,
  }),
  command({
    syntax: 'XREAD [COUNT count] [BLOCK milliseconds] STREAMS key ... id ...',
    summary: 'Return later entries, or wait',
    group: 'stream',
    code: 406,
    since: 3,
    flags: ['readonly', 'blocking'],
    keys: [streamKeys(1, 'RO access')],
    refuseInScript: (args) => refuseBlockInScript('xread', args),
    watching,
    run: read,
  }),
  command({
    syntax: 'XSETID key id [ENTRIESADDED count] [MAXDELETEDID id]',
    summary: 'Set the last id',
    group: 'stream',
    code: 407,
    since: 3,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW update')],
    run: setLastId,
  }),
  command({
    syntax: 'XINFO subcommand [arg ...]',
    summary: 'Inspect a stream',
    group: 'stream',
    code: 408,
    since: 3,
    flags: ['readonly'],
    subcommands: [
      {
        syntax: 'STREAM key [FULL [COUNT count]]',
        summary: 'Describe a stream',
        keys: [keyAt(2, 'RO access')],
      },
      { syntax: 'GROUPS key', summary: 'Describe the groups of a stream', keys: [keyAt(2, 'RO access')] },
      {
        syntax: 'CONSUMERS key group',
        summary: 'Describe the consumers of a group',
        keys: [keyAt(2, 'RO access')],
      },
    ],
    run: about,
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

function streamOf(keyspace: Keyspace, args: readonly string[]): Stream {
  return new Stream(keyspace, args[0] as string);
}

function add(keyspace: Keyspace, args: readonly string[], context: Context): Reply {
  const options = parseTrim(args, true);
  if (options instanceof ErrorReply) return options;
  const idArgument = args[options.end] ?? '*';
  const given = idArgument === '*' ? undefined : parseIdOrTime(idArgument);
  if (given === undefined && idArgument !== '*') return NOT_AN_ID;
  const refusal = refuseTrim(options, true);
  if (refusal !== undefined) return refusal;
  const first = options.end + 1;
  if (args.length - first < 2 || (args.length - first) % 2 === 1) return wrongArity('xadd');
  if (given?.hasNumber === true && given.id === FIRST_ID) return NOT_ABOVE_ZERO;
  const stream = streamOf(keyspace, args);
  if (!stream.exists && !options.mayCreate) return null;
  if (stream.lastId === LAST_ID) return NO_ID_LEFT;
  const id = given === undefined ? nextId(stream.lastId, context.nowMs) : chosenId(stream.lastId, given);
  if (id === undefined || id <= stream.lastId) return NOT_ABOVE_LAST;
  let fields = '';
  for (let index = first; index < args.length; index += 1) fields += withLength(args[index] as string);
  if (fields.length > STRING_BYTES_MAX) return TOO_LARGE;
  keyspace.chargeWork(args.length / 16);
  stream.add(id, fields);
  const trimmed = trim(keyspace, stream, options);
  stream.save();
  stream.notify('xadd');
  if (trimmed > 0) stream.notify('xtrim');
  return idText(id);
}

/** The log's time, or the next number when the clock stands still or was set back. */
function nextId(lastId: StreamId, nowMs: number): StreamId | undefined {
  const id = firstIdOf(nowMs);
  return id > lastId ? id : idAfter(lastId);
}

function chosenId(lastId: StreamId, { id, hasNumber }: ParsedId): StreamId | undefined {
  if (hasNumber || !isSameTime(id, lastId)) return id;
  const next = idAfter(lastId);
  return next !== undefined && isSameTime(next, id) ? next : undefined;
}

function remove(keyspace: Keyspace, args: readonly string[]): Reply {
  const stream = streamOf(keyspace, args);
  if (!stream.exists) return 0;
  const ids = args.slice(1).map((text) => parseId(text));
  if (ids.includes(undefined)) return NOT_AN_ID;
  keyspace.chargeWork(args.length / 4);
  const removed = ids.filter((id) => stream.delete(id as StreamId)).length;
  if (removed > 0) stream.save();
  return removed;
}

function shorten(keyspace: Keyspace, args: readonly string[]): Reply {
  const options = parseTrim(args, false);
  if (options instanceof ErrorReply) return options;
  const refusal = refuseTrim(options, false);
  if (refusal !== undefined) return refusal;
  const stream = streamOf(keyspace, args);
  const removed = trim(keyspace, stream, options);
  if (removed > 0) stream.save();
  return removed;
}

interface Setting {
  readonly id: StreamId;
  readonly added: Integer | undefined;
  readonly highestDeletedId: StreamId | undefined;
}

function setLastId(keyspace: Keyspace, args: readonly string[]): Reply {
  const setting = parseSetting(args);
  if (setting instanceof ErrorReply) return setting;
  const { id, added, highestDeletedId } = setting;
  const stream = streamOf(keyspace, args);
  if (!stream.exists) return NO_SUCH_KEY;
  if (id < stream.highestDeletedId) return BELOW_DELETED;
  const last = stream.at(stream.length - 1);
  if (last !== undefined && id < last.id) return BELOW_LAST;
  if (added !== undefined && added < stream.length) return ADDED_BELOW_LENGTH;
  stream.lastId = id;
  if (added !== undefined) stream.added = added;
  if (highestDeletedId !== undefined && highestDeletedId !== FIRST_ID)
    stream.highestDeletedId = highestDeletedId;
  stream.save();
  return OK;
}

function parseSetting(args: readonly string[]): Setting | ErrorReply {
  const id = parseId(args[1] as string);
  if (id === undefined) return NOT_AN_ID;
  let added: Integer | undefined;
  let highestDeletedId: StreamId | undefined;
  for (let index = 2; index < args.length; index += 2) {
    const name = (args[index] as string).toUpperCase();
    const text = args[index + 1];
    if (name === 'ENTRIESADDED' && text !== undefined) {
      const parsed = parseInteger(text);
      if (parsed === undefined) return NOT_AN_INTEGER;
      if (parsed < 0) return NEGATIVE_ADDED;
      added = parsed;
    } else if (name === 'MAXDELETEDID' && text !== undefined) {
      highestDeletedId = parseId(text);
      if (highestDeletedId === undefined) return NOT_AN_ID;
      if (id < highestDeletedId) return BELOW_GIVEN_DELETED;
    } else return SYNTAX_ERROR;
  }
  return { id, added, highestDeletedId };
}
