/** Keeps the commands for standbys away from shards, whose splits use the same steps. */
import type { ReplicationStatus } from '../../lib/admin-api/replication.ts';
import { refused } from '../../lib/cli/failure.ts';

/** Throws `CommandFailure`. */
export function requireUnsharded({ cluster, ownership }: ReplicationStatus): void {
  if (ownership === null) return;
  throw refused(
    `cluster ${cluster} is a shard, and a sharded cluster has no standby`,
    'to finish or undo a split, use paxosctl shards split or paxosctl shards abort',
  );
}
