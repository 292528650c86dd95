/** Decides how much data the disk of a replica can hold. */
import { existsSync, readdirSync, readFileSync, realpathSync, statfsSync, statSync } from 'node:fs';
import path from 'node:path';
import { quotaOfVolume } from '../../../lib/volume-quota.ts';

const MIB = 1024 * 1024;

/** On a shared disk, three replicas at their quota take less than a third of the space that was left. */
const SHARED_SHARE = 1 / 32;
const SHARED_BYTES_MAX = 2048 * MIB;
/** Reserved blocks and metadata take less than this share of a volume. */
const FOREIGN_SHARE_MAX = 1 / 10;
const MOUNTS = '/proc/self/mountinfo';

export interface Disk {
  readonly totalBytes: number;
  /** The free space, and the space that the data directory takes. */
  readonly usableBytes: number;
  /** Whether the directory lies in a mount of a whole file system other than the root. */
  readonly isVolume: boolean;
}

export function isOwnVolume({ totalBytes, usableBytes, isVolume }: Disk): boolean {
  return isVolume && totalBytes - usableBytes <= FOREIGN_SHARE_MAX * totalBytes;
}

/** The share of a shared disk is a power of two, so that it rarely changes from one start to the next. */
export function quotaOfDisk(disk: Disk): number {
  if (isOwnVolume(disk)) return quotaOfVolume(disk.totalBytes);
  return Math.min(SHARED_BYTES_MAX, Math.floor(2 ** Math.floor(Math.log2(SHARED_SHARE * disk.usableBytes))));
}

export function inspectDisk(directory: string): Disk {
  const { blocks, bavail, bsize } = statfsSync(directory);
  const sizes = readdirSync(directory).map((name) =>
    statSync(path.join(directory, name), { throwIfNoEntry: false }),
  );
  const ownBytes = sizes.reduce((sum, stats) => sum + 512 * (stats?.blocks ?? 0), 0);
  const isVolume = existsSync(MOUNTS) && isInVolume(realpathSync(directory), readFileSync(MOUNTS, 'utf8'));
  return { totalBytes: blocks * bsize, usableBytes: bavail * bsize + ownBytes, isVolume };
}

/** A host path or a Docker volume is a mount too, but of a folder within its file system. */
export function isInVolume(directory: string, mountInfo: string): boolean {
  const mounts = mountInfo.split('\n').map((line) => line.split(' '));
  const [, , , root, point] =
    mounts.findLast(([, , , , each]) => each !== '/' && `${directory}/`.startsWith(`${each}/`)) ?? [];
  return point !== undefined && root === '/';
}
