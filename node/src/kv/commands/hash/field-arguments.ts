/** Reads the arguments of commands that name hash fields after `FIELDS`. The errors are those of Redis. */
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { FIELD_EXPIRY_MS_MAX } from '../../collections/named/hash-expiries.ts';
import { ArgumentReader, refuse } from '../../declaration/argument-reader.ts';
import { asKeyword } from '../../declaration/keyword.ts';
import { invalidExpireTime, SYNTAX_ERROR } from '../../error-replies.ts';
import { EXPIRY_KINDS, type ExpiryKind, expiryMs } from '../support/expiry-time.ts';

const NEGATIVE_TIME = new ErrorReply('ERR invalid expire time, must be >= 0');
const TIME_MISSING = new ErrorReply('ERR missing expire time');
const FIELDS_MISSING = new ErrorReply(
  'ERR Mandatory argument FIELDS is missing or not at the right position',
);
const FIELDS_REPEATED = new ErrorReply('ERR FIELDS keyword specified multiple times');
const NO_FIELDS = new ErrorReply('ERR Number of fields must be a positive integer');
const INVALID_FIELD_COUNT = new ErrorReply('ERR invalid number of fields');
const WRONG_FIELD_COUNT = new ErrorReply('ERR The `numfields` parameter must match the number of arguments');
const TOO_FEW_ARGUMENTS = new ErrorReply('ERR wrong number of arguments');

/** Redis reports a larger `numfields` as invalid, instead of reporting too few arguments. */
const FIELD_COUNT_MAX = 2 ** 31 - 1;
/** An error quotes at most this much of an argument. */
const QUOTED_BYTES_MAX = 128;

/** Reads a final `FIELDS numfields field ...`. Commands differ in their error for an invalid `numfields`. */
export function readFields(reader: ArgumentReader, invalidCount = NO_FIELDS): readonly string[] {
  reader.keyword(['FIELDS'], FIELDS_MISSING);
  const count = reader.count(1, invalidCount);
  return count === reader.remaining ? reader.rest() : refuse(WRONG_FIELD_COUNT);
}

/** Reads a TTL or an expiry time, which may be in the past. `name` is the command's name in lower case. */
export function readExpiry(reader: ArgumentReader, kind: ExpiryKind, nowMs: number, name: string): number {
  if (reader.remaining === 0) refuse(TIME_MISSING);
  const amount = reader.integer();
  if (amount < 0) refuse(NEGATIVE_TIME);
  const expiry = expiryMs(amount, kind, nowMs);
  return expiry === undefined || expiry > FIELD_EXPIRY_MS_MAX ? refuse(invalidExpireTime(name)) : expiry;
}

type Option = keyof typeof EXPIRY_KINDS | 'KEEPTTL' | 'PERSIST' | 'NX' | 'XX' | 'FNX' | 'FXX';

/** Options that exclude each other. One of them may be repeated, as in Valkey. */
interface Choice {
  readonly options: readonly Option[];
  readonly conflict: ErrorReply;
}

export interface FieldSyntax {
  /** The command's name in lower case. */
  readonly name: string;
  /** The number of arguments for each field. */
  readonly width: 1 | 2;
  readonly choices: readonly Choice[];
}

export const HSETEX_SYNTAX: FieldSyntax = {
  name: 'hsetex',
  width: 2,
  choices: [
    onlyOneOf('EX', 'PX', 'EXAT', 'PXAT', 'KEEPTTL'),
    onlyOneOf('FXX', 'FNX'),
    { options: ['NX', 'XX'], conflict: SYNTAX_ERROR },
  ],
};

export const HGETEX_SYNTAX: FieldSyntax = {
  name: 'hgetex',
  width: 1,
  choices: [onlyOneOf('EX', 'PX', 'EXAT', 'PXAT', 'PERSIST')],
};

export interface FieldRequest {
  readonly options: readonly Option[];
  /** Undefined unless the request has `EX`, `PX`, `EXAT` or `PXAT`. */
  readonly expiryMs: number | undefined;
  /** The fields, each followed by its value if the command takes values. */
  readonly items: readonly string[];
}

/** Reads what follows the key. Options may come before or after the fields, as in Redis. */
export function readFieldRequest(args: readonly string[], syntax: FieldSyntax, nowMs: number): FieldRequest {
  const reader = new ArgumentReader(args, 1);
  const options: Option[] = [];
  let expiry: number | undefined;
  let items: readonly string[] | undefined;
  while (reader.remaining > 0) {
    if (reader.accept('FIELDS')) {
      items = items === undefined ? readItems(reader, syntax.width) : refuse(FIELDS_REPEATED);
      continue;
    }
    const option = matchOption(reader.next(), syntax.choices, options);
    if (!options.includes(option)) options.push(option);
    if (takesTime(option)) expiry = readExpiry(reader, EXPIRY_KINDS[option], nowMs, syntax.name);
  }
  return { options, expiryMs: expiry, items: items ?? refuse(FIELDS_MISSING) };
}

function readItems(reader: ArgumentReader, width: number): readonly string[] {
  if (reader.remaining < 1) refuse(TOO_FEW_ARGUMENTS);
  const count = reader.count(1, INVALID_FIELD_COUNT);
  if (count > FIELD_COUNT_MAX) refuse(INVALID_FIELD_COUNT);
  return reader.take(count * width, TOO_FEW_ARGUMENTS);
}

function matchOption(word: string, choices: readonly Choice[], given: readonly Option[]): Option {
  const keyword = asKeyword(word);
  for (const { options, conflict } of choices) {
    const option = options.find((each) => each === keyword);
    if (option === undefined) continue;
    return given.some((other) => other !== option && options.includes(other)) ? refuse(conflict) : option;
  }
  return refuse(new ErrorReply(`ERR unknown argument: ${word.slice(0, QUOTED_BYTES_MAX)}`));
}

function takesTime(option: Option): option is keyof typeof EXPIRY_KINDS {
  return option in EXPIRY_KINDS;
}

function onlyOneOf(...options: readonly Option[]): Choice {
  const list = `${options.slice(0, -1).join(', ')} or ${options.at(-1)}`;
  return { options, conflict: new ErrorReply(`ERR Only one of ${list} arguments can be specified`) };
}
