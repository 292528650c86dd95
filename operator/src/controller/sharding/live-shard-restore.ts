/** Turns the recorded request to restore one shard into the settings of its pod. */
import type { ShardRestore } from '../../desired/sharding/shard-restore-pod.ts';
import type { PaxosCluster } from '../../resource/paxos-cluster.ts';
import { parseShardRestore } from '../../resource/shard-restore-request.ts';
import { isRestorePhase, restoreTaskOf } from '../../resource/status/shard-restore.ts';
import type { CachedObjects } from '../cluster-objects.ts';
import { shardsStatusFor } from './siblings.ts';

/** Returns undefined unless the status has a request in a phase that needs a pod. */
export function runningShardRestore(cached: CachedObjects, cluster: PaxosCluster): ShardRestore | undefined {
  const { spec, status } = cluster;
  const task = restoreTaskOf(status);
  const options = parseShardRestore(status.shardRestore?.request?.annotation ?? '');
  if (task === undefined || typeof options === 'string' || spec.backup === undefined) return undefined;
  return {
    task,
    isDryRun: isRestorePhase(status, 'Verifying'),
    archive: spec.backup.destination,
    options,
    clusterId: status.clusterId,
    lineage: shardsStatusFor(cached, cluster)?.lineage,
  };
}
