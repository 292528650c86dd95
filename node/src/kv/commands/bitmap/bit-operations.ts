/** `BITOP` combines strings bit by bit. */
import { ErrorReply, limitError, type Reply } from '../../../redis/reply.ts';
import { keywordArgument } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt, keysFrom } from '../../declaration/key-specs.ts';
import type { KeyRecord } from '../../heap/key-record.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { COMBINED_BYTES_MAX, COPIED_BYTES, COPY_WORK_MAX } from '../../limits.ts';
import { hasLongStrings } from '../support/string-values.ts';

export const BIT_OPERATION_COMMANDS: readonly Command[] = [
  command({
    syntax: 'BITOP (AND|OR|XOR|NOT) destination key ...',
    summary: 'Store the result of a bitwise operation on strings',
    group: 'bitmap',
    code: 434,
    since: 3,
    flags: ['write', 'denyoom'],
    keys: [keyAt(2, 'OW update'), keysFrom(3, 'RO access')],
    event: 'set',
    expectedWork: COPY_WORK_MAX,
    run(keyspace, args) {
      const [operationText, destination] = args;
      const name = keywordArgument(operationText, ['AND', 'OR', 'XOR', 'NOT']);
      const keys = args.slice(2);
      if (name === 'NOT' && keys.length !== 1) return ONE_SOURCE;
      const sources = keys.map((key) => keyspace.findOf('string', key));
      return storeCombined(keyspace, destination, name, sources);
    },
  }),
];

const ONE_SOURCE = new ErrorReply('ERR BITOP NOT must be called with a single source key.');
const SOURCES_TOO_LONG = limitError(
  `ERR the source values are too long: the limit is ${COMBINED_BYTES_MAX} bytes together`,
);

/** The sources are read and the result is written in parts of this size. */
const PART_BYTES = 64 * 1024;

type Operation = 'AND' | 'OR' | 'XOR' | 'NOT';

/** Returns the length of the result. An empty result deletes the destination. */
function storeCombined(
  keyspace: Keyspace,
  destination: string,
  operation: Operation,
  sources: readonly (KeyRecord | undefined)[],
): Reply {
  const lengths = sources.map((source) => source?.valueBytes ?? 0);
  const length = lengths.reduce((longest, each) => Math.max(longest, each), 0);
  if (hasLongStrings(keyspace)) keyspace.chargeWork(sources.length / 4);
  else if (lengths.reduce((sum, each) => sum + each, 0) > COMBINED_BYTES_MAX) return SOURCES_TOO_LONG;
  else keyspace.chargeWork((length * sources.length) / COPIED_BYTES + sources.length / 8);
  if (length > 0) {
    // Beyond its shortest source, the result of AND is 0 without anything being read.
    const readEnd = operation === 'AND' ? lengths.reduce((least, each) => Math.min(least, each)) : length;
    const parts = combined(keyspace, operation, effectiveSources(operation, sources), readEnd, length);
    keyspace.strings.putParts(destination, length, parts, 0);
  } else {
    const record = keyspace.find(destination);
    if (record !== undefined) keyspace.remove(record);
  }
  return length;
}

/**
 * Returns the sources that affect the result, longest first. Repeating a key changes nothing, except that two
 * equal sources of XOR cancel each other, so no value is read twice.
 */
function effectiveSources(operation: Operation, sources: readonly (KeyRecord | undefined)[]): KeyRecord[] {
  const distinct = new Map<string, KeyRecord>();
  for (const source of sources) {
    if (source !== undefined && !(operation === 'XOR' && distinct.delete(source.key)))
      distinct.set(source.key, source);
  }
  return [...distinct.values()].toSorted((one, other) => other.valueBytes - one.valueBytes);
}

/** Yields the parts of the result, which is 0 from `readEnd` on. A short source is padded with zeros. */
function* combined(
  keyspace: Keyspace,
  operation: Operation,
  sources: readonly KeyRecord[],
  readEnd: number,
  length: number,
): Generator<string> {
  const result = new Int32Array(Math.ceil(Math.min(length, PART_BYTES) / 4));
  const part = new Int32Array(result.length);
  const resultBytes = Buffer.from(result.buffer);
  const partBytes = Buffer.from(part.buffer);
  for (let at = 0; at < length; at += PART_BYTES) {
    const end = Math.min(readEnd, at + PART_BYTES);
    result.fill(operation === 'AND' || operation === 'NOT' ? -1 : 0);
    for (const source of sources) {
      const sourceEnd = Math.min(end, source.valueBytes);
      if (sourceEnd <= at) break;
      const count = Math.ceil((sourceEnd - at) / 4);
      part[count - 1] = 0;
      partBytes.latin1Write(keyspace.strings.read(source, at, sourceEnd));
      keyspace.collections.meter.scanned(count);
      joinWords(operation, result, part, count);
    }
    yield resultBytes.fill(0, Math.max(0, end - at)).latin1Slice(0, Math.min(PART_BYTES, length - at));
  }
}

function joinWords(operation: Operation, result: Int32Array, part: Int32Array, count: number): void {
  if (operation === 'AND') {
    for (let at = 0; at < count; at += 1) result[at] = (result[at] as number) & (part[at] as number);
  } else if (operation === 'OR') {
    for (let at = 0; at < count; at += 1) result[at] = (result[at] as number) | (part[at] as number);
  } else for (let at = 0; at < count; at += 1) result[at] = (result[at] as number) ^ (part[at] as number);
}
