/** Lets the store keep values in the data directory, and tells how much data that directory can hold. */
import { LogThrottle } from '../../../lib/logging/log-throttle.ts';
import { ColdTier } from '../../kv/heap/cold/cold-tier.ts';
import { DiskSpace } from '../../observe/disk-space.ts';
import type { Volume } from '../../replica/members/memory-updates.ts';
import { DiskRuns } from '../../storage/cold/disk-runs.ts';
import { inspectDisk, isOwnVolume, quotaOfDisk, quotaOfVolume } from '../../storage/cold/volume-quota.ts';
import { EXIT_TRY_AGAIN } from '../exit-codes.ts';
import type { Setup } from '../setup/setup.ts';

/** A volume can be expanded while the replica runs. */
const VOLUME_REVIEW_MS = 10_000;

export function openColdTier({
  options,
  exit,
  events,
  memory,
}: Pick<Setup, 'options' | 'exit' | 'events' | 'memory'>): ColdTier {
  const reports = new LogThrottle();
  const runs = new DiskRuns(options.directory, {
    refused: ({ message }) => {
      if (reports.admits())
        events.notice(
          'no-space',
          `cannot move values to disk, so they stay in memory: ${message}. Enlarge the volume`,
        );
    },
    damaged: (problem) =>
      exit.end(
        EXIT_TRY_AGAIN,
        'cold-data-damaged',
        `the disk has lost a value, so this replica is stopping: ${problem}. Its next start rebuilds all values from the snapshot and the log. If this recurs, replace the disk`,
      ),
    read: (durationMs) => (tier.figures.waitedMs += durationMs),
  });
  const tier: ColdTier = new ColdTier(runs, memory.budget.shares);
  return tier;
}

export function watchVolume({ directory, volumeBytes }: Setup['options']): Volume {
  if (volumeBytes !== undefined) return { quotaBytes: quotaOfVolume(volumeBytes) };
  const disk = inspectDisk(directory);
  const volume = { quotaBytes: quotaOfDisk(disk) };
  if (!isOwnVolume(disk)) return volume;
  const space = new DiskSpace(directory);
  const review = async (): Promise<void> => {
    if ((await space.ask()) !== undefined) volume.quotaBytes = quotaOfVolume(space.usage.diskTotalBytes);
  };
  setInterval(() => void review(), VOLUME_REVIEW_MS).unref();
  return volume;
}
