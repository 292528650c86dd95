/**
 * Tells the collector which values a function may have made, and which older ones may refer to those. See
 * `collector.ts`.
 */

export const generations = {
  /** It advances when a function with loops is entered. It stays 0 in a run without collections. */
  clock: 0,
  /** The values that existed at this time are never collected. They take at most `pinnedBytes`. */
  pinnedClock: 0,
  pinnedBytes: 0,
  /** Whether substrings are copies. The sources of earlier ones count as pinned. */
  copiesParts: false,
  /** The memory of all captured variables so far, without their values. It is never collected. */
  contextBytes: 0,
  /** The tables that were changed in a later generation than their own, and the readers of assigned variables. */
  changed: new Set<object>(),
};

export function pinGenerations(bytes: number): void {
  if (generations.clock === 0) return;
  generations.pinnedClock = generations.clock += 1;
  generations.pinnedBytes = Math.max(generations.pinnedBytes, bytes);
  forgetChanges();
}

/** A run may allocate `pinnedBytes` before `copiesParts` is set. */
export function resetGenerations(collects: boolean, pinnedBytes: number): void {
  generations.clock = generations.pinnedClock = Number(collects);
  generations.pinnedBytes = pinnedBytes;
  generations.contextBytes = 0;
  generations.copiesParts = false;
  forgetChanges();
}

/** Clearing a set allocates memory. */
function forgetChanges(): void {
  if (generations.changed.size > 0) generations.changed.clear();
}
