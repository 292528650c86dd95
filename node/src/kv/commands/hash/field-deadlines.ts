/** Deadlines of the fields of a hash, as since Redis 7.4. Each command answers with one number for each field. */
import { openHash } from '../../collections/hash.ts';
import type { Command } from '../../declaration/command.ts';
import { invalidExpireTime, NOT_AN_INTEGER } from '../../error-replies.ts';
import { type Integer, parseInteger } from '../../../redis/integer.ts';
import { ErrorReply } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { DEADLINE_KINDS, deadlineMs } from '../support/deadline.ts';
import type { DeadlineKind } from '../support/deadline.ts';
import { FIELD_DEADLINE_MS_MAX } from '../../collections/named/hash-deadlines.ts';
import { command, type Run } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';

export const FIELD_DEADLINE_COMMANDS: readonly Command[] = [
  command({
    syntax: 'HEXPIRE key seconds [NX|XX|GT|LT] FIELDS numfields field ...',
    summary: 'Set the lifetime of fields',
    difference: 'From Redis 7.4',
    group: 'hash',
    code: 272,
    since: 3,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW update')],
    event: expireEvent,
    scriptStepFactor: 4,
    run: expire('hexpire', DEADLINE_KINDS.EX),
  }),
  command({
    syntax: 'HPEXPIRE key milliseconds [NX|XX|GT|LT] FIELDS numfields field ...',
    summary: 'Set the lifetime of fields',
    difference: 'From Redis 7.4',
    group: 'hash',
    code: 273,
    since: 3,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW update')],
    event: expireEvent,
    scriptStepFactor: 4,
    run: expire('hpexpire', DEADLINE_KINDS.PX),
  }),
  command({
    syntax: 'HEXPIREAT key unix-seconds [NX|XX|GT|LT] FIELDS numfields field ...',
    summary: 'Set the deadline of fields',
    difference: 'From Redis 7.4',
    group: 'hash',
    code: 274,
    since: 3,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW update')],
    event: expireEvent,
    scriptStepFactor: 4,
    run: expire('hexpireat', DEADLINE_KINDS.EXAT),
  }),
  command({
    syntax: 'HPEXPIREAT key unix-milliseconds [NX|XX|GT|LT] FIELDS numfields field ...',
    summary: 'Set the deadline of fields',
    difference: 'From Redis 7.4',
    group: 'hash',
    code: 275,
    since: 3,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW update')],
    event: expireEvent,
    scriptStepFactor: 4,
    run: expire('hpexpireat', DEADLINE_KINDS.PXAT),
  }),
  command({
    syntax: 'HTTL key FIELDS numfields field ...',
    summary: 'Return the seconds that fields have left',
    difference: 'From Redis 7.4',
    group: 'hash',
    code: 276,
    since: 3,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: ask(secondsLeft),
  }),
  command({
    syntax: 'HPTTL key FIELDS numfields field ...',
    summary: 'Return the milliseconds that fields have left',
    difference: 'From Redis 7.4',
    group: 'hash',
    code: 277,
    since: 3,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: ask(millisecondsLeft),
  }),
  command({
    syntax: 'HEXPIRETIME key FIELDS numfields field ...',
    summary: 'Return deadlines in seconds',
    difference: 'From Redis 7.4',
    group: 'hash',
    code: 278,
    since: 3,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: ask(wholeSeconds),
  }),
  command({
    syntax: 'HPEXPIRETIME key FIELDS numfields field ...',
    summary: 'Return deadlines in milliseconds',
    difference: 'From Redis 7.4',
    group: 'hash',
    code: 279,
    since: 3,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: ask((deadline) => deadline),
  }),
  command({
    syntax: 'HPERSIST key FIELDS numfields field ...',
    summary: 'Remove the deadlines of fields',
    difference: 'From Redis 7.4',
    group: 'hash',
    code: 280,
    since: 3,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW update')],
    run: persist,
  }),
];

/** What the commands say of a field. */
const NO_SUCH_FIELD = -2;
const NO_DEADLINE = -1;
const CONDITION_NOT_MET = 0;
const DONE = 1;
const DELETED = 2;

const NEGATIVE_TIME = new ErrorReply('ERR invalid expire time, must be >= 0');
const NO_FIELDS_WORD = new ErrorReply(
  'ERR Mandatory argument FIELDS is missing or not at the right position',
);
const NO_FIELDS_TO_EXPIRE = new ErrorReply('ERR Parameter `numFields` should be greater than 0');
const NO_FIELDS = new ErrorReply('ERR Number of fields must be a positive integer');
const WRONG_NUMBER = new ErrorReply('ERR The `numfields` parameter must match the number of arguments');

