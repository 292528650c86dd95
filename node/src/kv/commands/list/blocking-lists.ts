/** Commands about lists that wait for an element. */
import type { Command } from '../../declaration/command.ts';
import { ListElements } from '../../collections/list.ts';
import { SYNTAX_ERROR } from '../../error-replies.ts';
import { ErrorReply } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import type { PopPlan } from '../../keyspace/wait-plan.ts';
import { type End, endOf, moveBetween, parseMultiPop, take, moveNotifications, popEvent } from './lists.ts';
import { popPlan, blockingPop } from '../support/blocking-pop.ts';
import { command } from '../../declaration/declaration.ts';
import { countedKeys, keyAt, keysFrom } from '../../declaration/key-specs.ts';
import { wordAfterCountedKeys } from '../../declaration/command-keys.ts';

export const BLOCKING_LIST_COMMANDS: readonly Command[] = [
  command({
    syntax: 'BLPOP key ... timeout',
    summary: 'Take from a head, or wait',
    group: 'list',
    code: 305,
    since: 3,
    flags: ['write', 'noscript', 'blocking'],
    keys: [keysFrom(1, 'RW access delete', { last: -2 })],
    event: 'lpop',
    ...blockingPop((args) => popOf(args, 'LEFT')),
  }),
  command({
    syntax: 'BRPOP key ... timeout',
    summary: 'Take from a tail, or wait',
    group: 'list',
    code: 306,
    since: 3,
    flags: ['write', 'noscript', 'blocking'],
    keys: [keysFrom(1, 'RW access delete', { last: -2 })],
    event: 'rpop',
    ...blockingPop((args) => popOf(args, 'RIGHT')),
  }),
  command({
    syntax: 'BLMOVE source destination (LEFT|RIGHT) (LEFT|RIGHT) timeout',
    summary: 'LMOVE, or wait',
    group: 'list',
    code: 307,
    since: 3,
    flags: ['write', 'denyoom', 'noscript', 'blocking'],
    keys: [keyAt(1, 'RW access delete'), keyAt(2, 'RW insert')],
    notifications: ([source, destination, from, to]) => moveNotifications(source, destination, from, to),
    ...blockingPop((args) => moveOf(args, endOf(args[2]), endOf(args[3]))),
  }),
  command({
    syntax: 'BRPOPLPUSH source destination timeout',
    summary: 'RPOPLPUSH, or wait',
    group: 'list',
    code: 308,
    since: 3,
    flags: ['write', 'denyoom', 'noscript', 'blocking'],
    keys: [keyAt(1, 'RW access delete'), keyAt(2, 'RW insert')],
    notifications: ([source, destination]) => moveNotifications(source, destination, 'RIGHT', 'LEFT'),
    ...blockingPop((args) => moveOf(args, 'RIGHT', 'LEFT')),
  }),
  command({
    syntax: 'BLMPOP timeout numkeys key ... (LEFT|RIGHT) [COUNT count]',
    summary: 'LMPOP, or wait',
    group: 'list',
    code: 309,
    since: 3,
    flags: ['write', 'blocking'],
    keys: [countedKeys(2, 'RW access delete')],
    event: (args) => popEvent(wordAfterCountedKeys(args, 1)),
    ...blockingPop(multiPopOf),
  }),
];

const LISTS = {
  type: 'list',
  length: (keyspace: Keyspace, key: string): number => new ListElements(keyspace, key).length,
} as const;

function popOf(args: readonly string[], end: End): PopPlan | ErrorReply {
  return popPlan(LISTS, { keys: args.slice(0, -1), end, count: 1 }, args.at(-1), (keyspace, key, left) => {
    const elements = take(keyspace, new ListElements(keyspace, key), end, 1, left);
    return elements instanceof ErrorReply ? elements : [key, elements[0] as string];
  });
}

function moveOf(args: readonly string[], from: End | undefined, to: End | undefined): PopPlan | ErrorReply {
  if (from === undefined || to === undefined) return SYNTAX_ERROR;
  const [source, target] = args as [string, string];
  return popPlan(
    LISTS,
    { keys: [source], end: from, count: 1 },
    args.at(-1),
    (keyspace, _key, left): Reply => moveBetween(keyspace, source, target, from, to, left),
    null,
  );
}

function multiPopOf(args: readonly string[]): PopPlan | ErrorReply {
  const request = parseMultiPop(args, 1);
  if (request instanceof ErrorReply) return request;
  const { end, count } = request;
  return popPlan(LISTS, request, args[0], (keyspace, key, left) => {
    const elements = take(keyspace, new ListElements(keyspace, key), end, count, left);
    return elements instanceof ErrorReply ? elements : [key, elements];
  });
}
