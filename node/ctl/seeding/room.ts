/** Checks before a copy begins that the new replicas can hold the data. */
import { statfsSync, statSync } from 'node:fs';
import { refused } from '../../lib/cli/failure.ts';
import { bytesText } from '../../lib/cli/output.ts';
import { memoryBudget } from '../../lib/memory/budget.ts';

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
export function requireDiskSpace(dataBytes: number, directories: readonly string[]): void {
  for (const directory of directories) {
    const copies = directories.filter((other) => statSync(other).dev === statSync(directory).dev).length;
    const { bavail, bsize, blocks } = statfsSync(directory);
    // Some file systems do not report their size.
    if (blocks === 0 || copies * dataBytes <= bavail * bsize) continue;
    throw refused(
      `the data does not fit on the disk: it needs about ${bytesText(copies * dataBytes)}, and ${directory} ` +
        `has ${bytesText(bavail * bsize)} free`,
      'give the replicas of the standby as much disk space as those of the primary',
    );
  }
}
