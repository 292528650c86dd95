/** Commands that set, return and remove the expiry time of a key. */
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { ArgumentReader, flag, integerArgument, refuse } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { command, type Run } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { invalidExpireTime, quotable } from '../../error-replies.ts';
import {
  EXPIRY_KINDS,
  type ExpiryKind,
  expiryMs,
  EXPIRE_CONDITIONS,
  type ExpireCondition,
  meetsCondition,
  ttlMs,
} from '../support/expiry-time.ts';

export const EXPIRY_COMMANDS: readonly Command[] = [
  command({
    syntax: 'EXPIRE key seconds [NX|XX|GT|LT]',
    summary: 'Set the TTL of a key in seconds',
    group: 'generic',
    code: 50,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW update')],
    run: expire('expire', EXPIRY_KINDS.EX),
  }),
  command({
    syntax: 'PEXPIRE key milliseconds [NX|XX|GT|LT]',
    summary: 'Set the TTL of a key in milliseconds',
    group: 'generic',
    code: 51,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW update')],
    event: 'expire',
    run: expire('pexpire', EXPIRY_KINDS.PX),
  }),
  command({
    syntax: 'EXPIREAT key unix-seconds [NX|XX|GT|LT]',
    summary: 'Set the expiry time of a key in seconds',
    group: 'generic',
    code: 52,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW update')],
    event: 'expire',
    run: expire('expireat', EXPIRY_KINDS.EXAT),
  }),
  command({
    syntax: 'PEXPIREAT key unix-milliseconds [NX|XX|GT|LT]',
    summary: 'Set the expiry time of a key in milliseconds',
    group: 'generic',
    code: 53,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW update')],
    event: 'expire',
    run: expire('pexpireat', EXPIRY_KINDS.PXAT),
  }),
  command({
    syntax: 'TTL key',
    summary: 'Return the TTL of a key in seconds',
    group: 'generic',
    code: 54,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    tips: ['nondeterministic_output'],
    run: reportExpiry((expiry, nowMs) => nearestSecond(ttlMs(expiry, nowMs))),
  }),
  command({
    syntax: 'PTTL key',
    summary: 'Return the TTL of a key in milliseconds',
    group: 'generic',
    code: 55,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    tips: ['nondeterministic_output'],
    run: reportExpiry(ttlMs),
  }),
  command({
    syntax: 'EXPIRETIME key',
    summary: 'Return the expiry time of a key in seconds',
    group: 'generic',
    code: 56,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: reportExpiry(nearestSecond),
  }),
  command({
    syntax: 'PEXPIRETIME key',
    summary: 'Return the expiry time of a key in milliseconds',
    group: 'generic',
    code: 57,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: reportExpiry((expiry) => expiry),
  }),
  command({
    syntax: 'PERSIST key',
    summary: 'Remove the expiry time of a key',
    group: 'generic',
    code: 58,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW update')],
    run(keyspace, [key]) {
      const record = keyspace.find(key);
      if (record === undefined) keyspace.deliveries.changeExpiry(key, () => 0);
      if (record === undefined || record.expiresAtMs === 0) return 0;
      keyspace.setExpiry(record, 0);
      return 1;
    },
  }),
];

const NO_SUCH_KEY = -2;
const NO_EXPIRY = -1;

const NX_WITH_OTHERS = new ErrorReply('ERR NX and XX, GT or LT options at the same time are not compatible');
const GT_WITH_LT = new ErrorReply('ERR GT and LT options at the same time are not compatible');

const EXPIRE_OPTIONS = { NX: flag, XX: flag, GT: flag, LT: flag };
const EXPIRE_RULES = {
  unknown: (word: string) => new ErrorReply(`ERR Unsupported option ${quotable(word)}`),
};

function expire(name: string, kind: ExpiryKind): Run<Arguments<2>> {
  return (keyspace, args, { nowMs }) => {
    const [key, amount] = args;
    const conditions = args.length > 2 ? readConditions(new ArgumentReader(args, 2)) : [];
    const expiry = expiryMs(integerArgument(amount), kind, nowMs);
    if (expiry === undefined) return invalidExpireTime(name);
    const record = keyspace.find(key);
    const applies = (beforeMs: number): boolean =>
      conditions.every((condition) => meetsCondition(condition, beforeMs, expiry));
    // Pops may have emptied the key, and their elements must not outlive it.
    if (record === undefined)
      keyspace.deliveries.changeExpiry(key, (beforeMs) =>
        applies(beforeMs) ? Math.max(1, expiry) : beforeMs,
      );
    if (record === undefined || !applies(record.expiresAtMs)) return 0;
    if (expiry <= nowMs) keyspace.remove(record);
    else keyspace.setExpiry(record, expiry);
    return 1;
  };
}

/** `XX` may be combined with `GT` or `LT`. */
function readConditions(reader: ArgumentReader): ExpireCondition[] {
  const options = reader.options(EXPIRE_OPTIONS, EXPIRE_RULES);
  const conditions = EXPIRE_CONDITIONS.filter((condition) => options[condition] === true);
  if (options.NX === true && conditions.length > 1) refuse(NX_WITH_OTHERS);
  if (options.GT === true && options.LT === true) refuse(GT_WITH_LT);
  return conditions;
}

/** `convert` computes the reply for a key that has an expiry time. */
function reportExpiry(convert: (expiry: number, nowMs: number) => number): Run<Arguments<1>> {
  return (keyspace, [key], { nowMs }) => {
    const record = keyspace.find(key);
    if (record === undefined) return NO_SUCH_KEY;
    if (record.expiresAtMs === 0) return NO_EXPIRY;
    const amount = convert(record.expiresAtMs, nowMs);
    // Expiry times are doubles, so the highest ones are rounded up to 2^63.
    return keyspace.rules.expiryReply(amount);
  };
}

function nearestSecond(milliseconds: number): number {
  return Math.floor((milliseconds + 500) / 1000);
}
