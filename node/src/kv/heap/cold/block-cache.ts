/**
 * Keeps the blocks that were read last in a ring. A block that is used shortly before it would be overwritten
 * moves to the front, so its bytes stay valid until a quarter of the ring has been filled again.
 */
import { Slab, UNIT } from '../slab.ts';
import type { Run } from './run.ts';

const FRESH_SHARE = 3 / 4;

export class BlockCache {
  ring = Slab.ofBytes(0);
  /** How many bytes have entered the ring. `Run.cachedAt` holds its value when a block did. */
  #front = 0;

  get bytes(): number {
    return this.ring.units * UNIT;
  }

  /** Empties the cache. Its memory is taken only as it is filled. */
  resize(bytes: number): void {
    this.ring = Slab.ofBytes(bytes);
    this.#front += this.bytes;
  }

  has(run: Run, block: number): boolean {
    return this.#front - (run.cachedAt[block] as number) <= this.bytes;
  }

  /** Whether the block is here, and will stay for a while. */
  isFresh(run: Run, block: number): boolean {
    return this.#front - (run.cachedAt[block] as number) <= FRESH_SHARE * this.bytes;
  }

  /** Returns the bytes of a cached block, which are valid until the cache changes. */
  peek(run: Run, block: number): Uint8Array {
    const length = run.startOf(block + 1) - run.startOf(block);
    return this.ring.range((run.cachedAt[block] as number) % this.bytes, length);
  }

  /** Returns the offset of a cached block in the ring. */
  use(run: Run, block: number): number {
    if (!this.isFresh(run, block)) this.add(run, block, this.peek(run, block));
    return (run.cachedAt[block] as number) % this.bytes;
  }

  add(run: Run, block: number, bytes: Uint8Array): void {
    const size = this.bytes;
    if ((this.#front % size) + bytes.length > size) this.#front += size - (this.#front % size);
    this.ring.bytes.set(bytes, this.#front % size);
    run.cachedAt[block] = this.#front;
    this.#front += bytes.length;
  }
}
