/** Parses the entry IDs that stream commands take as arguments. */
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import {
  FIRST_ID,
  idAfter,
  idBefore,
  LAST_ID,
  parseId,
  type StreamId,
} from '../../collections/stream/stream-id.ts';
import { refuse } from '../../declaration/argument-reader.ts';

export const NOT_AN_ID = new ErrorReply('ERR Invalid stream ID specified as stream command argument');
const INVALID_START = new ErrorReply('ERR invalid start ID for the interval');
const INVALID_END = new ErrorReply('ERR invalid end ID for the interval');

/** `missing` supplies the sequence number if the text has none. */
export function idArgument(text: string, missing: StreamId = FIRST_ID): StreamId {
  return parseId(text, missing) ?? refuse(NOT_AN_ID);
}

/** Parses the start of a range, and returns the lowest ID in it. A leading `(` excludes the given ID. */
export function startArgument(text: string): StreamId {
  if (!text.startsWith('(')) return inclusiveBound(text, FIRST_ID);
  return idAfter(idArgument(text.slice(1), FIRST_ID)) ?? refuse(INVALID_START);
}

/** Parses the end of a range, and returns the highest ID in it. A leading `(` excludes the given ID. */
export function endArgument(text: string): StreamId {
  if (!text.startsWith('(')) return inclusiveBound(text, LAST_ID);
  return idBefore(idArgument(text.slice(1), LAST_ID)) ?? refuse(INVALID_END);
}

/** Like `idArgument`, but also accepts `-` and `+` for the lowest and the highest ID. */
export function inclusiveBound(text: string, missing: StreamId): StreamId {
  if (text === '-') return FIRST_ID;
  return text === '+' ? LAST_ID : idArgument(text, missing);
}
