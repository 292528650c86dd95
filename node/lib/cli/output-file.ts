/**
 * The destination of commands that export data: standard output, or a file. The file is named `FILE.part`
 * until it is complete and synced. A partial file from an interrupted run is overwritten, unless another
 * process is still writing it.
 */
import { once } from 'node:events';
import { accessSync, constants, existsSync, statSync } from 'node:fs';
import { type FileHandle, open, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { InvalidInput } from '../errors.ts';
import { completeLock, isLockHeld, LOCK_FLAGS } from '../file-lock.ts';
import { EXIT } from './exit-code.ts';
import { refused } from './failure.ts';
import type { Output, Row } from './output.ts';
import { syncDirectory } from '../sync-directory.ts';

/** The file name that stands for standard input or output. */
export const STANDARD_STREAM = '-';

/** The file contains user data, so only its owner may read it. */
const FILE_MODE = 0o600;

export interface OutputFile {
  write(chunk: Uint8Array): Promise<void>;
  /** Completes the file. */
  finish(): Promise<void>;
  /** Deletes an incomplete file. */
  discard(): Promise<void>;
}

/**
 * Throws `InvalidInput` or `CommandFailure` if the file cannot be created. Call this before sending any
 * request.
 */
export function checkOutputFile(file: string): void {
  if (file === STANDARD_STREAM) {
    if (!process.stdout.isTTY) return;
    throw refused('standard output is a terminal', 'redirect it to a file or another program');
  }
  const directory = path.dirname(file);
  if (statSync(directory, { throwIfNoEntry: false })?.isDirectory() !== true) {
    throw new InvalidInput('FILE', file, `must be in an existing directory, but ${directory} does not exist`);
  }
  try {
    accessSync(directory, constants.W_OK | constants.X_OK);
  } catch (cause) {
    throw new InvalidInput('FILE', file, 'must be in a writable directory', { cause });
  }
  if (existsSync(file)) throw refused(`${file} exists`, 'choose another name: no file is overwritten');
}

export async function openOutputFile(file: string): Promise<OutputFile> {
  return file === STANDARD_STREAM ? new StandardOutput() : await NewFile.open(file);
}

/** Prints the summary of an export. It goes to standard error if the data went to standard output. */
export function printSummary(output: Output, file: string, value: Row, text: string): void {
  if (file === STANDARD_STREAM) output.printError(`${output.json ? JSON.stringify(value) : text}\n`);
  else output.result(value, text);
}

class NewFile implements OutputFile {
  readonly #file: string;
  readonly #part: string;
  readonly #handle: FileHandle;

  private constructor(file: string, part: string, handle: FileHandle) {
    this.#file = file;
    this.#part = part;
    this.#handle = handle;
  }

  static async open(file: string): Promise<NewFile> {
    const part = `${file}.part`;
    const { O_RDWR, O_CREAT, O_NOFOLLOW } = constants;
    const handle = await open(part, O_RDWR | O_CREAT | O_NOFOLLOW | LOCK_FLAGS, FILE_MODE).catch(
      (error: unknown) => {
        throw isLockHeld(error) ? inUse(file) : error;
      },
    );
    try {
      lock(handle.fd, file, part);
      // The other process may have just finished.
      const { ino } = await handle.stat();
      if (existsSync(file) || statSync(part, { throwIfNoEntry: false })?.ino !== ino) {
        throw refused(`${file} was just created by another process`, 'choose another file name');
      }
      await handle.chmod(FILE_MODE);
      await handle.truncate(0);
      return new NewFile(file, part, handle);
    } catch (error) {
      await handle.close();
      throw error;
    }
  }

  async write(chunk: Uint8Array): Promise<void> {
    await this.#handle.writeFile(chunk);
  }

  async finish(): Promise<void> {
    await this.#handle.sync();
    await rename(this.#part, this.#file);
    await this.#handle.close();
    syncDirectory(path.dirname(this.#file));
  }

  async discard(): Promise<void> {
    await rm(this.#part, { force: true });
    await this.#handle.close();
  }
}

/**
 * Locks the file until it is closed. Without flock, an abandoned file cannot be distinguished from one in
 * use, so only an empty file is accepted.
 */
function lock(descriptor: number, file: string, part: string): void {
  const result = completeLock(descriptor);
  if (result === 'locked') return;
  if (result === 'held') throw inUse(file);
  if (statSync(part).size === 0) return;
  throw refused(
    `${part} exists, and without flock paxosctl cannot check whether another process is writing it: ${result.message}`,
    `remove ${part} if no process is writing it`,
  );
}

function inUse(file: string): Error {
  return refused(`another paxosctl is writing ${file}`, 'wait for it, or choose another file name');
}

class StandardOutput implements OutputFile {
  #bytes = 0;

  constructor() {
    // A closed pipe is normally not an error, but here it means that the exported data is incomplete.
    process.stdout.prependListener('error', (error: NodeJS.ErrnoException) => {
      process.stderr.write(
        `paxosctl: writing to standard output failed after ${this.#bytes} bytes: ${error.message}\n`,
      );
      process.exit(EXIT.no);
    });
  }

  async write(chunk: Uint8Array): Promise<void> {
    this.#bytes += chunk.length;
    if (!process.stdout.write(chunk)) await once(process.stdout, 'drain');
  }

  async finish(): Promise<void> {
    await new Promise<void>((resolve) => {
      process.stdout.write('', () => resolve());
    });
  }

  async discard(): Promise<void> {
    // Written data cannot be taken back. The exit code reports the failure.
  }
}
