/** Hashes: fields with values below one key. */
import { command, wrongArity } from '../../declaration/command.ts';
import type { Command, Context } from '../../declaration/command.ts';
import {
  answerRange,
  changeEach,
  COST,
  LongWork,
  type ReplyPart,
  type Steps,
} from '../../execution/long-work.ts';
import type { NamedEntry } from '../../collections/named/named-entries.ts';
import { openHash } from '../../collections/hash.ts';
import type { NamedElements } from '../../collections/named/named-elements.ts';
import { refuseLookups } from '../support/element-limits.ts';
import { answerChoice, parseChoice } from '../support/random-choice.ts';
import { NOTHING_FOUND, parseScan, refuseCursor, refuseSteps, workOf } from '../support/scan-options.ts';
import { NOT_AN_INTEGER, NOT_A_FLOAT, OUT_OF_RANGE_SUM, STRING_TOO_LONG } from '../../error-replies.ts';
import { addExtended, formatExtended, parseExtended } from '../string/extended-float.ts';
import { addIntegers, parseInteger } from '../../../redis/integer.ts';
import { STRING_BYTES_MAX } from '../../limits.ts';
import { ErrorReply, MapReply, OK, PairsReply } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import { readTexts } from '../../execution/reply-size.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';

export const HASH_COMMANDS: readonly Command[] = [
  command(256, 'HSET', -4, 'write denyoom fast', '1 1 1', (keyspace, args) =>
    setFields(keyspace, args, 'hset'),
  ),
  command(257, 'HMSET', -4, 'write denyoom fast', '1 1 1', setMany),
  command(258, 'HSETNX', 4, 'write denyoom fast', '1 1 1', setIfAbsent),
  command(259, 'HGET', 3, 'readonly fast', '1 1 1', get),
  command(260, 'HMGET', -3, 'readonly fast', '1 1 1', getMany),
  command(261, 'HDEL', -3, 'write fast', '1 1 1', remove),
  command(262, 'HLEN', 2, 'readonly fast', '1 1 1', (keyspace, args) => hashOf(keyspace, args).length),
  command(263, 'HSTRLEN', 3, 'readonly fast', '1 1 1', valueLength),
  command(264, 'HEXISTS', 3, 'readonly fast', '1 1 1', exists),
  command(265, 'HKEYS', 2, 'readonly', '1 1 1', (keyspace, args) => all(keyspace, args, names)),
  command(266, 'HVALS', 2, 'readonly', '1 1 1', (keyspace, args) => all(keyspace, args, values)),
  command(267, 'HGETALL', 2, 'readonly', '1 1 1', getAll),
  command(268, 'HINCRBY', 4, 'write denyoom fast', '1 1 1', increaseBy),
  command(269, 'HINCRBYFLOAT', 4, 'write denyoom fast', '1 1 1', increaseByFloat),
  command(270, 'HRANDFIELD', -2, 'readonly', '1 1 1', chooseFields),
  command(271, 'HSCAN', -3, 'readonly', '1 1 1', scan),
];

const NOT_AN_INTEGER_FIELD = new ErrorReply('ERR hash value is not an integer');
const NOT_A_FLOAT_FIELD = new ErrorReply('ERR hash value is not a float');
const INFINITE_AMOUNT = new ErrorReply('ERR value is NaN or Infinity');
const INFINITE_SUM = new ErrorReply('ERR increment would produce NaN or Infinity');

function hashOf(keyspace: Keyspace, args: readonly string[]): NamedElements {
  return openHash(keyspace, args[0] as string);
}

function setFields(keyspace: Keyspace, args: readonly string[], name: string): Reply | LongWork {
  if (args.length % 2 === 0) return wrongArity(name);
  if (args.some((text) => text.length > STRING_BYTES_MAX)) return STRING_TOO_LONG;
  const hash = hashOf(keyspace, args);
  keyspace.chargeWork(args.length / 8);
  return changeEach(
    hash,
    args.length >>> 1,
    COST.change,
    (index) => hash.set(args[2 * index + 1] as string, args[2 * index + 2]) === undefined,
  );
}

function setMany(keyspace: Keyspace, args: readonly string[]): Reply | LongWork {
  const reply = setFields(keyspace, args, 'hmset');
  if (reply instanceof LongWork) return new LongWork(reply.cost, answerOk(reply.steps));
  return reply instanceof ErrorReply ? reply : OK;
}

function* answerOk(steps: Steps): Steps {
  yield* steps;
  return OK;
}

function setIfAbsent(keyspace: Keyspace, args: readonly string[]): Reply {
  const [, field, value] = args as [string, string, string];
  if (field.length > STRING_BYTES_MAX || value.length > STRING_BYTES_MAX) return STRING_TOO_LONG;
  const hash = hashOf(keyspace, args);
  if (hash.get(field) !== undefined) return 0;
  hash.set(field, value);
  hash.save();
  return 1;
}

function get(keyspace: Keyspace, args: readonly string[]): Reply {
  return hashOf(keyspace, args).get(args[1] as string) ?? null;
}

