/** Counts of different elements: `PFADD`, `PFCOUNT`, `PFMERGE`, and what Redis has to test them. */
import { SINCE } from '../../../paxos/cluster-version.ts';
import type { Command } from '../../declaration/command.ts';
import { quotable } from '../../error-replies.ts';
import { countOf, HyperLogLog, isHyperLogLog, REGISTERS, type Run } from './registers.ts';
import { clampedInteger, type Integer } from '../../../redis/integer.ts';
import { MERGED_COUNTERS_MAX } from '../../limits.ts';
import { RefusedCommand } from '../../refused-command.ts';
import { ErrorReply, limitError, OK, Status } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt, keysFrom } from '../../declaration/key-specs.ts';
import { noNotifications } from '../../declaration/notifications.ts';

export const HYPERLOGLOG_COMMANDS: readonly Command[] = [
  command({
    syntax: 'PFADD key [element ...]',
    summary: 'Add elements',
    group: 'hyperloglog',
    code: 437,
    since: 3,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW insert')],
    scriptStepFactor: 2,
    run: add,
  }),
  command({
    syntax: 'PFCOUNT key ...',
    summary: 'Estimate the number of distinct elements',
    difference:
      'Does not write the estimate into the value. An estimate above 2^63 - 1 is returned as 2^63 - 1, not as a negative number',
    group: 'hyperloglog',
    code: 438,
    since: 3,
    flags: ['readonly'],
    keys: [keysFrom(1, 'RW access')],
    scriptStepFactor: 2,
    run: count,
  }),
  command({
    syntax: 'PFMERGE destination [source ...]',
    summary: 'Store the union',
    group: 'hyperloglog',
    code: 439,
    since: 3,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RW access insert'), keysFrom(2, 'RO access')],
    event: 'pfadd',
    scriptStepFactor: 4,
    run: merge,
  }),
  command({
    syntax: 'PFDEBUG subcommand key',
    summary: 'Inspect the registers',
    group: 'hyperloglog',
    code: 440,
    since: 3,
    flags: ['write', 'denyoom', 'admin'],
    keys: [keyAt(2, 'RW access')],
    notifications: noNotifications,
    run: debug,
  }),
  command({
    syntax: 'PFSELFTEST',
    summary: 'Check the estimates',
    group: 'hyperloglog',
    code: 441,
    since: 3,
    flags: ['admin'],
    run: testItself,
  }),
];

const NOT_A_HYPERLOGLOG = new RefusedCommand(
  new ErrorReply('WRONGTYPE Key is not a valid HyperLogLog string value.'),
);
const TOO_MANY = limitError(`ERR too many keys: at most ${MERGED_COUNTERS_MAX} are merged at a time`);
const NO_KEY = new ErrorReply('ERR The specified key does not exist');
const NOT_SPARSE = new ErrorReply('ERR HLL encoding is not sparse');

/** To read all registers: some tens of microseconds. */
const WORK_OF_REGISTERS = 20;

/** Undefined when the key is absent. */
function open(keyspace: Keyspace, key: string): HyperLogLog | undefined {
  const value = keyspace.getString(key);
  if (value === null) return undefined;
  if (!isHyperLogLog(value)) throw NOT_A_HYPERLOGLOG;
  return new HyperLogLog(value);
}

/** The deadline of the key stays. */
function save(keyspace: Keyspace, key: string, { value }: HyperLogLog): void {
  const present = keyspace.find(key);
  if (present === undefined) keyspace.put(key, value, 0);
  else keyspace.setValue(present, value);
}

function add(keyspace: Keyspace, args: readonly string[]): Reply {
  const key = args[0] as string;
  const present = open(keyspace, key);
  const counter = present ?? new HyperLogLog();
  keyspace.chargeWork(args.length / 4);
  let isChanged = present === undefined;
  if (isChanged) counter.noteChange();
  for (let index = 1; index < args.length; index += 1) {
    if (counter.add(args[index] as string)) isChanged = true;
  }
  if (isChanged) save(keyspace, key, counter);
  return isChanged ? 1 : 0;
}

