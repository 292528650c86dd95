/**
 * The id of a stream entry is a time in milliseconds and a sequence number, 64 bits each, written as
 * `1526919030474-55`. Internally it is their 16 big-endian bytes, so that ids sort as strings.
 */
import type { Integer } from '../../../../lib/redis/integer.ts';

/** 16 bytes. */
export type StreamId = string;

/** The size of each of the two integers. */
const HALF_BYTES = 8;
const BYTE_MAX = 0xff;
const HALF_MAX = 2n ** 64n - 1n;
/** Any number with this many digits is a safe integer. */
const DIGITS_SAFE = 15;
/** Redis rejects longer ids. */
const TEXT_LENGTH_MAX = 127;

export const FIRST_ID: StreamId = '\0'.repeat(2 * HALF_BYTES);
const FIRST_HALF = FIRST_ID.slice(HALF_BYTES);
export const LAST_ID: StreamId = '\u00ff'.repeat(2 * HALF_BYTES);

export interface ParsedId {
  /** If the text has no sequence number, the id takes that of `missing`. */
  readonly id: StreamId;
  /** False for an ID such as `1526919030474-*`, whose sequence number is still to be generated. */
  readonly hasNumber: boolean;
}

/** Joining two halves would leave a string that V8 has to copy before it can be read. */
function idOf(ms: number, number: number): StreamId {
  const msHigh = ms / 2 ** 32;
  const numberHigh = number / 2 ** 32;
  return String.fromCharCode(
    msHigh >>> 24,
    (msHigh >>> 16) & BYTE_MAX,
    (msHigh >>> 8) & BYTE_MAX,
    msHigh & BYTE_MAX,
    ms >>> 24,
    (ms >>> 16) & BYTE_MAX,
    (ms >>> 8) & BYTE_MAX,
    ms & BYTE_MAX,
    numberHigh >>> 24,
    (numberHigh >>> 16) & BYTE_MAX,
    (numberHigh >>> 8) & BYTE_MAX,
    numberHigh & BYTE_MAX,
    number >>> 24,
    (number >>> 16) & BYTE_MAX,
    (number >>> 8) & BYTE_MAX,
    number & BYTE_MAX,
  );
}

/** Returns the first id of `nowMs` if that is above `lastId`, and otherwise the result of `idAfter`. */
export function generateId(lastId: StreamId, nowMs: number): StreamId | undefined {
  // V8 compares numbers much faster than parts of strings.
  const lastMs = integerAt(lastId, 0);
  if (nowMs > lastMs) return idOf(nowMs, 0);
  const number = integerAt(lastId, HALF_BYTES);
  return typeof lastMs === 'number' && typeof number === 'number'
    ? idOf(lastMs, number + 1)
    : idAfter(lastId);
}

/** Returns undefined if the text is not an id. An omitted sequence number is taken from `missing`. */
export function parseId(text: string, missing: StreamId = FIRST_ID): StreamId | undefined {
  const parsed = parseIdOrTime(text, missing);
  return parsed?.hasNumber === true ? parsed.id : undefined;
}

/** Like `parseId`, but accepts `*` as the sequence number. */
export function parseIdOrTime(text: string, missing: StreamId = FIRST_ID): ParsedId | undefined {
  if (text.length > TEXT_LENGTH_MAX) return undefined;
  const dash = text.indexOf('-');
  const ms = parseHalf(dash === -1 ? text : text.slice(0, dash));
  if (ms === undefined) return undefined;
  if (dash === -1) return { id: ms + missing.slice(HALF_BYTES), hasNumber: true };
  const numberText = text.slice(dash + 1);
  if (numberText === '*') return { id: ms + FIRST_HALF, hasNumber: false };
  const number = parseHalf(numberText);
  return number === undefined ? undefined : { id: ms + number, hasNumber: true };
}

export function idText(id: StreamId): string {
  return `${integerAt(id, 0)}-${integerAt(id, HALF_BYTES)}`;
}

export function isSameTime(left: StreamId, right: StreamId): boolean {
  return left.slice(0, HALF_BYTES) === right.slice(0, HALF_BYTES);
}

/** Returns the next id, or undefined after the highest possible id. */
export function idAfter(id: StreamId): StreamId | undefined {
  return neighbour(id, 1);
}

/** Returns the previous id, or undefined before the lowest possible id. */
export function idBefore(id: StreamId): StreamId | undefined {
  return neighbour(id, -1);
}

/** Increments or decrements the last byte that does not overflow. The bytes after it wrap around. */
function neighbour(id: StreamId, step: 1 | -1): StreamId | undefined {
  const full = step === 1 ? BYTE_MAX : 0;
  let at = id.length - 1;
  while (at >= 0 && id.charCodeAt(at) === full) at -= 1;
  if (at < 0) return undefined;
  const others = step === 1 ? FIRST_ID : LAST_ID;
  return id.slice(0, at) + String.fromCharCode(id.charCodeAt(at) + step) + others.slice(at + 1);
}

function parseHalf(text: string): string | undefined {
  if (!/^\+?\d+$/.test(text)) return undefined;
  if (text.length <= DIGITS_SAFE) return eightBytes(Number(text));
  const integer = BigInt(text.startsWith('+') ? text.slice(1) : text);
  return integer > HALF_MAX ? undefined : eightBytes(integer);
}

/** Encodes a 64-bit integer in big-endian order. */
export function eightBytes(integer: Integer): string {
  return typeof integer === 'number'
    ? halfOf(Math.floor(integer / 2 ** 32), integer >>> 0)
    : halfOf(Number(integer >> 32n), Number(integer & 0xffff_ffffn));
}

function halfOf(high: number, low: number): string {
  return String.fromCharCode(
    high >>> 24,
    (high >>> 16) & BYTE_MAX,
    (high >>> 8) & BYTE_MAX,
    high & BYTE_MAX,
    low >>> 24,
    (low >>> 16) & BYTE_MAX,
    (low >>> 8) & BYTE_MAX,
    low & BYTE_MAX,
  );
}

/** Decodes the result of `eightBytes` at an offset in a text. */
export function integerAt(text: string, at: number): Integer {
  let high = 0;
  let low = 0;
  for (let index = at; index < at + HALF_BYTES; index += 1) {
    high = (high << 8) | (low >>> 24);
    low = (low << 8) | text.charCodeAt(index);
  }
  const integer = (high >>> 0) * 2 ** 32 + (low >>> 0);
  return integer <= Number.MAX_SAFE_INTEGER ? integer : (BigInt(high >>> 0) << 32n) | BigInt(low >>> 0);
}
