/** Commands that list keys: `SCAN` incrementally, and `KEYS` in one reply. */
import type { Glob } from '../../../../lib/redis/glob.ts';
import { type Reply } from '../../../../lib/redis/reply.ts';
import { ArgumentReader } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import {
  cursorArgument,
  DEFAULT_SCAN_COUNT,
  matchingWork,
  scanOptions,
  TOO_MANY_STEPS,
} from '../support/scan-options.ts';
import { keysAtOnce, keysInSteps } from './key-walk.ts';
import { typeName } from './type-name.ts';

export const SCAN_COMMANDS: readonly Command[] = [
  command({
    syntax: 'SCAN cursor [MATCH pattern] [COUNT count] [TYPE type]',
    summary: 'List keys incrementally',
    difference: 'Returns the newest keys first. Never returns duplicates, or keys created during the scan',
    group: 'generic',
    code: 39,
    flags: ['readonly'],
    allKeysOf: 'selectedDatabase',
    tips: ['nondeterministic_output', 'request_policy:special', 'response_policy:special'],
    mayTakeLong: true,
    run: scan,
  }),
  command({
    syntax: 'KEYS pattern',
    summary: 'List the keys that match a pattern',
    difference: 'Returns the keys in byte order, and does not block other clients',
    group: 'generic',
    code: 40,
    flags: ['readonly'],
    categories: ['keyspace', 'dangerous'],
    allKeysOf: 'selectedDatabase',
    merge: 'concatenation',
    tips: ['request_policy:all_shards', 'nondeterministic_output_order'],
    walk: (keyspace, [pattern]) => keysInSteps(keyspace, pattern),
    run: (keyspace, [pattern]) => keysAtOnce(keyspace, pattern),
  }),
];

/** The cursor is the creation sequence number of the last visited record. A scan begins and ends with 0. */
function scan(keyspace: Keyspace, args: readonly string[]): Reply {
  const reader = new ArgumentReader(args);
  const cursor = cursorArgument(reader.next());
  const {
    MATCH: glob,
    COUNT: count = DEFAULT_SCAN_COUNT,
    TYPE: type,
  } = reader.options({ ...scanOptions(keyspace), TYPE: (): string => reader.next().toLowerCase() });
  const records = keyspace.createdBelow(cursor > 0 ? cursor : Number.POSITIVE_INFINITY, count + 1);
  let isComplete = records.length <= count;
  if (!isComplete) records.pop();
  const stepsMax = keyspace.rules.scanMatching.sliceStepsMax;
  const found: string[] = [];
  const isForeign = keyspace.foreignKeyTest();
  let last = 0;
  for (const record of records) {
    last = record.createSequence;
    if ((type !== undefined && type !== typeName(record.type).toLowerCase()) || keyspace.isExpired(record))
      continue;
    const { key } = record;
    if (isForeign(key)) continue;
    const isMatch = glob === undefined || matchesInTime(keyspace, glob, key);
    if (isMatch === undefined) return TOO_MANY_STEPS;
    if (isMatch) found.push(key);
    if (glob !== undefined && glob.steps > stepsMax) {
      // Matching has taken long, so the remaining records are left to the next call.
      isComplete &&= last === records.at(-1)?.createSequence;
      break;
    }
  }
  if (glob !== undefined) keyspace.chargeWork(matchingWork(glob));
  return [isComplete ? '0' : String(last), found];
}

/** Returns undefined if the match takes too many steps. */
function matchesInTime(keyspace: Keyspace, glob: Glob, key: string): boolean | undefined {
  glob.stepsMax = glob.steps + keyspace.rules.scanMatching.keyStepsMax;
  const isMatch = glob.matches(key);
  if (!glob.isSpent) return isMatch;
  keyspace.chargeWork(matchingWork(glob));
  return undefined;
}
