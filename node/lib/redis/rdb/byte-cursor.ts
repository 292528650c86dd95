/** Bytes that do not follow their format. The message is meant for users. */
export class MalformedData extends Error {}

/** A file reader gets this error at the end of every chunk, so a single instance is reused. */
export const END_OF_INPUT = new MalformedData('the input is cut off or damaged');

/** A read position in a buffer. Its methods throw `END_OF_INPUT` if the buffer is too short. */
export class ByteCursor {
  readonly buffer: Buffer;
  at = 0;
  /** The buffer length that the last read needed. */
  wanted = 0;

  constructor(buffer: Buffer) {
    this.buffer = buffer;
  }

  /** Returns the offset of the first skipped byte. */
  skip(count: number): number {
    const start = this.at;
    this.wanted = start + count;
    if (this.wanted > this.buffer.length) throw END_OF_INPUT;
    this.at = this.wanted;
    return start;
  }

  byte(): number {
    return this.buffer[this.skip(1)] as number;
  }

  bytes(count: number): Buffer {
    return this.buffer.subarray(this.skip(count), this.at);
  }

  /** Reads a string with one byte per character. */
  text(count: number): string {
    return this.buffer.toString('latin1', this.skip(count), this.at);
  }

  /** Reads a signed little-endian integer, and returns it in decimal. */
  integer(bytes: number): string {
    const start = this.skip(bytes);
    return String(bytes === 8 ? this.buffer.readBigInt64LE(start) : this.buffer.readIntLE(start, bytes));
  }
}
