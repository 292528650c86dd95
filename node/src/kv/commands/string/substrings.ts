/** Parts of values: `APPEND`, `GETRANGE`, `SETRANGE`, `GETBIT`, `SETBIT`. */
import type { Command } from '../../declaration/command.ts';
import { parseInteger } from '../../../redis/integer.ts';
import { COPIED_BYTES, STRING_BYTES_MAX, COPY_WORK_MAX } from '../../limits.ts';
import { NOT_AN_INTEGER, STRING_TOO_LONG, VALUE_RULE } from '../../error-replies.ts';
import { ErrorReply, limitError } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';

/** `APPEND` leaves the copying of a long value to the next reader, so only some calls cause a copy. */
const APPEND_WORK = COPY_WORK_MAX / 32;

export const SUBSTRING_COMMANDS: readonly Command[] = [
  command({
    syntax: 'APPEND key value',
    summary: 'Add to the end of a value',
    group: 'string',
    code: 12,
    since: 1,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW insert')],
    expectedWork: APPEND_WORK,
    run: append,
  }),
  command({
    syntax: 'STRLEN key',
    summary: 'Return the length of a value',
    group: 'string',
    code: 13,
    since: 1,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO')],
    run: stringLength,
  }),
  command({
    syntax: 'GETRANGE key start end',
    summary: 'Return a part of a value',
    group: 'string',
    code: 14,
    since: 1,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: getRange,
  }),
  command({
    syntax: 'SUBSTR key start end',
    summary: 'Return a part of a value',
    group: 'string',
    code: 15,
    since: 1,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: getRange,
  }),
  command({
    syntax: 'SETRANGE key offset value',
    summary: 'Overwrite a part of a value',
    group: 'string',
    code: 16,
    since: 1,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RW update')],
    expectedWork: COPY_WORK_MAX,
    run: setRange,
  }),
  command({
    syntax: 'GETBIT key offset',
    summary: 'Return a bit',
    group: 'bitmap',
    code: 17,
    since: 3,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: getBit,
  }),
  command({
    syntax: 'SETBIT key offset bit',
    summary: 'Set a bit',
    group: 'bitmap',
    code: 18,
    since: 3,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RW access update')],
    expectedWork: COPY_WORK_MAX,
    run: setBit,
  }),
];

const OFFSET_OUT_OF_RANGE = new ErrorReply('ERR offset is out of range');
const NOT_A_BIT = new ErrorReply('ERR bit is not an integer or out of range');
export const NOT_A_BIT_OFFSET = new ErrorReply('ERR bit offset is not an integer or out of range');

/** The same text for an offset that Redis accepts. */
export const BIT_OFFSET_TOO_HIGH = limitError(NOT_A_BIT_OFFSET.message, VALUE_RULE);
/** For a length that Redis refuses, too. */
const LONGER_THAN_IN_REDIS = new ErrorReply(STRING_TOO_LONG.message);

/** Redis's: the last bit of 512 MiB. Our values are shorter, and behind their end all bits are 0. */
export const BIT_OFFSET_MAX = 2 ** 32 - 1;

/**
 * What an append costs beside itself, as replicas have agreed on it: once in so many bytes a copy of the whole, and for a long value once
 * in this share of its length.
 */
const PIECES_BYTES_MIN = 4096;
const PIECES_SHARE = 1 / 32;

function append(keyspace: Keyspace, args: readonly string[]): Reply {
  const [key, tail] = args as [string, string];
  const record = keyspace.findOf('string', key);
  if (record === undefined) {
    if (tail.length > STRING_BYTES_MAX) return STRING_TOO_LONG;
    keyspace.put(key, tail, 0);
    return tail.length;
  }
  const lengthBefore = record.valueBytes;
  const length = lengthBefore + tail.length;
  if (length > STRING_BYTES_MAX) return STRING_TOO_LONG;
  const stepBytes = piecesBytes(length);
  const isDue = Math.floor(length / stepBytes) !== Math.floor(lengthBefore / stepBytes);
  if (isDue) keyspace.chargeWork(length / COPIED_BYTES);
  keyspace.append(record, tail);
  return length;
}

