/** Sets: different members below one key. What combines several of them is in `set-operations.ts`. */
import type { NamedElements } from '../../collections/named/named-elements.ts';
import { openSet } from '../../collections/set.ts';
import type { Command, Context } from '../../declaration/command.ts';
import { STRING_TOO_LONG, SYNTAX_ERROR } from '../../error-replies.ts';
import { parseInteger } from '../../../redis/integer.ts';
import { STRING_BYTES_MAX } from '../../limits.ts';
import { ErrorReply, SetReply } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import { poppedBytesMax, readTexts } from '../../work/reply-size.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { answerChoice, chosenPositions, parseChoice } from '../support/random-choice.ts';
import { NOTHING_FOUND, parseScan, refuseCursor, refuseSteps, workOf } from '../support/scan-options.ts';
import {
  answer,
  countIntersection,
  difference,
  intersection,
  keep,
  membersBetween,
  union,
} from './set-operations.ts';
import { refuseChanges } from '../support/element-limits.ts';
import { answerRange, changeEach, COST, type LongWork } from '../../work/long-work.ts';
import { command } from '../../declaration/declaration.ts';
import { countedKeys, keyAt, keysFrom } from '../../declaration/key-specs.ts';

export const SET_COMMANDS: readonly Command[] = [
  command({
    syntax: 'SADD key member ...',
    summary: 'Add members',
    group: 'set',
    code: 320,
    since: 3,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW insert')],
    run: add,
  }),
  command({
    syntax: 'SREM key member ...',
    summary: 'Delete members',
    group: 'set',
    code: 321,
    since: 3,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW delete')],
    run: remove,
  }),
  command({
    syntax: 'SMEMBERS key',
    summary: 'Return all members',
    group: 'set',
    code: 322,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: allMembers,
  }),
  command({
    syntax: 'SISMEMBER key member',
    summary: 'Tell whether a member exists',
    group: 'set',
    code: 323,
    since: 3,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO')],
    scriptStepFactor: 2,
    run: isMember,
  }),
  command({
    syntax: 'SMISMEMBER key member ...',
    summary: 'Tell which members exist',
    group: 'set',
    code: 324,
    since: 3,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: areMembers,
  }),
  command({
    syntax: 'SCARD key',
    summary: 'Count the members',
    group: 'set',
    code: 325,
    since: 3,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO')],
    run: (keyspace, args) => setOf(keyspace, args).length,
  }),
  command({
    syntax: 'SPOP key [count]',
    summary: 'Take random members',
    group: 'set',
    code: 326,
    since: 3,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW access delete')],
    returnsValues: true,
    run: pop,
  }),
  command({
    syntax: 'SRANDMEMBER key [count]',
    summary: 'Return random members',
    group: 'set',
    code: 327,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: choose,
  }),
  command({
    syntax: 'SMOVE source destination member',
    summary: 'Move a member to another set',
    group: 'set',
    code: 328,
    since: 3,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW access delete'), keyAt(2, 'RW insert')],
    notifications: ([source, destination]) => [
      ['srem', source],
      ['sadd', destination],
    ],
    run: move,
  }),
  command({
    syntax: 'SINTER key ...',
    summary: 'Return the intersection',
    group: 'set',
    code: 329,
    since: 3,
    flags: ['readonly'],
    keys: [keysFrom(1, 'RO access')],
    run: answer(intersection),
  }),
  command({
    syntax: 'SINTERSTORE destination key ...',
    summary: 'Store the intersection',
    group: 'set',
    code: 330,
    since: 3,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RW update'), keysFrom(2, 'RO access')],
    run: keep(intersection),
  }),
  command({
    syntax: 'SINTERCARD numkeys key ... [LIMIT count]',
    summary: 'Count the intersection',
    group: 'set',
    code: 331,
    since: 3,
    flags: ['readonly'],
    keys: [countedKeys(1, 'RO access')],
    run: countIntersection,
  }),
  command({
    syntax: 'SUNION key ...',
    summary: 'Return the union',
    group: 'set',
    code: 332,
    since: 3,
    flags: ['readonly'],
    keys: [keysFrom(1, 'RO access')],
    run: answer(union),
  }),
  command({
    syntax: 'SUNIONSTORE destination key ...',
    summary: 'Store the union',
    group: 'set',
    code: 333,
    since: 3,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'OW update'), keysFrom(2, 'RO access')],
    run: keep(union),
  }),
  command({
    syntax: 'SDIFF key ...',
    summary: 'Return the difference',
    group: 'set',
    code: 334,
    since: 3,
    flags: ['readonly'],
    keys: [keysFrom(1, 'RO access')],
    run: answer(difference),
  }),
  command({
    syntax: 'SDIFFSTORE destination key ...',
    summary: 'Store the difference',
    group: 'set',
    code: 335,
    since: 3,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'OW update'), keysFrom(2, 'RO access')],
    run: keep(difference),
  }),
  command({
    syntax: 'SSCAN key cursor [MATCH pattern] [COUNT count]',
    summary: 'List members in parts',
    group: 'set',
    code: 336,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: scan,
  }),
];

