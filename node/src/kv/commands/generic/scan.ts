/** Commands that list keys: `SCAN` incrementally, and `KEYS` in one reply. */
import { SINCE } from '../../../paxos/cluster-version.ts';
import { Glob } from '../../../redis/glob.ts';
import { limitError, type Reply } from '../../../redis/reply.ts';
import { ArgumentReader } from '../../declaration/argument-reader.ts';
import type { Command, Walk } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import type { Keyspace, KeysReader } from '../../keyspace/keyspace.ts';
import {
  KEYS_BYTES_MAX,
  KEYS_SLICE,
  MATCH_SLICE_STEPS,
  MATCH_STEPS,
  MATCH_STEPS_MAX,
  PATTERN_BYTES_MAX,
} from '../../limits.ts';
import {
  cursorArgument,
  DEFAULT_SCAN_COUNT,
  matchingWork,
  PATTERN_TOO_LONG,
  SCAN_OPTIONS,
  TOO_MANY_STEPS,
} from '../support/scan-options.ts';
import { OLDER_COUNTS } from '../../older-limits.ts';
import { hasBudgets, HEAP_BYTES, overWorkBudget, refuseElements } from '../../work/budgets.ts';
import { COST_OF_WORK, fitsBudget } from '../../work/long-work.ts';

export const SCAN_COMMANDS: readonly Command[] = [
  command({
    syntax: 'SCAN cursor [MATCH pattern] [COUNT count] [TYPE type]',
    summary: 'List keys incrementally',
    difference: 'Newest first; returns no key twice, and none that is created during the scan',
    group: 'generic',
    code: 39,
    since: 1,
    flags: ['readonly'],
    mayTakeLong: true,
    run: scan,
  }),
  command({
    syntax: 'KEYS pattern',
    summary: 'List the keys that match a pattern',
    difference: 'In byte order, without blocking other clients',
    group: 'generic',
    code: 40,
    since: 1,
    flags: ['readonly'],
    categories: ['keyspace', 'dangerous'],
    walk: (keyspace, [pattern]) => new KeysWalk(keyspace, pattern, 'in slices'),
    run: (keyspace, [pattern]) => keysAtOnce(keyspace, pattern),
  }),
];

const KEY_SCAN_OPTIONS = { ...SCAN_OPTIONS, TYPE: (reader: ArgumentReader) => reader.next().toLowerCase() };

const KEYS_TOO_LARGE = limitError(`ERR the names are over the limit of ${KEYS_BYTES_MAX} bytes, use SCAN`);

/** Lists the keys for a transaction or a script, which cannot pause. */
function keysAtOnce(keyspace: Keyspace, pattern: string): Reply {
  const walk = new KeysWalk(keyspace, pattern, 'at once');
  for (let visited = KEYS_SLICE; ; visited += KEYS_SLICE) {
    const reply = walk.step();
    if (reply !== undefined) return reply;
    const refusal = fitsBudget(keyspace, walk.cost)
      ? refuseElements(keyspace, visited, walk.heldBytes, OLDER_COUNTS.visitedKeys)
      : overWorkBudget(keyspace);
    if (refusal === undefined) continue;
    walk.close();
    return refusal;
  }
}

