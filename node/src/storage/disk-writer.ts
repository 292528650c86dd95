/**
 * Brings one batch at a time to disk. Where the file system writes each block to a new place (btrfs, ZFS), or the volume has
 * promised more than it has, there may be no space even for what overwrites a prepared segment. Nothing has failed then: the batch waits, and
 * `retry` writes it again, all of it, in the same place.
 *
 * That is sound after a partial write and after a failed sync alike. What the pages in memory and the blocks on disk hold of the batch is
 * not known, but only of the batch: a start would find what a crash during its write leaves. Pages that are written again are
 * dirty again, so the sync that succeeds in the end stands for all of them. A sync alone would not: the kernel takes
 * pages that it failed to write for clean.
 */
import type { WriteBatch } from './write-batch.ts';
import { isOutOfSpace } from './failures.ts';
import type { File } from './files.ts';

export interface DiskWriterEvents {
  /** The batch is on disk for good. */
  readonly written: () => void;
  /** There was no space for it: it waits for `retry`. */
  readonly short: () => void;
  /** `what` has failed, and nothing may be written any more. */
  readonly failed: (what: string, error: Error) => void;
}

export class DiskWriter {
  readonly #events: DiskWriterEvents;
  #file: File | undefined;
  #batch: WriteBatch | undefined;
  #shortage: Error | undefined;

  constructor(events: DiskWriterEvents) {
    this.#events = events;
  }

  /** Why the batch waits; undefined while none does. */
  get shortage(): Error | undefined {
    return this.#shortage;
  }

  write(file: File, batch: WriteBatch): void {
    this.#file = file;
    this.#batch = batch;
    file.append(batch.writeStart, batch.chunks, this.#onWritten);
  }

  /** Looks whether there is space by now. */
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
    this.#events.short();
  }
}
