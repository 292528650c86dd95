/**
 * Appends to a file with direct I/O (O_DIRECT and O_DSYNC), which takes half the processor time of a short write through the page cache.
 *
 * Direct I/O takes whole blocks from aligned memory. So a write begins with what its first block holds already, and ends with zeros: the
 * disk gets the same blocks as from the page cache. Reads still use that cache, whose pages the kernel drops before and after a direct write.
 */
import fs from 'node:fs';
import { bytesOf } from '../codec/bytes.ts';
import { hasDirectIo } from './file-system.ts';
import type { Done } from './files.ts';

/** A multiple of the sector size of usual disks. Others refuse it with EINVAL. */
const BLOCK_BYTES = 4096;
/** Longer writes are quicker through the page cache, and their copy would hold up the event loop. */
export const DIRECT_WRITE_BYTES_MAX = 256 * 1024;

export class DirectAppender {
  readonly #descriptor: number;
  readonly #fileBytes: number;
  /** V8 maps whole pages for a buffer that can be resized, so it is aligned. */
  readonly #memory = new ArrayBuffer(DIRECT_WRITE_BYTES_MAX, { maxByteLength: DIRECT_WRITE_BYTES_MAX });
  readonly #blocks = new Uint8Array(this.#memory, 0, DIRECT_WRITE_BYTES_MAX);
  /** Where the block lies in the file that `#blocks` begins with; undefined when its content is not known. */
  #blockOffset: number | undefined;

  private constructor(descriptor: number, fileBytes: number) {
    this.#descriptor = descriptor;
    this.#fileBytes = fileBytes;
  }

  /** Opens the file of `descriptor` once more. Undefined where that fails, for whatever reason: the page cache does the same job. */
  static open(descriptor: number, done: (appender: DirectAppender | undefined) => void): void {
    const path = `/proc/self/fd/${descriptor}`;
    const { O_RDWR, O_DIRECT, O_DSYNC } = fs.constants;
    fs.statfs(path, (typeError, fileSystem) => {
      if (typeError !== null || !hasDirectIo(fileSystem.type)) return done(undefined);
      fs.fstat(descriptor, (sizeError, stats) => {
        if (sizeError !== null) return done(undefined);
        fs.open(path, O_RDWR | O_DIRECT | O_DSYNC, (error, direct) => {
          done(error === null ? new DirectAppender(direct, stats.size) : undefined);
        });
      });
    });
  }

  /** See `File.append`. Completes with false when direct I/O can't do it: the caller writes all of it through the page cache. */
  append(offset: number, chunks: readonly Uint8Array[], done: Done<boolean>): void {
    const end = offset + bytesOf(chunks);
    if (end === offset || roundUp(end) > this.#fileBytes) return done(undefined, false);
    const head = offset % BLOCK_BYTES;
    const start = offset - head;
    if (end - start > DIRECT_WRITE_BYTES_MAX) return done(undefined, false);
    const isKnown = head === 0 || this.#blockOffset === start;
    this.forget();
    if (isKnown) return this.#write(start, head, chunks, done);
    fs.read(this.#descriptor, this.#blocks, 0, BLOCK_BYTES, start, (error, bytes) => {
      if (error !== null || bytes < BLOCK_BYTES) return done(failureOf(error), false);
      this.#write(start, head, chunks, done);
    });
  }

  /** The file was written in another way. */
  forget(): void {
    this.#blockOffset = undefined;
  }

  close(done: (error: Error | null) => void): void {
    this.#memory.resize(0);
    fs.close(this.#descriptor, done);
  }

  /** The first `head` bytes of `#blocks` are those of the file at `start`. */
  #write(start: number, head: number, chunks: readonly Uint8Array[], done: Done<boolean>): void {
    const blocks = this.#blocks;
    let filled = head;
    for (const chunk of chunks) {
      blocks.set(chunk, filled);
      filled += chunk.length;
    }
    const length = roundUp(filled);
    blocks.fill(0, filled, length);
    fs.write(this.#descriptor, blocks, 0, length, start, (error, bytes) => {
      if (error !== null || bytes < length) return done(failureOf(error), false);
      if (length > BLOCK_BYTES) blocks.copyWithin(0, length - BLOCK_BYTES, length);
      this.#blockOffset = start + length - BLOCK_BYTES;
      done(undefined, true);
    });
  }
}

function roundUp(bytes: number): number {
  return Math.ceil(bytes / BLOCK_BYTES) * BLOCK_BYTES;
}

/** EINVAL says that the disk wants another alignment, and that nothing was done. */
function failureOf(error: NodeJS.ErrnoException | null): Error | undefined {
  return error === null || error.code === 'EINVAL' ? undefined : error;
}
