/**
 * Divides free memory among the kernel's buffers for sockets. Throughout, `freeBytes` is the memory that the
 * process itself leaves, without regard to its sockets.
 */

const KIB = 1024;
const MIB = 1024 * KIB;

/** Sockets need some memory even if the process has none to spare. The reserve for the kernel covers it. */
export const FREE_BYTES_MIN = 12 * MIB;
/** The share for each direction. The rest is for the requests, replies and garbage that come with load. */
const DIRECTION_SHARE = 1 / 5;
/** Above this share, the buffers of a direction become so small that transfers are slow. */
const SCARCE_SHARE = 1 / 2;
/** A size rises only with this margin, because free memory varies with garbage. */
const RISING_MARGIN = 3 / 4;
/** Above this share, connections are reset. The rest covers the time until the next measurement. */
const LIMIT_SHARE = 7 / 8;
/** Less than this share is not worth measuring. It fits in the memory that garbage always leaves. */
const NEGLIGIBLE_SHARE = 1 / 16;
/** Even idle sockets keep a few pages. */
const NEGLIGIBLE_BYTES_MIN = 4 * MIB;

/** If every socket can have this much, which is the default maximum for sending, the kernel chooses. */
export const AMPLE_BUFFER_BYTES = 4 * MIB;
/** A buffer must hold two packets of the loopback interface, or the sender waits for a timer after each. */
const FLUENT_BUFFER_BYTES = 128 * KIB;
/** This holds ten packets of an ordinary network. */
const SCARCE_BUFFER_BYTES = 16 * KIB;

/** The state of the buffers for one direction. */
export interface BufferUsage {
  readonly sockets: number;
  readonly heldBytes: number;
  /** The current size of each buffer. */
  readonly bufferBytes: number;
}

/** Returns the next size of each buffer, which is a power of two. */
export function nextBufferBytes(freeBytes: number, usage: BufferUsage): number {
  const risenBytes = Math.max(usage.bufferBytes, fittingBytes(freeBytes * RISING_MARGIN, usage));
  return Math.min(fittingBytes(freeBytes, usage), risenBytes);
}

function fittingBytes(freeBytes: number, { sockets, heldBytes }: BufferUsage): number {
  if (heldBytes > freeBytes * SCARCE_SHARE) return SCARCE_BUFFER_BYTES;
  const shareBytes = freeBytes * DIRECTION_SHARE;
  if (heldBytes > shareBytes) return FLUENT_BUFFER_BYTES;
  const bytes = 2 ** Math.floor(Math.log2(shareBytes / sockets));
  return Math.min(Math.max(bytes, FLUENT_BUFFER_BYTES), AMPLE_BUFFER_BYTES);
}

export function socketBytesMax(freeBytes: number): number {
  return freeBytes * LIMIT_SHARE;
}

export function negligibleBytes(freeBytes: number): number {
  return Math.max(freeBytes * NEGLIGIBLE_SHARE, NEGLIGIBLE_BYTES_MIN);
}

export interface SocketUsage {
  readonly heldBytes: number;
  /** The time for which its client has taken none of the output that the kernel holds. */
  readonly stalledMs: number;
}

/** Returns the sockets to reset to free `excessBytes`: the longest stalled, and then the largest. */
export function socketsToReset<Each extends SocketUsage>(
  sockets: readonly Each[],
  excessBytes: number,
): Each[] {
  const chosen: Each[] = [];
  let leftBytes = excessBytes;
  for (const socket of sockets.toSorted((a, b) => b.stalledMs - a.stalledMs || b.heldBytes - a.heldBytes)) {
    if (leftBytes <= 0) break;
    if (socket.heldBytes > 0) chosen.push(socket);
    leftBytes -= socket.heldBytes;
  }
  return chosen;
}
