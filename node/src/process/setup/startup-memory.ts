/** Manages memory while the snapshot is loaded and the log is replayed, before the replica's ticks start. */
import { setFlagsFromString } from 'node:v8';
import type { MemoryBudget } from '../../../lib/memory/budget.ts';
import type { MemoryGuard } from '../../flow/guard/guard.ts';
import { TICK_MS } from '../../replica/limits.ts';

/** With this flag, V8 collects when buffers have grown by a factor, instead of after every 64 MiB. */
export const PROPORTIONAL_FLAG = 'external-memory-accounted-in-global-limit';
/** V8 prints an error for a flag that it does not know, and other versions may have another default. */
export const HAS_PROPORTIONAL_FLAG = process.versions.v8.startsWith('14.');

/**
 * Starts guarding the memory, and returns a function that stops it. Loading allocates buffers quickly, but
 * they hold live data, so garbage collections free little. A replica with memory to spare therefore collects
 * less often, once `flagsMayChange` has resolved (see `v8-flags.ts`).
 */
export function guardStartup(
  guard: MemoryGuard,
  budget: MemoryBudget,
  flagsMayChange: Promise<void>,
): () => void {
  let collectsLess = false;
  guard.isLoading = true;
  void flagsMayChange.then(() => {
    collectsLess = guard.isLoading && HAS_PROPORTIONAL_FLAG && budget.garbageBytes > 0;
    if (collectsLess) setFlagsFromString(`--${PROPORTIONAL_FLAG}`);
  });
  const timer = setInterval(guard.review, TICK_MS).unref();
  return () => {
    clearInterval(timer);
    guard.isLoading = false;
    if (collectsLess) setFlagsFromString(`--no-${PROPORTIONAL_FLAG}`);
  };
}
