/** Commands that pop the members with the lowest or highest scores. */
import { type ErrorReply, NULL_ARRAY, PairsReply, type Reply } from '../../../../lib/redis/reply.ts';
import { SortedSet } from '../../collections/sorted-set.ts';
import { ArgumentReader, orRefuse } from '../../declaration/argument-reader.ts';
import { wordAfterCountedKeys } from '../../declaration/command-keys.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { countedKeys, keyAt } from '../../declaration/key-specs.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { SYNTAX_ERROR } from '../../error-replies.ts';
import { COST, refuseCost } from '../../work/long-work.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { multiPopCount, optionalCount, popCountArgument, readMultiPop } from '../support/pop-arguments.ts';
import { pairReply } from './member-replies.ts';
import { HEAP_BYTES, refuseMemory } from '../../work/budgets.ts';
import { refusePopped } from '../../work/reply-size.ts';

export const ENDS = ['MIN', 'MAX'] as const;
export type End = (typeof ENDS)[number];

export const SORTED_SET_POP_COMMANDS: readonly Command[] = [
  command({
    syntax: 'ZPOPMIN key [count]',
    summary: 'Remove and return the members with the lowest scores',
    group: 'sorted-set',
    code: 360,
    flags: ['write', 'fast'],
    takesJobs: true,
    popCount: optionalCount,
    keys: [keyAt(1, 'RW access delete')],
    returnsValues: true,
    run: (keyspace, args) => pop(keyspace, args, 'MIN'),
  }),
  command({
    syntax: 'ZPOPMAX key [count]',
    summary: 'Remove and return the members with the highest scores',
    group: 'sorted-set',
    code: 361,
    flags: ['write', 'fast'],
    takesJobs: true,
    popCount: optionalCount,
    keys: [keyAt(1, 'RW access delete')],
    returnsValues: true,
    run: (keyspace, args) => pop(keyspace, args, 'MAX'),
  }),
  command({
    syntax: 'ZMPOP numkeys key ... (MIN|MAX) [COUNT count]',
    summary: 'Pop members from the first sorted set that exists',
    group: 'sorted-set',
    code: 362,
    flags: ['write'],
    takesJobs: true,
    popCount: multiPopCount,
    keys: [countedKeys(1, 'RW access delete')],
    event: (args) => `zpop${wordAfterCountedKeys(args, 0).toLowerCase()}`,
    returnsValues: true,
    run(keyspace, args) {
      const { keys, end, count } = readMultiPop(new ArgumentReader(args), ENDS);
      for (const key of keys) {
        const set = new SortedSet(keyspace, key);
        if (set.length > 0) return [key, orRefuse(popMembers(keyspace, set, end, count))];
      }
      return NULL_ARRAY;
    },
  }),
];

function pop(keyspace: Keyspace, args: Arguments<1>, end: End): Reply {
  if (args.length > 2) return SYNTAX_ERROR;
  const [key, countText] = args;
  const count = countText === undefined ? 1 : popCountArgument(countText);
  const popped = orRefuse(popMembers(keyspace, new SortedSet(keyspace, key), end, count));
  // Without a count, the reply is a flat array even in RESP3.
  return countText === undefined ? popped.flat() : new PairsReply(popped);
}

/**
 * Removes up to `countMax` members and returns them with their scores, the outermost first. It skips the
 * `reserved` outermost members, which have been offered to clients that have been blocked for longer.
 */
export function popMembers(
  keyspace: Keyspace,
  set: SortedSet,
  end: End,
  countMax: number,
  reserved = 0,
): [Reply, Reply][] | ErrorReply {
  const count = Math.min(countMax, set.length - reserved);
  const from = end === 'MIN' ? reserved : set.length - reserved - count;
  const bytes = set.bytesBetween(from, from + count);
  const refusal =
    refusePopped(keyspace, count, bytes) ??
    refuseMemory(keyspace, count === 1 ? 0 : bytes + 2 * count * HEAP_BYTES.pair) ??
    refuseCost(
      keyspace,
      count * COST.read + set.removalSize(from, from + count) * COST.change + bytes * COST.byte,
    );
  if (refusal !== undefined) return refusal;
  // A long member is read lazily, and so before its pages are freed.
  const popped = set
    .slice(from, from + count, end === 'MIN' ? 1 : -1)
    .map(({ member, score }) => ({ member, score }));
  set.removeRange(from, from + count);
  const [elements, scores] = [popped.map(({ member }) => member), popped.map(({ score }) => score)];
  set.notePop({ source: 'ZSET', elements, scores });
  set.save();
  return popped.map(pairReply);
}
