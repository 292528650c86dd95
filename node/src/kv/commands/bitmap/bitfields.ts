/** Integers of any width at any bit of a string: `BITFIELD`, `BITFIELD_RO`. */
import type { Command } from '../../declaration/command.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../error-replies.ts';
import { multiplyIntegers, parseInteger } from '../../../redis/integer.ts';
import type { KeyRecord } from '../../heap/key-record.ts';
import { COPIED_BYTES, STRING_BYTES_MAX, COPY_WORK_MAX } from '../../limits.ts';
import { ErrorReply } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { BIT_OFFSET_MAX, BIT_OFFSET_TOO_HIGH, NOT_A_BIT_OFFSET } from '../string/substrings.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import { hasOption } from '../../declaration/command-keys.ts';

export const BITFIELD_COMMANDS: readonly Command[] = [
  command({
    syntax:
      'BITFIELD key [GET type offset|SET type offset value|INCRBY type offset increment|OVERFLOW (WRAP|SAT|FAIL)] ...',
    summary: 'Read and change integers within a value',
    group: 'bitmap',
    code: 435,
    since: 3,
    flags: ['write', 'denyoom'],
    keys: [
      {
        ...keyAt(1, 'RW access update'),
        accessOf: (args) => (hasOption(args, 1, /^(?:set|incrby)$/i) ? 'RW access update' : 'RO access'),
      },
    ],
    event: 'setbit',
    expectedWork: COPY_WORK_MAX,
    run: readAndWrite,
  }),
  command({
    syntax: 'BITFIELD_RO key [GET type offset] ...',
    summary: 'Read integers within a value',
    group: 'bitmap',
    code: 436,
    since: 3,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: readOnly,
  }),
];

const NOT_A_FIELD_TYPE = new ErrorReply(
  'ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.',
);
const NOT_AN_OVERFLOW = new ErrorReply('ERR Invalid OVERFLOW type specified');
const ONLY_GET = new ErrorReply('ERR BITFIELD_RO only supports the GET subcommand');

type Overflow = 'WRAP' | 'SAT' | 'FAIL';
const OVERFLOWS: ReadonlySet<string> = new Set(['WRAP', 'SAT', 'FAIL']);

interface Field {
  readonly isSigned: boolean;
  readonly bits: number;
  /** Of its highest bit. */
  readonly offset: number;
}

interface Operation extends Field {
  readonly name: 'GET' | 'SET' | 'INCRBY';
  /** What is set or added. */
  readonly amount: bigint;
  readonly overflow: Overflow;
}

/** How many words an operation has. */
const WORDS: Readonly<Record<string, number>> = { GET: 3, SET: 4, INCRBY: 4 };

function readAndWrite(keyspace: Keyspace, args: readonly string[]): Reply {
  const operations = parseOperations(args);
  if (operations instanceof ErrorReply) return operations;
  const writes = operations.filter(({ name }) => name !== 'GET');
  const record = keyspace.findOf('string', args[0] as string);
  if (writes.length === 0) return readFields(keyspace, record, operations);
  const lengthBefore = record?.valueBytes ?? 0;
  const length = writes.reduce(
    (longest, { offset, bits }) => Math.max(longest, Math.ceil((offset + bits) / 8)),
    lengthBefore,
  );
  keyspace.chargeWork(length / COPIED_BYTES + operations.length / 4);
  const bytes = Buffer.alloc(length);
  if (record !== undefined) bytes.latin1Write(record.value);
  let isChanged = length !== lengthBefore;
  const replies = operations.map((operation) => {
    const before = readField(bytes, operation);
    if (operation.name === 'GET') return integerReply(before);
    const now = fitted(
      operation,
      operation.name === 'SET' ? valueToSet(operation) : before + operation.amount,
    );
    if (now === undefined) return null;
    if (now !== before) writeField(bytes, operation, now);
    isChanged ||= now !== before;
    return integerReply(operation.name === 'SET' ? before : now);
  });
  if (!isChanged) return replies;
  if (record === undefined) keyspace.put(args[0] as string, bytes.latin1Slice(), 0);
  else keyspace.setValue(record, bytes.latin1Slice());
  return replies;
}

function readOnly(keyspace: Keyspace, args: readonly string[]): Reply {
  const operations = parseOperations(args);
  if (operations instanceof ErrorReply) return operations;
  if (operations.some(({ name }) => name !== 'GET')) return ONLY_GET;
  return readFields(keyspace, keyspace.findOf('string', args[0] as string), operations);
}

