/** Commands about sorted sets that wait for a member. */
import type { Command } from '../../declaration/command.ts';
import { SortedSet } from '../../collections/sorted-set.ts';
import { ErrorReply } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import type { PopPlan } from '../../state/waits.ts';
import { type End, parseMultiPop, take } from './sorted-sets.ts';
import { popPlan, waitingCommand } from '../internal/waits.ts';

export const BLOCKING_SORTED_SET_COMMANDS: readonly Command[] = [
  waitingCommand(396, 'BZPOPMIN', -3, 'write noscript fast blocking', '1 -2 1', (args) => popOf(args, 'MIN')),
  waitingCommand(397, 'BZPOPMAX', -3, 'write noscript fast blocking', '1 -2 1', (args) => popOf(args, 'MAX')),
  waitingCommand(398, 'BZMPOP', -5, 'write blocking movablekeys', '', multiPopOf),
];

const SORTED_SETS = {
  type: 'zset',
  length: (keyspace: Keyspace, key: string): number => new SortedSet(keyspace, key).length,
} as const;

function popOf(args: readonly string[], end: End): PopPlan | ErrorReply {
  return popPlan(
    SORTED_SETS,
    { keys: args.slice(0, -1), end, count: 1 },
    args.at(-1),
    (keyspace, key, left): Reply => {
      const popped = take(keyspace, new SortedSet(keyspace, key), 1, end, left);
      return popped instanceof ErrorReply ? popped : [key, ...popped.flat()];
    },
  );
}

function multiPopOf(args: readonly string[]): PopPlan | ErrorReply {
  const request = parseMultiPop(args, 1);
  if (request instanceof ErrorReply) return request;
  const { end, count } = request;
  return popPlan(SORTED_SETS, request, args[0], (keyspace, key, left): Reply => {
    const popped = take(keyspace, new SortedSet(keyspace, key), count, end, left);
    return popped instanceof ErrorReply ? popped : [key, popped];
  });
}
