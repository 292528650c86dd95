/** Checks before a copy begins that the new replicas can hold the data. */
import { statfsSync, statSync } from 'node:fs';
import { refused } from '../../lib/cli/failure.ts';
import { bytesText } from '../../lib/cli/output.ts';
import { memoryBudget } from '../../lib/memory/budget.ts';
import { QUOTA_OVERSHOOT } from '../../src/kv/state/data-ceilings.ts';
import { quotaOfVolume } from '../../lib/volume-quota.ts';

/** Throws `CommandFailure`. */
export function requireMemory(dataBytes: number, memoryBytes: number): void {
  const roomBytes = memoryBudget({ memoryBytes }).dataBytes;
  if (dataBytes <= roomBytes) return;
  throw refused(
    `the data does not fit into memory: it has ${bytesText(dataBytes)}, and a replica with ` +
      `${bytesText(memoryBytes)} of memory can hold ${bytesText(roomBytes)}`,
    'give the replicas of the standby as much memory as those of the primary',
  );
}

/** The directories may share a file system. Throws `CommandFailure`. */
export function requireDiskSpace(
  dataBytes: number,
  directories: readonly string[],
  memoryBytes: number,
): void {
  // A full primary exceeds its quota slightly, and a standby of the same size must be able to copy it.
  const fitsInMemory = dataBytes <= QUOTA_OVERSHOOT * memoryBudget({ memoryBytes }).dataBytes;
  for (const directory of directories) {
    const copies = directories.filter((other) => statSync(other).dev === statSync(directory).dev).length;
    const { bavail, bsize, blocks } = statfsSync(directory);
    const freeBytes = bavail * bsize;
    // Beyond the memory, a replica needs room for its values on disk as well as for snapshots and the log.
    const roomBytes = fitsInMemory ? freeBytes / copies : QUOTA_OVERSHOOT * quotaOfVolume(freeBytes / copies);
    // Some file systems do not report their size.
    if (blocks === 0 || dataBytes <= roomBytes) continue;
    throw refused(
      `the data does not fit on the disk: it has about ${bytesText(dataBytes)}, and ${directory} has ` +
        `${bytesText(freeBytes)} free, with which a new replica can hold ${bytesText(Math.floor(roomBytes))}`,
      'give the replicas of the standby as much disk space as those of the primary',
    );
  }
}
