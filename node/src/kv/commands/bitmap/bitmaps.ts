/** Commands that read, set, count and find the bits of a string. */
import type { Integer } from '../../../../lib/redis/integer.ts';
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import { integerArgument, keywordArgument } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { SYNTAX_ERROR } from '../../error-replies.ts';
import type { KeyRecord } from '../../heap/key-record.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { offsetFromStart } from '../support/string-values.ts';
import { bitOffsetArgument, requireWritable } from './bit-offsets.ts';

export const BITMAP_COMMANDS: readonly Command[] = [
  command({
    syntax: 'GETBIT key offset',
    summary: 'Return the bit at an offset',
    group: 'bitmap',
    code: 17,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run(keyspace, [key, offsetText]) {
      const offset = bitOffsetArgument(offsetText);
      const record = keyspace.findOf('string', key);
      const position = Math.floor(offset / 8);
      if (record === undefined || position >= record.valueBytes) return 0;
      const byte = keyspace.strings.read(record, position, position + 1).charCodeAt(0);
      return (byte >> (7 - (offset % 8))) & 1;
    },
  }),
  command({
    syntax: 'SETBIT key offset bit',
    summary: 'Set or clear the bit at an offset',
    group: 'bitmap',
    code: 18,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RW access update')],
    run: setBit,
  }),
  command({
    syntax: 'BITCOUNT key [start end [BYTE|BIT]]',
    summary: 'Count the set bits',
    group: 'bitmap',
    code: 432,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: countBits,
  }),
  command({
    syntax: 'BITPOS key bit [start [end [BYTE|BIT]]]',
    summary: 'Find the first set or clear bit',
    group: 'bitmap',
    code: 433,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: findBit,
  }),
];

const INVALID_BIT_TO_SET = new ErrorReply('ERR bit is not an integer or out of range');
const INVALID_BIT_TO_FIND = new ErrorReply('ERR The bit argument must be 1 or 0.');

/** A long value is read in parts of this size. */
const PART_BYTES = 64 * 1024;

/** Both ends are inclusive. In an empty range, `last` is less than `first`. */
interface BitRange {
  readonly first: number;
  readonly last: number;
}

/** Returns the previous bit. */
function setBit(keyspace: Keyspace, [key, offsetText, bit]: Arguments<3>): Reply {
  const offset = bitOffsetArgument(offsetText);
  requireWritable(keyspace, offset, 1);
  if (bit !== '0' && bit !== '1') return INVALID_BIT_TO_SET;
  const position = Math.floor(offset / 8);
  const mask = 0x80 >> (offset % 8);
  const record = keyspace.findOf('string', key);
  const isInside = record !== undefined && position < record.valueBytes;
  const length = isInside ? record.valueBytes : position + 1;
  const previousByte = isInside ? keyspace.strings.read(record, position, position + 1).charCodeAt(0) : 0;
  const previousBit = (previousByte & mask) === 0 ? 0 : 1;
  keyspace.chargeWork(keyspace.rules.extraStringWork(length));
  // As in Redis, setting a bit to its current value does not count as a change for WATCH.
  if (isInside && Number(bit) === previousBit) return previousBit;
  const byte = String.fromCharCode(bit === '1' ? previousByte | mask : previousByte & ~mask);
  keyspace.strings.patch(key, record, [{ offset: position, text: byte }], length);
  return previousBit;
}

/** Redis checks the range only if the key exists. */
function countBits(keyspace: Keyspace, args: Arguments<1>): Reply {
  const [key, startText, endText, unit] = args;
  const record = keyspace.findOf('string', key);
  if (record === undefined) return 0;
  if (startText === undefined)
    return countSetBits(keyspace, record, { first: 0, last: record.valueBytes * 8 - 1 });
  if (endText === undefined || args.length > 4) return SYNTAX_ERROR;
  const start = integerArgument(startText);
  const end = integerArgument(endText);
  if (start < 0 && end < 0 && start > end) return 0;
  return countSetBits(keyspace, record, rangeOf(start, end, bitsPerUnit(unit), record.valueBytes));
}

