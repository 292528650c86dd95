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

/** The descriptor of a TCP socket. Either call releases it, and then calls `done`. */
export interface CloseControl {
  /** The bytes that the kernel has not accepted yet. */
  readonly writeQueueSize: number;
  /** The kernel keeps the output that it has accepted, and goes on sending it. */
  close(done?: () => void): void;
  /** The kernel discards all output. This must not be called in the same turn as `socket.end`. */
  reset(done?: () => void): void;
  unref(): void;
}

interface Handle extends AcceptControl, CloseControl, Partial<ReadBufferControl> {
  readonly fd?: number;
  readonly reading?: boolean;
  onconnection?: (status: number, client: unknown) => void;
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

/** Calls `action` while the event loop does not poll a socket that has just been accepted. */
export function whileUnpolled<Result>(socket: Socket, action: () => Result): Result {
  const handle = handleOf(socket);
  if (handle?.reading !== true) return action();
  handle.readStop();
  const result = action();
  handle.readStart();
  return result;
}

/**
 * Calls `closing` instead of closing the descriptor when the socket is destroyed, by whatever code. The
 * socket is no longer read then, and emits 'close' when `done` is called. It must not be a TLS socket, but
 * may carry one.
 */
export function interceptClose(
  socket: Socket,
  closing: (control: CloseControl, isReset: boolean, done: () => void) => void,
): void {
  const handle = handleOf(socket);
  if (handle === undefined) return;
  for (const how of ['close', 'reset'] as const) {
    handle[how] = (done = () => undefined) => {
      Reflect.deleteProperty(handle, 'reset');
      Reflect.deleteProperty(handle, 'close');
      handle.readStop();
      closing(handle, how === 'reset', done);
    };
  }
}

/**
 * Makes `target` own the connections that `source` accepts. An emitted 'connection' would bypass the socket
 * options of `target`, and its count of connections, for which `close` waits.
 */
export function forwardAccepted(source: Server, target: Server): void {
  const handle = handleOf(source);
  if (handle === undefined) return;
  handle.onconnection = (status, client) => handleOf(target)?.onconnection?.(status, client);
}

function handleOf(owner: Socket | Server): Handle | undefined {
  return (owner as { _handle?: Handle | null })._handle ?? undefined;
}
