/** Commands that read and write the members of a set. */
import { type Reply, SetReply } from '../../../../lib/redis/reply.ts';
import { openSet } from '../../collections/set.ts';
import { argumentAt, ArgumentReader, orRefuse } from '../../declaration/argument-reader.ts';
import type { Command, Context } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { SYNTAX_ERROR } from '../../error-replies.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { changeEach, COST, type LongWork } from '../../work/long-work.ts';
import { refuseChanges } from '../support/element-limits.ts';
import { optionalCount, popCountArgument } from '../support/pop-arguments.ts';
import { answerChoice, chosenPositions, parseChoice } from '../support/random-choice.ts';
import { cursorArgument, EMPTY_SCAN, scanCollection, scanOptions } from '../support/scan-options.ts';
import { requireLengths } from '../support/string-values.ts';
import { membersBetween } from './set-operations.ts';
import { HEAP_BYTES, refuseMemory } from '../../work/budgets.ts';
import { answerRange } from '../../work/long-reads.ts';
import { readTexts, refusePopped } from '../../work/reply-size.ts';

export const SET_COMMANDS: readonly Command[] = [
  command({
    syntax: 'SADD key member ...',
    summary: 'Add members',
    group: 'set',
    code: 320,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW insert')],
    run(keyspace, args) {
      requireLengths(keyspace, args);
      const key = args[0];
      const set = openSet(keyspace, key);
      keyspace.chargeWork(args.length / 4);
      return changeEach(
        set,
        args.length - 1,
        COST.change,
        (index) => set.set(argumentAt(args, 1 + index)) === undefined,
      );
    },
  }),
  command({
    syntax: 'SREM key member ...',
    summary: 'Remove members',
    group: 'set',
    code: 321,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW delete')],
    run(keyspace, args) {
      const key = args[0];
      const set = openSet(keyspace, key);
      keyspace.chargeWork(args.length / 4);
      return changeEach(
        set,
        args.length - 1,
        COST.change,
        (index) => set.remove(argumentAt(args, 1 + index)) !== undefined,
      );
    },
  }),
  command({
    syntax: 'SMEMBERS key',
    summary: 'Return all members',
    group: 'set',
    code: 322,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    tips: ['nondeterministic_output_order'],
    run(keyspace, [key]) {
      const set = openSet(keyspace, key);
      return answerRange(
        keyspace,
        set.length,
        set.bytes,
        (from, to) => membersBetween(set, from, to),
        COST.read,
        {
          bytesBetween: (from, to) => set.bytesBetween(from, to),
        },
      );
    },
  }),
  command({
    syntax: 'SISMEMBER key member',
    summary: 'Test whether a member exists',
    group: 'set',
    code: 323,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO')],
    scriptStepFactor: 2,
    run: (keyspace, [key, member]) => Number(openSet(keyspace, key).has(member)),
  }),
  command({
    syntax: 'SMISMEMBER key member ...',
    summary: 'Test which of several members exist',
    group: 'set',
    code: 324,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run(keyspace, args) {
      const key = args[0];
      const set = openSet(keyspace, key);
      keyspace.chargeWork(args.length / 8);
      return args.slice(1).map((member) => Number(set.has(member)));
    },
  }),
  command({
    syntax: 'SCARD key',
    summary: 'Count the members',
    group: 'set',
    code: 325,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO')],
    run: (keyspace, [key]) => openSet(keyspace, key).length,
  }),
  command({
    syntax: 'SPOP key [count]',
    summary: 'Remove and return random members',
    group: 'set',
    code: 326,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW access delete')],
    tips: ['nondeterministic_output'],
    returnsValues: true,
    popCount: optionalCount,
    run: popMembers,
  }),
  command({
    syntax: 'SRANDMEMBER key [count]',
    summary: 'Return random members',
    group: 'set',
    code: 327,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    tips: ['nondeterministic_output'],
    run: randomMembers,
  }),
  command({
    syntax: 'SMOVE source destination member',
    summary: 'Move a member to another set',
    group: 'set',
    code: 328,
    flags: ['write', 'fast'],
    onlyMoves: true,
    keys: [keyAt(1, 'RW access delete'), keyAt(2, 'RW insert')],
    notifications: ([source, destination]) => [
      ['srem', source],
      ['sadd', destination],
    ],
    run(keyspace, [source, destination, member]) {
      if (keyspace.find(source) === undefined) return 0;
      const from = openSet(keyspace, source);
      const to = openSet(keyspace, destination);
      if (source === destination) return Number(from.has(member));
      if (from.remove(member) === undefined) return 0;
      to.set(member);
      from.save();
      to.save();
      return 1;
    },
  }),
  command({
    syntax: 'SSCAN key cursor [MATCH pattern] [COUNT count]',
    summary: 'List members incrementally',
    group: 'set',
    code: 336,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    tips: ['nondeterministic_output'],
    run(keyspace, args) {
      const [key, cursorText] = args;
      const cursor = cursorArgument(cursorText);
      const set = openSet(keyspace, key);
      if (set.length === 0) return EMPTY_SCAN;
      const options = new ArgumentReader(args, 2).options(scanOptions(keyspace));
      return scanCollection(keyspace, set, cursor, options, ({ name }) => name);
    },
  }),
];

/** With a count the reply is a set. Without one, it is a member or nil. */
function popMembers(keyspace: Keyspace, args: Arguments<1>, { random }: Context): Reply {
  if (args.length > 2) return SYNTAX_ERROR;
  const [key, countText] = args;
  const count = countText === undefined ? 1 : popCountArgument(countText);
  const set = openSet(keyspace, key);
  const popped = Math.min(set.length, count);
  const heldBytes = popped <= 1 ? 0 : popped * (HEAP_BYTES.pair + set.bytes / set.length);
  const refusal = refuseMemory(keyspace, heldBytes) ?? refuseChanges(keyspace, popped);
  if (refusal !== undefined) return refusal;
  const positions = chosenPositions(set.length, count, random);
  const refuseBytes = (bytes: number) => refusePopped(keyspace, positions.length, bytes, 'values');
  const members = orRefuse(readTexts(keyspace, positions, (position) => set.at(position).name, refuseBytes));
  for (const member of members) set.remove(member);
  set.notePop({ source: 'SET', elements: members });
  set.save();
  return countText === undefined ? (members[0] ?? null) : new SetReply(members);
}

function randomMembers(keyspace: Keyspace, args: Arguments<1>, { random }: Context): Reply | LongWork {
  const key = args[0];
  const choice = args.length === 1 ? undefined : parseChoice(args);
  const set = openSet(keyspace, key);
  if (choice === undefined) return set.length === 0 ? null : set.at(Math.floor(random * set.length)).name;
  return answerChoice(
    keyspace,
    {
      length: set.length,
      at: (position) => set.at(position).name,
      bytesOf: (member) => member.length,
      reply: (members) => members,
    },
    choice.count,
    random,
  );
}
