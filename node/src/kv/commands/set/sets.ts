/** Sets: different members below one key. What combines several of them is in `set-operations.ts`. */
import type { NamedElements } from '../../collections/named/named-elements.ts';
import { openSet } from '../../collections/set.ts';
import { command } from '../../declaration/command.ts';
import type { Command, Context } from '../../declaration/command.ts';
import { STRING_TOO_LONG, SYNTAX_ERROR } from '../../error-replies.ts';
import { parseInteger } from '../../../redis/integer.ts';
import { STRING_BYTES_MAX } from '../../limits.ts';
import { ErrorReply, SetReply } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import { poppedBytesMax, readTexts } from '../../execution/reply-size.ts';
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
import { answerRange, changeEach, COST, type LongWork } from '../../execution/long-work.ts';

export const SET_COMMANDS: readonly Command[] = [
  command(320, 'SADD', -3, 'write denyoom fast', '1 1 1', add),
  command(321, 'SREM', -3, 'write fast', '1 1 1', remove),
  command(322, 'SMEMBERS', 2, 'readonly', '1 1 1', allMembers),
  command(323, 'SISMEMBER', 3, 'readonly fast', '1 1 1', isMember),
  command(324, 'SMISMEMBER', -3, 'readonly fast', '1 1 1', areMembers),
  command(325, 'SCARD', 2, 'readonly fast', '1 1 1', (keyspace, args) => setOf(keyspace, args).length),
  command(326, 'SPOP', -2, 'write fast', '1 1 1', pop),
  command(327, 'SRANDMEMBER', -2, 'readonly', '1 1 1', choose),
  command(328, 'SMOVE', 4, 'write fast', '1 2 1', move),
  command(329, 'SINTER', -2, 'readonly', '1 -1 1', answer(intersection)),
  command(330, 'SINTERSTORE', -3, 'write denyoom', '1 -1 1', keep(intersection)),
  command(331, 'SINTERCARD', -3, 'readonly movablekeys', '', countIntersection),
  command(332, 'SUNION', -2, 'readonly', '1 -1 1', answer(union)),
  command(333, 'SUNIONSTORE', -3, 'write denyoom', '1 -1 1', keep(union)),
  command(334, 'SDIFF', -2, 'readonly', '1 -1 1', answer(difference)),
  command(335, 'SDIFFSTORE', -3, 'write denyoom', '1 -1 1', keep(difference)),
  command(336, 'SSCAN', -3, 'readonly', '1 1 1', scan),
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
