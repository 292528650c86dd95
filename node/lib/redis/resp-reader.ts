/**
 * An incremental reader for RESP2 and RESP3. It keeps its state between chunks and never reads a byte again,
 * so its time is linear in the input, however the input is split. Strings hold one byte per character
 * (latin1).
 *
 * A line may end with LF instead of CRLF, because files of commands are often written by hand or by scripts.
 */

/**
 * Redis limits a line to 64 KiB, but an inline command may hold a value of 8 MiB with each byte as `\xHH`.
 */
export const LINE_BYTES_MAX = 33 * 1024 * 1024;
/** The limit for lengths and element counts. It is slightly below the length of V8's longest string. */
const LENGTH_MAX = 500 * 1024 * 1024;

const CR = 13;
const LF = 10;
/** A verbatim string begins with its format, such as `txt:`. */
const FORMAT_PREFIX_BYTES = 4;
/** An error message quotes this much of an invalid line. */
const QUOTED_BYTES_MAX = 40;

/** A big number is an `integer`, and a bulk error is an `error`. */
export type ScalarType = 'status' | 'error' | 'integer' | 'double' | 'boolean' | 'string' | 'verbatim';
export type AggregateType = 'array' | 'set' | 'map' | 'push';

/** Builds values in the representation that the caller needs. It must never return undefined. */
export interface ValueBuilder<Value> {
  readonly nil: Value;
  /** `text` is as it was sent, so numbers keep all their digits. A boolean is `t` or `f`. */
  scalar(type: ScalarType, text: string): Value;
  /** The items of a map alternate between keys and values. */
  aggregate(type: AggregateType, items: Value[]): Value;
}

/** A chunk of input, and the offset of its first unread byte. */
export interface ChunkCursor {
  readonly buffer: Buffer;
  at: number;
}

/** The input is not valid RESP. The reader that threw this cannot be used again. */
export class InvalidResp extends Error {
  override readonly name = 'InvalidResp';
}

interface OpenAggregate<Value> {
  readonly type: AggregateType | 'attribute';
  readonly length: number;
  readonly items: Value[];
}

export class RespReader<Value> {
  readonly #builder: ValueBuilder<Value>;
  readonly #commandsOnly: boolean;
  /** The aggregates whose items are being read, outermost first. */
  readonly #open: OpenAggregate<Value>[] = [];
  /** The part of the current line that earlier chunks held. */
  #partialLine = '';
  /** The type of the bulk value that is being read, or undefined if a header comes next. */
  #bulkType: ScalarType | undefined;
  #bulk = '';
  #bulkBytesLeft = 0;

  /** With `commands`, only arrays of bulk strings are valid. */
  constructor(builder: ValueBuilder<Value>, accepts: 'replies' | 'commands' = 'replies') {
    this.#builder = builder;
    this.#commandsOnly = accepts === 'commands';
  }

