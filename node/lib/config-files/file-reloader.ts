/**
 * Reads files with secrets or certificates, and reloads them when they change. An invalid file is an error at
 * startup. Later it is only reported, and the previous content stays in use.
 *
 * Changes are detected by polling the status of the files, because notifications miss some cases: an editor
 * that saves by renaming, or Kubernetes, which swaps a symbolic link two directories up. A change takes
 * effect once the status has been stable for one more poll, so that two related files are rarely read while
 * they are being copied.
 */
import { statSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { NodeError } from '../errors.ts';
import { errorCode } from './small-files.ts';

/** A change takes effect after two polls. */
const POLL_INTERVAL_MS = 1_000;
/** An invalid file is reported at once, and then at this interval. */
const REMINDER_MS = 60_000;

/**
 * Receives a log message. `isValid` is true if the new content is in use, and false if the previous one is.
 */
export type Report = (text: string, isValid: boolean) => void;

export interface FileReloaderOptions<Value> {
  readonly names: readonly string[];
  /** Reads the files; throws `InvalidInput` when they are invalid. */
  readonly read: (previous: Value | undefined) => Value;
  /** Describes the value in log messages. The text must not contain a secret. */
  readonly describe: (value: Value) => string;
  readonly report: Report;
  readonly pollIntervalMs?: number;
}

export type Change<Value> = (value: Value, previous: Value) => void;

export class FileReloader<Value> {
  readonly #options: FileReloaderOptions<Value>;
  readonly #listeners: Change<Value>[] = [];
  #value: Value;
  /** The status of the files when they were last read. */
  #seen: string;
  /** A new status that only one poll has seen. */
  #changing: string | undefined;
  #failedAtMs: number | undefined;
  #timer: NodeJS.Timeout | undefined;
  #closed = false;

  /** Propagates errors from `read`. */
  constructor(options: FileReloaderOptions<Value>) {
    this.#options = options;
    // Taken before reading, so that a change right after it is detected.
    this.#seen = options.names.map(statusNow).join();
    this.#value = options.read(undefined);
    this.#schedulePoll();
  }

  get value(): Value {
    return this.#value;
  }

  /** The listener is called after each reload. */
  onChange(listener: Change<Value>): void {
    this.#listeners.push(listener);
  }

  close(): void {
    this.#closed = true;
    clearTimeout(this.#timer);
  }

  #schedulePoll(): void {
    const intervalMs = this.#options.pollIntervalMs ?? POLL_INTERVAL_MS;
    this.#timer = setTimeout(() => void this.#poll(), intervalMs).unref();
  }

  async #poll(): Promise<void> {
    const status = (await Promise.all(this.#options.names.map(statusOf))).join();
    if (this.#closed) return;
    if (status !== this.#seen && status === this.#changing) {
      this.#seen = status;
      this.#changing = undefined;
      this.#reload();
    } else {
      this.#changing = status === this.#seen ? undefined : status;
      const failedAtMs = this.#failedAtMs;
      if (failedAtMs !== undefined && performance.now() - failedAtMs >= REMINDER_MS) this.#reload();
    }
    this.#schedulePoll();
  }

  #reload(): void {
    const { read, describe, report } = this.#options;
    const previous = this.#value;
    try {
      this.#value = read(previous);
    } catch (error) {
      if (!(error instanceof NodeError)) throw error;
      this.#failedAtMs = performance.now();
      report(`not reloaded: ${error.message}; still using ${describe(previous)}`, false);
      return;
    }
    this.#failedAtMs = undefined;
    report(`reloaded: ${describe(this.#value)}`, true);
    for (const listener of this.#listeners) listener(this.#value, previous);
  }
}

interface Status {
  readonly dev: bigint;
  readonly ino: bigint;
  readonly size: bigint;
  readonly mtimeNs: bigint;
  readonly ctimeNs: bigint;
}

function statusNow(name: string): string {
  try {
    return fingerprint(statSync(name, { bigint: true }));
  } catch (error) {
    // The error of a missing file counts as its status.
    return errorCode(error);
  }
}

async function statusOf(name: string): Promise<string> {
  try {
    return fingerprint(await stat(name, { bigint: true }));
  } catch (error) {
    return errorCode(error);
  }
}

/** Symbolic links are followed, so a link with a new target counts as a change. */
function fingerprint({ dev, ino, size, mtimeNs, ctimeNs }: Status): string {
  return [dev, ino, size, mtimeNs, ctimeNs].join(':');
}
