/**
 * Writes one batch at a time to disk. On a copy-on-write file system (btrfs, ZFS) or a thinly provisioned
 * volume, there may be no space even for overwriting a prepared segment. That is not a disk failure. The
 * batch waits, and `retry` writes all of it again at the same offset.
 *
 * This is safe after both a partial write and a failed sync. The state of the pages and blocks is unknown
 * only within the batch, so a restart would find the same as after a crash during the write. Rewriting the
 * pages makes them dirty again, so the sync that finally succeeds covers all of them. A sync alone would not,
 * because the kernel marks pages as clean even when it has failed to write them.
 */
import type { WriteBatch } from './write-batch.ts';
import { isOutOfSpace } from './failures.ts';
import type { File } from './files/files.ts';

export type DiskWrite = Pick<WriteBatch, 'writeStart' | 'chunks' | 'end'>;

export interface DiskWriterEvents {
  /** Called when the batch is durable. */
  readonly written: () => void;
  /** Called when there was no space for the batch, which now waits for `retry`. */
  readonly outOfSpace: () => void;
  /** Called when `what` has failed. Nothing may be written after that. */
  readonly failed: (what: string, error: Error) => void;
}

export class DiskWriter {
  readonly #events: DiskWriterEvents;
  #file: File | undefined;
  #batch: DiskWrite | undefined;
  #shortage: Error | undefined;

  constructor(events: DiskWriterEvents) {
    this.#events = events;
  }

  /** The error that makes the batch wait. Undefined while no batch waits. */
  get shortage(): Error | undefined {
    return this.#shortage;
  }

  write(file: File, batch: DiskWrite): void {
    this.#file = file;
    this.#batch = batch;
    file.append(batch.writeStart, batch.chunks, this.#onWritten);
  }

  /** Writes the waiting batch again, in case there is space now. */
  retry(): void {
    if (this.#shortage === undefined || this.#file === undefined || this.#batch === undefined) return;
    this.#shortage = undefined;
    this.write(this.#file, this.#batch);
  }

  readonly #onWritten = (error: Error | undefined): void => {
    if (error !== undefined) this.#end('a write', error);
    else this.#file?.sync(this.#onSynced);
  };

  readonly #onSynced = (error: Error | undefined): void => {
    if (error !== undefined) this.#end('a sync', error);
    else this.#events.written();
  };

  #end(what: string, error: Error): void {
    if (!isOutOfSpace(error)) return this.#events.failed(what, error);
    this.#shortage = error;
    this.#events.outOfSpace();
  }
}
