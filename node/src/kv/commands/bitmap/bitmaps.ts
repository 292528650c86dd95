/** Strings as rows of bits: `BITCOUNT`, `BITPOS`, `BITOP`. Bit 0 is the highest of the first byte. See also `bitfields.ts`. */
import type { Command } from '../../declaration/command.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../error-replies.ts';
import { type Integer, parseInteger } from '../../../redis/integer.ts';
import type { KeyRecord } from '../../heap/key-record.ts';
import { COMBINED_BYTES_MAX, COPIED_BYTES, COPY_WORK_MAX } from '../../limits.ts';
import { ErrorReply, limitError } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { fromStart } from '../string/substrings.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt, keysFrom } from '../../declaration/key-specs.ts';

export const BITMAP_COMMANDS: readonly Command[] = [
  command({
    syntax: 'BITCOUNT key [start end [BYTE|BIT]]',
    summary: 'Count the ones',
    group: 'bitmap',
    code: 432,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: countOnes,
  }),
  command({
    syntax: 'BITPOS key bit [start [end [BYTE|BIT]]]',
    summary: 'Find the first one or zero',
    group: 'bitmap',
    code: 433,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: findBit,
  }),
  command({
    syntax: 'BITOP (AND|OR|XOR|NOT) destination key ...',
    summary: 'Combine values bit by bit',
    group: 'bitmap',
    code: 434,
    since: 3,
    flags: ['write', 'denyoom'],
    keys: [keyAt(2, 'OW update'), keysFrom(3, 'RO access')],
    event: 'set',
    expectedWork: COPY_WORK_MAX,
    run: combine,
  }),
];

const NOT_A_BIT = new ErrorReply('ERR The bit argument must be 1 or 0.');
const ONE_SOURCE = new ErrorReply('ERR BITOP NOT must be called with a single source key.');
const TOO_LONG_TOGETHER = limitError(
  `ERR the source values are too long: the limit is ${COMBINED_BYTES_MAX} bytes together`,
);

/** A long value is looked at in parts of this length. */
const PART_BYTES = 64 * 1024;

/** Both bits are included; `last` is below `first` where there are none. */
interface BitRange {
  readonly first: number;
  readonly last: number;
}

function countOnes(keyspace: Keyspace, args: readonly string[]): Reply {
  const record = keyspace.findOf('string', args[0] as string);
  if (record === undefined) return 0;
  if (args.length === 1) return onesIn(keyspace, record, { first: 0, last: record.valueBytes * 8 - 1 });
  if (args.length !== 3 && args.length !== 4) return SYNTAX_ERROR;
  const first = parseInteger(args[1] as string);
  const last = parseInteger(args[2] as string);
  if (first === undefined || last === undefined) return NOT_AN_INTEGER;
  if (first < 0 && last < 0 && first > last) return 0;
  const unit = unitBits(args[3]);
  return unit === undefined
    ? SYNTAX_ERROR
    : onesIn(keyspace, record, rangeOf(first, last, unit, record.valueBytes));
}

function findBit(keyspace: Keyspace, args: readonly string[]): Reply {
  const bit = parseInteger(args[1] as string);
  if (bit === undefined) return NOT_AN_INTEGER;
  if (bit !== 0 && bit !== 1) return NOT_A_BIT;
  const record = keyspace.findOf('string', args[0] as string);
  if (record === undefined) return bit === 1 ? -1 : 0;
  if (args.length > 5) return SYNTAX_ERROR;
  const first = parseInteger(args[2] ?? '0');
  if (first === undefined) return NOT_AN_INTEGER;
  const unit = unitBits(args[4]);
  if (unit === undefined) return SYNTAX_ERROR;
  const last = parseInteger(args[3] ?? '-1');
  if (last === undefined) return NOT_AN_INTEGER;
  const range = rangeOf(first, last, unit, record.valueBytes);
  if (range.first > range.last) return -1;
  const found = firstIn(keyspace, record, range, bit);
  if (found !== undefined) return found;
  // Behind the end of a value all bits are 0. A request that names an end does not ask for those.
  return bit === 0 && args[3] === undefined ? record.valueBytes * 8 : -1;
}

/** Undefined for an unknown unit. */
function unitBits(name = 'BYTE'): number | undefined {
  const unit = name.toUpperCase();
  return unit === 'BYTE' ? 8 : unit === 'BIT' ? 1 : undefined;
}

