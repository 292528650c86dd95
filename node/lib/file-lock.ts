/**
 * Exclusive file locks, for which Node.js has no function. Open the file with `LOCK_FLAGS`, and then call
 * `completeLock`. The lock is released when the file is closed, or when the process exits for any reason.
 *
 * macOS takes the lock as it opens the file. Elsewhere, `flock` from util-linux is run once on a descriptor
 * that the child inherits. The lock belongs to the open file description, which parent and child share, so it
 * outlives the child. Node.js opens files close-on-exec, so no later child keeps the lock alive.
 */
import { spawnSync } from 'node:child_process';
import { constants } from 'node:fs';

const LOCKS_ON_OPEN = process.platform === 'darwin';
/** From `sys/fcntl.h` of macOS. Node.js passes the flag on, but has no name for it. */
const O_EXLOCK = 0x20;
/** The exit status of flock when another process holds the lock. Its own failures use other statuses. */
const STATUS_HELD = 11;

/** Without O_NONBLOCK, opening would wait for the lock. It has no effect on the writes to a regular file. */
export const LOCK_FLAGS: number = LOCKS_ON_OPEN ? O_EXLOCK | constants.O_NONBLOCK : 0;

/** Whether opening with `LOCK_FLAGS` failed because another process holds the lock. */
export function isLockHeld(error: unknown): boolean {
  return LOCKS_ON_OPEN && (error as NodeJS.ErrnoException).code === 'EAGAIN';
}

/** Returns `held` if another process holds the lock, and an error if `flock` is missing or fails. */
export function completeLock(descriptor: number): 'locked' | 'held' | NodeJS.ErrnoException {
  if (LOCKS_ON_OPEN) return 'locked';
  const child = spawnSync('flock', ['-n', '-E', String(STATUS_HELD), '3'], {
    stdio: ['ignore', 'ignore', 'pipe', descriptor],
  });
  if (child.status === 0) return 'locked';
  if (child.status === STATUS_HELD) return 'held';
  return child.error ?? new Error(child.stderr.toString().trim());
}
