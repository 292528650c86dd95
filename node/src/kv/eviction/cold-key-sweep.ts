/**
 * Finds the least used keys according to this replica's usage marks. Only the leader runs this search, and
 * its result is replicated through the log, so it need not be deterministic.
 *
 * A small sample shows how cold the coldest keys are. A cursor then passes through the keys in creation
 * order, and takes those that are as cold. Such keys are neighbours in the indexes and in the heap, so they
 * cost far less to find and to delete than keys that were drawn at random, and leave few gaps to compact.
 */
import type { Databases } from '../database/databases.ts';
import { isVolatile } from '../database/evictable-keys.ts';
import type { Records } from '../database/records.ts';
import type { DatabaseStorage } from '../database/storage.ts';
import { RECORD_BYTES } from '../limits.ts';
import type { Candidate } from '../state/eviction-candidates.ts';
import type { EvictionGroup } from './eviction-limits.ts';
import type { RandomNumbers } from './random-numbers.ts';

export interface Demand {
  /** The room that the candidates should free. */
  readonly bytes: number;
  readonly keysMax: number;
  /** The setting `maxmemory-samples`. Candidates are among the coldest 1 / (2 × samples) of the keys. */
  readonly samples: number;
}

interface SampledKey {
  readonly storage: DatabaseStorage;
  readonly id: number;
  readonly coldness: number;
}

/** Keys are named by their creation sequence numbers. */
interface SweepPosition {
  cursor: number;
  /** A stack of earlier candidates that were not needed. They are tried before the keys at the cursor. */
  readonly unused: number[];
}

interface Search {
  readonly needsExpiry: boolean;
  readonly candidates: Candidate[];
  leftBytes: number;
  leftKeys: number;
}

/** The number of cold keys that a sample should have. */
const COLD_SAMPLES = 8;
/**
 * The cursor takes up to this many keys for each cold key in the sample, so each database loses keys in
 * proportion to its share of the cold keys.
 */
const RUN_KEYS = 64;
/** After skipping this many keys in a row, the cursor jumps to a cold key of the sample. */
const MISSES_MAX = 256;
/** A sample of less than one key in this many is drawn without a walk through the creation order. */
const SPARSE_SAMPLE_FROM = 256;

export class ColdKeySweep {
  readonly #random: RandomNumbers;
  /** By database. */
  readonly #positions = new Map<number, SweepPosition>();
  /** The creation sequence numbers of the candidates that have not been released. */
  readonly #taken = new Set<number>();

  constructor(random: RandomNumbers) {
    this.#random = random;
  }

  /** The group's policy must be LRU or LFU. No key is returned again before its `release`. */
  take(group: EvictionGroup, { bytes, keysMax, samples }: Demand): Candidate[] {
    const needsExpiry = isVolatile(group.policy);
    const search: Search = { needsExpiry, candidates: [], leftBytes: bytes, leftKeys: keysMax };
    while (!isDone(search)) {
      const cold = this.#coldSample(group, needsExpiry, samples);
      const threshold = cold.at(-1)?.coldness;
      if (threshold === undefined) break;
      for (const { storage, id } of cold) {
        if (isDone(search) || this.#run(storage, threshold, search) > 0) continue;
        this.#positionIn(storage.index).cursor = storage.records.heap.createSequenceOf(id);
        this.#run(storage, threshold, search);
      }
    }
    return search.candidates;
  }

  /**
   * Called once the batch with these candidates has been applied. A batch uses its candidates in order, so
   * the unused ones are at the end.
   */
  release(candidates: readonly Candidate[], databases: Databases): void {
    for (const { createSequence } of candidates) this.#taken.delete(createSequence);
    for (const { database, createSequence } of candidates.toReversed()) {
      if (databases.open(database).storage.records.byCreation.find(createSequence) === undefined) break;
      this.#positionIn(database).unused.push(createSequence);
    }
  }

  #positionIn(database: number): SweepPosition {
    const position = this.#positions.get(database) ?? { cursor: 0, unused: [] };
    this.#positions.set(database, position);
    return position;
  }

  /** Takes the next cold keys of a database, and returns their number. */
  #run(storage: DatabaseStorage, threshold: number, search: Search): number {
    const { byCreation, heap } = storage.records;
    const position = this.#positionIn(storage.index);
    let keys = 0;
    while (position.unused.length > 0) {
      const id = byCreation.find(position.unused.pop() as number);
      if (id === undefined || !this.#takeIfCold(storage, id, threshold, search)) continue;
      keys += 1;
      if (keys === RUN_KEYS || isDone(search)) return keys;
    }
    let misses = 0;
    let lastId: number | undefined;
    for (const id of byCreation.from(position.cursor)) {
      lastId = id;
      const isTaken = this.#takeIfCold(storage, id, threshold, search);
      misses = isTaken ? 0 : misses + 1;
      keys += Number(isTaken);
      if (misses === MISSES_MAX || keys === RUN_KEYS || isDone(search)) break;
    }
    if (lastId !== undefined) position.cursor = heap.createSequenceOf(lastId) + 1;
    return keys;
  }

  #takeIfCold({ index, records }: DatabaseStorage, id: number, threshold: number, search: Search): boolean {
    const { heap, usage } = records;
    if ((usage?.coldnessOf(id) ?? 0) < threshold) return false;
    const createSequence = heap.createSequenceOf(id);
    if (this.#taken.has(createSequence) || (search.needsExpiry && heap.expiresAtMsOf(id) === 0)) return false;
    this.#taken.add(createSequence);
    search.candidates.push({ database: index, createSequence });
    // This omits the elements of large values. Candidates that are not needed simply stay.
    search.leftBytes -= RECORD_BYTES + heap.keyBytesOf(id) + heap.valueBytesOf(id);
    search.leftKeys -= 1;
    return true;
  }

  /** Returns the coldest keys of a random sample that are not taken, the coldest first. */
  #coldSample({ databases }: EvictionGroup, needsExpiry: boolean, samples: number): SampledKey[] {
    const sizeOf = ({ expiring, size }: Records): number => (needsExpiry ? expiring : size);
    const keys = databases.reduce((sum, { storage }) => sum + sizeOf(storage.records), 0);
    const sample: SampledKey[] = [];
    for (const { storage } of databases) {
      const { records } = storage;
      const count = Math.ceil((2 * samples * COLD_SAMPLES * sizeOf(records)) / keys);
      for (const id of sampleIds(records, needsExpiry, count, this.#random)) {
        if (this.#taken.size === 0 || !this.#taken.has(records.heap.createSequenceOf(id)))
          sample.push({ storage, id, coldness: records.usage?.coldnessOf(id) ?? 0 });
      }
    }
    sample.sort((one, other) => other.coldness - one.coldness);
    return sample.slice(0, Math.ceil(sample.length / (2 * samples)));
  }
}

function isDone({ leftBytes, leftKeys }: Search): boolean {
  return leftBytes <= 0 || leftKeys <= 0;
}

function sampleIds(records: Records, needsExpiry: boolean, count: number, random: RandomNumbers): number[] {
  const { byCreation, byExpiry, expiring, size } = records;
  if (needsExpiry) return random.positions(expiring, count).map((position) => byExpiry.at(position));
  const positions = random.positions(size, count);
  if (size < count * SPARSE_SAMPLE_FROM) return byCreation.atEach(positions);
  return positions.map((position) => byCreation.near(position / size));
}
