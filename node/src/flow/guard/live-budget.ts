/** Keeps the memory budget in step with the limit of a container that is resized while it runs. */
import { cgroupLimitBytes, memoryLimitBytes } from '../../../lib/memory-limit.ts';
import { type MemoryBudget, memoryBudget } from '../../../lib/memory/budget.ts';

const MIB = 1024 * 1024;
/**
 * The queues for the disk, the links and pub/sub, the log cache and V8's young generation keep their initial
 * sizes. Together they take about this many times the share of one queue of log entries.
 */
const FIXED_LOG_SHARES = 8;

export class LiveBudget {
  /** This object changes in place. A part that copies a share from it must also use `onResize`. */
  readonly shares: MemoryBudget;
  readonly #configuredBytes: number | undefined;
  readonly #heapBytes: number;
  readonly #initialBytes: number;
  readonly #listeners: (() => void)[] = [];

  constructor(configuredBytes: number | undefined, heapBytes: number) {
    this.#configuredBytes = configuredBytes;
    this.#heapBytes = heapBytes;
    this.#initialBytes = memoryLimitBytes(configuredBytes);
    this.shares = this.#sharesAt(this.#initialBytes);
  }

  onResize(listener: () => void): void {
    this.#listeners.push(listener);
  }

  review(): void {
    const cgroupBytes = cgroupLimitBytes();
    // A limit that cannot be read has not been lifted.
    if (cgroupBytes === undefined) return;
    const limitBytes = memoryLimitBytes(this.#configuredBytes, cgroupBytes);
    if (limitBytes === this.shares.limitBytes) return;
    Object.assign(this.shares, this.#sharesAt(limitBytes));
    for (const listener of this.#listeners) listener();
  }

  /**
   * The JavaScript heap cannot grow beyond its initial limit, so further memory goes to the data alone. Under
   * a lower limit, up to half of the data share pays for the parts that cannot shrink.
   */
  #sharesAt(limitBytes: number): MemoryBudget {
    const { dataBytes, copiesBytes } = memoryBudget({ memoryBytes: limitBytes });
    const memoryBytes = Math.min(limitBytes, this.#initialBytes);
    const shares = memoryBudget({ memoryBytes, heapBytes: this.#heapBytes });
    const initial = memoryBudget({ memoryBytes: this.#initialBytes });
    const excessBytes = FIXED_LOG_SHARES * Math.max(0, initial.logBytes - shares.logBytes);
    const reservedBytes = Math.min(excessBytes, Math.floor(dataBytes / 2 / MIB) * MIB);
    return { ...shares, limitBytes, dataBytes: dataBytes - reservedBytes, copiesBytes };
  }
}
