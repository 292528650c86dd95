/** Parses a file or a socket chunk by chunk, with parsers that are written as if all bytes were available. */
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { ByteCursor, END_OF_INPUT, MalformedData } from '../../lib/redis/rdb/byte-cursor.ts';
import { LINE_BYTES_MAX } from '../../lib/redis/resp-reader.ts';

/** Turns `MalformedData` into the failure of a command, and returns any other error as it is. */
export function asFailure(error: unknown): unknown {
  return error instanceof MalformedData ? new CommandFailure(EXIT.no, error.message) : error;
}

export class Cursor extends ByteCursor {
  /** Reads a line, and returns it without its LF or CRLF. */
  line(): string {
    const end = this.buffer.indexOf(10, this.at);
    const length = (end < 0 ? this.buffer.length : end) - this.at;
    if (length > LINE_BYTES_MAX)
      throw new CommandFailure(EXIT.no, `a line is longer than ${LINE_BYTES_MAX} bytes`);
    const line = this.text(length + 1);
    return line.slice(0, line.endsWith('\r\n') ? -2 : -1);
  }
}

export class ByteInput {
  /** The number of bytes that have been parsed. */
  offset = 0;
  /** Receives every parsed byte exactly once. */
  onParsed: ((buffer: Buffer, start: number, end: number) => void) | undefined;
  readonly #chunks: AsyncIterator<Buffer> | Iterator<Buffer>;
  #cursor = new Cursor(Buffer.alloc(0));

  constructor(chunks: AsyncIterable<Buffer> | readonly Buffer[]) {
    this.#chunks = Symbol.asyncIterator in chunks ? chunks[Symbol.asyncIterator]() : chunks.values();
  }

  get bufferedBytes(): number {
    return this.#cursor.buffer.length - this.#cursor.at;
  }

  /** `parse` is restarted if bytes are missing, so it must have no side effects. Throws `CommandFailure`. */
  async read<Result>(parse: (cursor: Cursor) => Result): Promise<Result> {
    const results: Result[] = [];
    while (!this.attempt(parse, results)) {
      if (!(await this.#fill(this.#cursor.wanted - this.#cursor.at))) throw asFailure(END_OF_INPUT);
    }
    return results[0] as Result;
  }

  /**
   * For a parser that keeps its own state: it either returns a result, or consumes all buffered bytes and
   * returns undefined. Throws `CommandFailure`.
   */
  async readIncrementally<Result>(parse: (cursor: Cursor) => Result | undefined): Promise<Result> {
    for (;;) {
      const start = this.#cursor.at;
      const result = parse(this.#cursor);
      this.#markParsed(start);
      if (result !== undefined) return result;
      if (!(await this.#fill(1))) throw asFailure(END_OF_INPUT);
    }
  }

  async list<Item>(count: number, parse: (cursor: Cursor) => Item): Promise<Item[]> {
    const items: Item[] = [];
    while (items.length < count) if (!this.attempt(parse, items)) items.push(await this.read(parse));
    return items;
  }

  /** Returns the next bytes without consuming them, or fewer at the end of the input. */
  async peek(count: number): Promise<string> {
    if (this.bufferedBytes < count) await this.#fill(count);
    const { buffer, at } = this.#cursor;
    return buffer.toString('latin1', at, at + count);
  }

  /** Yields all remaining input, for another parser. */
  async *rest(): AsyncGenerator<Buffer> {
    while ((await this.peek(1)) !== '') yield this.#cursor.bytes(this.bufferedBytes);
  }

  /** Adds the result of `parse` to `items` if the buffered bytes suffice, and returns whether they did. */
  attempt<Item>(parse: (cursor: Cursor) => Item, items: Item[]): boolean {
    const cursor = this.#cursor;
    const start = cursor.at;
    try {
      items.push(parse(cursor));
    } catch (error) {
      // If this buffer was long enough, a nested value is truncated, and more input would not help.
      if (error !== END_OF_INPUT || cursor.wanted <= cursor.buffer.length) throw asFailure(error);
      cursor.at = start;
      return false;
    }
    this.#markParsed(start);
    return true;
  }

  #markParsed(start: number): void {
    const { buffer, at } = this.#cursor;
    this.offset += at - start;
    this.onParsed?.(buffer, start, at);
  }

  async #fill(wantedBytes: number): Promise<boolean> {
    const chunks = [this.#cursor.buffer.subarray(this.#cursor.at)];
    let bytes = this.bufferedBytes;
    while (bytes < wantedBytes) {
      const next = await this.#chunks.next();
      if (next.done === true) break;
      chunks.push(next.value);
      bytes += next.value.length;
    }
    this.#cursor = new Cursor(Buffer.concat(chunks));
    return bytes >= wantedBytes;
  }
}