/** A read changes nothing, so the count is not noted in the value, as Redis does. */
function count(keyspace: Keyspace, args: readonly string[]): Reply {
  if (args.length > MERGED_COUNTERS_MAX) return TOO_MANY;
  keyspace.chargeWork(args.length * WORK_OF_REGISTERS);
  const estimate = estimateOf(keyspace, args);
  // Registers that were overwritten can give any estimate, up to infinity.
  return keyspace.agreedVersion >= SINCE.clampedIntegers ? clampedInteger(estimate) : estimate;
}

function estimateOf(keyspace: Keyspace, keys: readonly string[]): Integer {
  if (keys.length === 1) return open(keyspace, keys[0] as string)?.count() ?? 0;
  const registers = new Uint8Array(REGISTERS);
  for (const key of keys) open(keyspace, key)?.mergeInto(registers);
  return countOf(registers);
}

function merge(keyspace: Keyspace, args: readonly string[]): Reply {
  if (args.length > MERGED_COUNTERS_MAX) return TOO_MANY;
  keyspace.chargeWork((args.length + 1) * WORK_OF_REGISTERS);
  const registers = new Uint8Array(REGISTERS);
  const counters = args.map((key) => open(keyspace, key));
  for (const counter of counters) counter?.mergeInto(registers);
  const target = counters[0] ?? new HyperLogLog();
  if (counters.some((counter) => counter?.isSparse === false)) target.makeDense();
  for (const [register, value] of registers.entries())
    if (value > 0) target.raise({ register, count: value });
  target.noteChange();
  save(keyspace, args[0] as string, target);
  return OK;
}

function debug(keyspace: Keyspace, args: readonly string[]): Reply {
  const [subcommand, key] = args as [string, string];
  const counter = open(keyspace, key);
  if (counter === undefined) return NO_KEY;
  const { isSparse } = counter;
  switch (subcommand.toLowerCase()) {
    case 'getreg': {
      const registers = new Uint8Array(REGISTERS);
      counter.mergeInto(registers);
      keyspace.chargeWork(WORK_OF_REGISTERS);
      makeDense(keyspace, key, counter);
      return [...registers];
    }
    case 'decode':
      return isSparse ? counter.runs().map(runText).join(' ') : NOT_SPARSE;
    case 'encoding':
      return new Status(isSparse ? 'sparse' : 'dense');
    case 'todense':
      makeDense(keyspace, key, counter);
      return isSparse ? 1 : 0;
    default:
      return new ErrorReply(`ERR Unknown PFDEBUG subcommand '${quotable(subcommand)}'`);
  }
}

function makeDense(keyspace: Keyspace, key: string, counter: HyperLogLog): void {
  if (!counter.isSparse) return;
  counter.makeDense();
  save(keyspace, key, counter);
}

function runText({ length, value, isLong }: Run): string {
  return value > 0 ? `v:${value},${length}` : `${isLong ? 'Z' : 'z'}:${length}`;
}

/** Redis adds ten million elements, which takes seconds. These take a few milliseconds. */
const TESTED_ELEMENTS = 1_000;
const TESTED_WORK = 500;
/** Six times the standard error. */
const ERROR_MAX = 6 * (1.04 / Math.sqrt(REGISTERS));

function testItself(keyspace: Keyspace): Reply {
  keyspace.chargeWork(TESTED_WORK);
  const sparse = new HyperLogLog();
  const dense = new HyperLogLog();
  dense.makeDense();
  for (const counter of [sparse, dense]) counter.noteChange();
  for (let added = 1; added <= TESTED_ELEMENTS; added += 1) {
    for (const counter of [sparse, dense]) counter.add(`element ${added}`);
    if (!/^10*$/.test(String(added))) continue;
    const counted = Number(dense.count());
    if (counted !== sparse.count()) return new ErrorReply('ERR TESTFAILED dense/sparse disagree');
    const error = Math.abs(counted - added);
    if (error > Math.ceil(ERROR_MAX * added))
      return new ErrorReply(`ERR TESTFAILED Too big error. card:${added} abserr:${error}`);
  }
  return OK;
}
