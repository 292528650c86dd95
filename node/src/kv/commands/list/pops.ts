/** Commands that pop elements from a list, or move them to another list. */
import { ErrorReply, NULL_ARRAY, type Reply } from '../../../../lib/redis/reply.ts';
import { ListElements } from '../../collections/list.ts';
import { ArgumentReader, keywordArgument, orRefuse } from '../../declaration/argument-reader.ts';
import { wordAfterCountedKeys } from '../../declaration/command-keys.ts';
import { type Command, wrongArity } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { countedKeys, keyAt } from '../../declaration/key-specs.ts';
import type { Notification } from '../../declaration/notifications.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { HEAP_BYTES, refuseElements } from '../../work/budgets.ts';
import { multiPopCount, optionalCount, popCountArgument, readMultiPop } from '../support/pop-arguments.ts';
import { ELEMENTS_PER_WORK } from './list-limits.ts';
import { refusePopped } from '../../work/reply-size.ts';
import { asKeyword } from '../../declaration/keyword.ts';

export const ENDS = ['LEFT', 'RIGHT'] as const;
export type End = (typeof ENDS)[number];

export const LIST_POP_COMMANDS: readonly Command[] = [
  command({
    syntax: 'LPOP key [count]',
    summary: 'Remove and return the first elements',
    group: 'list',
    code: 292,
    flags: ['write', 'fast'],
    takesJobs: true,
    popCount: optionalCount,
    keys: [keyAt(1, 'RW access delete')],
    returnsValues: true,
    run: (keyspace, args) => pop(keyspace, args, 'LEFT'),
  }),
  command({
    syntax: 'RPOP key [count]',
    summary: 'Remove and return the last elements',
    group: 'list',
    code: 293,
    flags: ['write', 'fast'],
    takesJobs: true,
    popCount: optionalCount,
    keys: [keyAt(1, 'RW access delete')],
    returnsValues: true,
    run: (keyspace, args) => pop(keyspace, args, 'RIGHT'),
  }),
  command({
    syntax: 'LMPOP numkeys key ... (LEFT|RIGHT) [COUNT count]',
    summary: 'Pop elements from the first list that exists',
    group: 'list',
    code: 304,
    flags: ['write'],
    takesJobs: true,
    popCount: multiPopCount,
    keys: [countedKeys(1, 'RW access delete')],
    event: (args) => popEvent(wordAfterCountedKeys(args, 0)),
    returnsValues: true,
    run(keyspace, args) {
      const { keys, end, count } = readMultiPop(new ArgumentReader(args), ENDS);
      keyspace.chargeWork(keys.length / 4);
      for (const key of keys) {
        const list = new ListElements(keyspace, key);
        if (list.length > 0) return [key, orRefuse(popElements(keyspace, list, end, count))];
      }
      return NULL_ARRAY;
    },
  }),
  command({
    syntax: 'LMOVE source destination (LEFT|RIGHT) (LEFT|RIGHT)',
    summary: 'Move an element to another list',
    group: 'list',
    code: 302,
    flags: ['write', 'denyoom'],
    onlyMoves: true,
    keys: [keyAt(1, 'RW access delete'), keyAt(2, 'RW insert')],
    notifications: ([source, destination, from, to]) => moveNotifications(source, destination, from, to),
    returnsValues: true,
    run: (keyspace, [source, destination, from, to]) =>
      moveElement(keyspace, source, destination, keywordArgument(from, ENDS), keywordArgument(to, ENDS)),
  }),
  command({
    syntax: 'RPOPLPUSH source destination',
    summary: 'Move the last element to the head of another list',
    group: 'list',
    code: 303,
    flags: ['write', 'denyoom'],
    onlyMoves: true,
    keys: [keyAt(1, 'RW access delete'), keyAt(2, 'RW insert')],
    notifications: ([source, destination]) => moveNotifications(source, destination, 'RIGHT', 'LEFT'),
    returnsValues: true,
    run: (keyspace, [source, destination]) => moveElement(keyspace, source, destination, 'RIGHT', 'LEFT'),
  }),
];

