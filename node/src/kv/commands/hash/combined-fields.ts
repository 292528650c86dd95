/**
 * Commands that set or return hash fields, and expire or delete them in the same step. `HSETEX` and `HGETEX`
 * add their keyspace events while they run, because these depend on the time and on the fields.
 */
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import { openHash } from '../../collections/hash.ts';
import type { NamedElements } from '../../collections/named/named-elements.ts';
import { argumentAt, ArgumentReader, catchRefusal } from '../../declaration/argument-reader.ts';
import type { Command, Context } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import { noNotifications } from '../../declaration/notifications.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { STEP_COST } from '../../limits.ts';
import { COST, type LongWork, runNamedWrite, type Steps } from '../../work/long-work.ts';
import { refusePopped } from '../../work/reply-size.ts';
import { requireLengths } from '../support/string-values.ts';
import {
  type FieldRequest,
  HGETEX_SYNTAX,
  HSETEX_SYNTAX,
  readFieldRequest,
  readFields,
} from './field-arguments.ts';

export const COMBINED_FIELD_COMMANDS: readonly Command[] = [
  command({
    syntax:
      'HSETEX key [NX|XX] [FNX|FXX] [EX seconds|PX milliseconds|EXAT unix-seconds|PXAT unix-milliseconds|KEEPTTL] FIELDS numfields (field value) ...',
    summary: 'Set the values and the expiry time of fields',
    difference: 'From Redis 8.0. NX and XX are from Valkey',
    group: 'hash',
    code: 281,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW update')],
    notifications: noNotifications,
    scriptStepFactor: 4,
    run(keyspace, args, { nowMs }) {
      const request = readFieldRequest(args, HSETEX_SYNTAX, nowMs);
      requireLengths(keyspace, request.items);
      const [key] = args;
      const steps = setFields(keyspace, key, openHash(keyspace, key), request, nowMs);
      return runOnFields(keyspace, request.items.length / 2, steps);
    },
  }),
  command({
    syntax:
      'HGETEX key [EX seconds|PX milliseconds|EXAT unix-seconds|PXAT unix-milliseconds|PERSIST] FIELDS numfields field ...',
    summary: 'Return the values of fields and change their expiry time',
    difference: 'From Redis 8.0. Like HEXPIRE, it cannot set an expiry time while the data quota is exceeded',
    group: 'hash',
    code: 282,
    // The expiry times of a large hash store each name twice more, so they could exhaust the memory.
    flags: ['write', 'denyoom', 'fast'],
    growsWith: setsExpiry,
    keys: [keyAt(1, 'RW access update')],
    notifications: noNotifications,
    returnsValues: true,
    scriptStepFactor: 4,
    run: getAndExpire,
  }),
  command({
    syntax: 'HGETDEL key FIELDS numfields field ...',
    summary: 'Return the values of fields and delete them',
    difference: 'From Redis 8.0',
    group: 'hash',
    code: 283,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW access delete')],
    event: 'hdel',
    returnsValues: true,
    run(keyspace, args) {
      const reader = new ArgumentReader(args);
      const hash = openHash(keyspace, reader.next());
      const fields = readFields(reader);
      const steps = getFields(keyspace, hash, fields, (field) => hash.remove(field));
      return runOnFields(keyspace, fields.length, steps);
    },
  }),
];

/** A field and its expiry time are stored like the member of a sorted set and its score. */
const FIELD_COST = COST.sortedChange;
const FIELDS_PER_STEP = STEP_COST / FIELD_COST;

function runOnFields(keyspace: Keyspace, count: number, steps: Steps): Reply | LongWork {
  keyspace.chargeWork(count / 2);
  return runNamedWrite(keyspace, count * FIELD_COST, steps);
}

/** Calls `visit` with each index below `count`, and pauses after each step. */
function* visitEach(count: number, visit: (index: number) => void): Steps<void> {
  for (let index = 0; index < count; index += 1) {
    if (index > 0 && index % FIELDS_PER_STEP === 0) yield;
    visit(index);
  }
}

