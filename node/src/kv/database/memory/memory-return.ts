/**
 * Released slabs return to the operating system only in a full garbage collection, which V8 has no reason to
 * run on a mostly idle replica. However, V8 starts an incremental collection after 64 MiB have been allocated
 * outside its heap. A store that has shrunk therefore allocates a buffer and drops it. The buffer is never
 * written, so it takes no resident memory. Calling `gc()` would need a flag, and would block the event loop.
 */

/** Well above V8's threshold. */
const PROMPTING_BYTES = 96 * 1024 * 1024;
/** Freeing less than this is not worth a garbage collection. */
const FREED_BYTES_MIN = 64 * 1024 * 1024;
const FREED_SHARE_MIN = 1 / 4;

export class MemoryReturn {
  #highestBytes = 0;

  /** `isSettled` means that no more memory is about to be released. */
  note(takenBytes: number, isSettled: boolean): void {
    const freedBytes = this.#highestBytes - takenBytes;
    if (freedBytes < 0) this.#highestBytes = takenBytes;
    if (!isSettled || freedBytes < Math.max(FREED_BYTES_MIN, this.#highestBytes * FREED_SHARE_MIN)) return;
    this.#highestBytes = takenBytes;
    Buffer.allocUnsafeSlow(PROMPTING_BYTES);
  }
}
