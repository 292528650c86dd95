/**
 * The only module that accesses `_handle`, the private field behind the sockets and servers of Node.js. Its
 * callers tolerate a missing handle, so only the tests reveal that a new version of Node.js has changed it.
 */
import type { Server, Socket } from 'node:net';

/** Starts and stops the polling of a listening descriptor. Stopping has an effect only after a start. */
export interface AcceptControl {
  readStart(): number;
  readStop(): number;
}

export interface ReadBufferControl {
  /** Sets the memory that the next read fills. */
  useUserBuffer(buffer: Buffer): void;
}

interface Handle extends AcceptControl, Partial<ReadBufferControl> {
  readonly fd?: number;
  readonly writeQueueSize?: number;
}

/** Returns undefined if the socket or server is not open, and on Windows. */
export function descriptorOf(owner: Socket | Server): number | undefined {
  const descriptor = handleOf(owner)?.fd ?? -1;
  return descriptor < 0 ? undefined : descriptor;
}

/** The bytes that the kernel has not accepted yet. Unlike `writableLength`, this decreases during a write. */
export function writeQueueBytes(socket: Socket): number | undefined {
  return handleOf(socket)?.writeQueueSize;
}

/**
 * Node.js has no public way to stop accepting connections without closing the descriptor. This works only for
 * a server that was started with `listen({ fd })`.
 */
export function acceptControlOf(server: Server): AcceptControl | undefined {
  return handleOf(server);
}

/** Node.js has no public way to choose the read buffer of a socket that a server has accepted. */
export function readBufferControlOf(socket: Socket): ReadBufferControl | undefined {
  const handle = handleOf(socket);
  return handle?.useUserBuffer === undefined ? undefined : (handle as ReadBufferControl);
}

function handleOf(owner: Socket | Server): Handle | undefined {
  return (owner as { _handle?: Handle | null })._handle ?? undefined;
}
