/**
 * Chooses the keys to evict from replicated state alone, so that all replicas choose the same ones. Record
 * ids, the hash table and the layout of the indexes differ between replicas, and must not affect the choice.
 */
import type { NumberedDatabase } from '../database/databases.ts';
import { isVolatile } from '../database/evictable-keys.ts';
import type { EvictionCandidates } from '../state/eviction-candidates.ts';
import type { EvictionGroup } from './eviction-limits.ts';
import { RandomNumbers } from './random-numbers.ts';

export interface Victim {
  readonly database: NumberedDatabase;
  readonly id: number;
}

/** Returns the next victim, if there is one. The caller evicts it before it asks again. */
export type VictimSource = () => Victim | undefined;

/** Takes the leader's candidates that still exist, are unchanged, and may be evicted under the policy. */
export function fromCandidates(group: EvictionGroup, candidates: EvictionCandidates): VictimSource {
  const { policy, databases } = group;
  const reader = databases.map(({ storage }) => storage.index).join();
  const needsExpiry = isVolatile(policy);
  return () => {
    for (let next = candidates.next(reader); next !== undefined; next = candidates.next(reader)) {
      const index = next.database;
      const database = databases.find(({ storage }) => storage.index === index);
      if (database === undefined) continue;
      const { byCreation, heap } = database.storage.records;
      const id = byCreation.find(next.createSequence);
      if (id === undefined || heap.modifyRevisionOf(id) > candidates.revision) continue;
      if (!needsExpiry || heap.expiresAtMsOf(id) !== 0) return { database, id };
    }
    return undefined;
  };
}

/** Takes the keys that are due first. Among equals, the database with the lower number goes first. */
export function byExpiry({ databases }: EvictionGroup): VictimSource {
  return () => {
    let victim: Victim | undefined;
    let firstMs = Infinity;
    for (const database of databases) {
      const { first, firstDueMs = Infinity } = database.storage.records.byExpiry;
      if (first === undefined || firstDueMs >= firstMs) continue;
      victim = { database, id: first };
      firstMs = firstDueMs;
    }
    return victim;
  };
}

/** Takes up to `count` random keys. */
export function atRandom(group: EvictionGroup, count: number, random: RandomNumbers): VictimSource {
  const sample = sampleOf(group, count, random);
  // The sample is in creation order, and the caller may stop early.
  const start = Math.floor(random.next() * sample.length);
  return sourceOf(group, [...sample.slice(start), ...sample.slice(0, start)]);
}

/** Takes about `count` keys: the least recently modified of a sample that is `samples` times as large. */
export function byModification(
  group: EvictionGroup,
  count: number,
  samples: number,
  random: RandomNumbers,
): VictimSource {
  const ranked = sampleOf(group, count * samples, random)
    .map(({ database, id }) => ({
      database,
      id,
      revision: database.storage.records.heap.modifyRevisionOf(id),
    }))
    .toSorted((one, other) => one.revision - other.revision);
  return sourceOf(group, ranked.slice(0, Math.max(1, Math.floor(ranked.length / samples))));
}

/** Only the sample of a volatile policy can be empty, if few keys have an expiry time. */
function sourceOf(group: EvictionGroup, victims: readonly Victim[]): VictimSource {
  if (victims.length === 0) return byExpiry(group);
  let next = 0;
  return () => victims[next++];
}

/** Returns about `count` distinct evictable keys, ordered by database and creation. */
function sampleOf({ policy, databases }: EvictionGroup, count: number, random: RandomNumbers): Victim[] {
  const needsExpiry = isVolatile(policy);
  const keys = databases.reduce((sum, { storage }) => sum + storage.records.size, 0);
  const expiring = databases.reduce((sum, { storage }) => sum + storage.records.expiring, 0);
  const draws = needsExpiry ? Math.ceil((count * keys) / expiring) : count;
  // If few keys have an expiry time, it takes less time to visit them all than to find enough among the
  // others.
  if (needsExpiry && expiring < draws) return shareOfExpiring(databases, count / expiring, random);
  const positions = random.positions(keys, draws);
  const sample: Victim[] = [];
  let start = 0;
  for (const database of databases) {
    const { byCreation, heap, size } = database.storage.records;
    const own: number[] = [];
    for (const position of positions)
      if (position >= start && position < start + size) own.push(position - start);
    const ids = Int32Array.from(byCreation.atEach(own));
    heap.prefetch(ids, ids.length);
    for (const id of ids) if (!needsExpiry || heap.expiresAtMsOf(id) !== 0) sample.push({ database, id });
    start += size;
  }
  return sample;
}

/**
 * Returns a random sample of about `share` of the keys that have an expiry time. Replicas visit the keys in
 * different orders, so whether a key is chosen depends only on the seed and its creation sequence number.
 */
function shareOfExpiring(
  databases: readonly NumberedDatabase[],
  share: number,
  random: RandomNumbers,
): Victim[] {
  const seed = Math.floor(random.next() * 2 ** 32);
  return databases.flatMap((database) => {
    const { byExpiry: order, expiring, heap } = database.storage.records;
    const ids: number[] = [];
    for (let position = 0; position < expiring; position += 1) {
      const id = order.at(position);
      if (new RandomNumbers(seed + heap.createSequenceOf(id)).next() < share) ids.push(id);
    }
    ids.sort((one, other) => heap.createSequenceOf(one) - heap.createSequenceOf(other));
    return ids.map((id) => ({ database, id }));
  });
}
