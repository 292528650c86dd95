/** One end of a byte stream between two threads, with backpressure. */
import { Duplex } from 'node:stream';
import type { MessagePort } from 'node:worker_threads';

/** `more` allows the next chunk. `end` ends one direction, and `close` both. */
type Signal = 'more' | 'end' | 'close';

export class PortStream extends Duplex {
  readonly #port: MessagePort;
  #onMore: (() => void) | undefined;
  #owesMore = false;

  constructor(port: MessagePort) {
    super();
    this.#port = port;
    port.on('message', (message: Uint8Array | Signal) => this.#receive(message));
  }

  #receive(message: Uint8Array | Signal): void {
    if (message === 'more') {
      const onMore = this.#onMore;
      this.#onMore = undefined;
      onMore?.();
    } else if (message === 'end') {
      this.push(null);
    } else if (message === 'close') {
      // The receiver closes the port, so that the sender can tell when its messages are no longer queued.
      this.#port.close();
      if (this.readableLength === 0 || this.readableFlowing === null) this.destroy();
      else this.once('end', () => this.destroy()).push(null);
    } else {
      this.#owesMore = true;
      if (this.push(message)) this._read();
    }
  }

  override _read(): void {
    if (this.#owesMore) this.#signal('more');
    this.#owesMore = false;
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: () => void): void {
    this.#onMore = done;
    // A chunk may be a view of a much larger buffer, all of which would be cloned.
    const copy = new Uint8Array(chunk);
    this.#port.postMessage(copy, [copy.buffer]);
  }

  override _final(done: () => void): void {
    this.#signal('end');
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#signal('close');
    done(error);
  }

  #signal(signal: Signal): void {
    this.#port.postMessage(signal, []);
  }
}
