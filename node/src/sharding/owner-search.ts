/**
 * Finds out who serves the first hash slot of a shard, according to a lower shard. A shard never gives that
 * hash slot away, so any other group that serves it has displaced the shard (invariant OneOwner). Shard 0 has
 * no lower shard, and asks the higher ones instead. Pure.
 */
import type { ReplicationStatus } from '../../lib/admin-api/replication.ts';
import { mayBeCopyOf, originOf } from '../../lib/shard-status/displacement.ts';
import { containsSlot, type KnownShard, type Ownership } from '../../lib/sharding/ownership.ts';
import { addressOf, splitTargets } from './shard-map.ts';

/** What the replica at an address has reported from memory. It may be outdated, or belong to any cluster. */
export interface Sighting {
  readonly address: string;
  readonly replication: ReplicationStatus;
  readonly hasQuorum: boolean;
}

export interface ShardReader {
  /** Asks all addresses at once. `done` is always called, with all responses or with those of a majority. */
  survey(addresses: readonly string[], done: (sightings: readonly Sighting[]) => void): void;
  /** Reads a status linearizably. `done` is always called. */
  read(address: string, done: (status: ReplicationStatus | Error) => void): void;
}

export type ServingShard = ReplicationStatus & { readonly ownership: Ownership };

export interface Rival {
  readonly kind: 'rival';
  readonly cluster: string;
  readonly address: string;
  /**
   * False if the search began at a group that may only have borrowed an address, as in a restore drill, and
   * for shard 0, which cannot log a fence.
   */
  readonly isCertain: boolean;
}

export type Verdict =
  | Rival
  | { readonly kind: 'confirmed' }
  /** There is no `failure` if a group on the way serves nothing at the moment. */
  | { readonly kind: 'unknown'; readonly failure?: string };

const CONFIRMED: Verdict = { kind: 'confirmed' };
const UNKNOWN: Verdict = { kind: 'unknown' };

export function isServing(status: ReplicationStatus): status is ServingShard {
  return status.target === null && status.ownership?.needsJoin === false;
}

/** Whether the map of `other` sends the hash slots of `own` to its replicas. This is the normal case. */
export function vouchesFor(other: ReplicationStatus, own: ServingShard): boolean {
  if (other.lineage !== own.lineage || !isServing(other)) return false;
  const { first } = own.ownership.slots;
  if (other.handover?.phase === 'given' && other.handover.to === own.cluster) return true;
  const [listed, self] = [entryFor(other, first), entryFor(own, first)];
  return listed?.firstSlot === first && addressesText(listed) === addressesText(self);
}

/**
 * `addresses` are those that `own` knows for a lower shard. A rival is the result of a linearizable read that
 * begins after `own` was read, so both have served the hash slot unless `own` has logged a fence since.
 */
export function searchOwner(
  own: ServingShard,
  addresses: readonly string[],
  reader: ShardReader,
  done: (verdict: Verdict) => void,
): void {
  reader.survey(addresses, (all) => {
    const isFirst = own.ownership.slots.first === 0;
    // The shards of a restored copy list their own shard 0, which has not replaced this one.
    const sightings = all.filter(({ replication }) =>
      isFirst ? replication.lineage === own.lineage : mayBeCopyOf(replication, own),
    );
    const majority = majorityAmong(sightings, addresses.length);
    const candidates = majority.length > 0 ? majority : withoutLeftovers(sightings);
    if (candidates.some(({ replication }) => vouchesFor(replication, own))) return done(CONFIRMED);
    const siblings = candidates.filter(({ replication }) => replication.lineage === own.lineage);
    const start = preferQuorum(siblings) ?? preferQuorum(candidates);
    if (start === undefined) return done(silence(addresses));
    const isCertain = majority.length > 0 && originOf(start.replication) === originOf(own);
    followMap(start, { own, reader, isCertain: isCertain && !isFirst, done }, true);
  });
}

interface Search {
  readonly own: ServingShard;
  readonly reader: ShardReader;
  readonly isCertain: boolean;
  readonly done: (verdict: Verdict) => void;
}

/** Each step leads to shard 0, or to a shard that begins at a higher hash slot, so the search ends. */
function followMap({ address, replication }: Sighting, search: Search, isStart: boolean): void {
  const { own, reader, isCertain, done } = search;
  const slot = own.ownership.slots.first;
  reader.read(address, (status) => {
    if (status instanceof Error) return done({ kind: 'unknown', failure: `${address}: ${status.message}` });
    if (status.cluster !== replication.cluster || !isServing(status)) return done(UNKNOWN);
    const { slots } = status.ownership;
    // Of two groups that begin at the same hash slot, only another shard can tell which one was replaced.
    if (isStart && (slot === 0 ? slots.first === 0 : slots.first >= slot)) return done(UNKNOWN);
    if (containsSlot(slots, slot))
      return done({ kind: 'rival', cluster: status.cluster, address, isCertain });
    const next = entryFor(status, slot);
    if (next === undefined || (slot > 0 && next.firstSlot <= slots.first)) return done(UNKNOWN);
    const addresses = next.endpoints.map(addressOf);
    reader.survey(addresses, (sightings) => {
      if (sightings.some((each) => each.replication.cluster === own.cluster)) return done(CONFIRMED);
      const heir = preferQuorum(
        sightings.filter(
          ({ replication: { lineage, ownership, target } }) =>
            lineage === status.lineage && (target ?? ownership)?.slots.first === next.firstSlot,
        ),
      );
      if (heir === undefined) done(silence(addresses));
      else followMap(heir, search, false);
    });
  });
}

/** Returns the shard to which a map sends a hash slot. */
function entryFor(status: ServingShard, slot: number): KnownShard | undefined {
  return [...status.ownership.shards, ...splitTargets(status, ['given'])]
    .toSorted((one, other) => one.firstSlot - other.firstSlot)
    .findLast(({ firstSlot }) => firstSlot <= slot);
}

function addressesText(known: KnownShard | undefined): string {
  return String(known?.endpoints.map(addressOf).toSorted());
}

/**
 * Returns the sightings of the group that runs at most of the addresses, if there is one. It leaves no room
 * for a quorum of any other.
 */
export function majorityAmong(sightings: readonly Sighting[], addresses: number): Sighting[] {
  const groups = Map.groupBy(sightings, ({ replication }) => replication.cluster);
  return groups.values().find((group) => 2 * group.length > addresses) ?? [];
}

/** A replica without a quorum may be left over from a shard that has since been restored. */
function withoutLeftovers(sightings: readonly Sighting[]): readonly Sighting[] {
  const current = sightings.filter(({ hasQuorum }) => hasQuorum);
  return current.length > 0 ? current : sightings;
}

function preferQuorum(sightings: readonly Sighting[]): Sighting | undefined {
  return sightings.find(({ hasQuorum }) => hasQuorum) ?? sightings[0];
}

function silence(addresses: readonly string[]): Verdict {
  return { kind: 'unknown', failure: `no replica of the expected shard responds at ${addresses.join(',')}` };
}
