/**
 * Reads and sets the sizes of the kernel's buffers for a TCP socket (`SO_SNDBUF` and `SO_RCVBUF`) on Linux.
 *
 * Node.js offers these options only for UDP, but its internal UDP handle accepts any descriptor.
 * Closing the handle would close that descriptor. Each handle is therefore kept, and serves all sockets that
 * get the same descriptor later. It never reads, writes or polls.
 */
import { createSocket } from 'node:dgram';
import type { Socket } from 'node:net';
import { descriptorOf, whileUnpolled } from './socket-handles.ts';

export type Direction = 'send' | 'receive';

interface UdpHandle {
  /** Returns 0 or an error number. */
  open(descriptor: number): number;
  /** Reads the size if `bytes` is 0. On failure, it returns undefined, and `context` gets the error. */
  bufferSize(bytes: number, isReceive: boolean, context: object): number | undefined;
  close(): void;
  unref(): void;
}

const BY_DESCRIPTOR = new Map<number, BufferSizes>();
let handleClass: (new () => UdpHandle) | undefined;

/** The sizes include the kernel's overhead. An instance must not be used after its socket has been closed. */
export class BufferSizes {
  readonly #handle: UdpHandle;

  private constructor(handle: UdpHandle) {
    this.#handle = handle;
  }

  /** Call this when the socket is accepted. Returns undefined if this version of Node.js lacks the handle. */
  static of(socket: Socket): BufferSizes | undefined {
    const descriptor = descriptorOf(socket);
    if (descriptor === undefined) return undefined;
    const known = BY_DESCRIPTOR.get(descriptor);
    if (known !== undefined) return known;
    handleClass ??= findHandleClass();
    if (handleClass === undefined) return undefined;
    const handle = new handleClass();
    // The event loop refuses a second handle for a descriptor that it polls.
    if (whileUnpolled(socket, () => handle.open(descriptor)) !== 0) {
      handle.close();
      return undefined;
    }
    handle.unref();
    const sizes = new BufferSizes(handle);
    BY_DESCRIPTOR.set(descriptor, sizes);
    return sizes;
  }

  get(direction: Direction): number | undefined {
    return this.#handle.bufferSize(0, direction === 'receive', {});
  }

  /**
   * The kernel no longer tunes the buffer afterwards. It doubles the value that it is given, and limits it to
   * `net.core.wmem_max` or `net.core.rmem_max` first. It keeps the data that exceeds a smaller size.
   */
  set(direction: Direction, bytes: number): void {
    this.#handle.bufferSize(bytes / 2, direction === 'receive', {});
  }
}

function findHandleClass(): (new () => UdpHandle) | undefined {
  const socket = createSocket('udp4');
  const field = Object.getOwnPropertySymbols(socket).find(
    ({ description }) => description === 'state symbol',
  );
  const fields = socket as unknown as Record<symbol, { handle?: Partial<UdpHandle> } | undefined>;
  const handle = field === undefined ? undefined : fields[field]?.handle;
  socket.close();
  return handle?.open === undefined || handle.bufferSize === undefined
    ? undefined
    : (handle.constructor as new () => UdpHandle);
}
