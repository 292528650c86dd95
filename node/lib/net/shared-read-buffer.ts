/**
 * Reads sockets into shared buffers. By default Node.js allocates memory outside of V8's heap for each read,
 * which costs more than parsing a short request.
 *
 * Node.js supports this for outgoing sockets (the `onread` option of `net.Socket`), but not for sockets that
 * a server accepts. This module therefore sets the internal fields that the constructor sets for `onread`. If
 * a version of Node.js lacks these fields, sockets are read in the default way.
 */
import { Socket } from 'node:net';
import { readBufferControlOf } from './socket-handles.ts';

/** The default read size of Node.js. */
const BUFFER_BYTES = 64 * 1024;
const BUFFER = Buffer.allocUnsafeSlow(BUFFER_BYTES);

/** Making a view costs about as much as parsing a short request, so the views of short reads are kept. */
const VIEWS: (Buffer | undefined)[] = Array.from({ length: 1024 });

const FIELDS = Object.getOwnPropertySymbols(new Socket());
const BUFFER_FIELD = FIELDS.find(({ description }) => description === 'kBuffer');
const CALLBACK_FIELD = FIELDS.find(({ description }) => description === 'kBufferCb');
const NEXT_BUFFER_FIELD = FIELDS.find(({ description }) => description === 'kBufferGen');

type SocketInternals = Record<symbol, unknown>;

/**
 * Passes everything that the socket reads to `receive`. The memory of a chunk is reused after `receive`
 * returns. Call this before the event loop first reads the socket. Returns false if this version of Node.js
 * still allocates memory for each read.
 */
export function readWithSharedBuffer(socket: Socket, receive: (chunk: Buffer) => void): boolean {
  // A TLS socket may have read something together with the end of its handshake.
  socket.on('data', receive);
  const internals = socket as unknown as SocketInternals;
  const handle = readBufferControlOf(socket);
  if (BUFFER_FIELD === undefined || CALLBACK_FIELD === undefined || handle === undefined) {
    return false;
  }
  internals[BUFFER_FIELD] = BUFFER;
  internals[CALLBACK_FIELD] = (bytes: number) => {
    receive(bytes < VIEWS.length ? (VIEWS[bytes] ??= BUFFER.subarray(0, bytes)) : BUFFER.subarray(0, bytes));
  };
  handle.useUserBuffer(BUFFER);
  return true;
}

/** A reader that provides the memory for each read. */
export interface SocketReader {
  /** Returns the memory for the next read, which must not be empty. */
  nextBuffer(): Buffer;
  /** Called when that memory begins with `bytes` new bytes. Returning false stops reading, as `push` does. */
  received(bytes: number): boolean;
}

/**
 * Reads the socket into the reader's buffers. It emits only the 'data' events that the reader pushes. Returns
 * false, and never calls the reader, if this version of Node.js still allocates memory for each read.
 */
export function readIntoBuffers(socket: Socket, reader: SocketReader): boolean {
  const internals = socket as unknown as SocketInternals;
  const handle = readBufferControlOf(socket);
  if (BUFFER_FIELD === undefined || CALLBACK_FIELD === undefined || NEXT_BUFFER_FIELD === undefined)
    return false;
  if (handle === undefined) return false;
  const first = reader.nextBuffer();
  internals[BUFFER_FIELD] = first;
  internals[NEXT_BUFFER_FIELD] = () => reader.nextBuffer();
  internals[CALLBACK_FIELD] = (bytes: number) => reader.received(bytes);
  handle.useUserBuffer(first);
  return true;
}