const CONDITIONS: ReadonlySet<string> = new Set(['NX', 'XX', 'GT', 'LT']);

/** key, time, `NX`, `XX`, `GT` or `LT`, `FIELDS`, number of fields, fields */
function expire(name: string, kind: DeadlineKind): Run {
  return (keyspace, args, context) => {
    const hash = openHash(keyspace, args[0] as string);
    const amount = parseInteger(args[1] as string);
    if (amount === undefined) return NOT_AN_INTEGER;
    if (amount < 0) return NEGATIVE_TIME;
    const deadline = fieldDeadlineMs(amount, kind, context.nowMs);
    if (deadline === undefined) return invalidExpireTime(name);
    const word = (args[2] as string).toUpperCase();
    const condition = CONDITIONS.has(word) ? word : undefined;
    const fields = parseFields(args, condition === undefined ? 2 : 3, NO_FIELDS_TO_EXPIRE);
    if (fields instanceof ErrorReply) return fields;
    const results = fields.map((field) => {
      if (!hash.has(field)) return NO_SUCH_FIELD;
      if (!holds(condition, hash.deadlineOf(field), deadline)) return CONDITION_NOT_MET;
      if (deadline <= context.nowMs) {
        hash.remove(field);
        return DELETED;
      }
      hash.setDeadline(field, deadline);
      return DONE;
    });
    keyspace.chargeWork(fields.length / 2);
    hash.save();
    return results;
  };
}

function fieldDeadlineMs(amount: Integer, kind: DeadlineKind, nowMs: number): number | undefined {
  const deadline = deadlineMs(amount, kind, nowMs);
  return deadline === undefined || deadline > FIELD_DEADLINE_MS_MAX ? undefined : deadline;
}

/** A field without a deadline counts as one that never ends. */
function holds(condition: string | undefined, presentMs: number, deadline: number): boolean {
  switch (condition) {
    case 'NX':
      return presentMs === 0;
    case 'XX':
      return presentMs !== 0;
    case 'GT':
      return presentMs !== 0 && deadline > presentMs;
    case 'LT':
      return presentMs === 0 || deadline < presentMs;
    default:
      return true;
  }
}

/** key, `FIELDS`, number of fields, fields. `read` makes the answer for a field that has a deadline. */
function ask(read: (deadline: number, nowMs: number) => number): Run {
  return (keyspace, args, { nowMs }) => {
    const hash = openHash(keyspace, args[0] as string);
    const fields = parseFields(args, 1, NO_FIELDS);
    if (fields instanceof ErrorReply) return fields;
    keyspace.chargeWork(fields.length / 4);
    return fields.map((field) => {
      if (!hash.has(field)) return NO_SUCH_FIELD;
      const deadline = hash.deadlineOf(field);
      return deadline === 0 ? NO_DEADLINE : read(deadline, nowMs);
    });
  };
}

/** A read may be a little later than the log's time, by which fields end: such a field has 0 ms left. */
function millisecondsLeft(deadline: number, nowMs: number): number {
  return Math.max(0, deadline - nowMs);
}

function secondsLeft(deadline: number, nowMs: number): number {
  return wholeSeconds(millisecondsLeft(deadline, nowMs));
}

/** As Redis does for fields, though not for keys: a second that has begun counts. */
function wholeSeconds(milliseconds: number): number {
  return Math.ceil(milliseconds / 1000);
}

function persist(keyspace: Keyspace, args: readonly string[]): Reply {
  const hash = openHash(keyspace, args[0] as string);
  const fields = parseFields(args, 1, NO_FIELDS);
  if (fields instanceof ErrorReply) return fields;
  const results = fields.map((field) => {
    if (!hash.has(field)) return NO_SUCH_FIELD;
    if (hash.deadlineOf(field) === 0) return NO_DEADLINE;
    hash.setDeadline(field, 0);
    return DONE;
  });
  keyspace.chargeWork(fields.length / 2);
  hash.save();
  return results;
}

/** The fields behind `FIELDS`, which stands at `at`. `noFields`: what the command says to a number that is none. */
function parseFields(
  args: readonly string[],
  at: number,
  noFields: ErrorReply,
): readonly string[] | ErrorReply {
  if (args[at]?.toUpperCase() !== 'FIELDS') return NO_FIELDS_WORD;
  const count = parseInteger(args[at + 1] ?? '');
  if (count === undefined || count < 1) return noFields;
  const fields = args.slice(at + 2);
  return fields.length === Number(count) ? fields : WRONG_NUMBER;
}

/** An expiry time in the past deletes the field, for which the reply has a 2. */
function expireEvent(_args: readonly string[], reply: Reply): string {
  return Array.isArray(reply) && reply.includes(2) ? 'hdel' : 'hexpire';
}
