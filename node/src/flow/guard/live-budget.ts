/**
 * Keeps the memory budget in step with the limit of a container that is resized while it runs, and with a
 * share of a machine that has to grow.
 */
import { cgroupLimitBytes, memoryLimitBytes } from '../../../lib/memory-limit.ts';
import { limitFor, type MemoryBudget, memoryBudget } from '../../../lib/memory/budget.ts';

const MIB = 1024 * 1024;
/**
 * The queues for the disk, the links and pub/sub, the log cache and V8's young generation keep their initial
 * sizes. Together they take about this many times the share of one queue of log entries.
 */
const FIXED_LOG_SHARES = 8;

export interface ConfiguredMemory {
  readonly memoryLimitBytes: number | undefined;
  /** A lower limit that `makeRoomFor` may raise. */
  readonly memoryShareBytes: number | undefined;
}

export class LiveBudget {
  /** This object changes in place. A part that copies a share from it must also use `onResize`. */
  readonly shares: MemoryBudget;
  readonly #configuredBytes: number | undefined;
  readonly #heapBytes: number;
  readonly #initialBytes: number;
  readonly #initialSystemBytes: number;
  #systemBytes: number;
  #shareBytes: number;
  readonly #listeners: (() => void)[] = [];

  constructor(configured: ConfiguredMemory, heapBytes: number) {
    this.#configuredBytes = configured.memoryLimitBytes;
    this.#shareBytes = configured.memoryShareBytes ?? Infinity;
    this.#heapBytes = heapBytes;
    this.#systemBytes = memoryLimitBytes(this.#configuredBytes);
    this.#initialSystemBytes = this.#systemBytes;
    this.#initialBytes = Math.min(this.#systemBytes, this.#shareBytes);
    this.shares = this.#sharesAt(this.#initialBytes);
  }

  onResize(listener: () => void): void {
    this.#listeners.push(listener);
  }

  review(): void {
    const cgroupBytes = cgroupLimitBytes();
    // A limit that cannot be read has not been lifted.
    if (cgroupBytes === undefined) return;
    this.#systemBytes = memoryLimitBytes(this.#configuredBytes, cgroupBytes);
    this.#resize();
  }

  /** The budget to which a share of the machine can grow. Undefined if the replica has no such share. */
  get ceiling(): MemoryBudget | undefined {
    return this.#shareBytes === Infinity ? undefined : this.#sharesAt(this.#systemBytes);
  }

  /** Raises the share of the machine until a part of the budget has this size, as far as the limits allow. */
  makeRoomFor(part: 'dataBytes' | 'commandBytes', bytes: number): void {
    if (bytes <= this.shares[part] || this.#shareBytes >= this.#systemBytes) return;
    this.#shareBytes = Math.max(this.#shareBytes, limitFor(part, bytes, this.#systemBytes));
    this.#resize();
  }

  /** Doubles the share of the machine, as far as the limits allow. Returns false if that gains nothing. */
  enlarge(): boolean {
    if (this.#shareBytes >= this.#systemBytes) return false;
    this.#shareBytes *= 2;
    this.#resize();
    return true;
  }

  #resize(): void {
    const limitBytes = Math.min(this.#systemBytes, this.#shareBytes);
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
    // The heap was sized for the system's limit, so commands can use a share of the machine that has grown.
    const { commandBytes } = memoryBudget({
      memoryBytes: Math.min(limitBytes, this.#initialSystemBytes),
      heapBytes: this.#heapBytes,
    });
    const initial = memoryBudget({ memoryBytes: this.#initialBytes });
    const excessBytes = FIXED_LOG_SHARES * Math.max(0, initial.logBytes - shares.logBytes);
    const reservedBytes = Math.min(excessBytes, Math.floor(dataBytes / 2 / MIB) * MIB);
    return { ...shares, limitBytes, commandBytes, dataBytes: dataBytes - reservedBytes, copiesBytes };
  }
}
