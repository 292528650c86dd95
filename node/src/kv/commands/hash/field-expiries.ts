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
  EXPIRY_KINDS,
  type ExpiryKind,
  EXPIRE_CONDITIONS,
  meetsCondition,
  ttlMs,
} from '../support/expiry-time.ts';
import { readExpiry, readFields } from './field-arguments.ts';

export const FIELD_EXPIRY_COMMANDS: readonly Command[] = [
  command({
    syntax: 'HEXPIRE key seconds [NX|XX|GT|LT] FIELDS numfields field ...',
    summary: 'Set the TTL of fields in seconds',
    group: 'hash',
    code: 272,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW update')],
    event: expireEvent,
    scriptStepFactor: 4,
    run: expire('hexpire', EXPIRY_KINDS.EX),
  }),
  command({
    syntax: 'HPEXPIRE key milliseconds [NX|XX|GT|LT] FIELDS numfields field ...',
    summary: 'Set the TTL of fields in milliseconds',
    group: 'hash',
    code: 273,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW update')],
    event: expireEvent,
    scriptStepFactor: 4,
    run: expire('hpexpire', EXPIRY_KINDS.PX),
  }),
  command({
    syntax: 'HEXPIREAT key unix-seconds [NX|XX|GT|LT] FIELDS numfields field ...',
    summary: 'Set the expiry time of fields in seconds',
    group: 'hash',
    code: 274,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW update')],
    event: expireEvent,
    scriptStepFactor: 4,
    run: expire('hexpireat', EXPIRY_KINDS.EXAT),
  }),
  command({
    syntax: 'HPEXPIREAT key unix-milliseconds [NX|XX|GT|LT] FIELDS numfields field ...',
    summary: 'Set the expiry time of fields in milliseconds',
    group: 'hash',
    code: 275,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW update')],
    event: expireEvent,
    scriptStepFactor: 4,
    run: expire('hpexpireat', EXPIRY_KINDS.PXAT),
  }),
  command({
    syntax: 'HTTL key FIELDS numfields field ...',
    summary: 'Return the TTL of fields in seconds',
    group: 'hash',
    code: 276,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    tips: ['nondeterministic_output'],
    run: reportExpiries((expiry, nowMs) => secondsRoundedUp(ttlMs(expiry, nowMs))),
  }),
  command({
    syntax: 'HPTTL key FIELDS numfields field ...',
    summary: 'Return the TTL of fields in milliseconds',
    group: 'hash',
    code: 277,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    tips: ['nondeterministic_output'],
    run: reportExpiries(ttlMs),
  }),
  command({
    syntax: 'HEXPIRETIME key FIELDS numfields field ...',
    summary: 'Return the expiry time of fields in seconds',
    group: 'hash',
    code: 278,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: reportExpiries(secondsRoundedUp),
  }),
  command({
    syntax: 'HPEXPIRETIME key FIELDS numfields field ...',
    summary: 'Return the expiry time of fields in milliseconds',
    group: 'hash',
    code: 279,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: reportExpiries((expiry) => expiry),
  }),
  command({
    syntax: 'HPERSIST key FIELDS numfields field ...',
    summary: 'Remove the expiry time of fields',
    group: 'hash',
    code: 280,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW update')],
    run(keyspace, args) {
      const reader = new ArgumentReader(args);
      const hash = openHash(keyspace, reader.next());
      const fields = readFields(reader);
      const results = fields.map((field) => {
        if (!hash.has(field)) return NO_SUCH_FIELD;
        if (hash.expiryOf(field) === 0) return NO_EXPIRY;
        hash.setExpiry(field, 0);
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
const NO_EXPIRY = -1;
const CONDITION_NOT_MET = 0;
const DONE = 1;
const DELETED = 2;

const NO_FIELDS_TO_EXPIRE = new ErrorReply('ERR Parameter `numFields` should be greater than 0');

function expire(name: string, kind: ExpiryKind): Run {
  return (keyspace, args, { nowMs }) => {
    const reader = new ArgumentReader(args);
    const hash = openHash(keyspace, reader.next());
    const expiry = readExpiry(reader, kind, nowMs, name);
    const condition = EXPIRE_CONDITIONS.find((keyword) => reader.accept(keyword));
    const fields = readFields(reader, NO_FIELDS_TO_EXPIRE);
    const results = fields.map((field) => {
      if (!hash.has(field)) return NO_SUCH_FIELD;
      if (condition !== undefined && !meetsCondition(condition, hash.expiryOf(field), expiry))
        return CONDITION_NOT_MET;
      if (expiry <= nowMs) {
        hash.remove(field);
        return DELETED;
      }
      hash.setExpiry(field, expiry);
      return DONE;
    });
    keyspace.chargeWork(fields.length / 2);
    hash.save();
    return results;
  };
}

/** `convert` computes the result for a field that has an expiry time. */
function reportExpiries(convert: (expiry: number, nowMs: number) => number): Run {
  return (keyspace, args, { nowMs }) => {
    const reader = new ArgumentReader(args);
    const hash = openHash(keyspace, reader.next());
    const fields = readFields(reader);
    keyspace.chargeWork(fields.length / 4);
    return fields.map((field) => {
      if (!hash.has(field)) return NO_SUCH_FIELD;
      const expiry = hash.expiryOf(field);
      return expiry === 0 ? NO_EXPIRY : convert(expiry, nowMs);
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
