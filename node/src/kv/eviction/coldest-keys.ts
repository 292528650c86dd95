/**
 * Finds the keys that were used least, by sampling the usage marks of this replica. Only the leader calls it,
 * and the result reaches the state through the log, so it may depend on anything.
 */
import { isVolatile } from '../database/evictable-keys.ts';
import type { Records } from '../database/records.ts';
import { RECORD_BYTES } from '../limits.ts';
import type { Candidate } from '../state/eviction-candidates.ts';
import { type EvictionGroup, keysFor } from './eviction-limits.ts';
import type { RandomNumbers } from './random-numbers.ts';

export interface Search {
  /** The room that the candidates should free. */
  readonly bytes: number;
  readonly keysMax: number;
  /** The number of keys that are compared for each candidate. */
  readonly samples: number;
  /** The creation sequence numbers of the keys that are candidates already. The search adds its own. */
  readonly taken: Set<number>;
  readonly random: RandomNumbers;
}

/** The best of a few keys is a poor choice, so each sample is as large as for this many more candidates. */
const EXTRA_SAMPLES = 3;
/** A sample of less than one key in this many is drawn without a walk through the creation order. */
const SPARSE_SAMPLE_FROM = 256;
/** A rank is a double that holds the coldness above an index below this. */
const INDEX_END = 2 ** 21;

/** Returns candidates of a group whose policy is LRU or LFU, the coldest first. */
export function coldestKeys(group: EvictionGroup, search: Search): Candidate[] {
  const { keysMax, samples, taken } = search;
  const candidates: Candidate[] = [];
  let leftBytes = search.bytes;
  // The cold keys may be smaller than the average, so that one sample does not suffice.
  for (let count = keysFor(group, leftBytes); leftBytes > 0 && candidates.length < keysMax; count *= 2) {
    count = Math.min(count, keysMax);
    const { indexes, ids, ranks, isComplete } = rankedSample(
      group,
      (count + EXTRA_SAMPLES) * samples,
      search,
    );
    const end = isComplete ? keysMax : Math.min(keysMax, candidates.length + count + EXTRA_SAMPLES);
    const before = candidates.length;
    for (let at = ranks.length - 1; at >= 0 && leftBytes > 0 && candidates.length < end; at -= 1) {
      const sampled = INDEX_END - 1 - ((ranks[at] as number) % INDEX_END);
      const { index, records } = (group.databases[indexes[sampled] as number] as Member).storage;
      const id = ids[sampled] as number;
      const createSequence = records.heap.createSequenceOf(id);
      if (taken.has(createSequence)) continue;
      taken.add(createSequence);
      candidates.push({ database: index, createSequence });
      // This omits the key and any elements, which leaves a margin for candidates that will be skipped.
      leftBytes -= RECORD_BYTES + records.heap.valueBytesOf(id);
    }
    if (isComplete || (candidates.length === before && count === keysMax)) break;
  }
  return candidates;
}

type Member = EvictionGroup['databases'][number];

interface RankedSample {
  /** For each sampled key, the index of its database in the group and its id. */
  readonly indexes: readonly number[];
  readonly ids: readonly number[];
  /** Ascending. Among keys that are equally cold, the one that was sampled first has the highest rank. */
  readonly ranks: Float64Array;
  /** Whether the sample holds every evictable key. */
  readonly isComplete: boolean;
}

function rankedSample({ policy, databases }: EvictionGroup, count: number, { random }: Search): RankedSample {
  const needsDeadline = isVolatile(policy);
  const sizeOf = ({ storage }: Member): number =>
    needsDeadline ? storage.records.expiring : storage.records.size;
  const keys = databases.reduce((sum, database) => sum + sizeOf(database), 0);
  const indexes: number[] = [];
  const ids: number[] = [];
  const ranks: number[] = [];
  for (const [index, database] of databases.entries()) {
    const { records } = database.storage;
    const share = Math.ceil((count * sizeOf(database)) / keys);
    for (const id of sampleIds(records, needsDeadline, share, random)) {
      ranks.push((records.usage?.coldnessOf(id) ?? 0) * INDEX_END + INDEX_END - 1 - ids.length);
      indexes.push(index);
      ids.push(id);
    }
  }
  return { indexes, ids, ranks: Float64Array.from(ranks).toSorted(), isComplete: count >= keys };
}

function sampleIds(records: Records, needsDeadline: boolean, count: number, random: RandomNumbers): number[] {
  const { byCreation, byDeadline, expiring, size } = records;
  if (needsDeadline) return random.positions(expiring, count).map((position) => byDeadline.at(position));
  const positions = random.positions(size, count);
  if (size < count * SPARSE_SAMPLE_FROM) return byCreation.atEach(positions);
  return positions.map((position) => byCreation.near(position / size));
}