/** With a count the reply is an array. Without one, it is an element or nil. */
function pop(keyspace: Keyspace, args: Arguments<1>, end: End): Reply {
  if (args.length > 2) return wrongArity(end === 'LEFT' ? 'lpop' : 'rpop');
  const [key, countText] = args;
  const count = countText === undefined ? undefined : popCountArgument(countText);
  const list = new ListElements(keyspace, key);
  if (count === undefined) return list.length === 0 ? null : popOne(list, end);
  return list.length === 0 ? NULL_ARRAY : popElements(keyspace, list, end, count);
}

/** The list must not be empty. */
function popOne(list: ListElements, end: End): string {
  const position = end === 'LEFT' ? 0 : list.length - 1;
  const element = list.get(position);
  list.remove(position, position + 1);
  list.notePop({ source: end, elements: [element] });
  list.save();
  return element;
}

/**
 * Removes up to `count` elements and returns them, the outermost first. It skips the `reserved` outermost
 * elements, which have been offered to clients that have been blocked for longer.
 */
export function popElements(
  keyspace: Keyspace,
  list: ListElements,
  end: End,
  count: number,
  reserved = 0,
): readonly string[] | ErrorReply {
  const popped = Math.min(count, list.length - reserved);
  const from = end === 'LEFT' ? reserved : list.length - reserved - popped;
  const elements =
    popped === 1 && keyspace.rules.popsWithOneSeek
      ? [list.take(from)]
      : takeBetween(keyspace, list, from, from + popped);
  if (elements instanceof ErrorReply) return elements;
  if (end === 'RIGHT') elements.reverse();
  list.notePop({ source: end, elements, skipped: reserved });
  list.save();
  return elements;
}

function takeBetween(
  keyspace: Keyspace,
  list: ListElements,
  from: number,
  to: number,
): string[] | ErrorReply {
  const elements = elementsBetween(keyspace, list, from, to);
  if (!(elements instanceof ErrorReply)) list.remove(from, to);
  return elements;
}

function elementsBetween(
  keyspace: Keyspace,
  list: ListElements,
  from: number,
  to: number,
): string[] | ErrorReply {
  if (from >= to) return [];
  const bytes = list.bytesBetween(from, to);
  // It must be possible to pop any single element.
  const heldBytes = to - from === 1 ? 0 : bytes + (to - from) * HEAP_BYTES.text;
  const refusal =
    refuseElements(keyspace, to - from, heldBytes, keyspace.rules.fixedLimits.listElements) ??
    refusePopped(keyspace, to - from, bytes);
  if (refusal !== undefined) return refusal;
  if (to - from === 1) return [list.get(from)];
  keyspace.chargeWork((to - from) / ELEMENTS_PER_WORK);
  return list.slice(from, to);
}

/** The source and the destination may be the same list. See `popElements` for `reserved`. */
export function moveElement(
  keyspace: Keyspace,
  source: string,
  destination: string,
  from: End,
  to: End,
  reserved = 0,
): Reply {
  const list = new ListElements(keyspace, source);
  if (list.length === 0) return null;
  // A destination of another type must refuse the command before anything changes.
  if (source !== destination) keyspace.findOf('list', destination);
  const position = from === 'LEFT' ? reserved : list.length - 1 - reserved;
  const element = list.get(position);
  list.remove(position, position + 1);
  if (source !== destination) list.save();
  const receiver = source === destination ? list : new ListElements(keyspace, destination);
  receiver.insert(to === 'LEFT' ? 0 : receiver.length, element);
  receiver.save();
  return element;
}

/** `end` is `LEFT` or `RIGHT` in any case. */
export function popEvent(end: string): string {
  return asKeyword(end) === 'LEFT' ? 'lpop' : 'rpop';
}

export function moveNotifications(
  source: string,
  destination: string,
  from: string,
  to: string,
): Notification[] {
  return [
    [asKeyword(to) === 'LEFT' ? 'lpush' : 'rpush', destination],
    [popEvent(from), source],
  ];
}
