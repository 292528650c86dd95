/**
 * Presents a stream as a file that is read once from its beginning, for a backup that comes from another
 * program or from an archive.
 */
import type { Done, File } from '../../src/storage/files/files.ts';

export class StreamedFile implements Pick<File, 'readInto' | 'close'> {
  readonly #chunks: AsyncIterator<Buffer>;
  #rest: Uint8Array = new Uint8Array();

  constructor(chunks: AsyncIterable<Buffer>) {
    this.#chunks = chunks[Symbol.asyncIterator]();
  }

  /** Fills `target`, unless the stream ends first. */
  readInto(_offset: number, target: Uint8Array, done: Done<number>): void {
    this.#fill(target).then(
      (bytes) => done(undefined, bytes),
      (error: unknown) => done(error as Error, 0),
    );
  }

  close(done: Done): void {
    Promise.resolve(this.#chunks.return?.()).then(
      () => done(undefined),
      (error: unknown) => done(error as Error),
    );
  }

  async #fill(target: Uint8Array): Promise<number> {
    let filled = 0;
    while (filled < target.length) {
      if (this.#rest.length === 0) {
        const next = await this.#chunks.next();
        if (next.done === true) break;
        this.#rest = next.value;
      }
      const taken = this.#rest.subarray(0, target.length - filled);
      target.set(taken, filled);
      filled += taken.length;
      this.#rest = this.#rest.subarray(taken.length);
    }
    return filled;
  }
}
