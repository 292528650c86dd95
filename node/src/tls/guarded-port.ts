/**
 * Guards a TLS port before the handshake: clients without TLS, recognized by their first byte, get an error
 * text, and the time and number of unfinished handshakes is limited.
 */
import type { Socket } from 'node:net';
import type { Server } from 'node:tls';

/** The first byte of a TLS record that begins a handshake. */
const HANDSHAKE_RECORD = 22;
/** Four times the connections that the kernel completes while we are busy. */
const HANDSHAKES_MAX = 2_048;
/** For a client without TLS to read the error. */
const ANSWER_MS = 1_000;

/** Runs before the server's own connection listener, which must be the only one so far. */
export function guardPort(server: Server, plainAnswer: string, handshakeMsMax: number): void {
  const handshake = server.listeners('connection') as ((socket: Socket) => void)[];
  server.removeAllListeners('connection');
  const pending = new Map<string, Socket>();
  server.on('connection', (socket: Socket) => {
    if (pending.size >= HANDSHAKES_MAX) dropOldest(pending);
    const name = nameOf(socket);
    pending.set(name, socket);
    const timer = setTimeout(() => socket.destroy(), handshakeMsMax);
    socket.once('close', () => {
      clearTimeout(timer);
      if (pending.get(name) === socket) pending.delete(name);
    });
    const lookAtFirstByte = (): void => {
      const bytes = socket.read() as Buffer | null;
      // No byte yet, or the end of the connection.
      if (bytes === null) return;
      socket.off('readable', lookAtFirstByte);
      socket.off('error', ignore);
      clearTimeout(timer);
      if (bytes[0] !== HANDSHAKE_RECORD) {
        answerPlainly(socket, plainAnswer);
        return;
      }
      socket.unshift(bytes);
      for (const listener of handshake) listener.call(server, socket);
    };
    socket.on('error', ignore);
    socket.on('readable', lookAtFirstByte);
  });
  server.on('secureConnection', (socket) => pending.delete(nameOf(socket)));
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
  socket.resume();
  socket.end(answer);
  // Reads and drops further input: closing with unread input would reset the connection before the client
  // reads the error.
  const cut = setTimeout(() => socket.destroy(), ANSWER_MS);
  socket.once('close', () => clearTimeout(cut));
}

/** The same for a TLS socket and the plain one below it. */
function nameOf(socket: Socket): string {
  return `${socket.remoteAddress} ${socket.remotePort} ${socket.localPort}`;
}

/** Errors before the first byte are not of interest. */
function ignore(): void {}
