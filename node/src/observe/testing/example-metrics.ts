import type { StoreReplica } from '../../replica/testing/store-replica.ts';
import { DigestCheckpoints } from '../digest-checkpoints.ts';
import { DiskSpace } from '../disk-space.ts';
import { type MetricSources, ReplicaMetrics } from '../metrics.ts';

/** The metrics of a replica, with fixed values for the sources other than its status. */
export function exampleMetrics(replica: StoreReplica, changes: Partial<MetricSources> = {}): ReplicaMetrics {
  return new ReplicaMetrics({
    version: '1.2.3',
    status: () => replica.status(),
    logBytes: () => 4096,
    unwrittenBytes: () => 512,
    writeUnderWayMs: () => 1_500,
    queueDepths: () => ({ proposals: 3, reads: 0 }),
    watchCounts: () => ({
      watches: 2,
      historyEvents: 5,
      historyBytes: 1_000,
      queuedBytes: 300,
      eventsSent: 9,
      ended: { compacted: 1, slow: 4, closing: 0, 'too-many': 0, moved: 0 },
    }),
    diskSpace: new DiskSpace(import.meta.dirname),
    certificateEndMs: () => 1_800_000_000_000,
    digests: new DigestCheckpoints(),
    ...changes,
  });
}
