/** Commands that look up, remove and list individual members of a sorted set. */
import { doubleText } from '../../../../lib/redis/double.ts';
import { Double, NULL_ARRAY, PairsReply, type Reply } from '../../../../lib/redis/reply.ts';
import { SortedSet } from '../../collections/sorted-set.ts';
import { argumentAt, ArgumentReader } from '../../declaration/argument-reader.ts';
import { type Command, type Context, wrongArity } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { changeEach, COST, type LongWork } from '../../work/long-work.ts';
import { answerChoice, parseChoice } from '../support/random-choice.ts';
import { cursorArgument, EMPTY_SCAN, scanCollection, scanOptions } from '../support/scan-options.ts';
import { pairReply } from './member-replies.ts';

export const SORTED_SET_COMMANDS: readonly Command[] = [
  command({
    syntax: 'ZREM key member ...',
    summary: 'Remove members',
    group: 'sorted-set',
    code: 354,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW delete')],
    run(keyspace, args) {
      const [key] = args;
      const set = new SortedSet(keyspace, key);
      keyspace.chargeWork(args.length / 2);
      return changeEach(set, args.length - 1, COST.sortedChange, (index) =>
        set.remove(argumentAt(args, 1 + index)),
      );
    },
  }),
  command({
    syntax: 'ZCARD key',
    summary: 'Count the members',
    group: 'sorted-set',
    code: 355,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO')],
    run: (keyspace, [key]) => new SortedSet(keyspace, key).length,
  }),
  command({
    syntax: 'ZSCORE key member',
    summary: 'Return the score of a member',
    group: 'sorted-set',
    code: 356,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: (keyspace, [key, member]) => scoreReply(new SortedSet(keyspace, key).scoreOf(member)),
  }),
  command({
    syntax: 'ZMSCORE key member ...',
    summary: 'Return the scores of several members',
    group: 'sorted-set',
    code: 357,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run(keyspace, args) {
      const [key] = args;
      const set = new SortedSet(keyspace, key);
      keyspace.chargeWork(args.length / 8);
      return args.slice(1).map((member) => scoreReply(set.scoreOf(member)));
    },
  }),
  command({
    syntax: 'ZRANK key member [WITHSCORE]',
    summary: 'Return the rank of a member, in ascending order',
    group: 'sorted-set',
    code: 358,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: (keyspace, args) => rank(keyspace, args, 'zrank'),
  }),
  command({
    syntax: 'ZREVRANK key member [WITHSCORE]',
    summary: 'Return the rank of a member, in descending order',
    group: 'sorted-set',
    code: 359,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: (keyspace, args) => rank(keyspace, args, 'zrevrank'),
  }),
  command({
    syntax: 'ZRANDMEMBER key [count [WITHSCORES]]',
    summary: 'Return random members',
    group: 'sorted-set',
    code: 363,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    tips: ['nondeterministic_output'],
    run: randomMembers,
  }),
  command({
    syntax: 'ZSCAN key cursor [MATCH pattern] [COUNT count]',
    summary: 'List members incrementally',
    group: 'sorted-set',
    code: 364,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    tips: ['nondeterministic_output'],
    run(keyspace, args) {
      const [key, cursorText] = args;
      const cursor = cursorArgument(cursorText);
      const set = new SortedSet(keyspace, key);
      if (set.length === 0) return EMPTY_SCAN;
      const options = new ArgumentReader(args, 2).options(scanOptions(keyspace));
      return scanCollection(
        keyspace,
        set,
        cursor,
        options,
        ({ member }) => member,
        ({ score }) => doubleText(score),
      );
    },
  }),
];

function scoreReply(score: number | undefined): Reply {
  return score === undefined ? null : new Double(score);
}

function rank(keyspace: Keyspace, args: Arguments<2>, name: 'zrank' | 'zrevrank'): Reply {
  if (args.length > 3) return wrongArity(name);
  const [key, member] = args;
  const reader = new ArgumentReader(args, 2);
  const withScore = reader.accept('WITHSCORE');
  reader.end();
  const set = new SortedSet(keyspace, key);
  const found = set.rankOf(member);
  if (found === undefined) return withScore ? NULL_ARRAY : null;
  const position = name === 'zrank' ? found.rank : set.length - 1 - found.rank;
  return withScore ? [position, new Double(found.score)] : position;
}

function randomMembers(keyspace: Keyspace, args: Arguments<1>, { random }: Context): Reply | LongWork {
  const [key] = args;
  const choice = args.length === 1 ? undefined : parseChoice(args, 'WITHSCORES');
  const set = new SortedSet(keyspace, key);
  if (choice === undefined) return set.length === 0 ? null : set.at(Math.floor(random * set.length)).member;
  return answerChoice(
    keyspace,
    {
      length: set.length,
      at: (position) => set.at(position),
      bytesOf: ({ member }) => member.length,
      reply: (entries) =>
        choice.isInPairs ? new PairsReply(entries.map(pairReply)) : entries.map(({ member }) => member),
    },
    choice.count,
    random,
  );
}
