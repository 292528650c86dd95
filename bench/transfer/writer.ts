/**
 * A client that sends one write at a time, as fast as possible. If a reply says that the write was not
 * executed, the client retries immediately on the same connection. Any other error, or a broken connection,
 * fails the benchmark.
 */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';

const OK = '+OK\r\n';
const NOT_DONE = '-CLUSTERDOWN ';

export class Writer {
  /** The number of writes that were retried. */
  retries = 0;
  readonly #socket: Socket;
  readonly #request: string;
  readonly #acknowledged: () => void;
  readonly #ended: Promise<void>;
  #answer = '';
  #stopping = false;

  /** Rejects if nothing listens on the port. */
  static async open(port: number, key: string, acknowledged: () => void): Promise<Writer> {
    const socket = connect({ port, host: '127.0.0.1', noDelay: true });
    await once(socket, 'connect');
    return new Writer(socket, key, acknowledged);
  }

  private constructor(socket: Socket, key: string, acknowledged: () => void) {
    this.#socket = socket;
    this.#acknowledged = acknowledged;
    this.#request = `*3\r\n$3\r\nSET\r\n$${key.length}\r\n${key}\r\n$16\r\n${'x'.repeat(16)}\r\n`;
    this.#ended = new Promise((resolve, reject) => {
      socket.on('error', reject).on('close', () => {
        if (this.#stopping) resolve();
        else reject(new Error('a connection closed, so the outcome of its write is unknown'));
      });
      socket.on('data', (chunk) => {
        try {
          this.#receive(chunk.toString('latin1'));
        } catch (error) {
          reject(error);
          socket.destroy();
        }
      });
    });
    socket.write(this.#request);
  }

  /** Rejects with the first write that failed; resolves after `stop`. */
  get ended(): Promise<void> {
    return this.#ended;
  }

  /** Stops writing after the reply to the current write. */
  stop(): void {
    this.#stopping = true;
  }

  #receive(text: string): void {
    this.#answer += text;
    if (!this.#answer.endsWith('\r\n')) return;
    const answer = this.#answer;
    this.#answer = '';
    if (answer === OK) this.#acknowledged();
    else if (answer.startsWith(NOT_DONE)) this.retries += 1;
    else throw new Error(`a SET was answered ${JSON.stringify(answer)}`);
    if (this.#stopping) this.#socket.destroy();
    else this.#socket.write(this.#request);
  }
}
