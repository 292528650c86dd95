/** Reading streams: `XRANGE`, `XREVRANGE`, `XREAD`. */
import { Stream, type StreamEntry } from '../../collections/stream/stream.ts';
import {
  FIRST_ID,
  idAfter,
  idBefore,
  idText,
  LAST_ID,
  parseId,
  type StreamId,
} from '../../collections/stream/stream-id.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../error-replies.ts';
import { parseInteger } from '../../../redis/integer.ts';
import { REPLY_BYTES_MAX, STREAM_ENTRIES_READ_MAX } from '../../limits.ts';
import { RefusedCommand } from '../../refused-command.ts';
import { ErrorReply, KeyedReply, limitError, NULL_ARRAY } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import { refuseOverBudget } from '../../work/reply-size.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import type { WatchPlan } from '../../declaration/command.ts';
import { NOT_AN_ID } from './trim.ts';
import { answerRange, COST, type LongWork } from '../../work/long-work.ts';

/** An entry is an id to be printed, and several texts. */
const ENTRY_COST = 8 * COST.read;

const NO_START = new ErrorReply('ERR invalid start ID for the interval');
const NO_END = new ErrorReply('ERR invalid end ID for the interval');
export const TOO_MANY_ENTRIES = new RefusedCommand(
  limitError(`ERR too many entries: at most ${STREAM_ENTRIES_READ_MAX} are read at a time, use COUNT`),
);
export const TOO_MANY_BYTES = new RefusedCommand(
  limitError(`ERR the entries are too long: at most ${REPLY_BYTES_MAX} bytes are read at a time, use COUNT`),
);
const ID_OF_GROUPS = new ErrorReply(
  'ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.',
);
const NOT_A_TIMEOUT = new ErrorReply('ERR timeout is not an integer or out of range');
const NEGATIVE_TIMEOUT = new ErrorReply('ERR timeout is negative');

export function range(keyspace: Keyspace, args: readonly string[], direction: 1 | -1): Reply | LongWork {
  const [start, end] = direction === 1 ? [args[1], args[2]] : [args[2], args[1]];
  const first = parseBound(start as string, FIRST_ID);
  if (first instanceof ErrorReply) return first;
  const last = parseBound(end as string, LAST_ID);
  if (last instanceof ErrorReply) return last;
  let count: number | undefined;
  for (let index = 3; index < args.length; index += 2) {
    if ((args[index] as string).toUpperCase() !== 'COUNT' || index + 1 === args.length) return SYNTAX_ERROR;
    const parsed = parseInteger(args[index + 1] as string);
    if (parsed === undefined) return NOT_AN_INTEGER;
    count = Math.max(0, Number(parsed));
  }
  const stream = new Stream(keyspace, args[0] as string);
  if (!stream.exists) return [];
  if (count === 0) return NULL_ARRAY;
  const from = stream.countBefore(first);
  const to = stream.countThrough(last);
  const found = Math.min(Math.max(0, to - from), count ?? Number.POSITIVE_INFINITY);
  const lowest = direction === 1 ? from : to - found;
  const readPart = (begin: number, stop: number): Reply[] =>
    stream
      .from(direction === 1 ? from + begin : to - 1 - begin, direction)
      .take(stop - begin)
      .map(entryReply)
      .toArray();
  return answerRange(keyspace, found, stream.bytesBetween(lowest, lowest + found), readPart, ENTRY_COST);
}

/** An end of a range. `(` excludes the id itself. */
export function parseBound(text: string, edge: StreamId): StreamId | ErrorReply {
  if (text === '-') return FIRST_ID;
  if (text === '+') return LAST_ID;
  const isExclusive = text.length > 1 && text.startsWith('(');
  const id = parseId(isExclusive ? text.slice(1) : text, edge);
  if (id === undefined) return NOT_AN_ID;
  if (!isExclusive) return id;
  return edge === FIRST_ID ? (idAfter(id) ?? NO_START) : (idBefore(id) ?? NO_END);
}

/** `count` entries from a position on, or down from it. Ends the command with an error when they are too many or too long. */
export function entriesOf(
  keyspace: Keyspace,
  stream: Stream,
  position: number,
  count: number,
  direction: 1 | -1,
): Reply[] {
  if (count > STREAM_ENTRIES_READ_MAX) throw TOO_MANY_ENTRIES;
  keyspace.chargeWork(count / 4);
  const entries: Reply[] = [];
  if (count === 0) return entries;
  const from = direction === 1 ? position : position - count + 1;
  if (stream.bytesBetween(from, from + count) > REPLY_BYTES_MAX) throw TOO_MANY_BYTES;
  for (const entry of stream.from(position, direction)) {
    entries.push(entryReply(entry));
    if (entries.length === count) break;
  }
  return entries;
}

export function entryReply({ id, fields }: StreamEntry): Reply {
  return [idText(id), fields];
}

export interface ReadRequest {
  /** Of `GROUP`: the names of group and consumer. */
  readonly member: readonly [string, string] | undefined;
  /** False with `NOACK`. */
  readonly isAcknowledged: boolean;
  /** Of `BLOCK`; undefined without it. */
  readonly blockMs: number | undefined;
  /** Of each stream; 0 for all entries. */
  readonly count: number;
  readonly keys: readonly string[];
  /** Where to read on, as the client says it: `$` is the end of the stream. */
  readonly idTexts: readonly string[];
}

