/** Commands that read and write the fields of a hash. */
import { addIntegers, parseInteger } from '../../../../lib/redis/integer.ts';
import { ErrorReply, MapReply, OK, PairsReply, type Reply } from '../../../../lib/redis/reply.ts';
import { openHash } from '../../collections/hash.ts';
import type { NamedEntry } from '../../pages/named-entries.ts';
import { SHORT_ENTRY_BYTES_MAX } from '../../pages/long-entry.ts';
import {
  argumentAt,
  ArgumentReader,
  flag,
  integerArgument,
  refuse,
} from '../../declaration/argument-reader.ts';
import { type Command, type Context, wrongArity } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { NOT_A_FLOAT, OUT_OF_RANGE_SUM } from '../../error-replies.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { changeEach, COST, LongWork, type Steps } from '../../work/long-work.ts';
import { addExtended, formatExtended, parseExtended } from '../support/extended-float.ts';
import { refuseLookups } from '../support/element-limits.ts';
import { answerChoice, parseChoice } from '../support/random-choice.ts';
import { cursorArgument, EMPTY_SCAN, scanCollection, scanOptions } from '../support/scan-options.ts';
import { requireLengths } from '../support/string-values.ts';
import { answerEach, answerLazily, answerRange, readInParts } from '../../work/long-reads.ts';
import { type ReplyPart } from '../../keyspace/lazy-reply.ts';

