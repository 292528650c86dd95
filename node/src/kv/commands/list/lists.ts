/** Commands that push elements to a list, and that access elements by index. */
import type { Integer } from '../../../../lib/redis/integer.ts';
import { ErrorReply, OK, type Reply } from '../../../../lib/redis/reply.ts';
import { ListElements } from '../../collections/list.ts';
import { argumentAt, integerArgument } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { NO_SUCH_KEY } from '../../error-replies.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { PUSHES_PER_WORK } from '../../limits.ts';
import { changeEach, COST, type LongWork } from '../../work/long-work.ts';
import { requireLength, requireLengths } from '../support/string-values.ts';
import type { End } from './pops.ts';
import { answerRange } from '../../work/long-reads.ts';

export const LIST_COMMANDS: readonly Command[] = [
  command({
    syntax: 'LPUSH key element ...',
    summary: 'Prepend elements',
    group: 'list',
    code: 288,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW insert')],
    run: (keyspace, args) => push(keyspace, args, 'LEFT'),
  }),
  command({
    syntax: 'RPUSH key element ...',
    summary: 'Append elements',
    group: 'list',
    code: 289,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW insert')],
    run: (keyspace, args) => push(keyspace, args, 'RIGHT'),
  }),
  command({
    syntax: 'LPUSHX key element ...',
    summary: 'Prepend elements if the list exists',
    group: 'list',
    code: 290,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW insert')],
    event: 'lpush',
    run: (keyspace, args) => pushIfExists(keyspace, args, 'LEFT'),
  }),
  command({
    syntax: 'RPUSHX key element ...',
    summary: 'Append elements if the list exists',
    group: 'list',
    code: 291,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW insert')],
    event: 'rpush',
    run: (keyspace, args) => pushIfExists(keyspace, args, 'RIGHT'),
  }),
  command({
    syntax: 'LLEN key',
    summary: 'Count the elements',
    group: 'list',
    code: 294,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO')],
    run: (keyspace, [key]) => new ListElements(keyspace, key).length,
  }),
  command({
    syntax: 'LRANGE key start stop',
    summary: 'Return a range of elements',
    group: 'list',
    code: 295,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run(keyspace, args) {
      const { list, from, to } = openRange(keyspace, args);
      const read = (first: number, end: number): string[] => list.slice(from + first, from + end);
      const bytesBetween = (first: number, end: number): number =>
        list.bytesBetween(from + first, from + end);
      return answerRange(keyspace, to - from, list.bytesBetween(from, to), read, COST.read, { bytesBetween });
    },
  }),
  command({
    syntax: 'LINDEX key index',
    summary: 'Return the element at an index',
    group: 'list',
    code: 296,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run(keyspace, [key, index]) {
      const list = new ListElements(keyspace, key);
      // Redis checks the index only if the key exists.
      if (list.length === 0) return null;
      const position = positionOf(list, integerArgument(index));
      return position < 0 || position >= list.length ? null : list.get(position);
    },
  }),
  command({
    syntax: 'LSET key index element',
    summary: 'Replace the element at an index',
    group: 'list',
    code: 297,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RW update')],
    run(keyspace, [key, index, element]) {
      requireLength(keyspace, element.length);
      const list = new ListElements(keyspace, key);
      if (list.length === 0) return NO_SUCH_KEY;
      const position = positionOf(list, integerArgument(index));
      if (position < 0 || position >= list.length) return INDEX_OUT_OF_RANGE;
      list.replace(position, element);
      list.save();
      return OK;
    },
  }),
  command({
    syntax: 'LTRIM key start stop',
    summary: 'Remove the elements outside of a range',
    group: 'list',
    code: 300,
    flags: ['write'],
    keys: [keyAt(1, 'RW delete')],
    run(keyspace, args) {
      const { list, from, to } = openRange(keyspace, args);
      list.remove(to, list.length);
      list.remove(0, from);
      list.save();
      return OK;
    },
  }),
];

const INDEX_OUT_OF_RANGE = new ErrorReply('ERR index out of range');

/** Returns the new length of the list. */
function push(keyspace: Keyspace, args: Arguments<2>, end: End): Reply | LongWork {
  requireLengths(keyspace, args);
  const key = args[0];
  const list = new ListElements(keyspace, key);
  keyspace.chargeWork(args.length / PUSHES_PER_WORK);
  const pushElement = (index: number): true => {
    list.insert(end === 'LEFT' ? 0 : list.length, argumentAt(args, 1 + index));
    return true;
  };
  return changeEach(list, args.length - 1, COST.lookup, pushElement, list.length);
}

function pushIfExists(keyspace: Keyspace, args: Arguments<2>, end: End): Reply | LongWork {
  const key = args[0];
  return new ListElements(keyspace, key).length === 0 ? 0 : push(keyspace, args, end);
}

/** `from` is inclusive and `to` is exclusive. Both lie within the list. */
interface ListRange {
  readonly list: ListElements;
  readonly from: number;
  readonly to: number;
}

function openRange(keyspace: Keyspace, [key, startText, stopText]: Arguments<3>): ListRange {
  const start = integerArgument(startText);
  const stop = integerArgument(stopText);
  const list = new ListElements(keyspace, key);
  const from = Math.max(0, positionOf(list, start));
  const to = Math.min(list.length, positionOf(list, stop) + 1);
  return from < to ? { list, from, to } : { list, from: 0, to: 0 };
}

/** A negative index counts from the end. The result may lie outside of the list. */
function positionOf(list: ListElements, index: Integer): number {
  return index < 0 ? list.length + Number(index) : Number(index);
}
