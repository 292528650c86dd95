/**
 * `Files` on a real directory.
 *
 * On Linux, an existing file is opened with O_DSYNC, so a write returns from the kernel only when it is on
 * disk. A write followed by a sync then costs one trip through the thread pool instead of two. That gains
 * nothing on an idle event loop, but with turns of 0.2 ms it doubles the batches per second, because each
 * completion waits for the current turn to end. A newly created file, such as a snapshot, has one sync for
 * many writes instead. Appends, and the zeros of new segments, bypass the page cache where they can (see
 * `direct-appender.ts`).
 */
import fs from 'node:fs';
import { join } from 'node:path';
import { areZeroBlocks, DirectAppender } from './direct-appender.ts';
import { reopenDirect } from './file-system.ts';
import type { Done, File, Files, FileUse } from './files.ts';

/**
 * On macOS, O_DSYNC leaves the data in the drive's cache. Every sync then calls `fdatasync`, for which
 * Node.js uses F_FULLFSYNC, which flushes that cache.
 */
const DSYNC_IS_DURABLE = process.platform === 'linux';

/** The chunks per system call. This is below IOV_MAX (1,024), so that a short write is always a prefix. */
const CHUNKS_MAX = 1_000;

/**
 * Only the owner may read these files. A log or a snapshot contains all data, regardless of the passwords on
 * the ports.
 */
const FILE_MODE = 0o600;
/** The mode with which a replica's directory is created. */
export const DIRECTORY_MODE = 0o700;

/** The retry interval for opening a file while no file descriptor is available. */
const DESCRIPTOR_RETRY_MS = 100;

interface OpenMode {
  readonly writesAreDurable: boolean;
  readonly use?: FileUse | undefined;
}

export class DiskFiles implements Files {
  readonly #directory: string;
  readonly #onNoDescriptors: ((error: Error) => void) | undefined;

  /**
   * `directory` must exist. If the process or the machine runs out of file descriptors, `onNoDescriptors` is
   * called and the operation is retried. Nothing has been changed at that point, and the disk has not failed.
   * Without `onNoDescriptors`, the operation fails.
   */
  constructor(directory: string, onNoDescriptors?: (error: Error) => void) {
    this.#directory = directory;
    this.#onNoDescriptors = onNoDescriptors;
  }

  list(done: Done<string[]>): void {
    fs.readdir(this.#directory, { withFileTypes: true }, (error, entries) => {
      if (this.#waits(error, () => this.list(done))) return;
      if (error !== null) return done(error, undefined as never);
      done(
        undefined,
        entries.filter((entry) => entry.isFile()).map((entry) => entry.name),
      );
    });
  }

  create(name: string, done: Done<File>): void {
    this.#open(name, 'wx+', { writesAreDurable: false }, done);
  }

  open(name: string, done: Done<File>, use?: FileUse): void {
    const { O_RDWR, O_DSYNC } = fs.constants;
    const writesAreDurable = DSYNC_IS_DURABLE && use === undefined;
    this.#open(name, writesAreDurable ? O_RDWR | O_DSYNC : O_RDWR, { writesAreDurable, use }, done);
  }

