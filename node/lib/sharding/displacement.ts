/**
 * A shard that was down cannot object when a person joins its siblings without it. One of them then serves
 * its hash slots, and the shard that was left out has to notice that and stop (invariant OneOwner).
 */
import type { ReplicationStatus } from '../admin-api/replication.ts';
import { containsSlot, type SlotRange } from './ownership.ts';

type Status = Pick<ReplicationStatus, 'lineage' | 'ownership' | 'target'>;

/** The ways out, of which only a person can choose one. */
export const FENCED_REMEDY =
  'run paxosctl shards join --reinstate with all shards, which returns the hash slots to the fenced shard and deletes what the other shard holds for them. To keep that data instead, stop the fenced shard for good';

export function fencedText(shard: number): string {
  return `shard ${shard} is fenced, because it was left out of paxosctl shards join, and another shard now serves its hash slots`;
}

/** A cluster shares its origin with all copies that were restored from it. */
export function originOf({ ownership, lineage }: Status): string {
  return ownership?.origin ?? lineage;
}

/**
 * Whether `other` serves the first hash slot of `own`, which a shard never gives away. That proves a conflict
 * only if `other` is the result of a linearizable read that began after `own` was read.
 */
export function isDisplacedBy(own: Status, other: Status): boolean {
  const [slots, claimed] = [servedSlots(own), servedSlots(other)];
  if (slots === undefined || claimed === undefined || originOf(own) !== originOf(other)) return false;
  return claimed.first < slots.first && containsSlot(claimed, slots.first);
}

function servedSlots({ ownership, target }: Status): SlotRange | undefined {
  return target === null && ownership?.needsJoin === false ? ownership.slots : undefined;
}
