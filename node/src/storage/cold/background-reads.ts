/** The asynchronous reads of one file. A descriptor must stay open until they end, because it is reused. */
import fs from 'node:fs';

export class BackgroundReads {
  #count = 0;
  #close: (() => void) | undefined;

  /** See `RunFile.readLater`. It drops the error, because the synchronous read that follows reports it. */
  read(descriptor: number, offset: number, target: Uint8Array, done: (isRead: boolean) => void): void {
    if (this.#close !== undefined) return void setImmediate(done, false);
    this.#count += 1;
    fs.read(descriptor, target, 0, target.length, offset, (error, bytes) => {
      this.#count -= 1;
      if (this.#count === 0) this.#close?.();
      done(error === null && bytes === target.length);
    });
  }

  /** Calls back when no read is in flight. Later reads fail. */
  close(close: () => void): void {
    this.#close = close;
    if (this.#count === 0) close();
  }
}
