/** `BITOP` combines strings bit by bit. */
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import { keywordArgument } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt, keysFrom } from '../../declaration/key-specs.ts';
import type { KeyRecord } from '../../heap/key-record.ts';
import type { BitOperation } from '../../keyspace/data-rules.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { COPY_WORK_MAX } from '../../limits.ts';

export const BIT_OPERATION_COMMANDS: readonly Command[] = [
  command({
    syntax: 'BITOP (AND|OR|XOR|NOT|DIFF|DIFF1|ANDOR|ONE) destination key ...',
    summary: 'Store the result of a bitwise operation on strings',
    difference: '`DIFF`, `DIFF1`, `ANDOR` and `ONE` are from Redis 8.2',
    group: 'bitmap',
    code: 434,
    flags: ['write', 'denyoom'],
    keys: [keyAt(2, 'OW update'), keysFrom(3, 'RO access')],
    event: 'set',
    expectedWork: COPY_WORK_MAX,
    run(keyspace, args) {
      const [operationText, destination] = args;
      const name = keywordArgument(operationText, keyspace.rules.bitOperations);
      const keys = args.slice(2);
      if (name === 'NOT' && keys.length !== 1) return ONE_SOURCE;
      if (comparesFirst(name) && keys.length < 2)
        return new ErrorReply(`ERR BITOP ${name} must be called with at least two source keys.`);
      const sources = keys.map((key) => keyspace.findOf('string', key));
      return storeCombined(keyspace, destination, name, sources);
    },
  }),
];

const ONE_SOURCE = new ErrorReply('ERR BITOP NOT must be called with a single source key.');

/** The sources are read and the result is written in parts of this size. */
const PART_BYTES = 64 * 1024;

export const BIT_OPERATIONS = ['AND', 'OR', 'XOR', 'NOT', 'DIFF', 'DIFF1', 'ANDOR', 'ONE'] as const;

type Sources = readonly (KeyRecord | undefined)[];

/**
 * These operations compare the first source with the union of the others. `DIFF` keeps the bits that only the
 * first has, `DIFF1` those that only the union has, and `ANDOR` those that both have.
 */
function comparesFirst(operation: BitOperation): operation is 'DIFF' | 'DIFF1' | 'ANDOR' {
  return operation === 'DIFF' || operation === 'DIFF1' || operation === 'ANDOR';
}

/** Returns the length of the result. An empty result deletes the destination. */
function storeCombined(
  keyspace: Keyspace,
  destination: string,
  operation: BitOperation,
  sources: Sources,
): Reply {
  const lengths = sources.map((source) => source?.valueBytes ?? 0);
  const length = lengths.reduce((longest, each) => Math.max(longest, each), 0);
  const work = keyspace.rules.bitOperationWork(lengths, length);
  if (work instanceof ErrorReply) return work;
  keyspace.chargeWork(work);
  if (length > 0) {
    const parts = combined(keyspace, operation, sources, zerosFrom(operation, lengths) ?? length, length);
    keyspace.strings.putParts(destination, length, parts, 0);
  } else keyspace.delete(destination);
  return length;
}

/**
 * Returns the offset from which the result must be 0, judging by the source lengths alone, or undefined if
 * there is none.
 */
function zerosFrom(operation: BitOperation, lengths: readonly number[]): number | undefined {
  if (operation === 'AND') return lengths.reduce((least, each) => Math.min(least, each));
  return operation === 'DIFF' || operation === 'ANDOR' ? lengths[0] : undefined;
}

/**
 * Returns the sources that affect the result, longest first. Repeating a key changes nothing, except that two
 * equal sources of XOR cancel each other, and that ONE must see their bits twice.
 */
function effectiveSources(operation: BitOperation, sources: Sources): KeyRecord[] {
  const distinct = new Map<string, KeyRecord>();
  const repeated = new Map<string, KeyRecord>();
  for (const source of sources) {
    if (source === undefined || (operation === 'XOR' && distinct.delete(source.key))) continue;
    (operation === 'ONE' && distinct.has(source.key) ? repeated : distinct).set(source.key, source);
  }
  return [...distinct.values(), ...repeated.values()].toSorted(
    (one, other) => other.valueBytes - one.valueBytes,
  );
}

/** Yields the parts of the result, which is 0 from `readEnd` on. A short source is padded with zeros. */
function* combined(
  keyspace: Keyspace,
  operation: BitOperation,
  sources: Sources,
  readEnd: number,
  length: number,
): Generator<string> {
  const first = comparesFirst(operation) ? sources[0] : undefined;
  const joined = effectiveSources(operation, comparesFirst(operation) ? sources.slice(1) : sources);
  const result = new Int32Array(Math.ceil(Math.min(length, PART_BYTES) / 4));
  const part = new Int32Array(result.length);
  const seen = new Int32Array(operation === 'ONE' ? result.length : 0);
  const resultBytes = Buffer.from(result.buffer);
  const partBytes = Buffer.from(part.buffer);
  /** Copies a range of the source into `part`, and returns the number of words. */
  const load = (source: KeyRecord, start: number, end: number): number => {
    const sourceEnd = Math.min(end, source.valueBytes);
    if (sourceEnd <= start) return 0;
    const count = Math.ceil((sourceEnd - start) / 4);
    part[count - 1] = 0;
    partBytes.latin1Write(keyspace.strings.read(source, start, sourceEnd));
    keyspace.collections.meter.scanned(count);
    return count;
  };
  for (let at = 0; at < length; at += PART_BYTES) {
    const end = Math.min(readEnd, at + PART_BYTES);
    result.fill(operation === 'AND' || operation === 'NOT' ? -1 : 0);
    seen.fill(0);
    for (const source of joined) {
      const count = load(source, at, end);
      if (count === 0) break;
      if (operation === 'ONE') keepUniqueBits(result, seen, part, count);
      else joinWords(comparesFirst(operation) ? 'OR' : operation, result, part, count);
    }
    if (first !== undefined) joinWords(operation, result, part, load(first, at, end));
    yield resultBytes.fill(0, Math.max(0, end - at)).latin1Slice(0, Math.min(PART_BYTES, length - at));
  }
}

/** For an operation that `comparesFirst`, `part` is the first source and `result` the union of the others. */
function joinWords(operation: BitOperation, result: Int32Array, part: Int32Array, count: number): void {
  if (operation === 'AND' || operation === 'ANDOR') {
    for (let at = 0; at < count; at += 1) result[at] = (result[at] as number) & (part[at] as number);
  } else if (operation === 'OR') {
    for (let at = 0; at < count; at += 1) result[at] = (result[at] as number) | (part[at] as number);
  } else if (operation === 'DIFF') {
    for (let at = 0; at < count; at += 1) result[at] = ~(result[at] as number) & (part[at] as number);
  } else if (operation === 'DIFF1') {
    for (let at = 0; at < count; at += 1) result[at] = (result[at] as number) & ~(part[at] as number);
  } else for (let at = 0; at < count; at += 1) result[at] = (result[at] as number) ^ (part[at] as number);
}

/** `result` has the bits that exactly one source has had so far, and `seen` those that any has had. */
function keepUniqueBits(result: Int32Array, seen: Int32Array, part: Int32Array, count: number): void {
  for (let at = 0; at < count; at += 1) {
    const word = part[at] as number;
    result[at] = ((result[at] as number) & ~word) | (word & ~(seen[at] as number));
    seen[at] = (seen[at] as number) | word;
  }
}
