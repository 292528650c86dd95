/** Finds the keys that match a pattern, for `KEYS`. */
import { Glob, globBytes } from '../../../../lib/redis/glob.ts';
import type { ErrorReply, Reply } from '../../../../lib/redis/reply.ts';
import type { MatchLimits } from '../../keyspace/data-rules.ts';
import type { Keyspace, KeysReader } from '../../keyspace/keyspace.ts';
import { KEYS_SLICE, MATCH_SLICE_STEPS, MATCH_STEPS, MATCH_STEPS_MAX, STEP_COST } from '../../limits.ts';
import { HEAP_BYTES, overWorkBudget, refuseElements } from '../../work/budgets.ts';
import { LazyList } from '../../keyspace/lazy-reply.ts';
import { PART_BYTES } from '../../work/long-reads.ts';
import { COST_OF_WORK, fitsBudget, LongWork, type ReadSteps } from '../../work/long-work.ts';
import { refuseBuilt } from '../../work/reply-size.ts';
import { matchingWork, refuseLongPattern, TOO_MANY_STEPS } from '../support/scan-options.ts';

/** Matching is limited for each key and each slice, so a walk can visit any number of keys. */
export const SLICED_MATCHING: MatchLimits = {
  keyStepsMax: MATCH_STEPS_MAX,
  sliceStepsMax: MATCH_SLICE_STEPS,
  walkStepsMax: Number.POSITIVE_INFINITY,
};

/**
 * The approximate memory per key of the database: the share of the two readers, plus one bit that marks a
 * match.
 */
const HELD_BYTES_PER_KEY = 1 / 4;

/**
 * Each visited key becomes garbage, which the memory guard can collect only between two steps. A step of
 * a read that can pause therefore ends after this many bytes of keys.
 */
const STEP_KEY_BYTES = 1024 * 1024;

/** Lists the keys for a transaction or a script, which cannot pause. */
export function keysAtOnce(keyspace: Keyspace, pattern: string): Reply {
  const tooLong = refuseLongPattern(keyspace.rules, pattern);
  if (tooLong !== undefined) return tooLong;
  const walk = new KeyWalk(keyspace, pattern, keyspace.rules.keysMatching, Infinity);
  const found: string[] = [];
  let bytes = 0;
  const add = (key: string): ErrorReply | undefined => {
    found.push(key);
    bytes += key.length;
    return refuseBuilt(keyspace, bytes, 'names');
  };
  for (let visited = KEYS_SLICE; ; visited += KEYS_SLICE) {
    const error = walk.step(add);
    if (walk.isDone) return error ?? found;
    const refusal = fitsBudget(keyspace, walk.cost)
      ? refuseElements(
          keyspace,
          visited,
          bytes + found.length * HEAP_BYTES.text,
          keyspace.rules.fixedLimits.visitedKeys,
        )
      : overWorkBudget(keyspace);
    if (refusal === undefined) continue;
    walk.close();
    return refusal;
  }
}

/**
 * Lists any number of keys in two passes over the same set of keys. The first one counts and marks the
 * matches, and the second one reads their names as they are sent. A short list is complete after the first
 * step.
 */
export function keysInSteps(keyspace: Keyspace, pattern: string): Reply | LongWork {
  const tooLong = refuseLongPattern(keyspace.rules, pattern);
  if (tooLong !== undefined) return tooLong;
  const walk = new KeyWalk(keyspace, pattern, SLICED_MATCHING, STEP_KEY_BYTES);
  const first: string[] = [];
  const positions: number[] = [];
  let bytes = 0;
  const error = walk.step((key, position) => {
    bytes += key.length;
    if (bytes <= PART_BYTES) first.push(key);
    positions.push(position);
  });
  if (error !== undefined) return error;
  if (walk.isDone && bytes <= PART_BYTES) return first;
  return continueWalk(keyspace, walk, positions);
}

/**
 * `known` are the positions of the matches in the first step. The read may have to wait for its client, so it
 * keeps only their marks.
 */
function continueWalk(keyspace: Keyspace, walk: KeyWalk, known: readonly number[]): LongWork {
  const { size } = keyspace;
  const marks = new Uint8Array(Math.ceil(size / 8));
  for (const position of known) mark(marks, position);
  const names = keyspace.openKeys(walk.prefix);
  return new LongWork(2 * STEP_COST, markMatches(walk, marks, known.length, names), {
    heldBytes: Math.ceil(size * HELD_BYTES_PER_KEY) + walk.heldBytes,
    release: () => {
      walk.close();
      names.close();
    },
  });
}