  rename(from: string, to: string, done: Done): void {
    fs.rename(join(this.#directory, from), join(this.#directory, to), (error) => done(error ?? undefined));
  }

  unlink(name: string, done: Done): void {
    fs.unlink(join(this.#directory, name), (error) => done(error ?? undefined));
  }

  freeBytes(done: Done<number>): void {
    fs.statfs(this.#directory, (error, stats) =>
      done(error ?? undefined, (stats?.bavail ?? 0) * (stats?.bsize ?? 0)),
    );
  }

  syncDirectory(done: Done): void {
    fs.open(this.#directory, 'r', (openError, descriptor) => {
      if (this.#waits(openError, () => this.syncDirectory(done))) return;
      if (openError !== null) return done(openError);
      fs.fsync(descriptor, (syncError) => {
        fs.close(descriptor, (closeError) => done(syncError ?? closeError ?? undefined));
      });
    });
  }

  #open(name: string, flags: string | number, mode: OpenMode, done: Done<File>): void {
    fs.open(join(this.#directory, name), flags, FILE_MODE, (error, descriptor) => {
      if (this.#waits(error, () => this.#open(name, flags, mode, done))) return;
      if (error !== null) return done(error, undefined as never);
      const opened = (direct?: number): void =>
        done(undefined, new DiskFile(name, descriptor, mode.writesAreDurable, direct));
      if (mode.use === 'uncached reads') reopenDirect(descriptor, fs.constants.O_RDONLY, opened);
      else opened();
    });
  }

  /** Returns true if the only problem is a lack of file descriptors, and then calls `again` after a delay. */
  #waits(error: NodeJS.ErrnoException | null, again: () => void): boolean {
    if (this.#onNoDescriptors === undefined || (error?.code !== 'EMFILE' && error?.code !== 'ENFILE'))
      return false;
    this.#onNoDescriptors(error);
    setTimeout(again, DESCRIPTOR_RETRY_MS);
    return true;
  }
}

class DiskFile implements File {
  readonly name: string;
  readonly #descriptor: number;
  readonly #writesAreDurable: boolean;
  /** A second descriptor for reads that bypass the page cache. */
  readonly #direct: number | undefined;
  /** False while the content may not be on disk: after the file was opened, and after a write that failed. */
  #synced = false;
  /** The operations that wait for the one in flight, so that all complete in call order. */
  readonly #waiting: (() => void)[] = [];
  #busy = false;
  /** Opened by the first append. */
  #appender: DirectAppender | undefined;
  #hasAppended = false;

  constructor(name: string, descriptor: number, writesAreDurable: boolean, direct: number | undefined) {
    this.#direct = direct;
    this.name = name;
    this.#descriptor = descriptor;
    this.#writesAreDurable = writesAreDurable;
  }

  size(done: Done<number>): void {
    this.#serialize(() => {
      fs.fstat(this.#descriptor, (error, stats) => this.#finish(done, error, stats?.size));
    });
  }

  read(offset: number, length: number, done: Done<Uint8Array>): void {
    this.#serialize(() => {
      const target = Buffer.allocUnsafeSlow(length);
      this.#read(target, 0, offset, (error, bytes) => done(error, target.subarray(0, bytes)));
    });
  }

  readInto(offset: number, target: Uint8Array, done: Done<number>): void {
    this.#serialize(() => {
      if (this.#direct === undefined) return this.#read(target, 0, offset, done);
      fs.read(this.#direct, target, 0, target.length, offset, (error, bytes) => {
        // EINVAL means that the read is not aligned. The rest of a short read is not aligned either.
        if (error?.code === 'EINVAL') this.#read(target, 0, offset, done);
        else if (error === null && bytes < target.length) this.#read(target, bytes, offset, done);
        else this.#finish(done, error, bytes);
      });
    });
  }

  write(offset: number, chunks: readonly Uint8Array[], done: Done): void {
    // Whole blocks need no padding, so they can be written like an append even if data follows them.
    if (areZeroBlocks(offset, chunks)) this.append(offset, chunks, done);
    else this.#serialize(() => this.#write(offset, chunks, done));
  }

  append(offset: number, chunks: readonly Uint8Array[], done: Done): void {
    this.#serialize(() => {
      if (this.#hasAppended) return this.#append(offset, chunks, done);
      this.#hasAppended = true;
      DirectAppender.open(this.#descriptor, (appender) => {
        this.#appender = appender;
        this.#append(offset, chunks, done);
      });
    });
  }

  sync(done: Done): void {
    this.#serialize(() => {
      if (this.#writesAreDurable && this.#synced) {
        queueMicrotask(() => this.#finish(done, null, undefined));
        return;
      }
      fs.fdatasync(this.#descriptor, (error) => {
        this.#synced = error === null;
        this.#finish(done, error, undefined);
      });
    });
  }

  close(done: Done): void {
    this.#serialize(() => {
      const close = (earlier: Error | null): void =>
        fs.close(this.#descriptor, (error) => this.#finish(done, earlier ?? error ?? null, undefined));
      const closeAppender = (earlier: Error | null): void => {
        if (this.#appender === undefined) close(earlier);
        else this.#appender.close((error) => close(earlier ?? error));
      };
      if (this.#direct === undefined) closeAppender(null);
      else fs.close(this.#direct, (error) => closeAppender(error ?? null));
    });
  }

  #append(offset: number, chunks: readonly Uint8Array[], done: Done): void {
    if (this.#appender === undefined) return this.#write(offset, chunks, done);
    this.#appender.append(offset, chunks, (error, isWritten) => {
      if (error === undefined && !isWritten) return this.#write(offset, chunks, done);
      if (error !== undefined) this.#synced = false;
      this.#finish(done, error ?? null, undefined);
    });
  }

  #read(target: Uint8Array, filled: number, offset: number, done: Done<number>): void {
    const length = target.length - filled;
    fs.read(this.#descriptor, target, filled, length, offset + filled, (error, bytes) => {
      if (error === null && bytes > 0 && bytes < length) {
        return this.#read(target, filled + bytes, offset, done);
      }
      this.#finish(done, error, filled + bytes);
    });
  }

  #write(offset: number, chunks: readonly Uint8Array[], done: Done): void {
    this.#appender?.forget();
    const [first] = chunks;
    if (first === undefined) {
      queueMicrotask(() => this.#finish(done, null, undefined));
      return;
    }
    const finished = (error: NodeJS.ErrnoException | null, bytes: number): void => {
      if (error !== null) {
        this.#synced = false;
        return this.#finish(done, error, undefined);
      }
      const rest = chunksAfter(chunks, bytes);
      if (rest.length === 0) return this.#finish(done, null, undefined);
      if (bytes === 0) return this.#finish(done, new Error(`${this.name}: nothing was written`), undefined);
      this.#write(offset + bytes, rest, done);
    };
    if (chunks.length === 1) {
      fs.write(this.#descriptor, first, 0, first.length, offset, finished);
      return;
    }
    const group = chunks.length <= CHUNKS_MAX ? chunks : chunks.slice(0, CHUNKS_MAX);
    fs.writev(this.#descriptor, group as NodeJS.ArrayBufferView[], offset, finished);
  }

  #serialize(operation: () => void): void {
    if (this.#busy) {
      this.#waiting.push(operation);
      return;
    }
    this.#busy = true;
    operation();
  }

  /**
   * Reports a completion. The next operation starts first, so that the disk does not wait for the callback.
   */
  #finish<T>(done: Done<T>, error: Error | null, value: T | undefined): void {
    const next = this.#waiting.shift();
    if (next === undefined) this.#busy = false;
    else next();
    done(error ?? undefined, value as T);
  }
}

/** Returns what is left of `chunks` after their first `bytes` bytes, which is almost always nothing. */
function chunksAfter(chunks: readonly Uint8Array[], bytes: number): Uint8Array[] {
  const rest: Uint8Array[] = [];
  let skip = bytes;
  for (const chunk of chunks) {
    if (skip < chunk.length) rest.push(chunk.subarray(skip));
    skip = Math.max(0, skip - chunk.length);
  }
  return rest;
}
