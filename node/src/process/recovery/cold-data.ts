/** Lets the store keep values in the data directory, and tells how much data that directory can hold. */
import { readdirSync, renameSync } from 'node:fs';
import path from 'node:path';
import { LogThrottle } from '../../../lib/logging/log-throttle.ts';
import { quotaOfVolume } from '../../../lib/volume-quota.ts';
import { ColdTier } from '../../kv/heap/cold/cold-tier.ts';
import { DiskSpace } from '../../observe/disk-space.ts';
import type { Volume } from '../../replica/members/memory-updates.ts';
import { DiskRuns, type RunListener } from '../../storage/cold/disk-runs.ts';
import { damagedRunName, lastRunSerial, runName } from '../../storage/cold/run-name.ts';
import { isMissing } from '../../storage/failures.ts';
import { inspectDisk, isOwnVolume, quotaOfDisk } from '../../storage/cold/volume-quota.ts';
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
  const listener: RunListener = {
    refused: ({ message }) => {
      if (reports.admits())
        events.notice(
          'no-space',
          `cannot move values to disk, so they stay in memory: ${message}. Enlarge the volume`,
        );
    },
    damaged: (serial, problem) => {
      const remark = setAside(options.directory, serial);
      return exit.end(
        EXIT_TRY_AGAIN,
        'cold-data-damaged',
        `the file ${runName(serial)} is damaged, so this replica is stopping: ${problem}${remark}. If its snapshot needs that file, its next start refuses the directory, and the replica must be replaced. Check its disk`,
      );
    },
    failed: (serial, { message }) =>
      exit.end(
        EXIT_TRY_AGAIN,
        'cold-data-damaged',
        `the disk has failed for the file ${runName(serial)}, so this replica is stopping: ${message}. If this recurs, replace the replica`,
      ),
    read: (durationMs) => (tier.figures.waitedMs += durationMs),
  };
  const runs = new DiskRuns(options.directory, listener, lastRunSerial(readdirSync(options.directory)));
  const tier: ColdTier = new ColdTier(runs, memory.budget.shares);
  return tier;
}

/** Renames a damaged run. Returns an addition to the log message if that fails. */
function setAside(directory: string, serial: number): string {
  try {
    renameSync(path.join(directory, runName(serial)), path.join(directory, damagedRunName(serial)));
    return '';
  } catch (error) {
    return isMissing(error as Error) ? '' : `, and it cannot be renamed: ${(error as Error).message}`;
  }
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