function* setFields(
  keyspace: Keyspace,
  key: string,
  hash: NamedElements,
  request: FieldRequest,
  nowMs: number,
): Steps {
  if (!(yield* meetsConditions(hash, request))) return 0;
  const { options, expiryMs, items } = request;
  const isPast = expiryMs !== undefined && expiryMs <= nowMs;
  // It would be wasted work to remove an expiry time that is about to be replaced.
  const keeps = expiryMs !== undefined || options.includes('KEEPTTL') ? 'keeps expiry' : undefined;
  yield* visitEach(items.length / 2, (index) => {
    const field = argumentAt(items, 2 * index);
    if (isPast) hash.remove(field);
    else {
      hash.set(field, argumentAt(items, 2 * index + 1), keeps);
      if (expiryMs !== undefined) changeExpiry(hash, field, expiryMs);
    }
  });
  const isEmptied = isPast && hash.length === 0;
  hash.save();
  keyspace.effects.addHashEvent('hset', key);
  if (expiryMs !== undefined) keyspace.effects.addHashEvent(isPast ? 'hdel' : 'hexpire', key);
  if (isEmptied) keyspace.effects.addHashEvent('del', key);
  return 1;
}

/** `NX` and `XX` are conditions on the key. `FNX` and `FXX` must hold for all fields. */
function* meetsConditions(hash: NamedElements, { options, items }: FieldRequest): Steps<boolean> {
  if (options.includes('NX') && hash.length > 0) return false;
  if (options.includes('XX') && hash.length === 0) return false;
  const mustExist = options.includes('FXX');
  if (!mustExist && !options.includes('FNX')) return true;
  let isMet = true;
  yield* visitEach(items.length / 2, (index) => {
    isMet &&= hash.has(argumentAt(items, 2 * index)) === mustExist;
  });
  return isMet;
}

function getAndExpire(keyspace: Keyspace, args: Arguments<1>, { nowMs }: Context): Reply | LongWork {
  const [key] = args;
  const hash = openHash(keyspace, key);
  const { options, expiryMs, items: fields } = readFieldRequest(args, HGETEX_SYNTAX, nowMs);
  let events: readonly string[] = [];
  const change = (field: string): void => {
    if (expiryMs === undefined) {
      if (options.includes('PERSIST') && changeExpiry(hash, field, 0)) events = ['hpersist'];
    } else if (expiryMs > nowMs) {
      changeExpiry(hash, field, expiryMs);
      events = ['hexpire'];
    } else {
      hash.remove(field);
      events = hash.length === 0 ? ['hdel', 'del'] : ['hdel'];
    }
  };
  function* steps(): Steps {
    const reply = yield* getFields(keyspace, hash, fields, change);
    for (const event of events) keyspace.effects.addHashEvent(event, key);
    return reply;
  }
  return runOnFields(keyspace, fields.length, steps());
}

/**
 * Returns the values, calls `change` for each field that exists, and saves the hash. The size of the reply is
 * checked first, because deleted values that cannot be returned would be lost.
 */
function* getFields(
  keyspace: Keyspace,
  hash: NamedElements,
  fields: readonly string[],
  change: (field: string) => void,
): Steps {
  let count = 0;
  let bytes = 0;
  yield* visitEach(fields.length, (index) => {
    const valueBytes = hash.payloadBytesOf(argumentAt(fields, index));
    if (valueBytes === undefined) return;
    count += 1;
    bytes += valueBytes;
  });
  const refusal = refusePopped(keyspace, count, bytes);
  if (refusal !== undefined) return refusal;
  const values: (string | null)[] = [];
  yield* visitEach(fields.length, (index) => {
    const field = argumentAt(fields, index);
    const value = hash.get(field);
    values.push(value ?? null);
    if (value !== undefined) change(field);
  });
  hash.save();
  return values;
}

/** Returns whether the field had another expiry time. 0 stands for none. */
function changeExpiry(hash: NamedElements, field: string, expiryMs: number): boolean {
  if (hash.expiryOf(field) === expiryMs) return false;
  hash.setExpiry(field, expiryMs);
  return true;
}

/** The time does not matter here: a request that is invalid at time 0 is also invalid later. */
function setsExpiry(args: readonly string[]): boolean {
  const request = catchRefusal(() => readFieldRequest(args, HGETEX_SYNTAX, 0));
  return !(request instanceof ErrorReply) && request.expiryMs !== undefined;
}
