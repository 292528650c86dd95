/** Explains why a replica can't use its data directory, and whether a restart may help. */
import { NodeError } from '../../../lib/errors.ts';
import { stackText } from '../../../lib/logging/process-logger.ts';
import { DiskFailure } from '../../storage/failures.ts';
import { LockUnavailable } from '../../storage/files/lock.ts';

export interface DirectoryFailure {
  /** The data is not known to be damaged, so the next start may succeed. */
  readonly isTemporary: boolean;
  /** A human-readable description of what failed and what to do. */
  readonly text: string;
}

/** System errors of a path that can never be a data directory. */
const BAD_PATH: readonly string[] = ['ENOTDIR', 'EEXIST', 'ENAMETOOLONG', 'ELOOP'];

const WRITE_RIGHTS = 'give the user of this process write permission';
const REMEDIES: Readonly<Record<string, string>> = {
  ENOSPC: 'free some space on the disk or enlarge it',
  EDQUOT: 'raise the disk quota of its owner',
  EACCES: WRITE_RIGHTS,
  EPERM: WRITE_RIGHTS,
  EROFS: 'mount the file system read-write',
};

export function directoryFailure(directory: string, error: Error): DirectoryFailure {
  if (error instanceof NodeError) {
    const isTemporary = error instanceof LockUnavailable || error instanceof DiskFailure;
    return { isTemporary, text: error.message + remedyOf(error.cause) };
  }
  const { code } = error as NodeJS.ErrnoException;
  // Anything other than a system error is a bug.
  if (code === undefined || !/^E[A-Z0-9]+$/.test(code)) return { isTemporary: false, text: stackText(error) };
  const text = `data directory ${directory} cannot be used: ${error.message}`;
  return { isTemporary: !BAD_PATH.includes(code), text: text + remedyOf(error) };
}

function remedyOf(error: unknown): string {
  const remedy = REMEDIES[(error as NodeJS.ErrnoException | undefined)?.code ?? ''];
  return remedy === undefined ? '' : `. To fix this, ${remedy}, then restart the replica`;
}
