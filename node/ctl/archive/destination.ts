/**
 * The storage of an archive: files with names like `a/b/c`, which are created atomically. Failures are
 * `CommandFailure`s or system errors.
 */
import { NodeError } from '../../lib/errors.ts';

export type Chunks = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

export interface Destination {
  /** Identifies the destination in messages. */
  readonly url: string;
  /**
   * The names of the files and folders in a folder, in no order. `folder` is empty or ends with a slash. With
   * `after`, only the names that sort after it are listed.
   */
  list(folder: string, after?: string): Promise<string[]>;
  /** Throws `MissingFile` if the file does not exist. */
  read(name: string): AsyncIterable<Buffer>;
  /** Resolves when the file is durable. If `chunks` throws, no file appears. */
  write(name: string, chunks: Chunks, estimatedBytes?: number): Promise<void>;
  /** The file need not exist. */
  remove(name: string): Promise<void>;
  /** Cleans up the unfinished writes that killed processes left in a folder long ago. */
  removeUnfinished(folder: string): Promise<void>;
}

export class MissingFile extends NodeError {
  readonly code = 'MISSING_FILE';
  constructor(destination: Destination, name: string) {
    super(`${destination.url}/${name} is missing`);
  }
}
