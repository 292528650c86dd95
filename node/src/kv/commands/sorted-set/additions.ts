/** Commands that add members to a sorted set or change their scores. */
import { Double, ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import { SortedSet } from '../../collections/sorted-set.ts';
import type { ScoredMember } from '../../collections/sorted/sorted-members.ts';
import { ArgumentReader, doubleArgument, flag, type Options } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import { SYNTAX_ERROR } from '../../error-replies.ts';
import { changeEach, COST, type LongWork } from '../../work/long-work.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { requireLength } from '../support/string-values.ts';
import { asKeyword } from '../../declaration/keyword.ts';

export const SORTED_SET_ADD_COMMANDS: readonly Command[] = [
  command({
    syntax: 'ZADD key [NX|XX] [GT|LT] [CH] [INCR] (score member) ...',
    summary: 'Add members, or update their scores',
    group: 'sorted-set',
    code: 352,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW update')],
    event: addEvent,
    run: add,
  }),
  command({
    syntax: 'ZINCRBY key number member',
    summary: 'Increment the score of a member',
    group: 'sorted-set',
    code: 353,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW access update')],
    event: 'zincr',
    run: (keyspace, [key, increment, member]) =>
      incrementScore(keyspace, key, { member, score: doubleArgument(increment) }, NO_OPTIONS),
  }),
];

const NAN_SCORE = new ErrorReply('ERR resulting score is not a number (NaN)');
const XX_AND_NX = new ErrorReply('ERR XX and NX options at the same time are not compatible');
const GT_LT_AND_NX = new ErrorReply('ERR GT, LT, and/or NX options at the same time are not compatible');
const ONE_INCREMENT = new ErrorReply('ERR INCR option supports a single increment-element pair');

const ZADD_OPTIONS = { NX: flag, XX: flag, GT: flag, LT: flag, CH: flag, INCR: flag };
type AddOptions = Readonly<Options<typeof ZADD_OPTIONS>>;
const LETTER_A = 0x41;
const NO_OPTIONS: AddOptions = {};

function add(keyspace: Keyspace, args: readonly string[]): Reply | LongWork {
  const reader = new ArgumentReader(args);
  const key = reader.next();
  // Most requests have no options. They continue with a digit or a sign, which sort before all letters.
  const options =
    (reader.peek() ?? '').charCodeAt(0) < LETTER_A ? NO_OPTIONS : reader.leadingOptions(ZADD_OPTIONS);
  if (reader.remaining === 0 || reader.remaining % 2 !== 0) return SYNTAX_ERROR;
  const { NX = false, XX = false, GT = false, LT = false, INCR = false } = options;
  if (NX && XX) return XX_AND_NX;
  if ((GT && LT) || (NX && (GT || LT))) return GT_LT_AND_NX;
  if (INCR)
    return reader.remaining > 2 ? ONE_INCREMENT : incrementScore(keyspace, key, readEntry(reader), options);
  const entries = [readEntry(reader)];
  while (reader.remaining > 0) entries.push(readEntry(reader));
  return addAll(keyspace, key, entries, options);
}

function readEntry(reader: ArgumentReader): ScoredMember {
  const score = reader.double();
  return { member: reader.next(), score };
}

/** Returns the number of new members. With `CH`, members whose score has changed count too. */
export function addAll(
  keyspace: Keyspace,
  key: string,
  entries: readonly ScoredMember[],
  options: AddOptions,
): Reply | LongWork {
  for (const { member } of entries) requireLength(keyspace, member.length);
  const set = new SortedSet(keyspace, key);
  keyspace.chargeWork(entries.length);
  return changeEach(set, entries.length, COST.sortedChange, (index) => {
    const entry = entries[index] as ScoredMember;
    const previous = set.scoreOf(entry.member);
    if (!isAllowed(entry.score, previous, options)) return false;
    set.put(entry, previous);
    return previous === undefined || (previous !== entry.score && options.CH === true);
  });
}

/** Returns the new score, or nil if the options prevent the change. */
function incrementScore(
  keyspace: Keyspace,
  key: string,
  { member, score: increment }: ScoredMember,
  options: AddOptions,
): Reply {
  requireLength(keyspace, member.length);
  const set = new SortedSet(keyspace, key);
  const previous = set.scoreOf(member);
  if (previous !== undefined && options.NX === true) return null;
  const score = previous === undefined ? increment : previous + increment;
  if (Number.isNaN(score)) return NAN_SCORE;
  if (!isAllowed(score, previous, options)) return null;
  set.put({ member, score }, previous);
  set.save();
  return new Double(score);
}

/** `previous` is undefined for a new member. */
function isAllowed(score: number, previous: number | undefined, options: AddOptions): boolean {
  if (previous === undefined) return options.XX !== true;
  if (options.NX === true) return false;
  if (options.GT === true) return score > previous;
  return options.LT !== true || score < previous;
}

function addEvent(args: readonly string[]): string {
  const afterConditions = args.slice(1).find((arg) => !/^(?:nx|xx|gt|lt|ch)$/i.test(arg));
  return asKeyword(afterConditions) === 'INCR' ? 'zincr' : 'zadd';
}
