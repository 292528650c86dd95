/**
 * Encodes replies as RESP2 or RESP3 text, one character per byte. Text is joined by concatenation: V8 keeps
 * it as a tree, and copies it once, when the socket takes it.
 *
 * The output is well-formed for every `Reply`. The encoder cannot rely on commands to ensure this: under a
 * closed cluster version they must return what they always did, and sessions store such replies.
 */
import { coordinateText, doubleText } from '../../../../lib/redis/double.ts';
import { clampedInteger, type Integer } from '../../../../lib/redis/integer.ts';
import {
  Double,
  ErrorReply,
  KeyedReply,
  MapReply,
  membersOf,
  NullArray,
  OK,
  PackedReply,
  PairsReply,
  ProtocolReply,
  Resp3Scalar,
  SetReply,
  Status,
} from '../../../../lib/redis/reply.ts';
import type { Aggregate, Reply } from '../../../../lib/redis/reply.ts';
import { Failure, failureReply } from '../../../replica/replica-api.ts';
import { Confirmations, NoReply, Pushes, RawReply, Verbatim } from './client-reply.ts';
import type { ClientReply, Protocol } from './client-reply.ts';
import { unpacked } from '../../../kv/replies/reply-packer.ts';

const LINE_ENDS = /[\r\n]/g;
const BIG_NUMBER = /^\([+-]?\d+$/;

/** The headers of short bulk strings, by length. Formatting one costs more than copying such a string. */
const BULK_HEADERS = Array.from<string | undefined>({ length: 1025 });

/** Whether the pairs of a reply follow one another without a header for each. */
export function hasFlatPairs(type: Aggregate, protocol: Protocol): boolean {
  return type instanceof MapReply || type instanceof (protocol === 3 ? KeyedReply : PairsReply);
}

/** Encodes the line before the elements of a reply of this type. A pair counts as one element. */
export function encodeHeader(type: Aggregate, length: number, protocol: Protocol): string {
  if (hasFlatPairs(type, protocol)) return protocol === 3 ? `%${length}\r\n` : `*${2 * length}\r\n`;
  return `${protocol === 3 && type instanceof SetReply ? '~' : '*'}${length}\r\n`;
}

/** Encodes a push. RESP3 has a type for pushes, and RESP2 sends an array. */
export function encodePush(elements: readonly Reply[], protocol: Protocol): string {
  return appendElements(`${protocol === 3 ? '>' : '*'}${elements.length}\r\n`, elements, protocol);
}

/** Encodes a reply as a whole. `reply-pieces.ts` encodes long ones. */
export function encodeReply(reply: ClientReply, protocol: Protocol): string {
  if (typeof reply === 'string') return encodeBulk(reply);
  if (typeof reply !== 'object' || reply === null) return appendReply('', reply, protocol);
  if (reply instanceof Status) return encodeStatus(reply);
  if (reply instanceof Failure) return encodeError(failureReply(reply).message);
  if (reply instanceof Pushes) return reply.encoded;
  if (reply instanceof Confirmations) return reply.pushes.map((push) => encodePush(push, protocol)).join('');
  if (reply instanceof NoReply) return '';
  if (reply instanceof Verbatim) return encodeVerbatim(reply.text, protocol);
  if (reply instanceof RawReply) return [...reply.rawPieces].join('');
  return appendReply('', reply, protocol);
}

function appendReply(text: string, reply: Reply, protocol: Protocol): string {
  if (typeof reply === 'string') return text + encodeBulk(reply);
  if (typeof reply === 'number' || typeof reply === 'bigint') return text + encodeInteger(reply);
  if (reply === null) return text + (protocol === 3 ? '_\r\n' : '$-1\r\n');
  if (reply instanceof Status) return text + encodeStatus(reply);
  if (reply instanceof ErrorReply) return text + encodeError(reply.message);
  if (reply instanceof Double) return text + encodeDouble(reply, protocol);
  if (reply instanceof NullArray) return text + (protocol === 3 ? '_\r\n' : '*-1\r\n');
  if (reply instanceof Resp3Scalar) return text + encodeScalar(reply, protocol);
  if (reply instanceof ProtocolReply) return appendReply(text, reply.in(protocol), protocol);
  if (reply instanceof PackedReply) return appendReply(text, unpacked(reply), protocol);
  const elements = membersOf(reply);
  let joined = text + encodeHeader(reply, elements.length, protocol);
  if (!hasFlatPairs(reply, protocol)) return appendElements(joined, elements, protocol);
  for (const pair of elements) joined = appendElements(joined, pair as readonly Reply[], protocol);
  return joined;
}

function appendElements(text: string, elements: readonly Reply[], protocol: Protocol): string {
  let joined = text;
  for (const element of elements) joined = appendReply(joined, element, protocol);
  return joined;
}

function encodeInteger(value: Integer): string {
  return `:${Number.isSafeInteger(value) ? value : clampedInteger(value)}\r\n`;
}

function encodeStatus(status: Status): string {
  return status === OK ? '+OK\r\n' : `+${status.text.replace(LINE_ENDS, ' ')}\r\n`;
}

function encodeBulk(value: string): string {
  const { length } = value;
  const header =
    length < BULK_HEADERS.length ? (BULK_HEADERS[length] ??= bulkHeader(length)) : bulkHeader(length);
  return header + value + '\r\n';
}

function bulkHeader(length: number): string {
  return `$${length}\r\n`;
}

/** RESP3 prefixes the text with its format, which is `txt` in all of Redis's replies. */
function encodeVerbatim(text: string, protocol: Protocol): string {
  return protocol === 3 ? `=${text.length + 4}\r\ntxt:${text}\r\n` : encodeBulk(text);
}

function encodeScalar({ signed, inResp2 }: Resp3Scalar, protocol: Protocol): string {
  // A script can return any text as a big number.
  const isMalformed = signed.startsWith('(') && !BIG_NUMBER.test(signed);
  if (protocol === 2 || isMalformed) return appendReply('', inResp2, protocol);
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
