/** Commands that treat a string as integers of any width at any bit offset. */
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import {
  ArgumentReader,
  countArgument,
  integerArgument,
  keywordArgument,
  refuse,
} from '../../declaration/argument-reader.ts';
import { hasOption } from '../../declaration/command-keys.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { StringEditor } from '../support/string-editor.ts';
import { bitOffsetArgument, requireWritable } from './bit-offsets.ts';

export const BITFIELD_COMMANDS: readonly Command[] = [
  command({
    syntax:
      'BITFIELD key [GET type offset|SET type offset value|INCRBY type offset increment|OVERFLOW (WRAP|SAT|FAIL)] ...',
    summary: 'Read and change integers within a string',
    group: 'bitmap',
    code: 435,
    flags: ['write', 'denyoom'],
    keys: [
      {
        ...keyAt(1, 'RW access update'),
        accessOf: (args) => (hasOption(args, 1, /^(?:set|incrby)$/i) ? 'RW access update' : 'RO access'),
      },
    ],
    event: 'setbit',
    run(keyspace, args) {
      const [key] = args;
      const operations = readOperations(keyspace, new ArgumentReader(args, 1));
      return operations.some(isWrite)
        ? changeFields(keyspace, key, operations)
        : readFields(keyspace, key, operations);
    },
  }),
  command({
    syntax: 'BITFIELD_RO key [GET type offset] ...',
    summary: 'Read integers within a string',
    group: 'bitmap',
    code: 436,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run(keyspace, args) {
      const [key] = args;
      const operations = readOperations(keyspace, new ArgumentReader(args, 1));
      return operations.some(isWrite) ? ONLY_GET : readFields(keyspace, key, operations);
    },
  }),
];

const NOT_A_FIELD_TYPE = new ErrorReply(
  'ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.',
);
const NOT_AN_OVERFLOW = new ErrorReply('ERR Invalid OVERFLOW type specified');
const ONLY_GET = new ErrorReply('ERR BITFIELD_RO only supports the GET subcommand');

type Overflow = 'WRAP' | 'SAT' | 'FAIL';

interface Field {
  readonly isSigned: boolean;
  readonly bits: number;
  /** The offset of its most significant bit. */
  readonly offset: number;
}

interface Operation extends Field {
  readonly name: 'GET' | 'SET' | 'INCRBY';
  /** The value of `SET`, or the increment of `INCRBY`. */
  readonly amount: bigint;
  readonly overflow: Overflow;
}

/** `OVERFLOW` applies to the operations that follow it. */
function readOperations(keyspace: Keyspace, reader: ArgumentReader): Operation[] {
  const operations: Operation[] = [];
  let overflow: Overflow = 'WRAP';
  while (reader.remaining > 0) {
    const name = reader.keyword(['GET', 'SET', 'INCRBY', 'OVERFLOW']);
    if (name === 'OVERFLOW') {
      overflow = keywordArgument(reader.next(), ['WRAP', 'SAT', 'FAIL'], NOT_AN_OVERFLOW);
    } else if (name === 'GET') {
      const [type, offset] = reader.take(2);
      operations.push({ ...parseField(type, offset), name, amount: 0n, overflow });
    } else {
      const [type, offset, amount] = reader.take(3);
      const field = parseField(type, offset);
      requireWritable(keyspace, field.offset, field.bits);
      operations.push({ ...field, name, amount: BigInt(integerArgument(amount)), overflow });
    }
  }
  return operations;
}

/** An offset that begins with `#` is multiplied by the width of the field. */
function parseField(type: string, offsetText: string): Field {
  const isSigned = type.startsWith('i');
  const bits = countArgument(type.slice(1), 1, NOT_A_FIELD_TYPE);
  if ((!isSigned && !type.startsWith('u')) || bits > (isSigned ? 64 : 63)) refuse(NOT_A_FIELD_TYPE);
  const offset = offsetText.startsWith('#')
    ? bitOffsetArgument(offsetText.slice(1), bits)
    : bitOffsetArgument(offsetText);
  return { isSigned, bits, offset };
}

function isWrite({ name }: Operation): boolean {
  return name !== 'GET';
}

function readFields(keyspace: Keyspace, key: string, operations: readonly Operation[]): Reply {
  const bytes = new StringEditor(keyspace, key, keyspace.findOf('string', key));
  keyspace.chargeWork(operations.length / 4);
  return operations.map((operation) => integerReply(readField(bytes, operation)));
}

function changeFields(keyspace: Keyspace, key: string, operations: readonly Operation[]): Reply {
  const record = keyspace.findOf('string', key);
  const previousLength = record?.valueBytes ?? 0;
  const length = operations
    .filter(isWrite)
    .reduce((longest, { offset, bits }) => Math.max(longest, Math.ceil((offset + bits) / 8)), previousLength);
  keyspace.chargeWork(keyspace.rules.extraStringWork(length) + operations.length / 4);
  const bytes = new StringEditor(keyspace, key, record);
  let isChanged = length !== previousLength;
  const replies = operations.map((operation) => {
    const previous = readField(bytes, operation);
    if (operation.name === 'GET') return integerReply(previous);
    const result = operation.name === 'SET' ? valueToSet(operation) : previous + operation.amount;
    const stored = applyOverflow(operation, result);
    if (stored === undefined) return null;
    if (stored !== previous) writeField(bytes, operation, stored);
    isChanged ||= stored !== previous;
    return integerReply(operation.name === 'SET' ? previous : stored);
  });
  if (isChanged) bytes.save(length);
  return replies;
}

/** As in Redis, a negative amount overflows an unsigned field instead of underflowing it. */
function valueToSet({ isSigned, amount }: Operation): bigint {
  return isSigned ? amount : BigInt.asUintN(64, amount);
}

/** Returns the value to store for a result that may be out of range, or undefined if the operation fails. */
function applyOverflow({ isSigned, bits, overflow }: Operation, result: bigint): bigint | undefined {
  const max = 2n ** BigInt(isSigned ? bits - 1 : bits) - 1n;
  const min = isSigned ? -max - 1n : 0n;
  if (result >= min && result <= max) return result;
  if (overflow === 'FAIL') return undefined;
  if (overflow === 'WRAP') return isSigned ? BigInt.asIntN(bits, result) : BigInt.asUintN(bits, result);
  return result > max ? max : min;
}

function readField(bytes: StringEditor, field: Field): bigint {
  const { whole, shift } = bytesOf(bytes, field);
  const value = whole >> shift;
  return field.isSigned ? BigInt.asIntN(field.bits, value) : BigInt.asUintN(field.bits, value);
}

function writeField(bytes: StringEditor, field: Field, value: bigint): void {
  const { whole, shift, last } = bytesOf(bytes, field);
  const changed = BigInt.asUintN(field.bits, value) ^ BigInt.asUintN(field.bits, whole >> shift);
  let left = whole ^ (changed << shift);
  for (let at = last; at >= Math.floor(field.offset / 8); at -= 1, left >>= 8n)
    bytes.set(at, Number(left & 0xffn));
}

/** Returns the bytes that a field touches as one integer. `shift` of its bits follow the field. */
function bytesOf(
  bytes: StringEditor,
  { offset, bits }: Field,
): { readonly whole: bigint; readonly shift: bigint; readonly last: number } {
  const last = Math.floor((offset + bits - 1) / 8);
  let whole = 0n;
  for (let at = Math.floor(offset / 8); at <= last; at += 1) whole = (whole << 8n) | BigInt(bytes.get(at));
  return { whole, shift: BigInt((last + 1) * 8 - offset - bits), last };
}

function integerReply(value: bigint): Reply {
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : value;
}
