/**
 * Divides the memory of a replica into shares. Every bound on memory is derived from one of them, so that the
 * parts of a replica cannot together take more than it has. `docs/operate/memory.md` has the resulting table.
 */

const MIB = 1024 * 1024;
const GIB = 1024 * MIB;

export interface MemoryBudget {
  /** The memory that the process must not exceed. */
  readonly limitBytes: number;
  /** The largest data size that this replica can hold. The lowest value of all members is the safe quota. */
  readonly dataBytes: number;
  /**
   * The memory budget, which forms one account with `dataBytes` (`MemoryAccount`). The lowest value of all members
   * is agreed through the log (`agreedScriptMemory`), and only the agreed value may decide the result of an entry.
   */
  readonly commandBytes: number;
  /** The requests and replies of all Redis and HTTP clients together. */
  readonly clientsBytes: number;
  /** Connections and subscriptions. They take any excess from the account (`ClientReserve`). */
  readonly connectionsBytes: number;
  /**
   * Each queue of log entries: pending, forwarded, unwritten and unapplied. An empty queue must still accept
   * one larger entry, which `commandBytes` pays for.
   */
  readonly logBytes: number;
  /** The applied entries that are kept for peers that are slightly behind. */
  readonly logCacheBytes: number;
  /** The history of changes from which watches can resume. */
  readonly historyBytes: number;
  /** The recent messages from which subscribers behind gateways can resume. */
  readonly messagesBytes: number;
  /** The old versions of data that are kept for snapshots and long reads. */
  readonly copiesBytes: number;
  /** The garbage that may gather beyond what V8 allows, while large values are written. */
  readonly garbageBytes: number;
}

export interface MemoryLimits {
  /** The limit of the cgroup or of `--memory-limit`, or else the memory of the machine. */
  readonly memoryBytes: number;
  /** The limit of the old generation of the JavaScript heap, if it is known. */
  readonly heapBytes?: number;
}

/** Node.js with its young generation, the code and the threads of a replica without data, and the kernel's part. */
const RUNTIME_BYTES = 108 * MIB;
/** The measured memory of an idle or blocked connection, and what the kernel needs for a socket without buffers. */
export const CONNECTION_BYTES = 8 * 1024;
export const SOCKET_BYTES = 4 * 1024;
/** The number of queues that each take `logBytes`. */
const LOG_QUEUES = 4;
/** The launchers give the heap at least this share of the memory. */
const HEAP_SHARE = 3 / 4;

/** The data share at some limits. It is interpolated between them. */
const DATA_AT: readonly (readonly [limitBytes: number, dataBytes: number])[] = [
  [0, 0],
  [192 * MIB, 8 * MIB],
  [256 * MIB, 36 * MIB],
  [GIB, 616 * MIB],
  [4 * GIB, 2464 * MIB],
];
/** Above the table, the data gets this share of any further memory. The rest allows for fragmentation. */
const FURTHER_DATA_SHARE = 0.7;

/** Connections get what the other shares leave. */
const CONNECTIONS_BYTES_MIN = MIB;

/** From this limit on, a replica trades some memory for speed. The launchers use the same limit. */
const AMPLE_BYTES = 4 * GIB;
const AMPLE_GARBAGE_BYTES = 192 * MIB;

/** A part of the working memory, which is what the runtime and the data leave. */
interface Share {
  readonly fraction: number;
  readonly mebibytesMin: number;
  readonly mebibytesMax: number;
}

/** Garbage takes whatever is unused, and `MemoryGuard` collects it in time. */
const SHARES = {
  // The scripts of common libraries need the minimum to be compiled.
  command: { fraction: 2 / 7, mebibytesMin: 16, mebibytesMax: 1024 },
  clients: { fraction: 1 / 5, mebibytesMin: 16, mebibytesMax: 2048 },
  log: { fraction: 1 / 32, mebibytesMin: 2, mebibytesMax: 64 },
  logCache: { fraction: 1 / 64, mebibytesMin: 1, mebibytesMax: 16 },
  history: { fraction: 1 / 32, mebibytesMin: 2, mebibytesMax: 64 },
  // Each of the two histories gets half. A subscriber may have no more than 32 MiB of unread messages.
  messages: { fraction: 1 / 6, mebibytesMin: 2, mebibytesMax: 64 },
  copies: { fraction: 1 / 8, mebibytesMin: 8, mebibytesMax: 4096 },
} satisfies Record<string, Share>;

/** All shares are whole MiB, so that replicas of nearly the same size agree on them. */
export function memoryBudget({ memoryBytes, heapBytes = Infinity }: MemoryLimits): MemoryBudget {
  // Messages and the results of commands lie in the heap, so for them a small heap is like a small machine.
  const commandLimitBytes = Math.min(memoryBytes, heapBytes / HEAP_SHARE);
  const shares = {
    dataBytes: dataBytesOf(memoryBytes),
    commandBytes: shareOf(commandLimitBytes, SHARES.command),
    clientsBytes: shareOf(memoryBytes, SHARES.clients),
    logBytes: shareOf(memoryBytes, SHARES.log),
    logCacheBytes: shareOf(memoryBytes, SHARES.logCache),
    historyBytes: shareOf(memoryBytes, SHARES.history),
    messagesBytes: shareOf(commandLimitBytes, SHARES.messages),
    copiesBytes: shareOf(memoryBytes, SHARES.copies),
    garbageBytes: memoryBytes >= AMPLE_BYTES ? AMPLE_GARBAGE_BYTES : 0,
  };
  const takenBytes = Object.values(shares).reduce(
    (sum, bytes) => sum + bytes,
    RUNTIME_BYTES + (LOG_QUEUES - 1) * shares.logBytes,
  );
  const connectionsBytes = Math.max(CONNECTIONS_BYTES_MIN, memoryBytes - takenBytes);
  return { ...shares, limitBytes: memoryBytes, connectionsBytes };
}

/** Returns a limit, in whole MiB, that just provides `bytes` for a share, or `limitBytesMax` if none does. */
export function limitFor(share: keyof MemoryBudget, bytes: number, limitBytesMax: number): number {
  let [low, high] = [0, Math.ceil(limitBytesMax / MIB)];
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    if (memoryBudget({ memoryBytes: middle * MIB })[share] >= bytes) high = middle;
    else low = middle;
  }
  return Math.min(high * MIB, limitBytesMax);
}

function dataBytesOf(limitBytes: number): number {
  let [fromLimit, fromData] = [0, 0];
  let slope = FURTHER_DATA_SHARE;
  for (const [limit, data] of DATA_AT) {
    if (limit > limitBytes) {
      slope = (data - fromData) / (limit - fromLimit);
      break;
    }
    [fromLimit, fromData] = [limit, data];
  }
  return Math.max(1, Math.round((fromData + slope * (limitBytes - fromLimit)) / MIB)) * MIB;
}

function shareOf(limitBytes: number, { fraction, mebibytesMin, mebibytesMax }: Share): number {
  const workingBytes = limitBytes - RUNTIME_BYTES - dataBytesOf(limitBytes);
  return Math.min(Math.max(Math.round((workingBytes * fraction) / MIB), mebibytesMin), mebibytesMax) * MIB;
}