export const HASH_COMMANDS: readonly Command[] = [
  command({
    syntax: 'HSET key (field value) ...',
    summary: 'Set the values of fields',
    group: 'hash',
    code: 256,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW update')],
    notifiesWithoutChange: true,
    run: (keyspace, args) => setFields(keyspace, args, 'hset'),
  }),
  command({
    syntax: 'HMSET key (field value) ...',
    summary: 'Set the values of fields',
    group: 'hash',
    code: 257,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW update')],
    event: 'hset',
    notifiesWithoutChange: true,
    run(keyspace, args) {
      const reply = setFields(keyspace, args, 'hmset');
      return reply instanceof LongWork ? new LongWork(reply.cost, replyOk(reply.steps)) : OK;
    },
  }),
  command({
    syntax: 'HSETNX key field value',
    summary: 'Set a field if it does not exist',
    group: 'hash',
    code: 258,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW insert')],
    event: 'hset',
    run(keyspace, [key, field, value]) {
      requireLengths(keyspace, [field, value]);
      const hash = openHash(keyspace, key);
      if (hash.has(field)) return 0;
      hash.set(field, value);
      hash.save();
      return 1;
    },
  }),
  command({
    syntax: 'HGET key field',
    summary: 'Return the value of a field',
    group: 'hash',
    code: 259,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: (keyspace, [key, field]) => openHash(keyspace, key).get(field) ?? null,
  }),
  command({
    syntax: 'HMGET key field ...',
    summary: 'Return the values of several fields',
    group: 'hash',
    code: 260,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run(keyspace, args) {
      const key = args[0];
      const hash = openHash(keyspace, key);
      keyspace.chargeWork(args.length / 8);
      return answerEach(keyspace, args.slice(1), (field) => hash.get(field) ?? null);
    },
  }),
  command({
    syntax: 'HDEL key field ...',
    summary: 'Delete fields',
    group: 'hash',
    code: 261,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW delete')],
    run(keyspace, args) {
      const key = args[0];
      const hash = openHash(keyspace, key);
      keyspace.chargeWork(args.length / 8);
      return changeEach(
        hash,
        args.length - 1,
        COST.change,
        (index) => hash.remove(argumentAt(args, 1 + index)) !== undefined,
      );
    },
  }),
  command({
    syntax: 'HLEN key',
    summary: 'Count the fields',
    group: 'hash',
    code: 262,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO')],
    run: (keyspace, [key]) => openHash(keyspace, key).length,
  }),
  command({
    syntax: 'HSTRLEN key field',
    summary: "Return the length of a field's value",
    group: 'hash',
    code: 263,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO')],
    run: (keyspace, [key, field]) => openHash(keyspace, key).payloadBytesOf(field) ?? 0,
  }),
  command({
    syntax: 'HEXISTS key field',
    summary: 'Test whether a field exists',
    group: 'hash',
    code: 264,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO')],
    run: (keyspace, [key, field]) => Number(openHash(keyspace, key).has(field)),
  }),
  command({
    syntax: 'HKEYS key',
    summary: 'Return all fields',
    group: 'hash',
    code: 265,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    tips: ['nondeterministic_output_order'],
    run: (keyspace, [key]) => readAll(keyspace, key, fieldsOf),
  }),
  command({
    syntax: 'HVALS key',
    summary: 'Return all values',
    group: 'hash',
    code: 266,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    tips: ['nondeterministic_output_order'],
    run: (keyspace, [key]) => readAll(keyspace, key, (entries) => entries.map(({ payload }) => payload)),
  }),
  command({
    syntax: 'HGETALL key',
    summary: 'Return all fields and their values',
    group: 'hash',
    code: 267,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    tips: ['nondeterministic_output_order'],
    run: (keyspace, [key]) => readAll(keyspace, key, (entries) => new MapReply(pairsOf(entries))),
  }),
  command({
    syntax: 'HINCRBY key field increment',
    summary: 'Increment the integer in a field',
    group: 'hash',
    code: 268,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW access update')],
    notifiesWithoutChange: true,
    run(keyspace, [key, field, incrementText]) {
      const increment = integerArgument(incrementText);
      const hash = openHash(keyspace, key);
      const current = parseInteger(hash.get(field, NUMBER_PREFIX_BYTES) ?? '0');
      if (current === undefined) return NOT_AN_INTEGER_FIELD;
      const sum = addIntegers(current, increment);
      if (sum === undefined) return OUT_OF_RANGE_SUM;
      hash.set(field, `${sum}`, 'keeps expiry');
      hash.save();
      return sum;
    },
  }),
  command({
    syntax: 'HINCRBYFLOAT key field number',
    summary: 'Increment the floating-point number in a field',
    group: 'hash',
    code: 269,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW access update')],
    notifiesWithoutChange: true,
    run(keyspace, [key, field, incrementText]) {
      const increment = parseExtended(incrementText);
      if (increment === undefined) return NOT_A_FLOAT;
      if (increment === 'infinite') return INFINITE_INCREMENT;
      const hash = openHash(keyspace, key);
      const current = parseExtended(hash.get(field, NUMBER_PREFIX_BYTES) ?? '0');
      if (current === undefined) return NOT_A_FLOAT_FIELD;
      const sum = addExtended(current, increment);
      if (sum === 'infinite') return INFINITE_SUM;
      const text = formatExtended(sum);
      hash.set(field, text, 'keeps expiry');
      hash.save();
      return text;
    },
  }),
  command({
    syntax: 'HRANDFIELD key [count [WITHVALUES]]',
    summary: 'Return random fields',
    group: 'hash',
    code: 270,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    tips: ['nondeterministic_output'],
    run: randomFields,
  }),
  command({
    syntax: 'HSCAN key cursor [MATCH pattern] [COUNT count] [NOVALUES]',
    summary: 'List fields incrementally',
    group: 'hash',
    code: 271,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    tips: ['nondeterministic_output'],
    run(keyspace, args) {
      const [key, cursorText] = args;
      const cursor = cursorArgument(cursorText);
      const hash = openHash(keyspace, key);
      if (hash.length === 0) return EMPTY_SCAN;
      const options = new ArgumentReader(args, 2).options({ ...scanOptions(keyspace), NOVALUES: flag });
      const valueOf = options.NOVALUES === true ? undefined : ({ payload }: NamedEntry) => payload;
      return scanCollection(keyspace, hash, cursor, options, ({ name }) => name, valueOf);
    },
  }),
];

