/** A connection of a load generator. It never sends a request again, and it only counts the replies. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { RespReader, type ValueBuilder } from '../../node/lib/redis/resp-reader.ts';
import type { RequestRing } from './request-ring.ts';

/** The code that is counted for each request whose connection broke before the reply. */
const DISCONNECTED = 'DISCONNECTED';

/** Reduces a reply to the code of its error, or to the empty string. */
const ERROR_CODE: ValueBuilder<string> = {
  nil: '',
  scalar: (type, text) => (type === 'error' ? (text.split(' ', 1)[0] ?? text) : ''),
  aggregate: (_, items) => items.find((code) => code !== '') ?? '',
};

/** The outcomes of the requests of any number of connections. */
export class Outcomes {
  succeeded = 0;
  /** The number of requests by error code. */
  readonly errors: Record<string, number> = {};

  countErrors(code: string, requests: number): void {
    this.errors[code] = (this.errors[code] ?? 0) + requests;
  }
}

export class LoadConnection {
  readonly #socket: Socket;
  readonly #ring: RequestRing;
  readonly #outcomes: Outcomes;
  readonly #reader = new RespReader(ERROR_CODE);
  #position: number;
  #inFlight = 0;
  #onAnswered: (() => void) | undefined;

  /** Opens connections to the ports in turn. They start at evenly spaced positions of the ring. */
  static async openMany(
    ports: readonly number[],
    count: number,
    ring: RequestRing,
    outcomes: Outcomes,
  ): Promise<LoadConnection[]> {
    const opening = Array.from({ length: count }, async (_, index) => {
      const socket = connect({ host: '127.0.0.1', port: ports[index % ports.length] ?? 0, noDelay: true });
      await once(socket, 'connect');
      return new LoadConnection(socket, ring, Math.floor((index * ring.length) / count), outcomes);
    });
    return await Promise.all(opening);
  }

  private constructor(socket: Socket, ring: RequestRing, position: number, outcomes: Outcomes) {
    this.#socket = socket;
    this.#ring = ring;
    this.#position = position;
    this.#outcomes = outcomes;
    socket.on('data', (chunk: Buffer) => this.#receive(chunk));
    // The event `close` follows every error.
    socket.on('error', () => undefined);
    socket.on('close', () => {
      if (this.#inFlight > 0) outcomes.countErrors(DISCONNECTED, this.#inFlight);
      this.#onAnswered?.();
    });
  }

  /** True while the kernel's buffers are full because the server does not read. */
  get isBlocked(): boolean {
    return this.#socket.writableLength > 0;
  }

  get isClosed(): boolean {
    return this.#socket.destroyed;
  }

  /** Sends the next requests of the ring. */
  send(requests: number): void {
    if (requests === 0) return;
    if (this.isClosed) return this.#outcomes.countErrors(DISCONNECTED, requests);
    for (const slice of this.#ring.slices(this.#position, requests)) this.#socket.write(slice);
    this.#position += requests;
    this.#inFlight += requests;
  }

  /** Sends the next requests of the ring, and waits until all of them have an outcome. */
  async exchange(requests: number): Promise<void> {
    this.send(requests);
    if (this.isClosed) return;
    await new Promise<void>((resolve) => {
      this.#onAnswered = resolve;
    });
  }

  /** Resets the connection, which discards what is not sent yet. Requests in flight get no outcome. */
  abandon(): void {
    this.#inFlight = 0;
    if (!this.isClosed) this.#socket.resetAndDestroy();
  }

  #receive(buffer: Buffer): void {
    const cursor = { buffer, at: 0 };
    for (let code = this.#reader.read(cursor); code !== undefined; code = this.#reader.read(cursor)) {
      this.#inFlight -= 1;
      if (code === '') this.#outcomes.succeeded += 1;
      else this.#outcomes.countErrors(code, 1);
    }
    if (this.#inFlight === 0) this.#onAnswered?.();
  }
}
