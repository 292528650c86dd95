/** Commands about sorted sets that wait for a member. */
import type { Command } from '../../declaration/command.ts';
import { SortedSet } from '../../collections/sorted-set.ts';
import { ErrorReply } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import type { PopPlan } from '../../keyspace/wait-plan.ts';
import { type End, parseMultiPop, take } from './sorted-sets.ts';
import { popPlan, blockingPop } from '../support/blocking-pop.ts';
import { command } from '../../declaration/declaration.ts';
import { countedKeys, keysFrom } from '../../declaration/key-specs.ts';
import { wordAfterCountedKeys } from '../../declaration/command-keys.ts';

export const BLOCKING_SORTED_SET_COMMANDS: readonly Command[] = [
  command({
    syntax: 'BZPOPMIN key ... timeout',
    summary: 'Take the lowest, or wait',
    group: 'sorted-set',
    code: 396,
    since: 3,
    flags: ['write', 'noscript', 'fast', 'blocking'],
    keys: [keysFrom(1, 'RW access delete', { last: -2 })],
    event: 'zpopmin',
    ...blockingPop((args) => popOf(args, 'MIN')),
  }),
  command({
    syntax: 'BZPOPMAX key ... timeout',
    summary: 'Take the highest, or wait',
    group: 'sorted-set',
    code: 397,
    since: 3,
    flags: ['write', 'noscript', 'fast', 'blocking'],
    keys: [keysFrom(1, 'RW access delete', { last: -2 })],
    event: 'zpopmax',
    ...blockingPop((args) => popOf(args, 'MAX')),
  }),
  command({
    syntax: 'BZMPOP timeout numkeys key ... (MIN|MAX) [COUNT count]',
    summary: 'ZMPOP, or wait',
    group: 'sorted-set',
    code: 398,
    since: 3,
    flags: ['write', 'blocking'],
    keys: [countedKeys(2, 'RW access delete')],
    event: (args) => `zpop${wordAfterCountedKeys(args, 1).toLowerCase()}`,
    ...blockingPop(multiPopOf),
  }),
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
