/** Which file system a directory is on, as far as that matters to a log. */
import { statfsSync } from 'node:fs';

/**
 * By the number that the kernel gives them (`linux/magic.h`, OpenZFS): they write what overwrites a block to another place, and free the
 * first one later. So a segment that was prepared holds no space for what will be written into it.
 */
const COPYING: ReadonlyMap<number, string> = new Map([
  [0x91_23_68_3e, 'btrfs'],
  [0x2f_c1_2f_c1, 'ZFS'],
  [0xca_45_1a_4e, 'bcachefs'],
]);

/** ext4 and XFS: they keep the page cache coherent with direct writes. */
const DIRECT_IO: ReadonlySet<number> = new Set([0xef_53, 0x58_46_53_42]);

/** `type` is that of `statfs`. */
export function hasDirectIo(type: number): boolean {
  return DIRECT_IO.has(type);
}

/** The name of a file system that copies on write; undefined for every other. An overlay does not tell what is below it. */
export function copyingFileSystem(directory: string): string | undefined {
  // A signed number on some machines.
  return COPYING.get(statfsSync(directory).type >>> 0);
}

/** The warning for the operator of a replica on such a file system. */
export function copyingText(directory: string, fileSystem: string): string {
  const advice =
    fileSystem === 'btrfs'
      ? 'chattr +C on the empty directory before its first start, or a subvolume with room of its own'
      : 'a reservation of its dataset';
  return (
    `${directory} is on ${fileSystem}, which needs free space even to overwrite: when the disk is full, deletes are refused, too. ` +
    `Keep some of it free: ${advice} does that`
  );
}
