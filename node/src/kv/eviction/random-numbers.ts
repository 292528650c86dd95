/** A fast pseudorandom generator for sampling. The same seed gives the same numbers on every replica. */
export class RandomNumbers {
  #state: number;

  constructor(seed: number) {
    this.#state = seed | 0;
  }

  /** Returns a number in [0, 1). It passes a counter through the finalizer of MurmurHash3. */
  next(): number {
    this.#state = (this.#state + 0x9e37_79b9) | 0;
    let mixed = Math.imul(this.#state ^ (this.#state >>> 16), 0x85eb_ca6b);
    mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2_ae35);
    return ((mixed ^ (mixed >>> 16)) >>> 0) / 2 ** 32;
  }

  /** Returns up to `count` distinct positions below `size` in ascending order, one from each equal range. */
  positions(size: number, count: number): number[] {
    const ranges = Math.min(size, count);
    const positions: number[] = [];
    for (let range = 0, start = 0; range < ranges; range += 1) {
      const end = Math.floor(((range + 1) * size) / ranges);
      positions.push(start + Math.floor(this.next() * (end - start)));
      start = end;
    }
    return positions;
  }
}
