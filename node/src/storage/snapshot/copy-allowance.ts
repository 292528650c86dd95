/**
 * Bounds the memory that an open view of the store costs. A view keeps the old version of whatever changes or
 * is deleted, which can double the store. That is harmless while there is memory to spare. From the moment at
 * which memory is tight, the store may grow by only `copiesBytes` more until the view is closed.
 */
import type { Store } from '../../kv/store.ts';
import type { MemoryBudget } from '../../../lib/memory/budget.ts';
import type { MemoryPressure } from '../../flow/guard/pressure.ts';

export interface CopyLimits {
  readonly memory: Pick<MemoryBudget, 'dataBytes' | 'copiesBytes'>;
  readonly memoryPressure: Pick<MemoryPressure, 'isHigh'>;
}

export class CopyAllowance {
  readonly #store: Store;
  readonly #limits: CopyLimits;
  readonly #openedBytes: number;
  /** The memory of the store from which the allowance counts. It is fixed when memory first becomes tight. */
  #baseBytes: number | undefined;

  constructor(store: Store, limits: CopyLimits) {
    this.#store = store;
    this.#limits = limits;
    this.#openedBytes = store.reclaimer.takenBytes;
  }

  /** The share of the allowance that is used, which can exceed 1. It is 0 while memory is not tight. */
  get usedShare(): number {
    const { memory, memoryPressure } = this.#limits;
    const { reclaimer, quota } = this.#store;
    const { takenBytes } = reclaimer;
    const shareBytes = Math.max(memory.dataBytes, quota.neededBytes, this.#openedBytes);
    if (takenBytes <= shareBytes && !memoryPressure.isHigh) return 0;
    // One command can take the store far beyond the data share, and that excess counts against the allowance.
    this.#baseBytes ??= Math.min(takenBytes, shareBytes);
    return Math.max(0, takenBytes - this.#baseBytes) / memory.copiesBytes;
  }
}
