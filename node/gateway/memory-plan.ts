/** Divides the memory of the gateway among the runtime, the connections and their buffers. */
import { InvalidInput } from '../lib/errors.ts';
import { CLIENTS_MAX } from '../src/servers/resp/limits.ts';

const KIB = 1024;
const MIB = 1024 * KIB;

/** With less, a job of 10 MiB would not fit in the third of the buffers that is reserved for one. */
export const MEMORY_LIMIT_BYTES_MIN = 128 * MIB;
/** Node.js, the code and the young generation of the heap. */
const RUNTIME_BYTES = 64 * MIB;
/** The kernel also charges a cgroup for the code that runs, and for the sockets themselves. */
const KERNEL_BYTES = 16 * MIB;
/** A third of this holds the longest value. */
const BUFFER_BYTES_MAX = 1024 * MIB;
/** The limit allows one connection for each such amount. An idle connection needs a fraction of it. */
const CONNECTION_BYTES = { plain: 32 * KIB, tls: 128 * KIB };

export interface MemoryPlan {
  /** The memory for the process and the kernel's buffers of its sockets together. */
  readonly usableBytes: number;
  readonly bufferBytes: number;
  readonly connectionsMax: number;
}

/** Throws `InvalidInput` if the limit is too low. */
export function planMemory(limitBytes: number, usesTls: boolean): MemoryPlan {
  if (limitBytes < MEMORY_LIMIT_BYTES_MIN)
    throw new InvalidInput('the memory limit of the container', limitBytes, 'must be at least 128MiB');
  return {
    usableBytes: limitBytes - KERNEL_BYTES,
    // The other half is for garbage and for the sockets.
    bufferBytes: Math.min(Math.floor((limitBytes - RUNTIME_BYTES) / 2), BUFFER_BYTES_MAX),
    connectionsMax: Math.min(
      Math.floor(limitBytes / CONNECTION_BYTES[usesTls ? 'tls' : 'plain']),
      CLIENTS_MAX,
    ),
  };
}
