/**
 * Keeps the blocks that were read last in a ring. A block that is used shortly before it would be overwritten
 * moves to the front, so its bytes stay valid until a quarter of the ring has been filled again.
 */
import { Slab, UNIT } from '../slab.ts';
import type { Run } from './run.ts';

const FRESH_SHARE = 3 / 4;

export type BlockReader = (run: Run, block: number, target: Uint8Array) => void;

export class BlockCache {
  ring = Slab.ofBytes(0);
  /** Whether the last call of `load` had to read. */
  hasMissed = false;
  /** How many bytes have entered the ring. `Run.cachedAt` holds its value when a block did. */
  #front = 0;
  readonly #read: BlockReader;

  constructor(read: BlockReader) {
    this.#read = read;
  }

  get bytes(): number {
    return this.ring.units * UNIT;
  }

  /** Empties the cache. Its memory is taken only as it is filled. */
  resize(bytes: number): void {
    this.ring = Slab.ofBytes(bytes);
    this.#front += this.bytes;
  }

  /** Returns the offset of the block in the ring. */
  load(run: Run, block: number): number {
    const size = this.bytes;
    const cachedAt = run.cachedAt[block] as number;
    const age = this.#front - cachedAt;
    this.hasMissed = age > size;
    if (age <= FRESH_SHARE * size) return cachedAt % size;
    const length = run.startOf(block + 1) - run.startOf(block);
    if ((this.#front % size) + length > size) this.#front += size - (this.#front % size);
    const offset = this.#front % size;
    if (this.hasMissed) this.#read(run, block, this.ring.range(offset, length));
    else this.ring.bytes.copyWithin(offset, cachedAt % size, (cachedAt % size) + length);
    run.cachedAt[block] = this.#front;
    this.#front += length;
    return offset;
  }
}
