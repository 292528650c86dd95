/** Measures the share of time in which an event loop works, and would therefore keep a probe waiting. */
export class BusyMeter {
  /** From 0 to 1, between the last two readings. Until there are two, the loop counts as busy. */
  share = 1;
  #nowMs: number | undefined;
  #idleMs = 0;

  /** `idleMs` is the total time for which the loop has waited for events. */
  read(nowMs: number, idleMs: number): void {
    const elapsedMs = nowMs - (this.#nowMs ?? nowMs);
    if (elapsedMs > 0) this.share = Math.min(1, Math.max(0, 1 - (idleMs - this.#idleMs) / elapsedMs));
    this.#nowMs = nowMs;
    this.#idleMs = idleMs;
  }
}
