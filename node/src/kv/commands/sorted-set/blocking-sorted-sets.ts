/** Sorted set commands that block until there is a member to pop. */
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { SortedSet } from '../../collections/sorted-set.ts';
import { ArgumentReader } from '../../declaration/argument-reader.ts';
import { wordAfterCountedKeys } from '../../declaration/command-keys.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { countedKeys, keysFrom } from '../../declaration/key-specs.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import type { PopPlan } from '../../keyspace/wait-plan.ts';
import { blockingPop, popPlan } from '../support/blocking-pop.ts';
import { readMultiPop } from '../support/pop-arguments.ts';
import { type End, ENDS, popMembers } from './pops.ts';

export const BLOCKING_SORTED_SET_COMMANDS: readonly Command[] = [
  command({
    syntax: 'BZPOPMIN key ... timeout',
    summary: 'ZPOPMIN, or block until there is a member',
    group: 'sorted-set',
    code: 396,
    flags: ['write', 'fast', 'blocking'],
    keys: [keysFrom(1, 'RW access delete', { last: -2 })],
    event: 'zpopmin',
    ...blockingPop((args) => planPop(args, 'MIN')),
  }),
  command({
    syntax: 'BZPOPMAX key ... timeout',
    summary: 'ZPOPMAX, or block until there is a member',
    group: 'sorted-set',
    code: 397,
    flags: ['write', 'fast', 'blocking'],
    keys: [keysFrom(1, 'RW access delete', { last: -2 })],
    event: 'zpopmax',
    ...blockingPop((args) => planPop(args, 'MAX')),
  }),
  command({
    syntax: 'BZMPOP timeout numkeys key ... (MIN|MAX) [COUNT count]',
    summary: 'ZMPOP, or block until there is a member',
    group: 'sorted-set',
    code: 398,
    flags: ['write', 'blocking'],
    keys: [countedKeys(2, 'RW access delete')],
    event: (args) => `zpop${wordAfterCountedKeys(args, 1).toLowerCase()}`,
    ...blockingPop(planMultiPop),
  }),
];

const SORTED_SETS = {
  type: 'zset',
  length: (keyspace: Keyspace, key: string): number => new SortedSet(keyspace, key).length,
} as const;

function planPop(args: readonly string[], end: End): PopPlan | ErrorReply {
  const request = { keys: args.slice(0, -1), end, count: 1 };
  return popPlan(SORTED_SETS, request, args.at(-1), (keyspace, key, reserved) => {
    const popped = popMembers(keyspace, new SortedSet(keyspace, key), end, 1, reserved);
    return popped instanceof ErrorReply ? popped : [key, ...popped.flat()];
  });
}

/** Redis checks the timeout last, although it is the first argument. */
function planMultiPop(args: readonly string[]): PopPlan | ErrorReply {
  const reader = new ArgumentReader(args);
  const timeout = reader.next();
  const request = readMultiPop(reader, ENDS);
  const { end, count } = request;
  return popPlan(SORTED_SETS, request, timeout, (keyspace, key, reserved) => {
    const popped = popMembers(keyspace, new SortedSet(keyspace, key), end, count, reserved);
    return popped instanceof ErrorReply ? popped : [key, popped];
  });
}
