/** Detects the properties of a directory's file system that matter to the log. */
import fs from 'node:fs';

/**
 * The copy-on-write file systems, by their magic numbers (`linux/magic.h`, OpenZFS). They write an
 * overwritten block to a new location and free the old one later, so a prepared segment reserves no space for
 * its records.
 */
const COPY_ON_WRITE: ReadonlyMap<number, string> = new Map([
  [0x91_23_68_3e, 'btrfs'],
  [0x2f_c1_2f_c1, 'ZFS'],
  [0xca_45_1a_4e, 'bcachefs'],
]);

/** ext4 and XFS, which keep the page cache coherent with direct writes. */
const DIRECT_IO: ReadonlySet<number> = new Set([0xef_53, 0x58_46_53_42]);

/** `type` is that of `statfs`. */
export function hasDirectIo(type: number): boolean {
  return DIRECT_IO.has(type);
}

/**
 * Reopens the file of `descriptor` for direct I/O. Yields undefined on any failure, because the caller can
 * fall back to the page cache.
 */
export function reopenDirect(
  descriptor: number,
  flags: number,
  done: (direct: number | undefined) => void,
): void {
  const path = `/proc/self/fd/${descriptor}`;
  fs.statfs(path, (typeError, fileSystem) => {
    if (typeError !== null || !hasDirectIo(fileSystem.type)) return done(undefined);
    fs.open(path, flags | fs.constants.O_DIRECT, (error, direct) =>
      done(error === null ? direct : undefined),
    );
  });
}

/**
 * True on ext4 and XFS. They write reserved blocks in place, and mark them as unwritten until their data is
 * on disk, so that a crash leaves either zeros or the new data.
 */
export function supportsPreallocation(directory: string): boolean {
  return hasDirectIo(fs.statfsSync(directory).type);
}

/** Returns the file system's name if it is copy-on-write. An overlay does not reveal what lies below it. */
export function copyOnWriteFileSystem(directory: string): string | undefined {
  // The type is a signed number on some machines.
  return COPY_ON_WRITE.get(fs.statfsSync(directory).type >>> 0);
}

/** The warning for the operator of a replica on such a file system. */
export function copyOnWriteWarning(directory: string, fileSystem: string): string {
  const advice =
    fileSystem === 'btrfs'
      ? 'chattr +C on the empty directory before its first start, or a subvolume with its own reserved space'
      : 'a reservation of its dataset';
  return (
    `${directory} is on ${fileSystem}, which needs free space even to overwrite: when the disk is full, deletes are refused, too. ` +
    `Keep some of it free: ${advice} does that`
  );
}
