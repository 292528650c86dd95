/** Walks through the arguments of a command in a bundle (`command-batch.ts`) without creating strings. */
import { readUint32 } from './bytes.ts';

/** Each argument begins with its length. */
const LENGTH_BYTES = 4;
const DIGIT_ZERO = 0x30;

export class ArgumentCursor {
  /** The position of the next argument, or of the next command once all arguments have been passed. */
  offset = 0;
  /** The number of arguments that follow. */
  remaining = 0;
  readonly #bundle: Uint8Array;

  constructor(bundle: Uint8Array) {
    this.#bundle = bundle;
  }

  /** Stops after the last argument if there are fewer. */
  skip(count: number): void {
    for (let left = count; left > 0 && this.remaining > 0; left -= 1) {
      this.offset += LENGTH_BYTES + readUint32(this.#bundle, this.offset);
      this.remaining -= 1;
    }
  }

  /** The next argument must be a whole decimal number without a sign. Returns 0 if there is none. */
  nextNumber(): number {
    const start = this.offset + LENGTH_BYTES;
    this.skip(1);
    let number = 0;
    for (let at = start; at < this.offset && at < this.#bundle.length; at += 1)
      number = number * 10 + (this.#bundle[at] as number) - DIGIT_ZERO;
    return number;
  }

  /** Returns a view of the next argument, which is empty if there is none. */
  nextBytes(): Uint8Array {
    const start = this.offset + LENGTH_BYTES;
    this.skip(1);
    return this.#bundle.subarray(start, this.offset);
  }
}
