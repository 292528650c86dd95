/**
 * Carves buffers out of larger ones, because allocating memory outside V8's heap costs more than filling it.
 * A live buffer keeps its neighbours in memory, so a slab suits buffers that become garbage in the order of
 * their allocation.
 */
const SLAB_BYTES = 256 * 1024;
/** A longer buffer has its own memory, so that little of a slab stays unused. */
const PIECE_BYTES_MAX = SLAB_BYTES / 8;

export class Slab {
  #memory: ArrayBufferLike = new ArrayBuffer(0);
  #used = SLAB_BYTES;

  /** Returns an uninitialized buffer. */
  take(bytes: number): Buffer {
    if (bytes > PIECE_BYTES_MAX) return Buffer.allocUnsafeSlow(bytes);
    if (this.#used + bytes >= SLAB_BYTES) {
      this.#memory = Buffer.allocUnsafeSlow(SLAB_BYTES).buffer;
      this.#used = 0;
    }
    this.#used += bytes;
    return Buffer.from(this.#memory, this.#used - bytes, bytes);
  }
}