const NOT_POSITIVE = new ErrorReply('ERR value is out of range, must be positive');

function setOf(keyspace: Keyspace, args: readonly string[]): NamedElements {
  return openSet(keyspace, args[0] as string);
}

function add(keyspace: Keyspace, args: readonly string[]): Reply | LongWork {
  if (args.some((text) => text.length > STRING_BYTES_MAX)) return STRING_TOO_LONG;
  const set = setOf(keyspace, args);
  keyspace.chargeWork(args.length / 4);
  return changeEach(
    set,
    args.length - 1,
    COST.change,
    (index) => set.set(args[index + 1] as string) === undefined,
  );
}

function remove(keyspace: Keyspace, args: readonly string[]): Reply | LongWork {
  const set = setOf(keyspace, args);
  keyspace.chargeWork(args.length / 4);
  return changeEach(
    set,
    args.length - 1,
    COST.change,
    (index) => set.remove(args[index + 1] as string) !== undefined,
  );
}

function allMembers(keyspace: Keyspace, args: readonly string[]): Reply | LongWork {
  const set = setOf(keyspace, args);
  return answerRange(keyspace, set.length, set.bytes, (from, to) => membersBetween(set, from, to));
}

function isMember(keyspace: Keyspace, args: readonly string[]): Reply {
  return Number(setOf(keyspace, args).has(args[1] as string));
}

function areMembers(keyspace: Keyspace, args: readonly string[]): Reply {
  const set = setOf(keyspace, args);
  keyspace.chargeWork(args.length / 8);
  return args.slice(1).map((member) => Number(set.has(member)));
}

/** With a count it answers with a set, without one with a member or nil. */
function pop(keyspace: Keyspace, args: readonly string[], context: Context): Reply {
  if (args.length > 2) return SYNTAX_ERROR;
  const count = args.length === 1 ? 1 : parseInteger(args[1] as string);
  if (count === undefined || count < 0) return NOT_POSITIVE;
  const set = setOf(keyspace, args);
  const refusal = refuseChanges(keyspace, Math.min(set.length, Number(count)));
  if (refusal !== undefined) return refusal;
  const positions = chosenPositions(set.length, Number(count), context.random);
  const members = readTexts(
    keyspace,
    positions,
    (position) => set.at(position).name,
    poppedBytesMax(positions.length),
  );
  if (members instanceof ErrorReply) return members;
  for (const member of members) set.remove(member);
  set.save();
  return args.length === 1 ? (members[0] ?? null) : new SetReply(members);
}

/** With a negative count members may come more than once. */
function choose(keyspace: Keyspace, args: readonly string[], context: Context): Reply | LongWork {
  if (args.length === 1) {
    const set = setOf(keyspace, args);
    return set.length === 0 ? null : set.at(Math.floor(context.random * set.length)).name;
  }
  const choice = parseChoice(args);
  if (choice instanceof ErrorReply) return choice;
  const set = setOf(keyspace, args);
  return answerChoice(
    {
      length: set.length,
      at: (position) => set.at(position).name,
      bytesOf: (name) => name.length,
      reply: (names) => names,
    },
    choice.count,
    context.random,
  );
}

function move(keyspace: Keyspace, args: readonly string[]): Reply {
  const [source, target, member] = args as [string, string, string];
  if (keyspace.find(source) === undefined) return 0;
  const from = openSet(keyspace, source);
  const to = openSet(keyspace, target);
  if (source === target) return Number(from.has(member));
  if (from.remove(member) === undefined) return 0;
  to.set(member);
  from.save();
  to.save();
  return 1;
}

function scan(keyspace: Keyspace, args: readonly string[]): Reply {
  const refusal = refuseCursor(args[1] as string);
  if (refusal !== undefined) return refusal;
  const set = setOf(keyspace, args);
  if (set.length === 0) return NOTHING_FOUND;
  const options = parseScan(args, 1);
  if (options instanceof ErrorReply) return options;
  const { cursor, entries } = set.scan(options.cursor, options.count);
  const found: string[] = [];
  for (const { name } of entries) {
    if (options.glob === undefined || options.glob.matches(name)) found.push(name);
  }
  keyspace.chargeWork(entries.length / 16 + workOf(options.glob));
  return refuseSteps(options.glob) ?? [String(cursor), found];
}
