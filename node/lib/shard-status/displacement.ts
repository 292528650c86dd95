/**
 * A shard that was down cannot object when a person joins its siblings without it. Another group then serves
 * its hash slots, and the shard that was left out has to notice that and stop (invariant OneOwner).
 */
import type { ReplicationStatus } from '../admin-api/replication.ts';

type Status = Pick<ReplicationStatus, 'lineage' | 'ownership'>;

/** The ways out, of which only a person can choose one. */
export const FENCED_REMEDY =
  'run paxosctl shards join --reinstate with all shards, which returns the hash slots to the fenced shard and deletes what the other shard holds for them. If a later split has created that other shard, stop it and leave it out. To keep its data instead, stop the fenced shard for good';

export function fencedText(shard: number): string {
  return `shard ${shard} is fenced, because it was left out of paxosctl shards join, and another shard now serves its hash slots`;
}

/** A cluster shares its origin with all copies that were restored from it. */
export function originOf({ ownership, lineage }: Status): string {
  return ownership?.origin ?? lineage;
}

/** Cluster version 5 records no origin, so such a shard may be a copy of any cluster. */
export function mayBeCopyOf(copy: Status, original: Status): boolean {
  if (copy.ownership === null) return false;
  if (copy.lineage === original.lineage) return true;
  return copy.ownership.origin === undefined || originOf(copy) === originOf(original);
}