/** The cursor is the creation sequence number of the last visited record. A scan begins and ends with 0. */
function scan(keyspace: Keyspace, args: readonly string[]): Reply {
  const reader = new ArgumentReader(args);
  const cursor = cursorArgument(reader.next());
  const { MATCH: glob, COUNT: count = DEFAULT_SCAN_COUNT, TYPE: type } = reader.options(KEY_SCAN_OPTIONS);
  const records = keyspace.createdBelow(cursor > 0 ? cursor : Number.POSITIVE_INFINITY, count + 1);
  let isComplete = records.length <= count;
  if (!isComplete) records.pop();
  const stepsMax =
    keyspace.agreedVersion >= SINCE.boundedCommands ? MATCH_SLICE_STEPS : Number.POSITIVE_INFINITY;
  const found: string[] = [];
  let last = 0;
  for (const record of records) {
    last = record.createSequence;
    if ((type !== undefined && type !== record.type) || keyspace.isExpired(record)) continue;
    const { key } = record;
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

/** Returns undefined if the match takes too many steps. Older versions have no such limit. */
function matchesInTime(keyspace: Keyspace, glob: Glob, key: string): boolean | undefined {
  glob.stepsMax =
    keyspace.agreedVersion >= SINCE.boundedCommands ? glob.steps + MATCH_STEPS_MAX : Number.POSITIVE_INFINITY;
  const isMatch = glob.matches(key);
  if (!glob.isSpent) return isMatch;
  keyspace.chargeWork(matchingWork(glob));
  return undefined;
}

/** Visits keys in key order. If the pattern has a literal prefix, it visits only keys with that prefix. */
class KeysWalk implements Walk {
  readonly #keyspace: Keyspace;
  readonly #glob: Glob | undefined;
  /** It is undefined if the pattern is too long. */
  readonly #keys: KeysReader | undefined;
  readonly #found: string[] = [];
  readonly #inSlices: boolean;
  /** The reply reflects the moment at which the walk began. */
  readonly #expiryCutoffMs: number;
  #bytes = 0;
  #work = 0;

  constructor(keyspace: Keyspace, pattern: string, mode: 'in slices' | 'at once') {
    this.#keyspace = keyspace;
    this.#expiryCutoffMs = keyspace.expiryCutoffMs;
    this.#inSlices = mode === 'in slices' || hasBudgets(keyspace);
    this.#glob = pattern.length > PATTERN_BYTES_MAX ? undefined : new Glob(pattern);
    if (this.#glob !== undefined) {
      keyspace.chargeWork(matchingWork(this.#glob));
      // Earlier versions limit the matching steps of the whole walk, if it is part of the log.
      if (!this.#inSlices && keyspace.agreedVersion >= SINCE.boundedCommands)
        this.#glob.stepsMax = MATCH_STEPS_MAX;
    }
    this.#keys = this.#glob === undefined ? undefined : keyspace.openKeys(this.#glob.prefix);
  }

  /** The cost of the steps so far. */
  get cost(): number {
    return this.#work * COST_OF_WORK;
  }

  get heldBytes(): number {
    return this.#bytes + this.#found.length * HEAP_BYTES.text;
  }

  step(): Reply | undefined {
    const glob = this.#glob;
    if (glob === undefined) return PATTERN_TOO_LONG;
    const stepsBefore = glob.steps;
    const reply = this.#visit(
      glob,
      this.#inSlices ? stepsBefore + MATCH_SLICE_STEPS : Number.POSITIVE_INFINITY,
    );
    const work = KEYS_SLICE / 16 + (glob.steps - stepsBefore) / MATCH_STEPS;
    this.#work += work;
    this.#keyspace.chargeWork(work);
    if (reply !== undefined) this.close();
    return reply;
  }

  close(): void {
    this.#keys?.close();
  }

  /** Visits one slice of keys, or fewer if matching reaches `stepsEnd` steps. */
  #visit(glob: Glob, stepsEnd: number): Reply | undefined {
    for (let visited = 0; visited <= KEYS_SLICE && glob.steps < stepsEnd; visited += 1) {
      const record = this.#keys?.next();
      if (record === undefined) return this.#found;
      const { key } = record;
      if (!key.startsWith(glob.prefix)) return this.#found;
      if (this.#keyspace.isExpired(record, this.#expiryCutoffMs)) continue;
      if (this.#inSlices) glob.stepsMax = glob.steps + MATCH_STEPS_MAX;
      const isMatch = glob.matches(key);
      if (glob.isSpent) return TOO_MANY_STEPS;
      if (!isMatch) continue;
      this.#found.push(key);
      this.#bytes += key.length;
      if (this.#bytes > KEYS_BYTES_MAX) return KEYS_TOO_LARGE;
    }
    return undefined;
  }
}
