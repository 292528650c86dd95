/** Closes a socket after its last reply. */
import type { Socket } from 'node:net';
import { DISCARDED_INPUT_MS_MAX } from '../limits.ts';

/**
 * If the client may still be sending, as after a protocol error, its input would reset a
 * closed connection, and the reset could discard replies. In that case the server only half-closes the
 * connection, and discards the input for a while.
 */
export function endSocket(socket: Socket, maySend: boolean): void {
  if (socket.writableEnded) return;
  if (!maySend) return socket.destroySoon();
  socket.end();
  const timer = setTimeout(() => socket.destroy(), DISCARDED_INPUT_MS_MAX);
  socket.once('close', () => clearTimeout(timer));
}
