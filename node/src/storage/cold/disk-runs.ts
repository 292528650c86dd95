/**
 * Keeps runs in a directory. A file is open only while it is written or read, so any number of runs takes only
 * a few descriptors.
 */
import { randomUUID } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import type { RunFile, RunFiles } from '../../kv/heap/cold/run.ts';
import { isMissing } from '../failures.ts';
import { runName } from './run-name.ts';

const fdatasync = promisify(fs.fdatasync);
const close = promisify(fs.close);

export interface RunListener {
  /** The values stay in memory. */
  refused(error: Error): void;
  /** The file is missing, or differs from what was written. */
  damaged(serial: number, problem: string): never;
  /** A read or a sync has failed, which need not happen again. */
  failed(serial: number, error: Error): never;
  /** Gets the time for which a read has blocked the process. */
  read?(durationMs: number): void;
}

/** What the files of one directory share. */
interface Place {
  readonly directory: string;
  readonly listener: RunListener;
  /** One operation at a time, so that they leave the other threads of the pool to the log. */
  background: Promise<void>;
}

export class DiskRuns implements RunFiles {
  readonly #place: Place;
  #lastSerial: number;

  /** New files get serial numbers above `lastSerial`. */
  constructor(directory: string, listener: RunListener, lastSerial = 0) {
    this.#lastSerial = lastSerial;
    this.#place = { directory, listener, background: Promise.resolve() };
  }

  create(isScratch: boolean): RunFile {
    if (isScratch) return new DiskRun(this.#place, 0, true);
    this.#lastSerial += 1;
    return this.open(this.#lastSerial);
  }

  open(serial: number): RunFile {
    return new DiskRun(this.#place, serial, false);
  }
}

class DiskRun implements RunFile {
  readonly serial: number;
  readonly isScratch: boolean;
  readonly #place: Place;
  readonly #path: string;
  /** Defined from the first append until the run is sealed and durable, or a scratch file is removed. */
  #descriptor: number | undefined;
  #isRemoved = false;

  constructor(place: Place, serial: number, isScratch: boolean) {
    this.serial = serial;
    this.isScratch = isScratch;
    this.#place = place;
    this.#path = path.join(place.directory, isScratch ? `cold-${randomUUID()}.tmp` : runName(serial));
  }

  append(bytes: Uint8Array): boolean {
    try {
      if (this.#descriptor === undefined) {
        this.#descriptor = fs.openSync(this.#path, 'wx+', 0o600);
        if (this.isScratch) fs.unlinkSync(this.#path);
      }
      fs.writeFileSync(this.#descriptor, bytes);
      return true;
    } catch (error) {
      this.#place.listener.refused(error as Error);
      return false;
    }
  }

  /** Unwritten pages count towards the memory limit, and the kernel cannot drop them. */
  seal(): void {
    this.#later(async () => {
      await this.#sync();
      if (!this.isScratch) await this.#close();
    });
  }

  sync(done: () => void): void {
    this.#later(async () => {
      await this.#sync();
      setImmediate(done);
    });
  }

  read(offset: number, target: Uint8Array): void {
    const { listener } = this.#place;
    const startMs = performance.now();
    let bytes: number;
    try {
      const descriptor = this.#descriptor ?? fs.openSync(this.#path, 'r');
      bytes = fs.readSync(descriptor, target, 0, target.length, offset);
      if (descriptor !== this.#descriptor) fs.closeSync(descriptor);
    } catch (error) {
      if (isMissing(error as Error)) this.damaged('it is missing');
      return listener.failed(this.serial, error as Error);
    }
    if (bytes < target.length) this.damaged(`it ends within the block at byte ${offset}`);
    listener.read?.(performance.now() - startMs);
  }

  /** It drops any error, because the synchronous read that follows reports it. A scratch file always fails. */
  readLater(offset: number, target: Uint8Array, done: (isRead: boolean) => void): void {
    fs.open(this.#path, 'r', (openError, descriptor) => {
      if (openError !== null) return done(false);
      fs.read(descriptor, target, 0, target.length, offset, (error, bytes) => {
        fs.closeSync(descriptor);
        done(error === null && bytes === target.length);
      });
    });
  }

  damaged(problem: string): never {
    return this.#place.listener.damaged(this.serial, problem);
  }

  remove(): void {
    this.#isRemoved = true;
    this.#later(async () => {
      await this.#close();
      await fs.promises.rm(this.#path, { force: true });
    });
  }

  async #sync(): Promise<void> {
    if (this.#descriptor !== undefined && !this.#isRemoved) await fdatasync(this.#descriptor);
  }

  async #close(): Promise<void> {
    const descriptor = this.#descriptor;
    this.#descriptor = undefined;
    if (descriptor !== undefined) await close(descriptor);
  }

  /** After a failed sync, the kernel may drop pages that it has not written. */
  #later(operation: () => Promise<void>): void {
    const place = this.#place;
    place.background = place.background
      .then(operation)
      .catch((error: Error) => place.listener.failed(this.serial, error));
  }
}
