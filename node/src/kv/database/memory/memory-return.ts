/**
 * Slabs that are given up return to the system when V8 collects its whole heap, and a replica with little to
 * do gives it no reason for that. It does begin a collection, in small steps, when 64 MiB more have been
 * allocated outside of its heap. So a store that has shrunk allocates a buffer and drops it: nothing is
 * written there, and it takes no resident memory. `gc()` would need a flag, and stop the event loop.
 */

/** Well above V8's threshold. */
const PROMPTING_BYTES = 96 * 1024 * 1024;
/** Less is not worth a collection. */
const FREED_BYTES_MIN = 64 * 1024 * 1024;
const FREED_SHARE_MIN = 1 / 4;

export class MemoryReturn {
  #highestBytes = 0;

  /** `isSettled`: nothing more is about to be given up. */
  note(takenBytes: number, isSettled: boolean): void {
    const freedBytes = this.#highestBytes - takenBytes;
    if (freedBytes < 0) this.#highestBytes = takenBytes;
    if (!isSettled || freedBytes < Math.max(FREED_BYTES_MIN, this.#highestBytes * FREED_SHARE_MIN)) return;
    this.#highestBytes = takenBytes;
    Buffer.allocUnsafeSlow(PROMPTING_BYTES);
  }
}
