/** Commands about lists that wait for an element. */
import type { Command } from '../../declaration/command.ts';
import { ListElements } from '../../collections/list.ts';
import { SYNTAX_ERROR } from '../../error-replies.ts';
import { ErrorReply } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import type { PopPlan } from '../../state/waits.ts';
import { type End, endOf, moveBetween, parseMultiPop, take } from './lists.ts';
import { popPlan, waitingCommand } from '../internal/waits.ts';

export const BLOCKING_LIST_COMMANDS: readonly Command[] = [
  waitingCommand(305, 'BLPOP', -3, 'write noscript blocking', '1 -2 1', (args) => popOf(args, 'LEFT')),
  waitingCommand(306, 'BRPOP', -3, 'write noscript blocking', '1 -2 1', (args) => popOf(args, 'RIGHT')),
  waitingCommand(307, 'BLMOVE', 6, 'write denyoom noscript blocking', '1 2 1', (args) =>
    moveOf(args, endOf(args[2]), endOf(args[3])),
  ),
  waitingCommand(308, 'BRPOPLPUSH', 4, 'write denyoom noscript blocking', '1 2 1', (args) =>
    moveOf(args, 'RIGHT', 'LEFT'),
  ),
  waitingCommand(309, 'BLMPOP', -5, 'write blocking movablekeys', '', multiPopOf),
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
