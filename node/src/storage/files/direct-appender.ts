/**
 * Appends to a file with direct I/O (O_DIRECT and O_DSYNC), which takes half the processor time of a write
 * through the page cache, or less.
 *
 * Direct I/O writes whole blocks from aligned memory. A write therefore begins with the existing content of
 * its first block and is padded with zeros, so the disk gets the same blocks as it would from the page cache.
 * Reads still use that cache, whose pages the kernel drops before and after a direct write.
 */
import fs from 'node:fs';
import { bytesOf } from '../../codec/bytes.ts';
import { ZEROS } from './zeros.ts';
import { reopenDirect } from './file-system.ts';
import type { Done } from './files.ts';

/** A multiple of the sector size of typical disks. Other disks refuse the write with EINVAL. */
const BLOCK_BYTES = 4096;
/**
 * This holds the writes that flow control keeps in flight. Longer ones go through the page cache, because a
 * copy of them would take much memory and block the event loop.
 */
export const DIRECT_WRITE_BYTES_MAX = 4 * 1024 * 1024;

/** True if the chunks are whole blocks of `ZEROS`, which direct I/O can write without a copy. */
export function areZeroBlocks(offset: number, chunks: readonly Uint8Array[]): boolean {
  const isZeroBlocks = ({ buffer, byteOffset, length }: Uint8Array): boolean =>
    buffer === ZEROS.buffer && byteOffset === 0 && length % BLOCK_BYTES === 0;
  return offset % BLOCK_BYTES === 0 && chunks.length > 0 && chunks.every(isZeroBlocks);
}

export class DirectAppender {
  readonly #descriptor: number;
  /** The file is at least this long. */
  #fileBytes: number;
  /** V8 maps whole pages for a buffer that can be resized, so it is aligned. It grows as writes need it. */
  readonly #memory = new ArrayBuffer(0, { maxByteLength: DIRECT_WRITE_BYTES_MAX });
  #blocks = new Uint8Array(0);
  /** The file offset of the block at the start of `#blocks`. Undefined if that block's content is unknown. */
  #blockOffset: number | undefined;

  private constructor(descriptor: number, fileBytes: number) {
    this.#descriptor = descriptor;
    this.#fileBytes = fileBytes;
  }

  /** See `reopenDirect`. */
  static open(descriptor: number, done: (appender: DirectAppender | undefined) => void): void {
    fs.fstat(descriptor, (error, stats) => {
      if (error !== null) return done(undefined);
      reopenDirect(descriptor, fs.constants.O_RDWR | fs.constants.O_DSYNC, (direct) => {
        done(direct === undefined ? undefined : new DirectAppender(direct, stats.size));
      });
    });
  }

  /**
   * See `File.append`. Completes with false if direct I/O is not possible. The caller then writes everything
   * through the page cache.
   */
  append(offset: number, chunks: readonly Uint8Array[], done: Done<boolean>): void {
    if (areZeroBlocks(offset, chunks)) return this.#writeZeros(offset, chunks, done);
    const end = offset + bytesOf(chunks);
    if (end === offset || roundUp(end) > this.#fileBytes) return done(undefined, false);
    const head = offset % BLOCK_BYTES;
    const start = offset - head;
    if (end - start > DIRECT_WRITE_BYTES_MAX) return done(undefined, false);
    if (end - start > this.#blocks.length) {
      this.#memory.resize(roundUp(end - start));
      this.#blocks = new Uint8Array(this.#memory, 0, this.#memory.byteLength);
    }
    const isKnown = head === 0 || this.#blockOffset === start;
    this.forget();
    if (isKnown) return this.#write(start, head, chunks, done);
    fs.read(this.#descriptor, this.#blocks, 0, BLOCK_BYTES, start, (error, bytes) => {
      if (error !== null || bytes < BLOCK_BYTES) return done(failureOf(error), false);
      this.#write(start, head, chunks, done);
    });
  }

  /** Invalidates the cached block, because the file was written by other means. */
  forget(): void {
    this.#blockOffset = undefined;
  }

  close(done: (error: Error | null) => void): void {
    this.#memory.resize(0);
    fs.close(this.#descriptor, done);
  }

  #writeZeros(offset: number, chunks: readonly Uint8Array[], done: Done<boolean>): void {
    const length = bytesOf(chunks);
    this.forget();
    fs.writev(this.#descriptor, chunks as NodeJS.ArrayBufferView[], offset, (error, bytes) => {
      if (error !== null || bytes < length) return done(failureOf(error), false);
      this.#fileBytes = Math.max(this.#fileBytes, offset + length);
      done(undefined, true);
    });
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

/** EINVAL is not a failure. It means that the disk needs another alignment and that nothing was written. */
function failureOf(error: NodeJS.ErrnoException | null): Error | undefined {
  return error === null || error.code === 'EINVAL' ? undefined : error;
}
