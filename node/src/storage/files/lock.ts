/** Ensures that only one process uses a data directory. */
import { closeSync, constants, openSync } from 'node:fs';
import { join } from 'node:path';
import { NodeError } from '../../../lib/errors.ts';
import { completeLock, isLockHeld, LOCK_FLAGS } from '../../../lib/file-lock.ts';

export const LOCK_NAME = 'lock';

/** The directory is in use, or cannot be locked at all. */
export class DirectoryNotLocked extends NodeError {
  readonly code = 'DIRECTORY_NOT_LOCKED';
}

/** The directory may be unused, but `flock` is not installed or the file system does not support it. */
export class LockUnavailable extends DirectoryNotLocked {}

export interface DirectoryLock {
  /** Unlocks the directory. The lock is also released when the process exits. */
  release(): void;
}

/** Locks `directory` for this process; throws `DirectoryNotLocked`, or the system's error on opening. */
export function lockDirectory(directory: string): DirectoryLock {
  return lock(directory, constants.O_WRONLY | constants.O_CREAT);
}

/**
 * Like `lockDirectory`, for a read-only program that must leave no trace. If no process has ever run in the
 * directory, it has no lock file, and none is created.
 */
export function lockForReading(directory: string): DirectoryLock {
  try {
    return lock(directory, constants.O_RDONLY);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    return { release: () => undefined };
  }
}

function lock(directory: string, flags: number): DirectoryLock {
  let descriptor: number;
  try {
    descriptor = openSync(join(directory, LOCK_NAME), flags | LOCK_FLAGS);
  } catch (error) {
    throw isLockHeld(error) ? inUse(directory) : error;
  }
  const result = completeLock(descriptor);
  if (result === 'locked') return { release: () => closeSync(descriptor) };
  closeSync(descriptor);
  if (result === 'held') throw inUse(directory);
  throw new LockUnavailable(
    result.code === 'ENOENT'
      ? `data directory ${directory} cannot be locked: the program flock was not found. Install util-linux, then start this replica again`
      : `data directory ${directory} cannot be locked with flock (util-linux): ${result.message}`,
    { cause: result },
  );
}

function inUse(directory: string): DirectoryNotLocked {
  return new DirectoryNotLocked(
    `data directory ${directory} is in use by another process: one process per directory`,
  );
}
