/** Hashes: fields with values below one key. */
import { wrongArity } from '../../declaration/command.ts';
import type { Command, Context } from '../../declaration/command.ts';
import { answerRange, changeEach, COST, LongWork, type ReplyPart, type Steps } from '../../work/long-work.ts';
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
import { readTexts } from '../../work/reply-size.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';

export const HASH_COMMANDS: readonly Command[] = [
  command({
    syntax: 'HSET key (field value) ...',
    summary: 'Set fields',
    group: 'hash',
    code: 256,
    since: 3,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW update')],
    notifiesWithoutChange: true,
    run: (keyspace, args) => setFields(keyspace, args, 'hset'),
  }),
  command({
    syntax: 'HMSET key (field value) ...',
    summary: 'Set fields',
    group: 'hash',
    code: 257,
    since: 3,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW update')],
    event: 'hset',
    notifiesWithoutChange: true,
    run: setMany,
  }),
  command({
    syntax: 'HSETNX key field value',
    summary: 'Set a field if it is absent',
    group: 'hash',
    code: 258,
    since: 3,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW insert')],
    event: 'hset',
    run: setIfAbsent,
  }),
  command({
    syntax: 'HGET key field',
    summary: 'Return the value of a field',
    group: 'hash',
    code: 259,
    since: 3,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: get,
  }),
  command({
    syntax: 'HMGET key field ...',
    summary: 'Return the values of several fields',
    group: 'hash',
    code: 260,
    since: 3,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: getMany,
  }),
  command({
    syntax: 'HDEL key field ...',
    summary: 'Delete fields',
    group: 'hash',
    code: 261,
    since: 3,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW delete')],
    run: remove,
  }),
  command({
    syntax: 'HLEN key',
    summary: 'Count the fields',
    group: 'hash',
    code: 262,
    since: 3,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO')],
    run: (keyspace, args) => hashOf(keyspace, args).length,
  }),
  command({
    syntax: 'HSTRLEN key field',
    summary: 'Return the length of a value',
    group: 'hash',
    code: 263,
    since: 3,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO')],
    run: valueLength,
  }),
  command({
    syntax: 'HEXISTS key field',
    summary: 'Tell whether a field exists',
    group: 'hash',
    code: 264,
    since: 3,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO')],
    run: exists,
  }),
  command({
    syntax: 'HKEYS key',
    summary: 'Return all fields',
    group: 'hash',
    code: 265,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: (keyspace, args) => all(keyspace, args, names),
  }),
  command({
    syntax: 'HVALS key',
    summary: 'Return all values',
    group: 'hash',
    code: 266,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: (keyspace, args) => all(keyspace, args, values),
  }),
  command({
    syntax: 'HGETALL key',
    summary: 'Return all fields with their values',
    group: 'hash',
    code: 267,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: getAll,
  }),
  command({
    syntax: 'HINCRBY key field increment',
    summary: 'Add an integer to a field',
    group: 'hash',
    code: 268,
    since: 3,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW access update')],
    notifiesWithoutChange: true,
    run: increaseBy,
  }),
  command({
    syntax: 'HINCRBYFLOAT key field number',
    summary: 'Add a number to a field',
    group: 'hash',
    code: 269,
    since: 3,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW access update')],
    notifiesWithoutChange: true,
    run: increaseByFloat,
  }),
  command({
    syntax: 'HRANDFIELD key [count [WITHVALUES]]',
    summary: 'Return random fields',
    group: 'hash',
    code: 270,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: chooseFields,
  }),
  command({
    syntax: 'HSCAN key cursor [MATCH pattern] [COUNT count] [NOVALUES]',
    summary: 'List fields in parts',
    difference: 'NOVALUES is from Redis 7.4',
    group: 'hash',
    code: 271,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: scan,
  }),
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
