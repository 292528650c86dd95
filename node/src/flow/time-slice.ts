/**
 * Limits the time that the servers spend on clients in one pass of the event loop: on sending replies, on
 * commands that they answer themselves, and on HTTP requests. Such work never waits for the replica, so
 * without a limit it could keep the replica from its turn. All ports share one slice, as they share the loop.
 */
import { performance } from 'node:perf_hooks';
import { CLIENT_SLICE_MS } from './limits.ts';

/** The end of the current pass's slice, or undefined if nothing has asked for it in this pass. */
let endMs: number | undefined;

/** Returns when the caller must yield, on the `performance.now()` clock. It gets at least `minimumMs`. */
export function sliceEndMs(minimumMs: number): number {
  const nowMs = performance.now();
  if (endMs === undefined) {
    endMs = nowMs + CLIENT_SLICE_MS;
    setImmediate(endPass);
  }
  return Math.max(endMs, nowMs + minimumMs);
}

function endPass(): void {
  endMs = undefined;
}
