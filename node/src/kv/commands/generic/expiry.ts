/** Deadlines of keys: setting, asking, taking them away. */
import { SINCE } from '../../../paxos/cluster-version.ts';
import type { Command } from '../../declaration/command.ts';
import { clampedInteger, integerOf, parseInteger } from '../../../redis/integer.ts';
import type { KeyRecord } from '../../heap/key-record.ts';
import { NOT_AN_INTEGER, invalidExpireTime, quotable } from '../../error-replies.ts';
import { ErrorReply } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { DEADLINE_KINDS, deadlineMs } from '../support/deadline.ts';
import type { DeadlineKind } from '../support/deadline.ts';
import { command, type Run } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';

export const EXPIRY_COMMANDS: readonly Command[] = [
  command({
    syntax: 'EXPIRE key seconds [NX|XX|GT|LT]',
    summary: 'Set a lifetime',
    group: 'generic',
    code: 50,
    since: 1,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW update')],
    run: expire('expire', DEADLINE_KINDS.EX),
  }),
  command({
    syntax: 'PEXPIRE key milliseconds [NX|XX|GT|LT]',
    summary: 'Set a lifetime',
    group: 'generic',
    code: 51,
    since: 1,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW update')],
    event: 'expire',
    run: expire('pexpire', DEADLINE_KINDS.PX),
  }),
  command({
    syntax: 'EXPIREAT key unix-seconds [NX|XX|GT|LT]',
    summary: 'Set a deadline',
    group: 'generic',
    code: 52,
    since: 1,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW update')],
    event: 'expire',
    run: expire('expireat', DEADLINE_KINDS.EXAT),
  }),
  command({
    syntax: 'PEXPIREAT key unix-milliseconds [NX|XX|GT|LT]',
    summary: 'Set a deadline',
    group: 'generic',
    code: 53,
    since: 1,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW update')],
    event: 'expire',
    run: expire('pexpireat', DEADLINE_KINDS.PXAT),
  }),
  command({
    syntax: 'TTL key',
    summary: 'Return the seconds that are left',
    group: 'generic',
    code: 54,
    since: 1,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: (keyspace, args, context) =>
      answer(keyspace, args, (record) => Math.floor((leftMs(record, context.nowMs) + 500) / 1000)),
  }),
  command({
    syntax: 'PTTL key',
    summary: 'Return the milliseconds that are left',
    group: 'generic',
    code: 55,
    since: 1,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: (keyspace, args, context) => answer(keyspace, args, (record) => leftMs(record, context.nowMs)),
  }),
  command({
    syntax: 'EXPIRETIME key',
    summary: 'Return the deadline in seconds',
    group: 'generic',
    code: 56,
    since: 1,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: (keyspace, args) =>
      answer(keyspace, args, (record) => Math.floor((record.expiresAtMs + 500) / 1000)),
  }),
  command({
    syntax: 'PEXPIRETIME key',
    summary: 'Return the deadline in milliseconds',
    group: 'generic',
    code: 57,
    since: 1,
    flags: ['readonly', 'fast'],
    keys: [keyAt(1, 'RO access')],
    run: (keyspace, args) => answer(keyspace, args, (record) => record.expiresAtMs),
  }),
  command({
    syntax: 'PERSIST key',
    summary: 'Remove the deadline',
    group: 'generic',
    code: 58,
    since: 1,
    flags: ['write', 'fast'],
    keys: [keyAt(1, 'RW update')],
    run: persist,
  }),
];

const NO_SUCH_KEY = -2;
const NO_DEADLINE = -1;

const NX_WITH_OTHERS = new ErrorReply('ERR NX and XX, GT or LT options at the same time are not compatible');
const GT_WITH_LT = new ErrorReply('ERR GT and LT options at the same time are not compatible');

/** A read may be a little later than the log's time, by which keys end: such a key has 0 ms left. */
function leftMs(record: KeyRecord, nowMs: number): number {
  return Math.max(0, record.expiresAtMs - nowMs);
}

function answer(keyspace: Keyspace, args: readonly string[], read: (record: KeyRecord) => number): Reply {
  const record = keyspace.find(args[0] as string);
  if (record === undefined) return NO_SUCH_KEY;
  if (record.expiresAtMs === 0) return NO_DEADLINE;
  // Expiry times are doubles, so the highest ones are rounded up to 2^63.
  return keyspace.agreedVersion >= SINCE.clampedIntegers
    ? clampedInteger(read(record))
    : integerOf(read(record));
}

function persist(keyspace: Keyspace, args: readonly string[]): Reply {
  const record = keyspace.find(args[0] as string);
  if (record === undefined || record.expiresAtMs === 0) return 0;
  keyspace.setDeadline(record, 0);
  return 1;
}

function expire(name: string, kind: DeadlineKind): Run {
  return (keyspace, args, context) => {
    const condition = parseCondition(args);
    if (condition instanceof ErrorReply) return condition;
    const amount = parseInteger(args[1] as string);
    if (amount === undefined) return NOT_AN_INTEGER;
    const deadline = deadlineMs(amount, kind, context.nowMs);
    if (deadline === undefined) return invalidExpireTime(name);
    const record = keyspace.find(args[0] as string);
    if (record === undefined || !holds(condition, record.expiresAtMs, deadline)) return 0;
    if (deadline <= context.nowMs) keyspace.remove(record);
    else keyspace.setDeadline(record, deadline);
    return 1;
  };
}

interface Condition {
  nx: boolean;
  xx: boolean;
  gt: boolean;
  lt: boolean;
}

const ALWAYS: Condition = { nx: false, xx: false, gt: false, lt: false };

function parseCondition(args: readonly string[]): Condition | ErrorReply {
  if (args.length === 2) return ALWAYS;
  const condition = { ...ALWAYS };
  for (const word of args.slice(2)) {
    switch (word.toUpperCase()) {
      case 'NX':
        condition.nx = true;
        break;
      case 'XX':
        condition.xx = true;
        break;
      case 'GT':
        condition.gt = true;
        break;
      case 'LT':
        condition.lt = true;
        break;
      default:
        return new ErrorReply(`ERR Unsupported option ${quotable(word)}`);
    }
  }
  if (condition.nx && (condition.xx || condition.gt || condition.lt)) return NX_WITH_OTHERS;
  return condition.gt && condition.lt ? GT_WITH_LT : condition;
}

/** No deadline counts as one that never comes: later than any other. */
function holds(condition: Condition, presentMs: number, deadline: number): boolean {
  const present = presentMs === 0 ? Number.POSITIVE_INFINITY : presentMs;
  if (condition.nx && presentMs !== 0) return false;
  if (condition.xx && presentMs === 0) return false;
  if (condition.gt && deadline <= present) return false;
  return !(condition.lt && deadline >= present);
}