/** Of a long value only the bytes of the fields are read. */
function readFields(
  keyspace: Keyspace,
  record: KeyRecord | undefined,
  operations: readonly Operation[],
): Reply {
  keyspace.chargeWork(operations.length / 4);
  return operations.map((operation) => {
    const { offset, bits } = operation;
    const start = Math.floor(offset / 8);
    const end = Math.min(Math.ceil((offset + bits) / 8), record?.valueBytes ?? 0);
    const bytes = Buffer.alloc(9);
    if (record !== undefined && start < end) bytes.latin1Write(record.part(start, end));
    return integerReply(readField(bytes, { ...operation, offset: offset % 8 }));
  });
}

function parseOperations(args: readonly string[]): Operation[] | ErrorReply {
  const operations: Operation[] = [];
  let overflow: Overflow = 'WRAP';
  for (let index = 1; index < args.length;) {
    const name = (args[index] as string).toUpperCase();
    const left = args.length - index;
    if (name === 'OVERFLOW' && left >= 2) {
      const kind = (args[index + 1] as string).toUpperCase();
      if (!OVERFLOWS.has(kind)) return NOT_AN_OVERFLOW;
      overflow = kind as Overflow;
      index += 2;
      continue;
    }
    const words = WORDS[name];
    if (words === undefined || left < words) return SYNTAX_ERROR;
    const field = parseField(args[index + 1] as string, args[index + 2] as string, name !== 'GET');
    if (field instanceof ErrorReply) return field;
    const amount = name === 'GET' ? 0 : parseInteger(args[index + 3] as string);
    if (amount === undefined) return NOT_AN_INTEGER;
    operations.push({ ...field, name: name as Operation['name'], amount: BigInt(amount), overflow });
    index += words;
  }
  return operations;
}

/** An offset behind `#` counts fields of that width. */
function parseField(type: string, offsetText: string, isWritten: boolean): Field | ErrorReply {
  const isSigned = type.startsWith('i');
  const bits = parseInteger(type.slice(1));
  if (!isSigned && !type.startsWith('u')) return NOT_A_FIELD_TYPE;
  if (typeof bits !== 'number' || bits < 1 || bits > (isSigned ? 64 : 63)) return NOT_A_FIELD_TYPE;
  const isCounted = offsetText.startsWith('#');
  const number = parseInteger(isCounted ? offsetText.slice(1) : offsetText);
  const offset = number === undefined ? undefined : multiplyIntegers(number, isCounted ? bits : 1);
  if (typeof offset !== 'number' || offset < 0 || offset > BIT_OFFSET_MAX) return NOT_A_BIT_OFFSET;
  if (isWritten && offset + bits > 8 * STRING_BYTES_MAX) return BIT_OFFSET_TOO_HIGH;
  return { isSigned, bits, offset };
}

/** As in Redis, a negative amount is too large for an unsigned field, not too small. */
function valueToSet({ isSigned, amount }: Operation): bigint {
  return isSigned ? amount : BigInt.asUintN(64, amount);
}

/** What is stored for a result that may be too large or too small; undefined for nothing. */
function fitted({ isSigned, bits, overflow }: Operation, result: bigint): bigint | undefined {
  const most = 2n ** BigInt(isSigned ? bits - 1 : bits) - 1n;
  const least = isSigned ? -most - 1n : 0n;
  if (result >= least && result <= most) return result;
  if (overflow === 'FAIL') return undefined;
  if (overflow === 'WRAP') return isSigned ? BigInt.asIntN(bits, result) : BigInt.asUintN(bits, result);
  return result > most ? most : least;
}

function readField(bytes: Buffer, field: Field): bigint {
  const { whole, shift } = bytesOf(bytes, field);
  const value = whole >> shift;
  return field.isSigned ? BigInt.asIntN(field.bits, value) : BigInt.asUintN(field.bits, value);
}

function writeField(bytes: Buffer, field: Field, value: bigint): void {
  const { whole, shift, last } = bytesOf(bytes, field);
  const changed = BigInt.asUintN(field.bits, value) ^ BigInt.asUintN(field.bits, whole >> shift);
  let left = whole ^ (changed << shift);
  for (let at = last; at >= Math.floor(field.offset / 8); at -= 1, left >>= 8n)
    bytes[at] = Number(left & 0xffn);
}

/** The bytes that a field touches as one integer, with the bits behind the field. */
function bytesOf(
  bytes: Buffer,
  { offset, bits }: Field,
): { readonly whole: bigint; readonly shift: bigint; readonly last: number } {
  const last = Math.floor((offset + bits - 1) / 8);
  let whole = 0n;
  for (let at = Math.floor(offset / 8); at <= last; at += 1) whole = (whole << 8n) | BigInt(bytes[at] ?? 0);
  return { whole, shift: BigInt((last + 1) * 8 - offset - bits), last };
}

function integerReply(value: bigint): Reply {
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : value;
}