/**
 * What came behind an id, in each stream that has something. With `BLOCK` it answers at once, too, as in a transaction: a replica whose client
 * waits executes it again when a stream has grown.
 */
export function read(keyspace: Keyspace, args: readonly string[]): Reply {
  const request = parseRead(args, 'xread');
  if (request instanceof ErrorReply) return request;
  const { keys, idTexts, count } = request;
  const streams: { readonly key: string; readonly stream: Stream; readonly id: StreamId }[] = [];
  for (const [index, key] of keys.entries()) {
    const stream = new Stream(keyspace, key);
    const text = idTexts[index] as string;
    if (text === '>') return ID_OF_GROUPS;
    const id = text === '$' ? stream.lastId : parseId(text);
    if (id === undefined) return NOT_AN_ID;
    streams.push({ key, stream, id });
  }
  keyspace.chargeWork(keys.length);
  const found: { key: string; stream: Stream; position: number; length: number }[] = [];
  let bytes = 0;
  let left = STREAM_ENTRIES_READ_MAX;
  for (const { key, stream, id } of streams) {
    const position = stream.countThrough(id);
    const length = Math.min(stream.length - position, count === 0 ? Number.POSITIVE_INFINITY : count);
    if (length === 0) continue;
    left -= length;
    if (left < 0) throw TOO_MANY_ENTRIES;
    bytes += stream.bytesBetween(position, position + length);
    if (bytes > REPLY_BYTES_MAX) throw TOO_MANY_BYTES;
    const refusal = refuseOverBudget(keyspace, bytes);
    if (refusal !== undefined) return refusal;
    found.push({ key, stream, position, length });
  }
  if (found.length === 0) return NULL_ARRAY;
  return new KeyedReply(
    found.map(({ key, stream, position, length }) => [key, entriesOf(keyspace, stream, position, length, 1)]),
  );
}

/** With `BLOCK`, what the read waits for when nothing has come yet. */
export function watching(args: readonly string[]): WatchPlan | undefined {
  const request = parseRead(args, 'xread');
  if (request instanceof ErrorReply || request.blockMs === undefined) return undefined;
  const { keys, idTexts, blockMs: timeoutMs } = request;
  return {
    keys,
    timeoutMs,
    argsFrom: (keyspace) => {
      const ids = idTexts.map((text, index) =>
        text === '$' ? idText(new Stream(keyspace, keys[index] as string).lastId) : text,
      );
      return [...args.slice(0, -ids.length), ...ids];
    },
  };
}

export function parseRead(
  args: readonly string[],
  command: 'xread' | 'xreadgroup',
): ReadRequest | ErrorReply {
  let count = 0;
  let blockMs: number | undefined;
  let member: ReadRequest['member'];
  let isAcknowledged = true;
  for (let index = 0; index < args.length; index += 1) {
    const name = (args[index] as string).toUpperCase();
    const value = args[index + 1];
    if (name === 'STREAMS' && value !== undefined) {
      const named = args.slice(index + 1);
      if (named.length % 2 !== 0) return unbalanced(command);
      const [keys, idTexts] = [named.slice(0, named.length / 2), named.slice(named.length / 2)];
      return { member, isAcknowledged, blockMs, count, keys, idTexts };
    }
    if (name === 'NOACK' || (name === 'GROUP' && index + 2 < args.length)) {
      if (command === 'xread') return onlyForGroups(name);
      if (name === 'NOACK') isAcknowledged = false;
      else {
        member = [value as string, args[index + 2] as string];
        index += 2;
      }
      continue;
    }
    const number = parseNumberOption(name, value);
    if (number instanceof ErrorReply) return number;
    if (name === 'COUNT') count = number;
    else blockMs = number;
    index += 1;
  }
  return SYNTAX_ERROR;
}

function parseNumberOption(name: string, value: string | undefined): number | ErrorReply {
  if ((name !== 'COUNT' && name !== 'BLOCK') || value === undefined) return SYNTAX_ERROR;
  const number = parseInteger(value);
  if (name === 'COUNT') return number === undefined ? NOT_AN_INTEGER : Math.max(0, Number(number));
  if (number === undefined) return NOT_A_TIMEOUT;
  return number < 0 ? NEGATIVE_TIMEOUT : Number(number);
}

function unbalanced(command: string): ErrorReply {
  const newest = command === 'xread' ? '$' : '>';
  return new ErrorReply(
    `ERR Unbalanced '${command}' list of streams: for each stream key an ID or '${newest}' must be specified.`,
  );
}

function onlyForGroups(option: string): ErrorReply {
  return new ErrorReply(
    `ERR The ${option} option is only supported by XREADGROUP. You called XREAD instead.`,
  );
}

/** A script cannot block. `name` is in lower case. */
export function refuseBlockInScript(name: string, args: readonly string[]): ErrorReply | undefined {
  for (let index = 0; index < args.length; index += 1) {
    const option = args[index]?.toUpperCase();
    if (option === 'STREAMS') break;
    if (option === 'GROUP') index += 2;
    if (option === 'BLOCK')
      return new ErrorReply(`ERR ${name} command is not allowed with BLOCK option from scripts`);
  }
  return undefined;
}
