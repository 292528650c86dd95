/**
 * Collects a long run of bytes from parts, outside of the JavaScript heap. It reserves only addresses in
 * advance, so it grows without copying, and it returns its memory at once instead of waiting for the garbage
 * collector.
 */
export class GrowingBytes {
  readonly #memory: ArrayBuffer;
  #owners = 1;

  constructor(bytesMax: number) {
    this.#memory = new ArrayBuffer(0, { maxByteLength: bytesMax });
  }

  get length(): number {
    return this.#memory.byteLength;
  }

  /** A view of the bytes collected so far. It becomes empty when the last owner calls `release`. */
  get bytes(): Buffer {
    return Buffer.from(this.#memory, 0, this.length);
  }

  /** A string must have one character per byte. Throws `RangeError` beyond `bytesMax`. */
  append(part: Uint8Array | string): void {
    const offset = this.length;
    this.#memory.resize(offset + part.length);
    const target = Buffer.from(this.#memory, offset, part.length);
    if (typeof part === 'string') target.latin1Write(part, 0);
    else target.set(part);
  }

  /** Adds an owner, who must call `release` as well. */
  retain(): void {
    this.#owners += 1;
  }

  release(): void {
    this.#owners -= 1;
    if (this.#owners === 0) this.#memory.resize(0);
  }
}
