/** `BITOP` combines strings bit by bit. */
import { ErrorReply, limitError, type Reply } from '../../../redis/reply.ts';
import { keywordArgument } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt, keysFrom } from '../../declaration/key-specs.ts';
import type { KeyRecord } from '../../heap/key-record.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { COMBINED_BYTES_MAX, COPIED_BYTES, COPY_WORK_MAX } from '../../limits.ts';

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
      return storeCombined(keyspace, destination, OPERATIONS[name], sources);
    },
  }),
];

const ONE_SOURCE = new ErrorReply('ERR BITOP NOT must be called with a single source key.');
const SOURCES_TOO_LONG = limitError(
  `ERR the source values are too long: the limit is ${COMBINED_BYTES_MAX} bytes together`,
);

/** A long value is read in parts of this size. */
const PART_BYTES = 64 * 1024;

/** Each 32-bit word of the result starts as `initial`, and is then joined with that of each source. */
interface Operation {
  readonly initial: number;
  readonly join: (left: number, right: number) => number;
}

const ALL_ONES = 0xffff_ffff;
const OPERATIONS = {
  AND: { initial: ALL_ONES, join: (left, right) => left & right },
  OR: { initial: 0, join: (left, right) => left | right },
  XOR: { initial: 0, join: (left, right) => left ^ right },
  NOT: { initial: ALL_ONES, join: (left, right) => left ^ right },
} satisfies Record<string, Operation>;

/** Returns the length of the result. An empty result deletes the destination. */
function storeCombined(
  keyspace: Keyspace,
  destination: string,
  operation: Operation,
  sources: readonly (KeyRecord | undefined)[],
): Reply {
  const lengths = sources.map((source) => source?.valueBytes ?? 0);
  if (lengths.reduce((sum, length) => sum + length, 0) > COMBINED_BYTES_MAX) return SOURCES_TOO_LONG;
  const length = lengths.reduce((longest, each) => Math.max(longest, each), 0);
  keyspace.chargeWork((length * sources.length) / COPIED_BYTES + sources.length / 8);
  if (length > 0) keyspace.put(destination, combined(operation, sources, length), 0);
  else {
    const record = keyspace.find(destination);
    if (record !== undefined) keyspace.remove(record);
  }
  return length;
}

/** A source that is shorter than `length` is padded with zeros. */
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
