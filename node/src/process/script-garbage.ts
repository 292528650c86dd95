/**
 * Collects the garbage of large scripts when memory is short. V8 lets garbage accumulate up to its heap
 * limit, and long strings lie outside of the heap, so a series of scripts that each fit the budget could
 * exceed the limit of a small container.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** The garbage of smaller scripts dies in the young generation. */
const GARBAGE_BYTES_MIN = 1024 * 1024;
/** While less than this share of the memory is in use, the next script fits without a collection. */
const RESIDENT_SHARE_MAX = 0.6;

export class ScriptGarbage {
  readonly #memoryBytes: number;
  readonly #intervalBytes: number;
  #bytes = 0;
  #collect: (() => void) | undefined;

  /**
   * A collection blocks the event loop, so one runs only after scripts have produced garbage of half of
   * `affordableBytes`.
   */
  constructor(memoryBytes: number, affordableBytes: number) {
    this.#memoryBytes = memoryBytes;
    this.#intervalBytes = affordableBytes / 2;
  }

  readonly note = (bytes: number): void => {
    if (bytes < GARBAGE_BYTES_MIN || (this.#bytes += bytes) < this.#intervalBytes) return;
    this.#bytes = 0;
    if (process.memoryUsage.rss() < this.#memoryBytes * RESIDENT_SHARE_MAX) return;
    (this.#collect ??= collector())();
  };
}

/** The flag affects only contexts that are created after it is set. */
function collector(): () => void {
  setFlagsFromString('--expose-gc');
  return runInNewContext('gc') as () => void;
}
