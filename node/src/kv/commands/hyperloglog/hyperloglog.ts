/** Commands that estimate the number of distinct elements. A HyperLogLog is a string in Redis's format. */
import type { Integer } from '../../../../lib/redis/integer.ts';
import { ErrorReply, OK, type Reply, Status } from '../../../../lib/redis/reply.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt, keysFrom } from '../../declaration/key-specs.ts';
import { noNotifications } from '../../declaration/notifications.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import { quotable } from '../../error-replies.ts';
import { RefusedCommand } from '../../refused-command.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { overWorkBudget, refuseCount } from '../../work/budgets.ts';
import { COST_OF_WORK, fitsBudget } from '../../work/long-work.ts';
import { StringEditor } from '../support/string-editor.ts';
import { saveString } from '../support/string-values.ts';
import {
  addToDense,
  countOf,
  HyperLogLog,
  isDense,
  isHyperLogLog,
  REGISTERS,
  type Run,
} from './registers.ts';

export const HYPERLOGLOG_COMMANDS: readonly Command[] = [
  command({
    syntax: 'PFADD key [element ...]',
    summary: 'Add elements to a HyperLogLog',
    group: 'hyperloglog',
    code: 437,
    flags: ['write', 'denyoom', 'fast'],
    keys: [keyAt(1, 'RW insert')],
    scriptStepFactor: 2,
    run: add,
  }),
  command({
    syntax: 'PFCOUNT key ...',
    summary: 'Estimate the number of distinct elements',
    difference:
      'Does not cache the estimate in the value. An estimate above 2^63 - 1 is returned as 2^63 - 1, not as a negative number',
    group: 'hyperloglog',
    code: 438,
    flags: ['readonly'],
    keys: [keysFrom(1, 'RW access')],
    scriptStepFactor: 2,
    run(keyspace, keys) {
      const refusal = refuseMerging(keyspace, keys.length);
      if (refusal !== undefined) return refusal;
      keyspace.chargeWork(keys.length * REGISTERS_WORK);
      const estimate = estimateOf(keyspace, keys);
      // Registers that were overwritten can give any estimate, up to infinity.
      return keyspace.rules.estimateReply(estimate);
    },
  }),
  command({
    syntax: 'PFMERGE destination [source ...]',
    summary: 'Store the union of HyperLogLogs',
    group: 'hyperloglog',
    code: 439,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RW access insert'), keysFrom(2, 'RO access')],
    event: 'pfadd',
    scriptStepFactor: 4,
    run: merge,
  }),
  command({
    syntax: 'PFDEBUG subcommand key',
    summary: 'Inspect the registers of a HyperLogLog',
    group: 'hyperloglog',
    code: 440,
    flags: ['write', 'denyoom', 'admin'],
    keys: [keyAt(2, 'RW access')],
    notifications: noNotifications,
    run: debug,
  }),
  command({
    syntax: 'PFSELFTEST',
    summary: 'Test the accuracy of the estimates',
    group: 'hyperloglog',
    code: 441,
    flags: ['admin'],
    run: selfTest,
  }),
];

const NOT_A_HYPERLOGLOG = new RefusedCommand(
  new ErrorReply('WRONGTYPE Key is not a valid HyperLogLog string value.'),
);
const NO_KEY = new ErrorReply('ERR The specified key does not exist');
const NOT_SPARSE = new ErrorReply('ERR HLL encoding is not sparse');

/** The work of reading all registers, which takes some tens of microseconds. */
const REGISTERS_WORK = 20;

/** Returns undefined if the key is absent. */
function open(keyspace: Keyspace, key: string): HyperLogLog | undefined {
  const value = keyspace.getString(key);
  if (value === null) return undefined;
  if (!isHyperLogLog(value)) throw NOT_A_HYPERLOGLOG;
  return new HyperLogLog(value);
}

function save(keyspace: Keyspace, key: string, { value }: HyperLogLog): void {
  saveString(keyspace, key, keyspace.find(key), value);
}

/** Returns 1 if the value has changed. A sparse value is short, and is rewritten as a whole. */
function add(keyspace: Keyspace, args: Arguments<1>): Reply {
  const [key] = args;
  const elements = args.slice(1);
  const record = keyspace.findOf('string', key);
  const bytes = new StringEditor(keyspace, key, record);
  if (record !== undefined && isDense(bytes, record.valueBytes)) {
    keyspace.chargeWork(args.length / 4);
    if (elements.filter((element) => addToDense(bytes, element)).length === 0) return 0;
    bytes.save(record.valueBytes);
    return 1;
  }
  const counter = open(keyspace, key) ?? new HyperLogLog();
  keyspace.chargeWork(args.length / 4);
  if (record === undefined) counter.noteChange();
  if (elements.filter((element) => counter.add(element)).length === 0 && record !== undefined) return 0;
  save(keyspace, key, counter);
  return 1;
}

/** A read must not change anything, so the estimate is not cached in the value as it is in Redis. */
function estimateOf(keyspace: Keyspace, keys: Arguments<1>): Integer {
  if (keys.length === 1) return open(keyspace, keys[0])?.count() ?? 0;
  const registers = new Uint8Array(REGISTERS);
  for (const key of keys) open(keyspace, key)?.mergeInto(registers);
  return countOf(registers);
}

function refuseMerging(keyspace: Keyspace, count: number): ErrorReply | undefined {
  if (!fitsBudget(keyspace, count * REGISTERS_WORK * COST_OF_WORK)) return overWorkBudget(keyspace);
  return refuseCount(count, keyspace.rules.fixedLimits.mergedCounters);
}

/** The destination is also one of the sources. */
function merge(keyspace: Keyspace, keys: Arguments<1>): Reply {
  const [destination] = keys;
  const refusal = refuseMerging(keyspace, keys.length);
  if (refusal !== undefined) return refusal;
  keyspace.chargeWork((keys.length + 1) * REGISTERS_WORK);
  const registers = new Uint8Array(REGISTERS);
  // The sources are opened one at a time, to bound the memory. All must be valid before the first is merged.
  const areDense = keys.map((key) => open(keyspace, key)?.isSparse === false);
  for (const key of keys) open(keyspace, key)?.mergeInto(registers);
  const merged = open(keyspace, destination) ?? new HyperLogLog();
  if (areDense.includes(true)) merged.makeDense();
  for (const [register, value] of registers.entries())
    if (value > 0) merged.raise({ register, count: value });
  merged.noteChange();
  save(keyspace, destination, merged);
  return OK;
}

function debug(keyspace: Keyspace, [subcommand, key]: Arguments<2>): Reply {
  const counter = open(keyspace, key);
  if (counter === undefined) return NO_KEY;
  const { isSparse } = counter;
  switch (subcommand.toLowerCase()) {
    case 'getreg': {
      const registers = new Uint8Array(REGISTERS);
      counter.mergeInto(registers);
      keyspace.chargeWork(REGISTERS_WORK);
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

/** Redis adds ten million elements, which takes seconds. This many take a few milliseconds. */
const TESTED_ELEMENTS = 1_000;
const TESTED_WORK = 500;
/** The test tolerates six times the standard error. */
const ERROR_MAX = 6 * (1.04 / Math.sqrt(REGISTERS));

function selfTest(keyspace: Keyspace): Reply {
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
