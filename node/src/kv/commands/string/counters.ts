/** Commands that treat a string as a number. An absent key counts as 0, and an existing key keeps its TTL. */
import { addIntegers, type Integer, negateInteger } from '../../../../lib/redis/integer.ts';
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import { integerArgument } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import { NOT_A_FLOAT, NOT_AN_INTEGER, OUT_OF_RANGE_SUM } from '../../error-replies.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { integerIn, saveString } from '../support/string-values.ts';
import { addExtended, extendedWork, formatExtended, parseExtended } from '../support/extended-float.ts';

export const COUNTER_COMMANDS: readonly Command[] = [
  command({
    syntax: 'INCR key',
    summary: 'Increment an integer by 1',
    group: 'string',
    code: 20,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW access update')],
    event: 'incrby',
    run: (keyspace, [key]) => incrementBy(keyspace, key, 1),
  }),
  command({
    syntax: 'INCRBY key increment',
    summary: 'Increment an integer',
    group: 'string',
    code: 21,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW access update')],
    run: (keyspace, [key, increment]) => incrementBy(keyspace, key, integerArgument(increment)),
  }),
  command({
    syntax: 'DECR key',
    summary: 'Decrement an integer by 1',
    group: 'string',
    code: 22,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW access update')],
    event: 'incrby',
    run: (keyspace, [key]) => incrementBy(keyspace, key, -1),
  }),
  command({
    syntax: 'DECRBY key decrement',
    summary: 'Decrement an integer',
    group: 'string',
    code: 23,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW access update')],
    event: 'incrby',
    run(keyspace, [key, decrement]) {
      const increment = negateInteger(integerArgument(decrement));
      return increment === undefined ? DECREMENT_OVERFLOW : incrementBy(keyspace, key, increment);
    },
  }),
  command({
    syntax: 'INCRBYFLOAT key number',
    summary: 'Increment a floating-point number',
    group: 'string',
    code: 24,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW access update')],
    run(keyspace, [key, incrementText]) {
      const record = keyspace.findOf('string', key);
      const currentText = record === undefined ? '0' : keyspace.strings.read(record);
      const current = parseExtended(currentText);
      const increment = parseExtended(incrementText);
      keyspace.chargeWork(extendedWork(currentText, current) + extendedWork(incrementText, increment));
      if (current === undefined || increment === undefined) return NOT_A_FLOAT;
      const sum = addExtended(current, increment);
      if (sum === 'infinite') return INFINITE_SUM;
      const text = formatExtended(sum);
      saveString(keyspace, key, record, text);
      return text;
    },
  }),
];

const DECREMENT_OVERFLOW = new ErrorReply('ERR decrement would overflow');
const INFINITE_SUM = new ErrorReply('ERR increment would produce NaN or Infinity');

function incrementBy(keyspace: Keyspace, key: string, increment: Integer): Reply {
  const record = keyspace.findOf('string', key);
  const current = record === undefined ? 0 : integerIn(record);
  if (current === undefined) return NOT_AN_INTEGER;
  const sum = addIntegers(current, increment);
  if (sum === undefined) return OUT_OF_RANGE_SUM;
  saveString(keyspace, key, record, String(sum));
  return sum;
}