/** A power of two, so that the steps of a value that grows hardly move. */
function piecesBytes(length: number): number {
  return Math.max(PIECES_BYTES_MIN, 2 ** (31 - Math.clz32(length * PIECES_SHARE)));
}

function stringLength(keyspace: Keyspace, args: readonly string[]): Reply {
  return keyspace.findOf('string', args[0] as string)?.valueBytes ?? 0;
}

function getRange(keyspace: Keyspace, args: readonly string[]): Reply {
  const first = parseInteger(args[1] as string);
  const last = parseInteger(args[2] as string);
  if (first === undefined || last === undefined) return NOT_AN_INTEGER;
  const record = keyspace.findOf('string', args[0] as string);
  if (record === undefined) return '';
  if (first < 0 && last < 0 && first > last) return '';
  const length = record.valueBytes;
  const start = fromStart(Number(first), length);
  const end = Math.min(fromStart(Number(last), length), length - 1);
  return start > end ? '' : record.part(start, end + 1);
}

/** A negative position counts from the end; what falls before the beginning is the beginning. */
export function fromStart(position: number, length: number): number {
  return Math.max(0, position < 0 ? length + position : position);
}

/** Bit 0 is the highest of the first byte. */
function getBit(keyspace: Keyspace, args: readonly string[]): Reply {
  const offset = parseInteger(args[1] as string);
  if (offset === undefined || offset < 0 || offset > BIT_OFFSET_MAX) return NOT_A_BIT_OFFSET;
  const record = keyspace.findOf('string', args[0] as string);
  const position = Math.floor(Number(offset) / 8);
  if (record === undefined || position >= record.valueBytes) return 0;
  const byte = record.part(position, position + 1).charCodeAt(0);
  return (byte >> (7 - (Number(offset) % 8))) & 1;
}

function setRange(keyspace: Keyspace, args: readonly string[]): Reply {
  const [key, offsetText, part] = args as [string, string, string];
  const offset = parseInteger(offsetText);
  if (offset === undefined) return NOT_AN_INTEGER;
  if (offset < 0) return OFFSET_OUT_OF_RANGE;
  const record = keyspace.findOf('string', key);
  const value = record?.value ?? '';
  if (part.length === 0) return value.length;
  const start = Number(offset);
  if (8 * (start + part.length) > BIT_OFFSET_MAX + 1) return LONGER_THAN_IN_REDIS;
  if (start + part.length > STRING_BYTES_MAX) return STRING_TOO_LONG;
  const head = value.length >= start ? value.slice(0, start) : value.padEnd(start, '\0');
  const whole = head + part + value.slice(start + part.length);
  keyspace.chargeWork(whole.length / COPIED_BYTES);
  if (record === undefined) keyspace.put(key, whole, 0);
  else keyspace.setValue(record, whole);
  return whole.length;
}

/** Bit 0 is the highest one of the first byte. The reply is the bit before. */
function setBit(keyspace: Keyspace, args: readonly string[]): Reply {
  const [key, offsetText, bit] = args as [string, string, string];
  const offset = parseInteger(offsetText);
  if (offset === undefined || offset < 0 || offset > BIT_OFFSET_MAX) return NOT_A_BIT_OFFSET;
  if (offset >= 8 * STRING_BYTES_MAX) return BIT_OFFSET_TOO_HIGH;
  if (bit !== '0' && bit !== '1') return NOT_A_BIT;
  const position = Math.floor(Number(offset) / 8);
  const mask = 0x80 >> (Number(offset) % 8);
  const record = keyspace.findOf('string', key);
  const value = record?.value ?? '';
  const isInside = position < value.length;
  const byteBefore = isInside ? value.charCodeAt(position) : 0;
  const bitBefore = (byteBefore & mask) === 0 ? 0 : 1;
  keyspace.chargeWork(Math.max(value.length, position + 1) / COPIED_BYTES);
  // As in Redis, a watched key has not changed then.
  if (isInside && Number(bit) === bitBefore) return bitBefore;
  const byte = bit === '1' ? byteBefore | mask : byteBefore & ~mask;
  const whole =
    value.slice(0, position).padEnd(position, '\0') + String.fromCharCode(byte) + value.slice(position + 1);
  if (record === undefined) keyspace.put(key, whole, 0);
  else keyspace.setValue(record, whole);
  return bitBefore;
}
