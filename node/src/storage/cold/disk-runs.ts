/**
 * Keeps runs in files that have no name, so the kernel removes them however the process ends. They are never
 * needed after a restart, which loads the snapshot and replays the log.
 */
import { randomUUID } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import type { RunFile, RunFiles } from '../../kv/heap/cold/run.ts';
import { BackgroundReads } from './background-reads.ts';

const fdatasync = promisify(fs.fdatasync);
const close = promisify(fs.close);

export interface RunListener {
  /** The values stay in memory. */
  refused(error: Error): void;
  damaged(problem: string): never;
  /** Gets the time for which a read has blocked the process. */
  read?(durationMs: number): void;
}

export class DiskRuns implements RunFiles {
  readonly #directory: string;
  readonly #listener: RunListener;
  /** One operation at a time, so that they leave the other threads of the pool to the log. */
  #background = Promise.resolve();

  constructor(directory: string, listener: RunListener) {
    this.#directory = directory;
    this.#listener = listener;
  }

  damaged(problem: string): never {
    return this.#listener.damaged(problem);
  }

  create(): RunFile {
    let descriptor: number | undefined;
    let isRemoved = false;
    const reads = new BackgroundReads();
    return {
      append: (bytes) => this.#attempt(() => fs.writeFileSync((descriptor ??= this.#open()), bytes)),
      // Unwritten pages count towards the memory limit, and the kernel cannot drop them.
      seal: () => this.#later(async () => (isRemoved ? undefined : await fdatasync(descriptor as number))),
      read: (offset, target) => this.#read(descriptor as number, offset, target),
      readLater: (offset, target, done) => reads.read(descriptor as number, offset, target, done),
      remove: () => {
        isRemoved = true;
        if (descriptor !== undefined) reads.close(() => this.#later(() => close(descriptor as number)));
      },
    };
  }

  #open(): number {
    const file = path.join(this.#directory, `cold-${randomUUID()}.tmp`);
    const descriptor = fs.openSync(file, 'wx+', 0o600);
    fs.unlinkSync(file);
    return descriptor;
  }

  #attempt(write: () => void): boolean {
    try {
      write();
      return true;
    } catch (error) {
      this.#listener.refused(error as Error);
      return false;
    }
  }

  #read(descriptor: number, offset: number, target: Uint8Array): void {
    const startMs = performance.now();
    let bytes: number;
    try {
      bytes = fs.readSync(descriptor, target, 0, target.length, offset);
    } catch (error) {
      this.damaged((error as Error).message);
    }
    if (bytes < target.length) this.damaged(`the file ends within the block at byte ${offset}`);
    this.#listener.read?.(performance.now() - startMs);
  }

  /** After a failed sync, the kernel may drop pages that it has not written. */
  #later(operation: () => Promise<void>): void {
    this.#background = this.#background.then(operation).catch((error: Error) => this.damaged(error.message));
  }
}