/** Negative positions count from the end. */
function rangeOf(first: Integer, last: Integer, unit: number, valueBytes: number): BitRange {
  const length = (valueBytes * 8) / unit;
  const end = Math.min(fromStart(Number(last), length), length - 1);
  const start = Math.min(fromStart(Number(first), length), length);
  return { first: start * unit, last: (end + 1) * unit - 1 };
}

/** Bits of a value as words of 32, its first byte lowest in the first word: a part of a range, whose other bits are 0. */
interface Part {
  /** The position of its first byte. */
  readonly at: number;
  readonly words: Uint32Array;
}

/** What is looked for is 1 in the parts, whichever it is in the value. */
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
    const length = bytes.latin1Write(record.part(at, Math.min(end, at + PART_BYTES)));
    keyspace.chargeWork(length / COPIED_BYTES);
    if (bit === 0)
      for (let index = 0; index < words.length; index += 1) words[index] = ~(words[index] as number);
    bytes.fill(0, length);
    if (at === start) bytes[0] = (bytes[0] as number) & (0xff >>> (first & 7));
    if (at + length === end) bytes[length - 1] = (bytes[length - 1] as number) & (0xff << (7 - (last & 7)));
    yield { at, words };
  }
}

function onesIn(keyspace: Keyspace, record: KeyRecord, range: BitRange): number {
  let ones = 0;
  for (const { words } of partsOf(keyspace, record, range, 1)) {
    for (let index = 0; index < words.length; index += 1) ones += onesOf(words[index] as number);
  }
  return ones;
}

/** In 32 bits. */
function onesOf(word: number): number {
  const pairs = word - ((word >>> 1) & 0x5555_5555);
  const nibbles = (pairs & 0x3333_3333) + ((pairs >>> 2) & 0x3333_3333);
  return Math.imul((nibbles + (nibbles >>> 4)) & 0x0f0f_0f0f, 0x0101_0101) >>> 24;
}

/** Undefined when no bit of the range is like that. */
function firstIn(keyspace: Keyspace, record: KeyRecord, range: BitRange, bit: number): number | undefined {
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

interface Operation {
  /** What the values are joined with, one after the other. */
  readonly initial: number;
  /** Of 32 bits. */
  readonly join: (left: number, right: number) => number;
}

const ALL_ONES = 0xffff_ffff;
const OPERATIONS: ReadonlyMap<string, Operation> = new Map([
  ['AND', { initial: ALL_ONES, join: (left, right) => left & right }],
  ['OR', { initial: 0, join: (left, right) => left | right }],
  ['XOR', { initial: 0, join: (left, right) => left ^ right }],
  ['NOT', { initial: ALL_ONES, join: (left, right) => left ^ right }],
]);

function combine(keyspace: Keyspace, args: readonly string[]): Reply {
  const name = (args[0] as string).toUpperCase();
  const operation = OPERATIONS.get(name);
  if (operation === undefined) return SYNTAX_ERROR;
  if (name === 'NOT' && args.length !== 3) return ONE_SOURCE;
  const target = args[1] as string;
  const sources = args.slice(2).map((key) => keyspace.findOf('string', key));
  const lengths = sources.map((source) => source?.valueBytes ?? 0);
  if (lengths.reduce((sum, length) => sum + length, 0) > COMBINED_BYTES_MAX) return TOO_LONG_TOGETHER;
  const length = lengths.reduce((longest, each) => Math.max(longest, each), 0);
  keyspace.chargeWork((length * sources.length) / COPIED_BYTES + sources.length / 8);
  if (length > 0) keyspace.put(target, combined(operation, sources, length), 0);
  else {
    const present = keyspace.find(target);
    if (present !== undefined) keyspace.remove(present);
  }
  return length;
}

/** Where a value has ended its bits count as 0. */
function combined(
  { initial, join }: Operation,
  sources: readonly (KeyRecord | undefined)[],
  length: number,
): string {
  const words = new Uint32Array(Math.ceil(length / 4)).fill(initial);
  const part = new Uint32Array(Math.min(words.length, PART_BYTES / 4));
  const bytes = Buffer.from(part.buffer);
  for (const source of sources) {
    const end = source?.valueBytes ?? 0;
    for (let at = 0; at < length; at += PART_BYTES) {
      const text = source === undefined || at >= end ? '' : source.part(at, Math.min(end, at + PART_BYTES));
      bytes.fill(0, bytes.latin1Write(text));
      const first = at / 4;
      const count = Math.min(part.length, words.length - first);
      for (let index = 0; index < count; index += 1)
        words[first + index] = join(words[first + index] as number, part[index] as number);
    }
  }
  return Buffer.from(words.buffer).latin1Slice(0, length);
}
