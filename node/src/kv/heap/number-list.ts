/**
 * A list of numbers that grows and shrinks at its end, in chunks outside of the JavaScript heap: it is never
 * copied as a whole.
 */

/** A chunk has 32 KiB: small enough for a tiny store, while four million numbers need only 1,000 chunks. */
const CHUNK_SHIFT = 12;
const CHUNK = 1 << CHUNK_SHIFT;

export class NumberList {
  readonly #chunks: Float64Array[] = [];
  #length = 0;

  get length(): number {
    return this.#length;
  }

  get(index: number): number {
    return (this.#chunks[index >>> CHUNK_SHIFT] as Float64Array)[index & (CHUNK - 1)] as number;
  }

  set(index: number, value: number): void {
    (this.#chunks[index >>> CHUNK_SHIFT] as Float64Array)[index & (CHUNK - 1)] = value;
  }

  push(value: number): void {
    if (this.#length === this.#chunks.length * CHUNK) this.#chunks.push(new Float64Array(CHUNK));
    this.#length += 1;
    this.set(this.#length - 1, value);
  }

  /** The list must not be empty. */
  pop(): number {
    const last = this.get(this.#length - 1);
    this.#length -= 1;
    // Keep one empty chunk, so that a list that oscillates around a chunk boundary does not keep allocating.
    if (this.#length <= (this.#chunks.length - 2) * CHUNK) this.#chunks.pop();
    return last;
  }
}
