/**
 * An archive in a directory. Each file is written under a unique temporary name, synced, and then renamed.
 */
import { randomUUID } from 'node:crypto';
import { createReadStream, statSync } from 'node:fs';
import { mkdir, readdir, rename, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { syncDirectory } from '../../lib/sync-directory.ts';
import { type Chunks, type Destination, MissingFile } from './destination.ts';

/** Files are group-readable, because pods that share a volume may run as different users. */
const FILE_MODE = 0o640;
const FOLDER_MODE = 0o750;
const UNFINISHED = '.part';
/** Much longer than the time after which a replica aborts a stalled backup. */
const ABANDONED_MS = 10 * 60_000;
const READ_BYTES = 1024 * 1024;

export class DirectoryDestination implements Destination {
  readonly url: string;
  readonly #signal: AbortSignal;

  constructor(directory: string, signal: AbortSignal) {
    this.url = path.resolve(directory);
    this.#signal = signal;
  }

  async list(folder: string, after = ''): Promise<string[]> {
    return (await this.#names(folder)).filter((name) => name > after && !name.endsWith(UNFINISHED));
  }

  async *read(name: string): AsyncIterable<Buffer> {
    try {
      for await (const chunk of createReadStream(path.join(this.url, name), { highWaterMark: READ_BYTES })) {
        this.#signal.throwIfAborted();
        yield chunk as Buffer;
      }
    } catch (error) {
      throw isMissing(error) ? new MissingFile(this, name) : error;
    }
  }

  async write(name: string, chunks: Chunks): Promise<void> {
    const file = path.join(this.url, name);
    const part = `${file}.${randomUUID()}${UNFINISHED}`;
    await makeFolder(path.dirname(file));
    try {
      await writeFile(part, chunks, { mode: FILE_MODE, flush: true, signal: this.#signal });
      await rename(part, file);
    } catch (error) {
      await rm(part, { force: true });
      throw error;
    }
    syncDirectory(path.dirname(file));
  }

  async remove(name: string): Promise<void> {
    this.#signal.throwIfAborted();
    await rm(path.join(this.url, name), { force: true });
  }

  async removeUnfinished(folder: string): Promise<void> {
    for (const name of await this.#names(folder)) {
      if (!name.endsWith(UNFINISHED)) continue;
      const found = statSync(path.join(this.url, folder, name), { throwIfNoEntry: false });
      if (found !== undefined && Date.now() - found.mtimeMs > ABANDONED_MS) await this.remove(folder + name);
    }
  }

  async #names(folder: string): Promise<string[]> {
    try {
      return await readdir(path.join(this.url, folder));
    } catch (error) {
      if (isMissing(error)) return [];
      throw error;
    }
  }
}

async function makeFolder(folder: string): Promise<void> {
  const first = await mkdir(folder, { recursive: true, mode: FOLDER_MODE });
  if (first === undefined) return;
  for (let made = folder; made.length >= first.length; made = path.dirname(made))
    syncDirectory(path.dirname(made));
}

function isMissing(error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === 'ENOENT';
}
