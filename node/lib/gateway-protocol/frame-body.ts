/** Reads the fields of one frame, and checks that they lie within it. */
import { NUMBER_BYTES } from './frames.ts';
import { PAYLOAD_BYTES_MAX } from './limits.ts';

/** The other side has violated the protocol. A handler of frames may throw it too. */
export class MalformedFrame extends Error {}

export const NO_BYTES: Buffer = Buffer.alloc(0);

export class FrameBody {
  #buffer = NO_BYTES;
  #offset = 0;
  #end = 0;

  reset(buffer: Buffer, start: number, end: number): void {
    this.#buffer = buffer;
    this.#offset = start;
    this.#end = end;
  }

  get isAtEnd(): boolean {
    return this.#offset === this.#end;
  }

  byte(): number {
    return this.#buffer[this.#skip(1)] as number;
  }

  number(): number {
    return this.#buffer.readUIntLE(this.#skip(NUMBER_BYTES), NUMBER_BYTES);
  }

  text(field: string, bytesMax: number): string {
    return this.#buffer.latin1Slice(this.#skipAtMost(field, this.number(), bytesMax), this.#offset);
  }

  list<Item>(readItem: () => Item): Item[] {
    const items: Item[] = [];
    for (let count = this.number(); count > 0; count -= 1) items.push(readItem());
    return items;
  }

  /** Returns the rest of the frame without copying it. */
  payload(): Buffer {
    return this.#buffer.subarray(this.#skipPayload(), this.#end);
  }

  payloadText(): string {
    return this.#buffer.latin1Slice(this.#skipPayload(), this.#end);
  }

  /** Returns `field` after checking that the frame ends with it. */
  last<Field>(field: Field): Field {
    this.expectEnd();
    return field;
  }

  expectEnd(): void {
    if (this.#offset < this.#end)
      throw new MalformedFrame(`a frame has ${this.#end - this.#offset} bytes after its last field`);
  }

  #skipPayload(): number {
    return this.#skipAtMost('payload', this.#end - this.#offset, PAYLOAD_BYTES_MAX);
  }

  #skipAtMost(field: string, bytes: number, bytesMax: number): number {
    if (bytes > bytesMax)
      throw new MalformedFrame(`the ${field} of a frame has ${bytes} bytes, but the limit is ${bytesMax}`);
    return this.#skip(bytes);
  }

  #skip(bytes: number): number {
    const start = this.#offset;
    if (start + bytes > this.#end) throw new MalformedFrame('a frame ends in the middle of a field');
    this.#offset += bytes;
    return start;
  }
}
