/**
 * An incomplete snapshot file. It is either being written here, or being received from a peer in any order.
 */
import type { Slot } from '../../paxos/ballot.ts';
import type { Done, File } from '../files/files.ts';

/**
 * The number of bytes between two syncs of a local snapshot. A single sync of hundreds of megabytes would
 * delay the syncs of the log.
 */
export const WRITTEN_SYNC_BYTES = 1024 * 1024;
/**
 * The number of bytes between two syncs of a received snapshot. It is larger, because no client waits for a
 * replica that is this far behind, and each sync delays the following pieces.
 */
export const RECEIVED_SYNC_BYTES = 4 * 1024 * 1024;

export class SnapshotPart {
  readonly slot: Slot;
  readonly #file: File;
  readonly #syncEveryBytes: number;
  #bytes: number;
  #unsyncedBytes = 0;
  #closed = false;

  /** `bytes` is the current length of the file. */
  constructor(slot: Slot, file: File, bytes: number, syncEveryBytes: number) {
    this.slot = slot;
    this.#file = file;
    this.#bytes = bytes;
    this.#syncEveryBytes = syncEveryBytes;
  }

  get name(): string {
    return this.#file.name;
  }

  /** The end of the written data. There may be holes before it. */
  get bytes(): number {
    return this.#bytes;
  }

  /** The caller must not change `bytes` until `done` is called. */
  write(offset: number, bytes: Uint8Array, done: Done): void {
    this.#file.write(offset, [bytes], (error) => {
      if (error !== undefined) return done(error);
      this.#bytes = Math.max(this.#bytes, offset + bytes.length);
      this.#unsyncedBytes += bytes.length;
      // A transfer that fails closes its part while writes are still queued. The file is then gone.
      if (this.#closed || this.#unsyncedBytes < this.#syncEveryBytes) return done(undefined);
      this.#unsyncedBytes = 0;
      this.#file.sync(done);
    });
  }

  /** Behaves like `File.readInto`. */
  readInto(offset: number, target: Uint8Array, done: Done<number>): void {
    this.#file.readInto(offset, target, done);
  }

  sync(done: Done): void {
    this.#file.sync(done);
  }

  /** May be called twice: a part is closed before it is renamed, and is discarded if the rename fails. */
  close(done: Done): void {
    if (this.#closed) return done(undefined);
    this.#closed = true;
    this.#file.close(done);
  }
}
