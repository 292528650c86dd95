/**
 * Where an archive lies: files with names like `a/b/c`, which appear whole or not at all. Failures are
 * `CommandFailure`s or errors of the system.
 */
import { NodeError } from '../../src/errors.ts';

export type Chunks = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

export interface Destination {
  /** For messages. */
  readonly url: string;
  /** The names of the files and folders in a folder, in no order. `folder` is empty or ends with a slash. */
  list(folder: string): Promise<string[]>;
  /** Throws `MissingFile` if there is none. */
  read(name: string): AsyncIterable<Buffer>;
  /** Resolves when the file is durable. If `chunks` throws, no file appears. */
  write(name: string, chunks: Chunks, estimatedBytes?: number): Promise<void>;
  /** The file need not exist. */
  remove(name: string): Promise<void>;
  /** Frees the space of writes in a folder that killed processes began long ago. */
  removeUnfinished(folder: string): Promise<void>;
}

export class MissingFile extends NodeError {
  readonly code = 'MISSING_FILE';
  constructor(destination: Destination, name: string) {
    super(`${destination.url}/${name} is missing`);
  }
}
