/**
 * Commands that set, return and remove the expiry times of hash fields. Each replies with one number for each
 * field. As in Redis 7.4, they check the type of the key before their other arguments.
 */
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import { openHash } from '../../collections/hash.ts';
import { ArgumentReader } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { command, type Run } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import {
  DEADLINE_KINDS,
  type DeadlineKind,
  EXPIRE_CONDITIONS,
  meetsCondition,
  ttlMs,
} from '../support/expiry-time.ts';
import { readDeadline, readFields } from './field-arguments.ts';

export const FIELD_DEADLINE_COMMANDS: readonly Command[] = [
  command({
    syntax: 'HEXPIRE key seconds [NX|XX|GT|LT] FIELDS numfields field ...',
    summary: 'Set the TTL of fields in seconds',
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
    summary: 'Set the TTL of fields in milliseconds',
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
    summary: 'Set the expiry time of fields in seconds',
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
    summary: 'Set the expiry time of fields in milliseconds',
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
    summary: 'Return the TTL of fields in seconds',
    difference: 'From Redis 7.4',
    group: 'hash',
    code: 276,
    since: 3,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: reportDeadlines((deadline, nowMs) => secondsRoundedUp(ttlMs(deadline, nowMs))),
  }),
  command({
    syntax: 'HPTTL key FIELDS numfields field ...',
    summary: 'Return the TTL of fields in milliseconds',
    difference: 'From Redis 7.4',
    group: 'hash',
    code: 277,
    since: 3,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: reportDeadlines(ttlMs),
  }),
  command({
    syntax: 'HEXPIRETIME key FIELDS numfields field ...',
    summary: 'Return the expiry time of fields in seconds',
    difference: 'From Redis 7.4',
    group: 'hash',
    code: 278,
    since: 3,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: reportDeadlines(secondsRoundedUp),
  }),
  command({
    syntax: 'HPEXPIRETIME key FIELDS numfields field ...',
    summary: 'Return the expiry time of fields in milliseconds',
    difference: 'From Redis 7.4',
    group: 'hash',
    code: 279,
    since: 3,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: reportDeadlines((deadline) => deadline),
  }),
  command({
    syntax: 'HPERSIST key FIELDS numfields field ...',
    summary: 'Remove the expiry time of fields',
    difference: 'From Redis 7.4',
    group: 'hash',
    code: 280,
    since: 3,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW update')],
    run(keyspace, args) {
      const reader = new ArgumentReader(args);
      const hash = openHash(keyspace, reader.next());
      const fields = readFields(reader);
      const results = fields.map((field) => {
        if (!hash.has(field)) return NO_SUCH_FIELD;
        if (hash.deadlineOf(field) === 0) return NO_DEADLINE;
        hash.setDeadline(field, 0);
        return DONE;
      });
      keyspace.chargeWork(fields.length / 2);
      hash.save();
      return results;
    },
  }),
];

/** The results for a field. */
const NO_SUCH_FIELD = -2;
const NO_DEADLINE = -1;
const CONDITION_NOT_MET = 0;
const DONE = 1;
const DELETED = 2;

const NO_FIELDS_TO_EXPIRE = new ErrorReply('ERR Parameter `numFields` should be greater than 0');

function expire(name: string, kind: DeadlineKind): Run {
  return (keyspace, args, { nowMs }) => {
    const reader = new ArgumentReader(args);
    const hash = openHash(keyspace, reader.next());
    const deadline = readDeadline(reader, kind, nowMs, name);
    const condition = EXPIRE_CONDITIONS.find((keyword) => reader.accept(keyword));
    const fields = readFields(reader, NO_FIELDS_TO_EXPIRE);
    const results = fields.map((field) => {
      if (!hash.has(field)) return NO_SUCH_FIELD;
      if (condition !== undefined && !meetsCondition(condition, hash.deadlineOf(field), deadline))
        return CONDITION_NOT_MET;
      if (deadline <= nowMs) {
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

/** `convert` computes the result for a field that has an expiry time. */
function reportDeadlines(convert: (deadline: number, nowMs: number) => number): Run {
  return (keyspace, args, { nowMs }) => {
    const reader = new ArgumentReader(args);
    const hash = openHash(keyspace, reader.next());
    const fields = readFields(reader);
    keyspace.chargeWork(fields.length / 4);
    return fields.map((field) => {
      if (!hash.has(field)) return NO_SUCH_FIELD;
      const deadline = hash.deadlineOf(field);
      return deadline === 0 ? NO_DEADLINE : convert(deadline, nowMs);
    });
  };
}

/** Redis rounds up for fields, although it rounds to the nearest second for keys. */
function secondsRoundedUp(milliseconds: number): number {
  return Math.ceil(milliseconds / 1000);
}

/** An expiry time in the past deletes the field. */
function expireEvent(_args: readonly string[], reply: Reply): string {
  return Array.isArray(reply) && reply.includes(DELETED) ? 'hdel' : 'hexpire';
}
