/** Going through keys: `SCAN` in steps, `KEYS` at once. */
import type { Command, Walk } from '../../declaration/command.ts';
import { Glob } from '../../../redis/glob.ts';
import {
  KEYS_BYTES_MAX,
  KEYS_IN_TRANSACTION_MAX,
  KEYS_SLICE,
  MATCH_SLICE_STEPS,
  MATCH_STEPS,
  MATCH_STEPS_MAX,
  PATTERN_BYTES_MAX,
} from '../../limits.ts';
import { ErrorReply, limitError } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import type { KeysReader, Keyspace } from '../../keyspace/keyspace.ts';
import { SINCE } from '../../../paxos/cluster-version.ts';
import { parseScan, PATTERN_TOO_LONG, TOO_MANY_STEPS, workOf } from '../support/scan-options.ts';
import { command } from '../../declaration/declaration.ts';

export const SCAN_COMMANDS: readonly Command[] = [
  command({
    syntax: 'SCAN cursor [MATCH pattern] [COUNT count] [TYPE type]',
    summary: 'List keys in parts',
    difference: 'The newest first; none twice, and none that is created meanwhile',
    group: 'generic',
    code: 39,
    since: 1,
    flags: ['readonly'],
    mayTakeLong: true,
    run: scan,
  }),
  command({
    syntax: 'KEYS pattern',
    summary: 'List the keys that match',
    difference: 'In byte order, without holding up other clients',
    group: 'generic',
    code: 40,
    since: 1,
    flags: ['readonly'],
    categories: ['keyspace', 'dangerous'],
    walk: (keyspace, args) => new KeysWalk(keyspace, args, 'in slices'),
    run: keys,
  }),
];

const KEYS_TOO_LARGE = limitError(`ERR the names are over the limit of ${KEYS_BYTES_MAX} bytes, use SCAN`);
const KEYS_IN_ONE_PIECE = limitError(
  `ERR KEYS in a transaction visits at most ${KEYS_IN_TRANSACTION_MAX} keys, use SCAN`,
);

/** The cursor is the creation sequence of the record visited last; 0 begins, and says that a scan has ended. */
function scan(keyspace: Keyspace, args: readonly string[]): Reply {
  const options = parseScan(args, 0);
  if (options instanceof ErrorReply) return options;
  const { cursor } = options;
  const visited = keyspace.createdBelow(cursor > 0 ? cursor : Number.POSITIVE_INFINITY, options.count + 1);
  let isLast = visited.length <= options.count;
  if (!isLast) visited.pop();
  const { glob } = options;
  const found: string[] = [];
  let last = 0;
  for (const record of visited) {
    const { key, type, createSequence } = record;
    last = createSequence;
    const hasType = options.type === undefined || options.type === type;
    if (!hasType || keyspace.isExpired(record)) continue;
    const isMatch = glob === undefined || matchesInTime(keyspace, glob, key);
    if (isMatch === undefined) return TOO_MANY_STEPS;
    if (isMatch) found.push(key);
    if (
      glob === undefined ||
      glob.steps <= MATCH_SLICE_STEPS ||
      keyspace.agreedVersion < SINCE.boundedCommands
    )
      continue;
    isLast &&= createSequence === visited.at(-1)?.createSequence;
    break;
  }
  if (glob !== undefined) keyspace.chargeWork(workOf(glob));
  return [isLast ? '0' : String(last), found];
}

/** Undefined when it takes too long. An older release goes on, and so does every replica of a cluster with one. */
function matchesInTime(keyspace: Keyspace, glob: Glob, key: string): boolean | undefined {
  glob.stepsMax =
    keyspace.agreedVersion >= SINCE.boundedCommands ? glob.steps + MATCH_STEPS_MAX : Number.POSITIVE_INFINITY;
  const isMatch = glob.matches(key);
  if (!glob.isSpent) return isMatch;
  keyspace.chargeWork(workOf(glob));
  return undefined;
}

/** At once, as a transaction needs it. */
function keys(keyspace: Keyspace, args: readonly string[]): Reply {
  const walk = new KeysWalk(keyspace, args, 'at once');
  for (let visited = 0; visited < KEYS_IN_TRANSACTION_MAX; visited += KEYS_SLICE) {
    const reply = walk.step();
    if (reply !== undefined) return reply;
  }
  walk.close();
  return KEYS_IN_ONE_PIECE;
}

/** In key order. A pattern that begins with plain characters looks only at the keys that begin with them. */
class KeysWalk implements Walk {
  readonly #keyspace: Keyspace;
  readonly #glob: Glob | undefined;
  /** Undefined when the pattern is refused. */
  readonly #keys: KeysReader | undefined;
  readonly #found: string[] = [];
  readonly #inSlices: boolean;
  /** The reply is that of the moment at which it begins. */
  readonly #expiryCutoffMs: number;
  #bytes = 0;

  constructor(keyspace: Keyspace, args: readonly string[], manner: 'in slices' | 'at once') {
    const pattern = args[0] as string;
    this.#keyspace = keyspace;
    this.#expiryCutoffMs = keyspace.expiryCutoffMs;
    this.#inSlices = manner === 'in slices';
    this.#glob = pattern.length > PATTERN_BYTES_MAX ? undefined : new Glob(pattern);
    if (this.#glob !== undefined) {
      keyspace.chargeWork(workOf(this.#glob));
      // At once means as a part of the log, where all do as has been agreed on.
      if (!this.#inSlices && keyspace.agreedVersion >= SINCE.boundedCommands)
        this.#glob.stepsMax = MATCH_STEPS_MAX;
    }
    this.#keys = this.#glob === undefined ? undefined : keyspace.openKeys(this.#glob.prefix);
  }

  step(): Reply | undefined {
    const glob = this.#glob;
    if (glob === undefined) return PATTERN_TOO_LONG;
    const stepsBefore = glob.steps;
    const reply = this.#visit(
      glob,
      this.#inSlices ? stepsBefore + MATCH_SLICE_STEPS : Number.POSITIVE_INFINITY,
    );
    this.#keyspace.chargeWork(KEYS_SLICE / 16 + (glob.steps - stepsBefore) / MATCH_STEPS);
    if (reply !== undefined) this.close();
    return reply;
  }

  close(): void {
    this.#keys?.close();
  }

  /** Visits so many keys, or until so many steps have been done. */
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
