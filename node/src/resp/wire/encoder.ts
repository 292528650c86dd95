/**
 * Encodes replies as RESP2 or RESP3 text, one character per byte. Text is joined by concatenation: V8 keeps
 * it as a tree, and copies it once, when the socket takes it.
 *
 * The output is well-formed for every `Reply`. The encoder cannot rely on commands to ensure this: under a
 * closed cluster version they must return what they always did, and sessions store such replies.
 */
import { coordinateText, doubleText } from '../../redis/double.ts';
import { clampedInteger, type Integer } from '../../redis/integer.ts';
import {
  Double,
  ErrorReply,
  KeyedReply,
  MapReply,
  NullArray,
  OK,
  PairsReply,
  Resp3Scalar,
  SetReply,
  Status,
} from '../../redis/reply.ts';
import type { Reply } from '../../redis/reply.ts';
import { Failure } from '../../replica/replica-api.ts';
import { Confirmations, NoReply, Pushes, Verbatim } from './client-reply.ts';
import type { ClientReply, Protocol } from './client-reply.ts';
import { REPLY_BYTES_MAX } from '../limits.ts';

/** Unlike the store's refusal of a large reply, this error is sent after a write has taken effect. */
export const REPLY_NOT_SENT = new ErrorReply(
  `ERR the reply is too large: the limit is ${REPLY_BYTES_MAX} bytes; this request was executed, read its result in parts`,
);

const LINE_ENDS = /[\r\n]/g;
const BIG_NUMBER = /^\([+-]?\d+$/;

/** The beginning of an array, before its elements. */
export function encodeArrayHeader(length: number): string {
  return `*${length}\r\n`;
}

export function encodeElement(element: Reply, protocol: Protocol): string {
  return appendReply('', element, protocol);
}

/** Encodes a push. RESP3 has a type for pushes, and RESP2 sends an array. */
export function encodePush(elements: readonly Reply[], protocol: Protocol): string {
  return appendElements('', protocol === 3 ? '>' : '*', elements, protocol);
}

/** Returns the text to send, or an error that names the limit if the reply exceeds `REPLY_BYTES_MAX`. */
export function encodeReply(reply: ClientReply, protocol: Protocol): string {
  if (typeof reply === 'string') return encodeBulk(reply);
  if (reply instanceof Status) return encodeStatus(reply);
  if (reply instanceof Failure) return encodeFailure(reply);
  if (reply instanceof Pushes) return reply.encoded;
  if (reply instanceof Confirmations) return reply.pushes.map((push) => encodePush(push, protocol)).join('');
  if (reply instanceof NoReply) return '';
  if (reply instanceof Verbatim) return encodeVerbatim(reply.text, protocol);
  const text = appendReply('', reply, protocol);
  if (text.length <= REPLY_BYTES_MAX) return text;
  return encodeError(REPLY_NOT_SENT.message);
}

function appendReply(text: string, reply: Reply, protocol: Protocol): string {
  if (typeof reply === 'string') return text + encodeBulk(reply);
  if (typeof reply === 'number' || typeof reply === 'bigint') return text + encodeInteger(reply);
  if (reply === null) return text + (protocol === 3 ? '_\r\n' : '$-1\r\n');
  if (reply instanceof Status) return text + encodeStatus(reply);
  if (reply instanceof ErrorReply) return text + encodeError(reply.message);
  if (reply instanceof Double) return text + encodeDouble(reply, protocol);
  if (reply instanceof MapReply) return appendMap(text, reply, protocol);
  if (reply instanceof SetReply)
    return appendElements(text, protocol === 3 ? '~' : '*', reply.elements, protocol);
  if (reply instanceof PairsReply)
    return protocol === 3
      ? appendElements(text, '*', reply.entries, protocol)
      : appendMap(text, reply, protocol);
  if (reply instanceof KeyedReply)
    return protocol === 3
      ? appendMap(text, reply, protocol)
      : appendElements(text, '*', reply.entries, protocol);
  if (reply instanceof NullArray) return text + (protocol === 3 ? '_\r\n' : '*-1\r\n');
  if (reply instanceof Resp3Scalar) return text + encodeScalar(reply, protocol);
  return appendElements(text, '*', reply, protocol);
}

function appendElements(
  text: string,
  sign: '*' | '~' | '>',
  elements: readonly Reply[],
  protocol: Protocol,
): string {
  let joined = `${text}${sign}${elements.length}\r\n`;
  for (const element of elements) {
    joined = appendReply(joined, element, protocol);
    if (joined.length > REPLY_BYTES_MAX) return joined;
  }
  return joined;
}

function appendMap(text: string, map: MapReply | KeyedReply | PairsReply, protocol: Protocol): string {
  const { entries } = map;
  let joined = `${text}${protocol === 3 ? `%${entries.length}` : `*${entries.length * 2}`}\r\n`;
  for (const [field, value] of entries) {
    joined = appendReply(appendReply(joined, field, protocol), value, protocol);
    if (joined.length > REPLY_BYTES_MAX) return joined;
  }
  return joined;
}

function encodeInteger(value: Integer): string {
  return `:${Number.isSafeInteger(value) ? value : clampedInteger(value)}\r\n`;
}

function encodeStatus(status: Status): string {
  return status === OK ? '+OK\r\n' : `+${status.text.replace(LINE_ENDS, ' ')}\r\n`;
}

function encodeBulk(value: string): string {
  return `$${value.length}\r\n${value}\r\n`;
}

/** RESP3 has the format before the text: `txt` for all replies of Redis. */
function encodeVerbatim(text: string, protocol: Protocol): string {
  return protocol === 3 ? `=${text.length + 4}\r\ntxt:${text}\r\n` : encodeBulk(text);
}

function encodeScalar({ signed, inResp2 }: Resp3Scalar, protocol: Protocol): string {
  // A script can return any text as a big number.
  const isMalformed = signed.startsWith('(') && !BIG_NUMBER.test(signed);
  if (protocol === 2 || isMalformed) return encodeElement(inResp2, protocol);
  return signed.startsWith('=') ? `=${signed.length - 1}\r\n${signed.slice(1)}\r\n` : `${signed}\r\n`;
}

function encodeDouble({ value, isCoordinate }: Double, protocol: Protocol): string {
  const text = isCoordinate ? coordinateText(value) : doubleText(value);
  return protocol === 3 ? `,${text}\r\n` : encodeBulk(text);
}

/** An error must be a single line, even if it quotes client input that contains line breaks. */
function encodeError(message: string): string {
  return `-${message.replace(LINE_ENDS, ' ')}\r\n`;
}

/**
 * The first word tells the client what happened. Some clients automatically retry after Redis's
 * `CLUSTERDOWN`, which is safe because this request was not executed. The guarantee covers only this attempt:
 * an earlier one, which the client abandoned or lost with its connection, may have been executed.
 */
function encodeFailure({ kind, reason }: Failure): string {
  return encodeError(
    kind === 'notDone'
      ? `CLUSTERDOWN ${reason} (this request was not executed, an earlier attempt may have been)`
      : `UNKNOWNOUTCOME ${reason} (this request may have been executed, or may still be)`,
  );
}
