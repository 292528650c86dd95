/**
 * Guards a TLS port before the handshake. Clients without TLS are recognized by their first byte, and are
 * refused or admitted. The time and the number of unfinished handshakes are limited.
 */
import type { Socket } from 'node:net';
import type { Server } from 'node:tls';

/** The first byte of a TLS record that begins a handshake. */
export const HANDSHAKE_RECORD = 22;
/** Four times the listen backlog. */
const HANDSHAKES_MAX = 2_048;
/** The time that a plaintext client has to read the error. */
const ANSWER_MS = 1_000;
/**
 * How often to check whether the server is closing. No event signals that, and closing would otherwise wait
 * for silent connections.
 */
const CLOSE_CHECK_MS = 200;

/** What happens to a client without TLS. */
export type PlaintextPolicy =
  | { readonly kind: 'refuse'; readonly answer: string }
  /** After `onAdmitted`, the server emits `secureConnection` for it, as it does after a handshake. */
  | { readonly kind: 'admit'; readonly onAdmitted: (socket: Socket) => void };

/** Runs before the server's own connection listener, which must be the only one so far. */
export function guardPort(server: Server, plaintext: PlaintextPolicy, handshakeMsMax: number): void {
  const handshake = server.listeners('connection') as ((socket: Socket) => void)[];
  server.removeAllListeners('connection');
  const pending = new Map<string, Socket>();
  server.on('connection', (socket: Socket) => {
    if (pending.size >= HANDSHAKES_MAX) dropOldest(pending);
    const name = nameOf(socket);
    pending.set(name, socket);
    socket.once('close', () => {
      if (pending.get(name) === socket) pending.delete(name);
    });
    peekFirstByte(server, socket, handshakeMsMax, (byte) => {
      if (byte === HANDSHAKE_RECORD) {
        for (const listener of handshake) listener.call(server, socket);
      } else if (plaintext.kind === 'refuse') {
        if (byte === undefined) socket.destroy();
        else answerPlainly(socket, plaintext.answer);
      } else if (byte === undefined && !server.listening) {
        socket.destroy();
      } else {
        // A TLS client speaks at once, so a silent one uses plaintext, like the spare connections of a pool.
        // From here on, the port's own timeouts apply to it.
        plaintext.onAdmitted(socket);
        server.emit('secureConnection', socket);
      }
    });
  });
  server.on('secureConnection', (socket) => pending.delete(nameOf(socket)));
}

/**
 * Leaves the byte in the stream. `done` gets undefined if none arrives in time or the server closes. It is
 * not called if the connection ends first.
 */
function peekFirstByte(
  server: Server,
  socket: Socket,
  timeoutMs: number,
  done: (byte: number | undefined) => void,
): void {
  let isWaiting = true;
  const finish = (byte: number | undefined): void => {
    if (!isWaiting || socket.destroyed) return;
    isWaiting = false;
    clearInterval(timer);
    socket.off('readable', read).off('end', close).off('error', ignore);
    done(byte);
  };
  const read = (): void => {
    const bytes = socket.read() as Buffer | null;
    // No byte yet, or the end of the connection.
    if (bytes === null) return;
    socket.unshift(bytes);
    finish(bytes[0]);
  };
  const close = (): void => void socket.destroy();
  const endMs = performance.now() + timeoutMs;
  const check = (): void => {
    // After a long command, timers fire before the sockets are read, where the byte may be waiting.
    if (!server.listening || performance.now() >= endMs) setImmediate(finish, undefined);
  };
  const timer = setInterval(check, Math.min(timeoutMs, CLOSE_CHECK_MS));
  socket.once('close', () => clearInterval(timer));
  socket.on('error', ignore).on('end', close).on('readable', read);
}

function dropOldest(pending: Map<string, Socket>): void {
  for (const [name, socket] of pending) {
    pending.delete(name);
    socket.destroy();
    return;
  }
}

function answerPlainly(socket: Socket, answer: string): void {
  socket.on('error', ignore);
  // Reads and drops further input: closing with unread input would reset the connection before the client
  // reads the error.
  socket.on('data', ignore);
  socket.end(answer);
  const disconnectTimer = setTimeout(() => socket.destroy(), ANSWER_MS);
  socket.once('close', () => clearTimeout(disconnectTimer));
}

/** The name is the same for a TLS socket and its underlying TCP socket. */
function nameOf(socket: Socket): string {
  return `${socket.remoteAddress} ${socket.remotePort} ${socket.localPort}`;
}

/** Errors before the first byte, and the input of a refused client, are not of interest. */
function ignore(): void {}
