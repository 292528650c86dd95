/** Keeps the memory budget in step with the limit of a container that is resized while it runs. */
import { cgroupLimitBytes, memoryLimitBytes } from '../../lib/memory-limit.ts';
import { type MemoryBudget, memoryBudget } from '../../lib/memory/budget.ts';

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

  /** The JavaScript heap cannot grow beyond its initial limit, so further memory goes to the data alone. */
  #sharesAt(limitBytes: number): MemoryBudget {
    const { dataBytes, copiesBytes } = memoryBudget({ memoryBytes: limitBytes });
    const memoryBytes = Math.min(limitBytes, this.#initialBytes);
    return {
      ...memoryBudget({ memoryBytes, heapBytes: this.#heapBytes }),
      limitBytes,
      dataBytes,
      copiesBytes,
    };
  }
}