/** No number is this long, so the rest of a longer value need not be read to refuse it. */
const NUMBER_PREFIX_BYTES = 8192;

const NOT_AN_INTEGER_FIELD = new ErrorReply('ERR hash value is not an integer');
const NOT_A_FLOAT_FIELD = new ErrorReply('ERR hash value is not a float');
const INFINITE_INCREMENT = new ErrorReply('ERR value is NaN or Infinity');
const INFINITE_SUM = new ErrorReply('ERR increment would produce NaN or Infinity');

/** Returns the number of new fields. `name` is the command's name in lower case. */
function setFields(keyspace: Keyspace, args: Arguments<3>, name: string): number | LongWork {
  if (args.length % 2 === 0) refuse(wrongArity(name));
  requireLengths(keyspace, args);
  const key = args[0];
  const hash = openHash(keyspace, key);
  keyspace.chargeWork(args.length / 8);
  const setField = (index: number): boolean =>
    hash.set(argumentAt(args, 1 + 2 * index), argumentAt(args, 2 + 2 * index)) === undefined;
  return changeEach(hash, args.length >>> 1, COST.change, setField);
}

function* replyOk(steps: LongWork['steps']): Steps {
  yield* steps;
  return OK;
}

function readAll(
  keyspace: Keyspace,
  key: string,
  reply: (entries: NamedEntry[]) => ReplyPart,
): Reply | LongWork {
  const hash = openHash(keyspace, key);
  const { length, expiredCount, bytes } = hash;
  const count = length + expiredCount;
  const cost = expiredCount > 0 ? COST.lookup : 2 * COST.read;
  const read = (from: number, to: number): ReplyPart => reply(hash.slice(from, to));
  const details = { length, bytesBetween: (from: number, to: number) => hash.bytesBetween(from, to) };
  if (reply !== fieldsOf) return answerRange(keyspace, count, bytes, read, cost, details);
  // The fields may fit into a reply although the values do not, so the bytes count only toward the cost.
  const hasLongEntries = bytes > count * keyspace.rules.skippedBytesMax;
  if (!hasLongEntries)
    return answerRange(keyspace, count, 0, read, cost + (bytes * COST.byte) / Math.max(1, length), details);
  // The hash has long entries, but whether its fields or its values are long is unknown until they are read.
  // The reply is therefore built in parts.
  const shortCost = count * (cost + SHORT_ENTRY_BYTES_MAX * COST.byte);
  return answerLazily(shortCost, readInParts(count, shortCost, read, details));
}

function randomFields(keyspace: Keyspace, args: Arguments<1>, { random }: Context): Reply | LongWork {
  const key = args[0];
  const choice = args.length === 1 ? undefined : parseChoice(args, 'WITHVALUES');
  const hash = openHash(keyspace, key);
  if (choice === undefined && hash.length === 0) return null;
  const refusal = refuseLookups(keyspace, hash.expiredCount);
  if (refusal !== undefined) return refusal;
  if (choice === undefined) return hash.at(Math.floor(random * hash.length)).name;
  const { omittedValueBytes } = keyspace.rules;
  return answerChoice(
    keyspace,
    {
      length: hash.length,
      at: (position) => hash.at(position),
      bytesOf: ({ name, payloadBytes }) =>
        name.length + (choice.isInPairs ? payloadBytes : omittedValueBytes(payloadBytes)),
      reply: (entries) => (choice.isInPairs ? new PairsReply(pairsOf(entries)) : fieldsOf(entries)),
    },
    choice.count,
    random,
  );
}

function fieldsOf(entries: readonly NamedEntry[]): string[] {
  return entries.map(({ name }) => name);
}

/**
 * `map` changes the kind of its result once it is optimized, which deoptimizes the code that reads replies.
 */
function pairsOf(entries: readonly NamedEntry[]): [field: string, value: string][] {
  const pairs: [string, string][] = [];
  for (const { name, payload } of entries) pairs.push([name, payload]);
  return pairs;
}
