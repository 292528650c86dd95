/**
 * Limits the number of client connections, for each port and for the process. A connection beyond the limit
 * gets an error and is closed.
 */
import type { Server, Socket } from 'node:net';
import { LogThrottle } from '../logging/log-throttle.ts';
import type { SocketBuffers } from './socket-buffers.ts';

/**
 * How many refused connections stay open until their clients have read the error. Any more are closed at
 * once.
 */
const REFUSALS_MAX = 16;
/** How long a refused client has to read the error. */
const REFUSAL_MS = 1_000;

export interface PortLimit {
  /** How log messages name the clients of this port, for example `Redis clients`. */
  readonly callers: string;
  /** The limit of this port. */
  readonly max: number;
  /**
   * The error to send to a refused client, or a function that builds it from the beginning of the request. If
   * it is undefined, the connection is closed without an error.
   */
  readonly refusal: string | undefined | ((request: string) => string | undefined);
  /** Called for each refused connection. */
  readonly refused: () => void;
}

export class ConnectionLimiter {
  readonly max: number;
  /** Whether the process has the memory for another connection. */
  hasMemory: () => boolean = () => true;
  readonly #report: (text: string) => void;
  readonly #buffers: SocketBuffers | undefined;
  #open = 0;
  #refusals = 0;
  readonly #refusalLog = new LogThrottle();

  /**
   * `report` receives a rate-limited log message while connections are being refused. `buffers` gets each
   * admitted connection.
   */
  constructor(
    max = Number.POSITIVE_INFINITY,
    report: (text: string) => void = () => undefined,
    buffers?: SocketBuffers,
  ) {
    this.#buffers = buffers;
    this.max = max;
    this.#report = report;
  }

  get open(): number {
    return this.#open;
  }

  /** Enforces the limits on `server`. Its existing connection listeners see only the admitted connections. */
  guard(server: Server, port: PortLimit): void {
    const admitted = server.listeners('connection') as ((socket: Socket) => void)[];
    server.removeAllListeners('connection');
    let open = 0;
    server.on('connection', (socket: Socket) => {
      const reason = this.#whyFull(port, open);
      if (reason !== undefined) {
        this.#reportRefusal(port, reason);
        port.refused();
        this.#refuse(socket, port.refusal);
        return;
      }
      open += 1;
      this.#open += 1;
      socket.once('close', () => {
        open -= 1;
        this.#open -= 1;
      });
      this.#buffers?.add(socket);
      for (const listener of admitted) listener.call(server, socket);
    });
  }

  #refuse(socket: Socket, refusal: PortLimit['refusal']): void {
    // The client may disconnect without waiting for the error.
    socket.on('error', () => undefined);
    const mayWait = this.#refusals < REFUSALS_MAX;
    if (typeof refusal === 'string' && !mayWait) {
      socket.end(refusal, () => socket.destroy());
      return;
    }
    if (refusal === undefined || !mayWait) {
      socket.destroy();
      return;
    }
    this.#refusals += 1;
    // Reads and drops further input: closing with unread input would reset the connection before the client
    // reads the error.
    socket.resume();
    if (typeof refusal === 'string') socket.end(refusal);
    else {
      socket.once('data', (request: Buffer) => {
        const text = refusal(request.latin1Slice());
        if (text === undefined) socket.destroy();
        else socket.end(text);
      });
    }
    const disconnectTimer = setTimeout(() => socket.destroy(), REFUSAL_MS);
    socket.once('close', () => {
      clearTimeout(disconnectTimer);
      this.#refusals -= 1;
    });
  }

  #whyFull({ max }: PortLimit, open: number): string | undefined {
    if (open >= max) return `their port has reached its limit of ${max} connections`;
    if (this.#open + (this.#buffers?.closingCount ?? 0) >= this.max)
      return `${this.max} connections are open, the maximum for the current open file limit (ulimit -n, LimitNOFILE=)`;
    return this.hasMemory() ? undefined : 'the data and the clients have filled the memory of the replicas';
  }

  #reportRefusal({ callers }: PortLimit, reason: string): void {
    if (!this.#refusalLog.admits()) return;
    this.#report(
      `refusing connections from ${callers}: ${reason}. Check for clients that open connections and never close them`,
    );
  }
}
