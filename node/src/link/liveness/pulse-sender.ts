/** The connections on which the liveness thread sends pulses. The main thread opens and closes them. */
import { connect, type Socket } from 'node:net';
import { encodePulse, type Pulse, PULSE_KEEP_ALIVE_MS, pulseRequest } from './pulse-format.ts';
import type { PulseTarget } from './thread-protocol.ts';

/**
 * The kernel repeats a lost SYN at growing intervals for minutes, so a new attempt succeeds much sooner after
 * a partition. The limit covers only TCP: the rest of the handshake needs the peer's main thread, which may
 * be busy.
 */
const CONNECT_MS_MAX = 2_000;

export class PulseSender {
  readonly #sockets = new Map<number, Socket>();
  readonly #onClosed: (id: number, reason: string) => void;

  constructor(onClosed: (id: number, reason: string) => void) {
    this.#onClosed = onClosed;
  }

  connect(id: number, { address: host, port, tls, ticket }: PulseTarget): void {
    // The TLS module costs memory, so it is loaded only if it is needed.
    const socket =
      tls === undefined
        ? connect({ host, port })
        : process.getBuiltinModule('node:tls').connect({ ...tls, host, port });
    let reason = 'the peer closed the connection';
    this.#sockets.set(id, socket);
    socket.setNoDelay(true).setKeepAlive(true, PULSE_KEEP_ALIVE_MS);
    const timer = setTimeout(
      () => socket.destroy(new Error(`no connection within ${CONNECT_MS_MAX} ms`)),
      CONNECT_MS_MAX,
    );
    socket.once('connect', () => clearTimeout(timer));
    socket.on('error', (error) => {
      reason = error.message;
    });
    socket.on('close', () => {
      clearTimeout(timer);
      if (this.#sockets.delete(id)) this.#onClosed(id, reason);
    });
    // The response is not needed, because a peer that refuses the request closes the connection.
    socket.resume().write(pulseRequest(ticket));
  }

  disconnect(id: number): void {
    this.#sockets.get(id)?.destroy();
    this.#sockets.delete(id);
  }

  send(pulse: Pulse): void {
    const bytes = encodePulse(pulse);
    for (const socket of this.#sockets.values()) {
      if (socket.writable && socket.writableLength === 0) socket.write(bytes);
    }
  }
}