/** Redis checks the range only if the key exists, and it checks the unit before the end. */
function findBit(keyspace: Keyspace, args: Arguments<2>): Reply {
  const [key, bitText, startText, endText, unit] = args;
  const bit = integerArgument(bitText);
  if (bit !== 0 && bit !== 1) return INVALID_BIT_TO_FIND;
  const record = keyspace.findOf('string', key);
  if (record === undefined) return bit === 1 ? -1 : 0;
  if (args.length > 5) return SYNTAX_ERROR;
  const start = startText === undefined ? 0 : integerArgument(startText);
  const unitBits = bitsPerUnit(unit);
  const end = endText === undefined ? -1 : integerArgument(endText);
  const range = rangeOf(start, end, unitBits, record.valueBytes);
  if (range.first > range.last) return -1;
  const found = firstOffsetOf(keyspace, record, range, bit);
  if (found !== undefined) return found;
  // The bits beyond the value are 0. They count only if the request has no end.
  return bit === 0 && endText === undefined ? record.valueBytes * 8 : -1;
}

function bitsPerUnit(unit = 'BYTE'): number {
  return keywordArgument(unit, ['BYTE', 'BIT']) === 'BYTE' ? 8 : 1;
}

/** Negative offsets count from the end. */
function rangeOf(start: Integer, end: Integer, unitBits: number, valueBytes: number): BitRange {
  const length = (valueBytes * 8) / unitBits;
  const first = Math.min(offsetFromStart(start, length), length);
  const last = Math.min(offsetFromStart(end, length), length - 1);
  return { first: first * unitBits, last: (last + 1) * unitBits - 1 };
}

/** A part of a range as little-endian 32-bit words. The bits outside of the range are 0. */
interface Part {
  /** The offset of its first byte in the value. */
  readonly at: number;
  readonly words: Uint32Array;
}

/** If `bit` is 0 the parts are inverted, so that callers always look for set bits. */
function* partsOf(
  keyspace: Keyspace,
  record: KeyRecord,
  { first, last }: BitRange,
  bit: number,
): Generator<Part> {
  if (first > last) return;
  const start = first >>> 3;
  const end = (last >>> 3) + 1;
  const words = new Uint32Array(Math.ceil(Math.min(Math.max(end - start, 0), PART_BYTES) / 4));
  const bytes = Buffer.from(words.buffer);
  for (let at = start; at < end; at += PART_BYTES) {
    const length = bytes.latin1Write(keyspace.strings.read(record, at, Math.min(end, at + PART_BYTES)));
    keyspace.chargeWork(keyspace.rules.extraStringWork(length));
    keyspace.collections.meter.scanned(words.length);
    if (bit === 0)
      for (let index = 0; index < words.length; index += 1) words[index] = ~(words[index] as number);
    bytes.fill(0, length);
    if (at === start) bytes[0] = (bytes[0] as number) & (0xff >>> (first & 7));
    if (at + length === end) bytes[length - 1] = (bytes[length - 1] as number) & (0xff << (7 - (last & 7)));
    yield { at, words };
  }
}

function countSetBits(keyspace: Keyspace, record: KeyRecord, range: BitRange): number {
  let ones = 0;
  for (const { words } of partsOf(keyspace, record, range, 1)) {
    for (let index = 0; index < words.length; index += 1) ones += populationCount(words[index] as number);
  }
  return ones;
}

/** Counts the set bits of a 32-bit word. */
function populationCount(word: number): number {
  const pairs = word - ((word >>> 1) & 0x5555_5555);
  const nibbles = (pairs & 0x3333_3333) + ((pairs >>> 2) & 0x3333_3333);
  return Math.imul((nibbles + (nibbles >>> 4)) & 0x0f0f_0f0f, 0x0101_0101) >>> 24;
}

/** Returns the offset of the first bit in the range that equals `bit`, if there is one. */
function firstOffsetOf(
  keyspace: Keyspace,
  record: KeyRecord,
  range: BitRange,
  bit: number,
): number | undefined {
  for (const { at, words } of partsOf(keyspace, record, range, bit)) {
    for (let index = 0; index < words.length; index += 1) {
      const word = words[index] as number;
      if (word === 0) continue;
      const byte = (31 - Math.clz32(word & -word)) >>> 3;
      return (at + index * 4 + byte) * 8 + Math.clz32((word >>> (byte * 8)) & 0xff) - 24;
    }
  }
  return undefined;
}
