/** The errors of the log, in addition to `Corruption`. */
import { Corruption, NodeError } from '../../lib/errors.ts';

/**
 * A write or sync failed. The state of the pages is now unknown, and a repeated sync could succeed without
 * writing them. Nothing is retried or acknowledged any more, and the process must exit.
 */
export class DiskFailure extends NodeError {
  readonly code = 'DISK_FAILURE';
}

/** Whether the error only means a lack of space, which may be temporary and is not a disk failure. */
export function isOutOfSpace(error: Error): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === 'ENOSPC' || code === 'EDQUOT';
}

export function isMissing(error: Error): boolean {
  return (error as NodeJS.ErrnoException).code === 'ENOENT';
}

/** The log does not hold the entry of a slot, because a snapshot covers it. */
export class NotHeld extends NodeError {
  readonly code = 'NOT_HELD';
}

/** A segment of the running log cannot be read. The replica is replacing it with a snapshot. */
export class UnderRepair extends NodeError {
  readonly code = 'UNDER_REPAIR';
}

/**
 * The log differs from what was written. The message says what to do, since other replicas may have the data.
 */
export class LogCorruption extends Corruption {
  /** The message without that advice. */
  readonly finding: string;
  readonly file: string;
  /** Up to here the file is intact, and so are the files before it; undefined if that is unknown. */
  readonly intactBytes: number | undefined;

  constructor(
    finding: string,
    { file, intactBytes, ...options }: ErrorOptions & { file: string; intactBytes?: number | undefined },
  ) {
    super(
      `${finding}. This replica must not vote, because it may have lost ` +
        'promises. If a quorum of the other replicas is running, replace this replica. Otherwise keep this directory and a copy of it: a recovery can read what is intact',
      options,
    );
    this.finding = finding;
    this.file = file;
    this.intactBytes = intactBytes;
  }
}

/** The log is shorter than it once was. What remains of it is intact. */
export class LogLoss extends LogCorruption {}

/** Builds the error for `what` found in `file` at byte `offset`. */
export function logCorruption(
  file: string,
  offset: number,
  what: string,
  { cause, intactBytes }: { readonly cause?: unknown; readonly intactBytes?: number } = {},
): LogCorruption {
  const options = cause === undefined ? {} : { cause };
  return new LogCorruption(`${file} at byte ${offset}: ${what}`, { ...options, file, intactBytes });
}
