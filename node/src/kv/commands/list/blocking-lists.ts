/** List commands that block until there is an element to pop. */
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { ListElements } from '../../collections/list.ts';
import { ArgumentReader, keywordArgument } from '../../declaration/argument-reader.ts';
import { wordAfterCountedKeys } from '../../declaration/command-keys.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { countedKeys, keyAt, keysFrom } from '../../declaration/key-specs.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import type { PopPlan } from '../../keyspace/wait-plan.ts';
import { blockingPop, popPlan } from '../support/blocking-pop.ts';
import { readMultiPop } from '../support/pop-arguments.ts';
import { type End, ENDS, moveElement, moveNotifications, popElements, popEvent } from './pops.ts';

export const BLOCKING_LIST_COMMANDS: readonly Command[] = [
  command({
    syntax: 'BLPOP key ... timeout',
    summary: 'Pop the first element, or block until there is one',
    group: 'list',
    code: 305,
    flags: ['write', 'blocking'],
    keys: [keysFrom(1, 'RW access delete', { last: -2 })],
    event: 'lpop',
    ...blockingPop((args) => planPop(args, 'LEFT')),
  }),
  command({
    syntax: 'BRPOP key ... timeout',
    summary: 'Pop the last element, or block until there is one',
    group: 'list',
    code: 306,
    flags: ['write', 'blocking'],
    keys: [keysFrom(1, 'RW access delete', { last: -2 })],
    event: 'rpop',
    ...blockingPop((args) => planPop(args, 'RIGHT')),
  }),
  command({
    syntax: 'BLMPOP timeout numkeys key ... (LEFT|RIGHT) [COUNT count]',
    summary: 'LMPOP, or block until there is an element',
    group: 'list',
    code: 309,
    flags: ['write', 'blocking'],
    keys: [countedKeys(2, 'RW access delete')],
    event: (args) => popEvent(wordAfterCountedKeys(args, 1)),
    ...blockingPop(planMultiPop),
  }),
  command({
    syntax: 'BLMOVE source destination (LEFT|RIGHT) (LEFT|RIGHT) timeout',
    summary: 'LMOVE, or block until there is an element',
    group: 'list',
    code: 307,
    flags: ['write', 'denyoom', 'blocking'],
    onlyMoves: true,
    keys: [keyAt(1, 'RW access delete'), keyAt(2, 'RW insert')],
    notifications: ([source, destination, from, to]) => moveNotifications(source, destination, from, to),
    ...blockingPop(([source, destination, from, to, timeout]: Arguments<5>) =>
      planMove(source, destination, keywordArgument(from, ENDS), keywordArgument(to, ENDS), timeout),
    ),
  }),
  command({
    syntax: 'BRPOPLPUSH source destination timeout',
    summary: 'RPOPLPUSH, or block until there is an element',
    group: 'list',
    code: 308,
    flags: ['write', 'denyoom', 'blocking'],
    onlyMoves: true,
    keys: [keyAt(1, 'RW access delete'), keyAt(2, 'RW insert')],
    notifications: ([source, destination]) => moveNotifications(source, destination, 'RIGHT', 'LEFT'),
    ...blockingPop(([source, destination, timeout]: Arguments<3>) =>
      planMove(source, destination, 'RIGHT', 'LEFT', timeout),
    ),
  }),
];

const LISTS = {
  type: 'list',
  length: (keyspace: Keyspace, key: string): number => new ListElements(keyspace, key).length,
} as const;

function planPop(args: readonly string[], end: End): PopPlan | ErrorReply {
  return popPlan(
    LISTS,
    { keys: args.slice(0, -1), end, count: 1 },
    args.at(-1),
    (keyspace, key, reserved) => {
      const elements = popElements(keyspace, new ListElements(keyspace, key), end, 1, reserved);
      return elements instanceof ErrorReply ? elements : [key, ...elements];
    },
  );
}

/** Redis checks the timeout last, although it is the first argument. */
function planMultiPop(args: readonly string[]): PopPlan | ErrorReply {
  const reader = new ArgumentReader(args);
  const timeout = reader.next();
  const { keys, end, count } = readMultiPop(reader, ENDS);
  return popPlan(LISTS, { keys, end, count }, timeout, (keyspace, key, reserved) => {
    const elements = popElements(keyspace, new ListElements(keyspace, key), end, count, reserved);
    return elements instanceof ErrorReply ? elements : [key, elements];
  });
}

function planMove(
  source: string,
  destination: string,
  from: End,
  to: End,
  timeout: string,
): PopPlan | ErrorReply {
  const move: PopPlan['take'] = (keyspace, _key, reserved) =>
    moveElement(keyspace, source, destination, from, to, reserved);
  return popPlan(LISTS, { keys: [source], end: from, count: 1 }, timeout, move, null);
}