function getMany(keyspace: Keyspace, args: readonly string[]): Reply {
  const hash = hashOf(keyspace, args);
  keyspace.chargeWork(args.length / 8);
  return readTexts(keyspace, args.slice(1), (field) => hash.get(field) ?? null);
}

function remove(keyspace: Keyspace, args: readonly string[]): Reply | LongWork {
  const hash = hashOf(keyspace, args);
  keyspace.chargeWork(args.length / 8);
  return changeEach(
    hash,
    args.length - 1,
    COST.change,
    (index) => hash.remove(args[index + 1] as string) !== undefined,
  );
}

function valueLength(keyspace: Keyspace, args: readonly string[]): Reply {
  return hashOf(keyspace, args).get(args[1] as string)?.length ?? 0;
}

function exists(keyspace: Keyspace, args: readonly string[]): Reply {
  return hashOf(keyspace, args).get(args[1] as string) === undefined ? 0 : 1;
}

function all(
  keyspace: Keyspace,
  args: readonly string[],
  reply: (entries: NamedEntry[]) => ReplyPart,
): Reply | LongWork {
  const hash = hashOf(keyspace, args);
  const { length, endedCount, bytes } = hash;
  const cost = endedCount > 0 ? COST.lookup : 2 * COST.read;
  const read = (from: number, to: number): ReplyPart => reply(hash.slice(from, to));
  // The names alone may fit into a reply although the values don't.
  if (reply === names)
    return answerRange(
      keyspace,
      length + endedCount,
      0,
      read,
      cost + (bytes * COST.byte) / Math.max(1, length),
    );
  return answerRange(keyspace, length + endedCount, bytes, read, cost);
}

function getAll(keyspace: Keyspace, args: readonly string[]): Reply | LongWork {
  return all(keyspace, args, (entries) => new MapReply(entries.map(pair)));
}

function names(entries: readonly NamedEntry[]): string[] {
  return entries.map(({ name }) => name);
}

function values(entries: readonly NamedEntry[]): string[] {
  return entries.map(({ payload }) => payload);
}

function pair({ name, payload }: NamedEntry): [string, string] {
  return [name, payload];
}

function increaseBy(keyspace: Keyspace, args: readonly string[]): Reply {
  const field = args[1] as string;
  const amount = parseInteger(args[2] as string);
  if (amount === undefined) return NOT_AN_INTEGER;
  const hash = hashOf(keyspace, args);
  const present = parseInteger(hash.get(field) ?? '0');
  if (present === undefined) return NOT_AN_INTEGER_FIELD;
  const sum = addIntegers(present, amount);
  if (sum === undefined) return OUT_OF_RANGE_SUM;
  hash.set(field, String(sum), 'keeps deadline');
  hash.save();
  return sum;
}

function increaseByFloat(keyspace: Keyspace, args: readonly string[]): Reply {
  const field = args[1] as string;
  const amount = parseExtended(args[2] as string);
  if (amount === undefined) return NOT_A_FLOAT;
  if (amount === 'infinite') return INFINITE_AMOUNT;
  const hash = hashOf(keyspace, args);
  const present = parseExtended(hash.get(field) ?? '0');
  if (present === undefined) return NOT_A_FLOAT_FIELD;
  const sum = addExtended(present, amount);
  if (sum === 'infinite') return INFINITE_SUM;
  const text = formatExtended(sum);
  hash.set(field, text, 'keeps deadline');
  hash.save();
  return text;
}

/** With a negative count fields may come more than once. */
function chooseFields(keyspace: Keyspace, args: readonly string[], context: Context): Reply | LongWork {
  if (args.length === 1) {
    const hash = hashOf(keyspace, args);
    if (hash.length === 0) return null;
    const refusal = refuseLookups(keyspace, hash.endedCount);
    return refusal ?? hash.at(Math.floor(context.random * hash.length)).name;
  }
  const choice = parseChoice(args, 'WITHVALUES');
  if (choice instanceof ErrorReply) return choice;
  const hash = hashOf(keyspace, args);
  return (
    refuseLookups(keyspace, hash.endedCount) ??
    answerChoice(
      {
        length: hash.length,
        at: (position) => hash.at(position),
        bytesOf: ({ name, payload }) => name.length + payload.length,
        reply: (entries) => (choice.isInPairs ? new PairsReply(entries.map(pair)) : names(entries)),
      },
      choice.count,
      context.random,
    )
  );
}

function scan(keyspace: Keyspace, args: readonly string[]): Reply {
  const refusal = refuseCursor(args[1] as string);
  if (refusal !== undefined) return refusal;
  const hash = hashOf(keyspace, args);
  if (hash.length === 0) return NOTHING_FOUND;
  const options = parseScan(args, 1, ['NOVALUES']);
  if (options instanceof ErrorReply) return options;
  const { cursor, entries } = hash.scan(options.cursor, options.count);
  const found: string[] = [];
  for (const { name, payload } of entries) {
    if (options.glob !== undefined && !options.glob.matches(name)) continue;
    found.push(name);
    if (!options.words.has('NOVALUES')) found.push(payload);
  }
  keyspace.chargeWork(entries.length / 16 + workOf(options.glob));
  return refuseSteps(options.glob) ?? [String(cursor), found];
}
