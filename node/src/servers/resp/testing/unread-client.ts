/** A client in virtual time that reads only when it is told to, so that the server holds its replies. */
import type { VirtualLoop } from '../../../flow/testing/virtual-loop.ts';
import type { RespPort } from '../../redis-port/port.ts';
import type { ClientTransport, TransportListener } from '../output/client-transport.ts';

/** What a socket delivers at a time. */
const CHUNK_BYTES = 64 * 1024;
/** This much unsent output leaves the server no room to write. */
const FULL_BYTES = 2 ** 30;

export class UnreadClient implements ClientTransport {
  /** What it has read, if `keepsText` is set. */
  text = '';
  keepsText = false;
  receivedBytes = 0;
  writtenBytes = 0;
  unsentBytes = FULL_BYTES;
  /** The server counts unsent bytes only while this is true, and this client keeps none in memory. */
  readonly needsDrain = false;
  readonly isOutputFinished = false;
  isOutputEnded = false;
  readonly #loop: VirtualLoop;
  #listener: TransportListener | undefined;
  #input: Buffer = Buffer.alloc(0);
  #isPaused = false;
  #takesOneWrite = false;

  constructor(port: RespPort, loop: VirtualLoop) {
    this.#loop = loop;
    port.accept(this, '127.0.0.1:40000', '127.0.0.1:6379');
  }

  /** The server takes the input when the loop runs. */
  send(input: Buffer): void {
    this.#input = this.#input.length === 0 ? input : Buffer.concat([this.#input, input]);
    this.#loop.defer(() => this.#deliver());
  }

  /** After the next write of the server, a streamed reply is in progress. */
  readOneWrite(): void {
    this.readAll();
    this.#takesOneWrite = true;
  }

  readAll(): void {
    this.#takesOneWrite = false;
    this.unsentBytes = 0;
    this.#loop.defer(() => this.#listener?.drained());
  }

  #deliver(): void {
    while (!this.#isPaused && !this.isOutputEnded && this.#input.length > 0) {
      const chunk = this.#input.subarray(0, CHUNK_BYTES);
      this.#input = this.#input.subarray(CHUNK_BYTES);
      this.receivedBytes += chunk.length;
      this.#listener?.received(chunk);
    }
  }

  start(listener: TransportListener): void {
    this.#listener = listener;
  }

  write(data: string | Buffer): void {
    this.writtenBytes += data.length;
    if (this.#takesOneWrite) this.unsentBytes = FULL_BYTES;
    if (this.keepsText) this.text += data.toString('latin1');
  }

  pauseInput(): void {
    this.#isPaused = true;
  }

  resumeInput(): void {
    if (this.#isPaused) this.#loop.defer(() => this.#deliver());
    this.#isPaused = false;
  }

  destroy(): void {
    this.isOutputEnded = true;
    this.#loop.defer(() => {
      this.#listener?.closed();
      this.#listener = undefined;
    });
  }

  endOutput(): void {
    this.destroy();
  }

  closeAfterOutput(): void {
    this.destroy();
  }

  deliveryMark(): number {
    return this.writtenBytes;
  }

  isDelivered(): boolean {
    return true;
  }
}
