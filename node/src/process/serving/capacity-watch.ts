/** Measures the disk and the memory of a running replica. */
import type { Capacity } from '../../../lib/admin-api/capacity.ts';
import type { AssembledReplica } from '../../replica/assemble.ts';
import type { ReplicaStatus } from '../../replica/replica-api.ts';
import { fitLimits } from '../setup/memory-needs.ts';
import type { Setup } from '../setup/setup.ts';
import { capacityReport } from './capacity-report.ts';
import { RefusalLog } from './refusal-log.ts';

/**
 * How often the replica measures the disk, reads its memory limit and checks whether writes are being
 * refused.
 */
const CAPACITY_REVIEW_MS = 1_000;

export function capacityOf(
  { monitor, memory }: Pick<Setup, 'monitor' | 'memory'>,
  status: ReplicaStatus,
): Capacity {
  return capacityReport(status, {
    memoryBytes: memory.usage.residentBytes(),
    memoryLimitBytes: memory.budget.shares.limitBytes,
    ...monitor.diskSpace.usage,
  });
}

/** The disk is measured in the background, so that the status never waits for it. */
export function watchCapacity(
  setup: Pick<Setup, 'options' | 'monitor' | 'events' | 'memory'>,
  { applier, clients, memoryUpdates, snapshots }: AssembledReplica,
): void {
  const { options, monitor, events, memory } = setup;
  const refusals = new RefusalLog(events.notice);
  const reviewDisk = async (): Promise<void> => {
    await monitor.diskSpace.ask();
    const { diskTotalBytes, diskUsedBytes } = monitor.diskSpace.usage;
    snapshots.reviewRetention(options.standbyRetentionBytes, diskTotalBytes - diskUsedBytes);
  };
  const reviewMemory = (): void => {
    memory.budget.review();
    fitLimits(memory.budget, applier.store);
    memoryUpdates.review();
  };
  void reviewDisk();
  // The replay may have raised the share, and the first leader must not propose the earlier figures.
  reviewMemory();
  setInterval(() => {
    void reviewDisk();
    reviewMemory();
    refusals.review(capacityOf(setup, clients.status()).writesRefused, performance.now());
  }, CAPACITY_REVIEW_MS).unref();
}
