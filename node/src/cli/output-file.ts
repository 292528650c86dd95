/**
 * The output of commands that export data: standard output, or a file that gets its name when it is complete and synced. Until then it is
 * `FILE.part`. One that an interrupted run has left is overwritten, unless another process still writes it.
 */
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { accessSync, constants, existsSync, statSync } from 'node:fs';
import { type FileHandle, open, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { InvalidInput } from '../errors.ts';
import { EXIT } from './exit-code.ts';
import { refused } from './failure.ts';
import type { Output, Row } from './output.ts';
import { syncDirectory } from '../storage/sync-directory.ts';

/** Standard output or input, instead of a file. */
export const STANDARD = '-';

/** It holds data: only its owner may read it. */
const FILE_MODE = 0o600;
/** Exit status that tells "held by another" from the failures of flock itself. */
const STATUS_HELD = 11;

export interface Target {
  write(chunk: Uint8Array): Promise<void>;
  /** Completes the file. */
  finish(): Promise<void>;
  /** Deletes an incomplete file. */
  discard(): Promise<void>;
}

/** Throws `InvalidInput` or `CommandFailure` when the file can't be created. To be called before any request. */
export function requireTarget(file: string): void {
  if (file === STANDARD) {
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

export async function openTarget(file: string): Promise<Target> {
  return file === STANDARD ? new StandardOutput() : await NewFile.open(file);
}

/** What was done; beside the data itself when that has gone to standard output. */
export function tellBeside(output: Output, file: string, value: Row, text: string): void {
  if (file === STANDARD) output.streams.error(`${output.json ? JSON.stringify(value) : text}\n`);
  else output.result(value, text);
}

class NewFile implements Target {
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
    const handle = await open(part, O_RDWR | O_CREAT | O_NOFOLLOW, FILE_MODE);
    try {
      lock(handle.fd, file, part);
      // The other process may have just finished.
      const { ino } = await handle.stat();
      if (existsSync(file) || statSync(part, { throwIfNoEntry: false })?.ino !== ino) {
        throw refused(`${file} was made by another process just now`, 'name another file');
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
 * For as long as this process lives: the lock belongs to the open file, which the child shares. Where there is no flock nobody can
 * tell what was left from what is being written: then an empty file alone is ours.
 */
function lock(descriptor: number, file: string, part: string): void {
  const child = spawnSync('flock', ['-n', '-E', String(STATUS_HELD), '3'], {
    stdio: ['ignore', 'ignore', 'pipe', descriptor],
  });
  if (child.status === 0) return;
  if (child.status === STATUS_HELD) {
    throw refused(`another paxosctl writes ${file} at this moment`, 'wait for it, or name another file');
  }
  if (statSync(part).size === 0) return;
  const reason = child.error?.message ?? child.stderr.toString().trim();
  throw refused(
    `${part} is there, and whether another process writes it can't be told without flock: ${reason}`,
    `remove ${part} if none does`,
  );
}

class StandardOutput implements Target {
  #bytes = 0;

  constructor() {
    // For other output, whoever reads no further has read enough. This has an end that was not reached.
    process.stdout.prependListener('error', (error: NodeJS.ErrnoException) => {
      process.stderr.write(
        `paxosctl: standard output broke off after ${this.#bytes} bytes: ${error.message}\n`,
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
    // What has gone out can't be taken back: the exit code tells.
  }
}