  /**
   * Returns the next value and leaves the cursor directly after it. If the chunk ends first, this consumes
   * all of it and returns undefined, and the next call continues with the next chunk. Throws `InvalidResp`.
   */
  read(cursor: ChunkCursor): Value | undefined {
    for (;;) {
      if (this.#bulkBytesLeft > 0) this.#readBulkBytes(cursor);
      const line = this.#readLine(cursor);
      if (line === undefined) return undefined;
      const item = this.#bulkType === undefined ? this.#begin(line) : this.#endBulk(this.#bulkType, line);
      const value = item === undefined ? undefined : this.#addToAggregates(item);
      if (value !== undefined) return value;
    }
  }

  #readBulkBytes(cursor: ChunkCursor): void {
    const end = Math.min(cursor.buffer.length, cursor.at + this.#bulkBytesLeft);
    this.#bulk += cursor.buffer.latin1Slice(cursor.at, end);
    this.#bulkBytesLeft -= end - cursor.at;
    cursor.at = end;
  }

  /** Returns the line without its terminator, or undefined if the chunk ends first. */
  #readLine(cursor: ChunkCursor): string | undefined {
    const { buffer, at: start } = cursor;
    // Most lines have a few bytes, for which a loop is faster than the native `indexOf` and `latin1Slice`.
    let end = start;
    while (end < buffer.length && buffer[end] !== LF) end += 1;
    if (this.#partialLine.length + end - start > LINE_BYTES_MAX)
      throw new InvalidResp(`a line is longer than ${LINE_BYTES_MAX} bytes`);
    if (end === buffer.length) {
      this.#partialLine += textOf(buffer, start, end);
      cursor.at = end;
      return undefined;
    }
    cursor.at = end + 1;
    if (this.#partialLine === '')
      return textOf(buffer, start, end > start && buffer[end - 1] === CR ? end - 1 : end);
    const line = this.#partialLine + textOf(buffer, start, end);
    this.#partialLine = '';
    return line.endsWith('\r') ? line.slice(0, -1) : line;
  }

  /** Handles the first line of a value. Returns the value if that line is all of it. */
  #begin(line: string): Value | undefined {
    if (this.#commandsOnly) {
      const marker = this.#open.length === 0 ? '*' : '$';
      if (line[0] !== marker || line[1] === '-') throw unexpected(`${marker} and a length`, line);
    }
    const builder = this.#builder;
    switch (line.charAt(0)) {
      case '$':
        return line === '$-1' ? builder.nil : this.#beginBulk('string', line);
      case '*':
        return line === '*-1' ? builder.nil : this.#beginAggregate('array', lengthIn(line));
      case '+':
        return builder.scalar('status', line.slice(1));
      case '-':
        return builder.scalar('error', line.slice(1));
      case ':':
      case '(':
        return builder.scalar('integer', line.slice(1));
      case ',':
        return builder.scalar('double', line.slice(1));
      case '#':
        return builder.scalar('boolean', line.slice(1));
      case '_':
        return builder.nil;
      case '=':
        return this.#beginBulk('verbatim', line);
      case '!':
        return this.#beginBulk('error', line);
      case '~':
        return this.#beginAggregate('set', lengthIn(line));
      case '>':
        return this.#beginAggregate('push', lengthIn(line));
      case '%':
        return this.#beginAggregate('map', 2 * lengthIn(line));
      case '|':
        return this.#beginAggregate('attribute', 2 * lengthIn(line));
      default:
        throw unexpected('the type of a reply', line);
    }
  }

  #beginBulk(type: ScalarType, header: string): undefined {
    this.#bulkBytesLeft = lengthIn(header);
    this.#bulkType = type;
    return undefined;
  }

  /** `rest` is what stands between the announced bytes and the end of their line. */
  #endBulk(type: ScalarType, rest: string): Value {
    const text = this.#bulk;
    if (rest !== '')
      throw new InvalidResp(`a value does not end after the ${text.length} bytes that its header declares`);
    this.#bulk = '';
    this.#bulkType = undefined;
    return this.#builder.scalar(type, type === 'verbatim' ? text.slice(FORMAT_PREFIX_BYTES) : text);
  }

  #beginAggregate(type: OpenAggregate<Value>['type'], length: number): Value | undefined {
    const aggregate = { type, length, items: [] };
    if (length === 0) return this.#endAggregate(aggregate);
    this.#open.push(aggregate);
    return undefined;
  }

  /** An attribute only annotates the value that follows it, so it is skipped. */
  #endAggregate({ type, items }: OpenAggregate<Value>): Value | undefined {
    return type === 'attribute' ? undefined : this.#builder.aggregate(type, items);
  }

  /** Adds a complete item to the innermost aggregate. Returns the top-level value if that completes it. */
  #addToAggregates(item: Value): Value | undefined {
    let value: Value | undefined = item;
    while (value !== undefined && this.#open.length > 0) {
      const parent = this.#open[this.#open.length - 1] as OpenAggregate<Value>;
      if (parent.items.push(value) < parent.length) return undefined;
      this.#open.pop();
      value = this.#endAggregate(parent);
    }
    return value;
  }
}

/** Up to this length, building a string in JavaScript is faster than a call into native code. */
const SHORT_TEXT_BYTES = 8;

function textOf(buffer: Buffer, start: number, end: number): string {
  if (end - start > SHORT_TEXT_BYTES) return buffer.latin1Slice(start, end);
  let text = '';
  for (let at = start; at < end; at += 1) text += String.fromCharCode(buffer[at] as number);
  return text;
}

/** Parses the decimal number after the type marker of a header. */
function lengthIn(header: string): number {
  let length = header.length > 1 ? 0 : Infinity;
  for (let at = 1; at < header.length; at += 1) {
    const digit = header.charCodeAt(at) - 48;
    length = digit >= 0 && digit <= 9 ? 10 * length + digit : Infinity;
  }
  if (length > LENGTH_MAX) throw unexpected(`${header[0]} and a length`, header);
  return length;
}

function unexpected(expected: string, line: string): InvalidResp {
  const quoted = JSON.stringify(line.slice(0, QUOTED_BYTES_MAX));
  return new InvalidResp(`Redis's protocol needs ${expected} here, not ${quoted}`);
}
