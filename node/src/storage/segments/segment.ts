/**
 * A segment is one file of the log. It is filled with zeros and synced before its first use, so that a write
 * changes neither the file's size nor its block allocation, and so that every nonzero byte belongs to a
 * record. A preallocated segment (`preallocation-policy.ts`) reads the same, but its zeros were not written.
 */
import type { Done, File, Files, Preallocate } from '../files/files.ts';
import { SECTOR_BYTES } from './sectors.ts';
import { ZEROS } from '../files/zeros.ts';

const NAME = /^log-(\d{12})$/;
const UNFINISHED_NAME = /^log-\d{12}\.new$/;

export interface Segment {
  /** Segments are numbered from 1 in the order in which they are written. */
  readonly number: number;
  /** Open for writing. */
  readonly file: File;
  /** The file's size, which is a multiple of the sector size. */
  bytes: number;
  /** See `PreallocationPolicy`. It is not known after a restart, which affects only the speed of syncs. */
  isPreallocated?: boolean;
}

export function segmentName(number: number): string {
  return `log-${String(number).padStart(12, '0')}`;
}

/** Returns the segment number in a file name, or undefined if the file is not a segment. */
export function segmentNumber(name: string): number | undefined {
  const digits = NAME.exec(name)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

/** Whether the file is left over from a crash during the preparation of a segment. */
export function isUnfinishedSegment(name: string): boolean {
  return UNFINISHED_NAME.test(name);
}

/**
 * Creates a segment of `bytes` zeros. It gets its final name only when all of it is on disk, and the partial
 * file is removed on an error. The zeros are written unless `preallocate` succeeds. For `dueBytes`, see
 * `fillWithZeros`.
 */
export function prepareSegment(
  files: Files,
  number: number,
  bytes: number,
  preallocate: Preallocate | undefined,
  dueBytes: () => number,
  done: Done<Segment>,
): void {
  const name = segmentName(number);
  const unfinished = `${name}.new`;
  const fill = (file: File, isPreallocated: boolean): void => {
    // The last sector sets the size of the file.
    fillWithZeros(file, isPreallocated ? bytes - SECTOR_BYTES : 0, bytes, dueBytes, (fillError) => {
      file.close((closeError) => {
        const error = fillError ?? closeError;
        if (error !== undefined) return removeUnfinished(files, unfinished, error, done);
        files.rename(unfinished, name, (renameError) => {
          if (renameError !== undefined) return removeUnfinished(files, unfinished, renameError, done);
          openPrepared(files, { number, bytes, isPreallocated }, done);
        });
      });
    });
  };
  createAnew(files, unfinished, (error, file) => {
    if (error !== undefined) done(error, undefined as never);
    else if (preallocate === undefined) fill(file, false);
    else preallocate(unfinished, bytes, (isReserved) => fill(file, isReserved));
  });
}

/**
 * Writes zeros from `from` to `to`. Each piece is synced separately, because one sync of a whole segment
 * would delay the syncs of the current segment. Each piece costs two turns of the event loop, however, so it
 * extends at least to the offset that `dueBytes` returns.
 */
export function fillWithZeros(
  file: File,
  from: number,
  to: number,
  dueBytes: () => number,
  done: Done,
): void {
  const chunks: Uint8Array[] = [];
  const dueEnd = Math.min(to, dueBytes());
  let end = from;
  do {
    const length = Math.min(ZEROS.length, to - end);
    chunks.push(ZEROS.subarray(0, length));
    end += length;
  } while (end < dueEnd);
  file.write(from, chunks, (writeError) => {
    if (writeError !== undefined) return done(writeError);
    file.sync((syncError) => {
      if (syncError !== undefined || end === to) return done(syncError);
      fillWithZeros(file, end, to, dueBytes, done);
    });
  });
}

/**
 * Creates a file, replacing one that a failed attempt may have left because there was no space to remove it.
 */
function createAnew(files: Files, name: string, done: Done<File>): void {
  files.create(name, (error, file) => {
    if (error === undefined || (error as NodeJS.ErrnoException).code !== 'EEXIST') return done(error, file);
    files.unlink(name, (unlinkError) => {
      if (unlinkError !== undefined) return done(unlinkError, undefined as never);
      files.create(name, done);
    });
  });
}

function openPrepared(files: Files, segment: Omit<Segment, 'file'>, done: Done<Segment>): void {
  files.syncDirectory((syncError) => {
    if (syncError !== undefined) return done(syncError, undefined as never);
    files.open(segmentName(segment.number), (openError, file) => {
      if (openError !== undefined) return done(openError, undefined as never);
      done(undefined, { ...segment, file });
    });
  });
}

function removeUnfinished(files: Files, name: string, cause: Error, done: Done<Segment>): void {
  files.unlink(name, (unlinkError) => {
    done(unlinkError ?? cause, undefined as never);
  });
}
