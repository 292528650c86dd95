/**
 * Collects garbage before it exceeds a share of the buffers. Long values survive the young generation, and V8
 * would let tens of megabytes of them pile up before it collects them.
 */
import { getHeapStatistics } from 'node:v8';
import { exposeCollector } from '../src/flow/guard/process-memory.ts';
import type { BufferBudget } from './core/buffer-budget.ts';

/** The heap is measured after this much traffic, so short requests hardly ever pay for it. */
const REVIEW_BYTES = 512 * 1024;
/** With the smallest buffers, this is 8 MiB, which is more than the young generation holds. */
const GARBAGE_SHARE = 0.25;

const collect = exposeCollector();

export class GarbageLimit {
  readonly #budget: BufferBudget;
  #trafficBytes = 0;
  /** The least memory outside the buffers since the last collection. */
  #liveBytes = 0;

  constructor(budget: BufferBudget) {
    this.#budget = budget;
  }

  noteTraffic(bytes: number): void {
    this.#trafficBytes += bytes;
    if (this.#trafficBytes < REVIEW_BYTES) return;
    this.#trafficBytes = 0;
    const unbufferedBytes = this.#unbufferedBytes();
    this.#liveBytes = Math.min(this.#liveBytes, unbufferedBytes);
    if (unbufferedBytes - this.#liveBytes < GARBAGE_SHARE * this.#budget.limitBytes) return;
    collect();
    this.#liveBytes = this.#unbufferedBytes();
  }

  #unbufferedBytes(): number {
    const heap = getHeapStatistics();
    return heap.used_heap_size + heap.external_memory - this.#budget.usedBytes;
  }
}
