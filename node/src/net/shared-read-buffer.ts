/**
 * Reads sockets into memory that many reads share. By default Node.js allocates memory outside of V8's heap for each read, which costs more
 * than to parse a short request.
 *
 * Node.js documents this for sockets that a program opens (`onread` of `net.Socket`), but has no such option for those that a server accepts.
 * So they get here the fields that the constructor sets for `onread`. With a Node.js that has other fields, they are read as by default.
 */
import { Socket } from 'node:net';

/** What Node.js reads at once by default. */
const BUFFER_BYTES = 64 * 1024;
const BUFFER = Buffer.allocUnsafeSlow(BUFFER_BYTES);

const FIELDS = Object.getOwnPropertySymbols(new Socket());
const BUFFER_FIELD = FIELDS.find(({ description }) => description === 'kBuffer');
const CALLBACK_FIELD = FIELDS.find(({ description }) => description === 'kBufferCb');
const NEXT_BUFFER_FIELD = FIELDS.find(({ description }) => description === 'kBufferGen');

/** So that no more than an eighth of one stays unused. */
const SLAB_BYTES = 8 * BUFFER_BYTES;

interface SocketInternals {
  readonly _handle?: { useUserBuffer?(buffer: Buffer): void } | null;
  [field: symbol]: unknown;
}

/**
 * `receive` gets all that the socket reads; the memory of a chunk is used again after the call. To be called before the event loop reads the
 * socket. Returns false when this Node.js allocates memory for each read all the same.
 */
export function readWithSharedBuffer(socket: Socket, receive: (chunk: Buffer) => void): boolean {
  // A TLS socket may have read something together with the end of its handshake.
  socket.on('data', receive);
  const internals = socket as unknown as SocketInternals;
  const handle = internals._handle;
  if (BUFFER_FIELD === undefined || CALLBACK_FIELD === undefined || handle?.useUserBuffer === undefined) {
    return false;
  }
  internals[BUFFER_FIELD] = BUFFER;
  internals[CALLBACK_FIELD] = (bytes: number) => {
    receive(BUFFER.subarray(0, bytes));
  };
  handle.useUserBuffer(BUFFER);
  return true;
}

/**
 * For a reader that keeps its chunks for a while: they come as 'data' events as usual, but lie one behind the other in larger buffers.
 * Returns false when this Node.js allocates memory for each read all the same.
 */
export function readIntoSlabs(socket: Socket): boolean {
  const internals = socket as unknown as SocketInternals;
  const handle = internals._handle;
  if (BUFFER_FIELD === undefined || CALLBACK_FIELD === undefined || NEXT_BUFFER_FIELD === undefined)
    return false;
  if (handle?.useUserBuffer === undefined) return false;
  let free = Buffer.allocUnsafeSlow(SLAB_BYTES);
  internals[BUFFER_FIELD] = free;
  internals[NEXT_BUFFER_FIELD] = () => free;
  internals[CALLBACK_FIELD] = (bytes: number) => {
    const chunk = free.subarray(0, bytes);
    free = free.length - bytes < BUFFER_BYTES ? Buffer.allocUnsafeSlow(SLAB_BYTES) : free.subarray(bytes);
    return socket.push(chunk);
  };
  handle.useUserBuffer(free);
  return true;
}