function mark(marks: Uint8Array, position: number): void {
  marks[position >>> 3] = (marks[position >>> 3] as number) | (1 << (position & 7));
}

function* markMatches(walk: KeyWalk, marks: Uint8Array, marked: number, names: KeysReader): ReadSteps {
  let count = marked;
  const add = (_key: string, position: number): undefined => {
    mark(marks, position);
    count += 1;
  };
  while (!walk.isDone) {
    const error = walk.step(add);
    if (error !== undefined) return error;
    yield;
  }
  return new LazyList(count, markedNames(names, marks, count));
}

function* markedNames(names: KeysReader, marks: Uint8Array, count: number): Generator<string[]> {
  let part: string[] = [];
  let bytes = 0;
  for (let position = 0, left = count; left > 0; position += 1) {
    const record = names.next();
    if ((((marks[position >>> 3] as number) >>> (position & 7)) & 1) === 1) {
      const key = record?.key as string;
      part.push(key);
      bytes += key.length;
      left -= 1;
    }
    if (left > 0 && bytes < PART_BYTES && (position + 1) % KEYS_SLICE !== 0) continue;
    yield part;
    part = [];
    bytes = 0;
  }
}

/** Receives a match and the number of keys that were visited before it. An error ends the walk. */
type OnMatch = (key: string, position: number) => ErrorReply | undefined;

/** Visits keys in key order. If the pattern has a literal prefix, it visits only keys with that prefix. */
class KeyWalk {
  isDone = false;
  readonly heldBytes: number;
  readonly #keyspace: Keyspace;
  readonly #glob: Glob;
  readonly #keys: KeysReader;
  readonly #limits: MatchLimits;
  readonly #stepBytesMax: number;
  /** The walk reflects the moment at which it began. */
  readonly #expiryCutoffMs: number;
  readonly #isForeign: (key: string) => boolean;
  #visited = 0;
  #work = 0;

  constructor(keyspace: Keyspace, pattern: string, limits: MatchLimits, stepBytesMax: number) {
    this.#keyspace = keyspace;
    this.#expiryCutoffMs = keyspace.expiryCutoffMs;
    this.#isForeign = keyspace.foreignKeyTest();
    this.#limits = limits;
    this.#stepBytesMax = stepBytesMax;
    this.#glob = new Glob(pattern);
    this.heldBytes = globBytes(pattern);
    keyspace.chargeWork(matchingWork(this.#glob));
    this.#keys = keyspace.openKeys(this.prefix);
  }

  get prefix(): string {
    return this.#glob.prefix;
  }

  /** The cost of the steps so far. */
  get cost(): number {
    return this.#work * COST_OF_WORK;
  }

  /** Visits one slice of keys, or fewer if they are long or matching takes long. */
  step(onMatch: OnMatch): ErrorReply | undefined {
    const stepsBefore = this.#glob.steps;
    const error = this.#visit(onMatch, stepsBefore + this.#limits.sliceStepsMax);
    const work = KEYS_SLICE / 16 + (this.#glob.steps - stepsBefore) / MATCH_STEPS;
    this.#work += work;
    this.#keyspace.chargeWork(work);
    if (error !== undefined) this.close();
    return error;
  }

  close(): void {
    if (!this.isDone) this.#keys.close();
    this.isDone = true;
  }

  #visit(onMatch: OnMatch, stepsEnd: number): ErrorReply | undefined {
    const glob = this.#glob;
    const { keyStepsMax, walkStepsMax } = this.#limits;
    let bytesLeft = this.#stepBytesMax;
    for (let visited = 0; visited <= KEYS_SLICE && glob.steps < stepsEnd && bytesLeft > 0; visited += 1) {
      const record = this.#keys.next();
      if (record?.key.startsWith(glob.prefix) !== true) {
        this.close();
        break;
      }
      this.#visited += 1;
      bytesLeft -= record.key.length;
      if (this.#keyspace.isExpired(record, this.#expiryCutoffMs) || this.#isForeign(record.key)) continue;
      glob.stepsMax = Math.min(walkStepsMax, glob.steps + keyStepsMax);
      const isMatch = glob.matches(record.key);
      if (glob.isSpent) return TOO_MANY_STEPS;
      const error = isMatch ? onMatch(record.key, this.#visited - 1) : undefined;
      if (error !== undefined) return error;
    }
    return undefined;
  }
}
