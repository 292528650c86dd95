/**
 * The interface between the log and the operating system: one directory of files. All code above it is the
 * same in production and in the simulator.
 *
 * Every implementation must meet this contract, which `files.contract.ts` tests:
 * - Completions are callbacks, not promises, and never run before the method has returned.
 * - A `write` is durable only after a later `sync` of that file has completed. A `create`, `rename` or
 *   `unlink` is durable only after a later `syncDirectory`.
 * - Operations on one file complete in the order in which they were requested.
 * - The caller does not modify the bytes that it passes until the operation completes.
 * - An error in a completion is the operating system's, with its `code`. After a failed write or sync, the
 *   state of the pages is unknown (Rebello et al., "Can Applications Recover from fsync Failures?", ATC
 *   2020). The caller never repeats a sync without repeating the write, and gives up the disk unless it was
 *   only out of space.
 */
export type Done<T = void> = (error: Error | undefined, value: T) => void;

/** Tries to reserve the blocks for the first bytes of an existing file, without changing its size. */
export type Preallocate = (name: string, bytes: number, done: (isReserved: boolean) => void) => void;

/**
 * A hint that does not change the contract. Unless a file is `rarely synced`, each write may cost as much as
 * a sync. With `uncached reads`, `readInto` tests the disk instead of the page cache where it can.
 */
export type FileUse = 'rarely synced' | 'uncached reads';

export interface Files {
  /** Lists the files in the directory, in no particular order. */
  list(done: Done<string[]>): void;
  /** Creates an empty file. Fails with EEXIST if the file exists. */
  create(name: string, done: Done<File>): void;
  /** Opens an existing file. Fails with ENOENT if it does not exist. */
  open(name: string, done: Done<File>, use?: FileUse): void;
  /** Renames a file, replacing any file that has the new name. */
  rename(from: string, to: string, done: Done): void;
  unlink(name: string, done: Done): void;
  /** Reports the free space on the directory's disk. Other programs may use it up first. */
  freeBytes(done: Done<number>): void;
  syncDirectory(done: Done): void;
}

export interface File {
  readonly name: string;
  size(done: Done<number>): void;
  /** Reads up to `length` bytes; fewer only at the end of the file. The bytes belong to the caller. */
  read(offset: number, length: number, done: Done<Uint8Array>): void;
  /**
   * Fills `target`, unless the file ends first, and returns the number of bytes read. Reusing a buffer
   * matters for reads of hundreds of megabytes, where a new buffer for each piece would trigger repeated full
   * garbage collections.
   */
  readInto(offset: number, target: Uint8Array, done: Done<number>): void;
  /** Writes the chunks one after the other, from `offset` on; the file grows as needed. */
  write(offset: number, chunks: readonly Uint8Array[], done: Done): void;
  /**
   * Like `write`, where the file holds only zeros after the written range, or ends there. It may be faster
   * than `write` if each call is followed by a `sync`.
   */
  append(offset: number, chunks: readonly Uint8Array[], done: Done): void;
  /** fdatasync: every completed write to this file survives a loss of power. */
  sync(done: Done): void;
  close(done: Done): void;
}
