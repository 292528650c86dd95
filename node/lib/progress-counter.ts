/**
 * Counts the steps of long work on the main thread. The liveness thread reads the counter to tell a replica
 * that is busy from one that hangs. Nothing on the main thread reads it, so it cannot affect a result.
 */

/** Only changes of the value matter, so it may wrap around and needs no atomic operations. */
export const PROGRESS_COUNTER = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));

/** Work that may run for seconds without returning to the event loop must call this regularly. */
export function noteProgress(): void {
  PROGRESS_COUNTER[0] = (PROGRESS_COUNTER[0] as number) + 1;
}
