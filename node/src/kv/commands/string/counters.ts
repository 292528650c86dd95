/** Values that count: `INCR`, `DECRBY`, `INCRBYFLOAT`. A key that is absent counts as 0; deadlines stay. */
import type { Command } from '../../declaration/command.ts';
import { addExtended, extendedWork, formatExtended, parseExtended } from './extended-float.ts';
import { addIntegers, negateInteger, parseInteger } from '../../../redis/integer.ts';
import type { Integer } from '../../../redis/integer.ts';
import { NOT_AN_INTEGER, NOT_A_FLOAT, OUT_OF_RANGE_SUM } from '../../error-replies.ts';
import { ErrorReply } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';

export const COUNTER_COMMANDS: readonly Command[] = [
  command({
    syntax: 'INCR key',
    summary: 'Add 1',
    group: 'string',
    code: 20,
    since: 1,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW access update')],
    event: 'incrby',
    run: (keyspace, args) => add(keyspace, args[0] as string, 1),
  }),
  command({
    syntax: 'INCRBY key increment',
    summary: 'Add an integer',
    group: 'string',
    code: 21,
    since: 1,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW access update')],
    run: increaseBy,
  }),
  command({
    syntax: 'DECR key',
    summary: 'Subtract 1',
    group: 'string',
    code: 22,
    since: 1,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW access update')],
    event: 'incrby',
    run: (keyspace, args) => add(keyspace, args[0] as string, -1),
  }),
  command({
    syntax: 'DECRBY key decrement',
    summary: 'Subtract an integer',
    group: 'string',
    code: 23,
    since: 1,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW access update')],
    event: 'incrby',
    run: decreaseBy,
  }),
  command({
    syntax: 'INCRBYFLOAT key number',
    summary: 'Add a number',
    group: 'string',
    code: 24,
    since: 1,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW access update')],
    run: increaseByFloat,
  }),
];

const DECREMENT_OVERFLOW = new ErrorReply('ERR decrement would overflow');
const INFINITE_SUM = new ErrorReply('ERR increment would produce NaN or Infinity');

function increaseBy(keyspace: Keyspace, args: readonly string[]): Reply {
  const amount = parseInteger(args[1] as string);
  return amount === undefined ? NOT_AN_INTEGER : add(keyspace, args[0] as string, amount);
}

function decreaseBy(keyspace: Keyspace, args: readonly string[]): Reply {
  const amount = parseInteger(args[1] as string);
  if (amount === undefined) return NOT_AN_INTEGER;
  const negated = negateInteger(amount);
  return negated === undefined ? DECREMENT_OVERFLOW : add(keyspace, args[0] as string, negated);
}

function add(keyspace: Keyspace, key: string, amount: Integer): Reply {
  const record = keyspace.findOf('string', key);
  const present = record === undefined ? 0 : parseInteger(record.value);
  if (present === undefined) return NOT_AN_INTEGER;
  const sum = addIntegers(present, amount);
  if (sum === undefined) return OUT_OF_RANGE_SUM;
  if (record === undefined) keyspace.put(key, String(sum), 0);
  else keyspace.setValue(record, String(sum));
  return sum;
}

function increaseByFloat(keyspace: Keyspace, args: readonly string[]): Reply {
  const key = args[0] as string;
  const record = keyspace.findOf('string', key);
  const presentText = record === undefined ? '0' : record.value;
  const amountText = args[1] as string;
  const present = parseExtended(presentText);
  const amount = parseExtended(amountText);
  keyspace.chargeWork(extendedWork(presentText, present) + extendedWork(amountText, amount));
  if (present === undefined || amount === undefined) return NOT_A_FLOAT;
  const sum = addExtended(present, amount);
  if (sum === 'infinite') return INFINITE_SUM;
  const text = formatExtended(sum);
  if (record === undefined) keyspace.put(key, text, 0);
  else keyspace.setValue(record, text);
  return text;
}
