/** Waits for what the replicas report about refused writes. */
import type { RefusalCause } from '../../node/lib/admin-api/capacity.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import type { RealCluster } from './real-cluster.ts';

export async function allRefuse(cluster: RealCluster, cause: RefusalCause, message: RegExp): Promise<void> {
  for (const index of cluster.indexes) {
    await eventually(`replica ${index} reports the cause "${cause}" with ${message}`, async () => {
      const refused = (await cluster.status(index))?.writesRefused;
      return refused?.cause === cause && message.test(refused.message) ? true : undefined;
    });
  }
}

export async function allAccept(cluster: RealCluster): Promise<void> {
  for (const index of cluster.indexes) {
    await eventually(`replica ${index} reports no refusal`, async () => {
      const status = await cluster.status(index);
      return status !== undefined && status.writesRefused === undefined ? true : undefined;
    });
  }
}
