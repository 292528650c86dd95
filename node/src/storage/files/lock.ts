/**
 * Ensures that only one process uses a data directory. `flock` from util-linux is run once on a descriptor
 * that the child inherits. The lock belongs to the open file description, which parent and child share, so it
 * outlives the child and is released when this process exits for any reason. Node.js opens files
 * close-on-exec, so no later child keeps the lock alive.
 */
import { spawnSync } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { NodeError } from '../../../lib/errors.ts';

export const LOCK_NAME = 'lock';
/** The exit status of flock when another process holds the lock. Its own failures use other statuses. */
const STATUS_HELD = 11;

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
  return lock(directory, openSync(join(directory, LOCK_NAME), 'a'));
}

/**
 * Like `lockDirectory`, for a read-only program that must leave no trace. If no process has ever run in the
 * directory, it has no lock file, and none is created.
 */
export function lockForReading(directory: string): DirectoryLock {
  let descriptor;
  try {
    descriptor = openSync(join(directory, LOCK_NAME), 'r');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    return { release: () => undefined };
  }
  return lock(directory, descriptor);
}

function lock(directory: string, descriptor: number): DirectoryLock {
  const child = spawnSync('flock', ['-n', '-E', String(STATUS_HELD), '3'], {
    stdio: ['ignore', 'ignore', 'pipe', descriptor],
  });
  if (child.status === 0) return { release: () => closeSync(descriptor) };
  closeSync(descriptor);
  if (child.status === STATUS_HELD) {
    throw new DirectoryNotLocked(
      `data directory ${directory} is in use by another process: one process per directory`,
    );
  }
  const failure: NodeJS.ErrnoException | undefined = child.error;
  const isMissing = failure?.code === 'ENOENT';
  const reason = failure?.message ?? child.stderr.toString().trim();
  throw new LockUnavailable(
    isMissing
      ? `data directory ${directory} cannot be locked: the program flock was not found. Install util-linux, then start this replica again`
      : `data directory ${directory} cannot be locked with flock (util-linux): ${reason}`,
    child.error === undefined ? {} : { cause: child.error },
  );
}
