/**
 * Makes requests from bytes: arrays of bulk strings, as clients send them, and inline commands, as people type them. The connection asks
 * for one request at a time, and can stop in the middle of a chunk.
 *
 * No byte is parsed twice, however the stream is split: an unfinished request keeps its finished arguments, and an unfinished bulk string
 * collects its parts until it is complete.
 *
 * The parser skips a request that is over a limit, and keeps nothing of it. A client sends all of a request before it reads, so this way it
 * gets an error that names the limit, and its connection stays open.
 */
import { splitInlineCommand } from '../../redis/inline-command.ts';
import {
  ANNOUNCED_ARGUMENTS_MAX,
  ANNOUNCED_BULK_BYTES_MAX,
  ARGUMENTS_MAX,
  BULK_BYTES_MAX,
  LINE_BYTES_MAX,
  REQUEST_BYTES_MAX,
  SKIPPED_BYTES_MAX,
  UNAUTHENTICATED_ARGUMENTS_MAX,
  UNAUTHENTICATED_BULK_BYTES_MAX,
} from '../limits.ts';

const CR = 13;
const LF = 10;
const STAR = 42;
const DOLLAR = 36;
const MINUS = 45;
const ZERO = 48;
/** The first byte of a TLS connection. */
const TLS_HANDSHAKE = 22;

const EMPTY = Buffer.alloc(0);

/** What V8 needs for a short string and its place in an array. */
const ARGUMENT_BYTES = 32;

/** The error for a request that is over a limit names the command, if its name is no longer than this. */
const NAME_BYTES_MAX = 64;

/** More digits than any valid number has, and few enough for an exact integer. */
const DIGITS_MAX = 15;

/**
 * - `request`: `name`, `args` and `bytes` hold a request
 * - `more`: all bytes are used up
 * - `tooLarge`: the parser has skipped a request; `excess` says which limit it is over, `name` is its name or empty
 * - `error`: the stream makes no sense, and can't be continued; `error` says why
 */
export type Parsed = 'request' | 'tooLarge' | 'more' | 'error';

export class RequestParser {
  /** The command's name as it was sent, in any case. */
  name = '';
  /** The arguments behind the name, one character per byte; the array is the caller's to keep. */
  args: string[] = [];
  /** The bytes of the request on the wire. */
  bytes = 0;
  /** What is wrong, in Redis's words, without `ERR Protocol error: `. */
  error = '';
  /** Which limit the present request is over, as a clause; empty while it is within all limits. */
  excess = '';
  /** The client has not given its password yet: lower limits apply. */
  unauthenticated = false;

  #chunk: Buffer = EMPTY;
  #at = 0;
  /** The memory of `#chunk` belongs to the parser. */
  #ownsChunk = true;
  /** Arguments still to come, the name included; 0 between requests. */
  #missing = 0;
  /** True until the name of the present request is known. */
  #nameMissing = false;
  #lastName = '';
  /** Length of the bulk string that comes next; -1 when its header comes first. */
  #bulkLength = -1;
  /** Bytes still to come of a bulk string that is skipped. */
  #unwantedBytes = 0;
  /** What has come of an unfinished bulk string. Strings, because buffers would cost V8 a full collection for each 64 MiB. */
  #parts: string[] = [];
  /** Their bytes, and those that have come of the two behind it. */
  #partsBytes = 0;
  /** The last integer read; NaN when its digits are no integer. */
  #integer = 0;

  /** Adds the next bytes of the stream. The chunk must not change before `release`. */
  feed(chunk: Buffer): void {
    this.#ownsChunk = this.#at < this.#chunk.length;
    this.#chunk = this.#ownsChunk ? join([this.#chunk.subarray(this.#at), chunk]) : chunk;
    this.#at = 0;
  }

  /** Lets go of the chunk, whose memory is used again: copies what is left of it. */
  release(): void {
    if (!this.#ownsChunk) this.#copyRest();
  }

  /** The size of an unfinished request, as far as its headers tell; 0 between requests, and for one that is skipped. */
  get requestBytes(): number {
    return this.#missing === 0 || this.excess !== '' ? 0 : this.bytes;
  }

  /** What the bytes of unfinished requests take in memory. */
  get heldBytes(): number {
    if (this.#missing === 0 || this.excess !== '') return this.#chunk.length - this.#at;
    const finished = this.bytes - Math.max(0, this.#bulkLength) + ARGUMENT_BYTES * this.args.length;
    return finished + this.#partsBytes + this.#chunk.length - this.#at;
  }

  next(): Parsed {
    if (this.error !== '') return 'error';
    while (this.#missing === 0) {
      if (this.#at >= this.#chunk.length) return this.#more();
      const read = this.#chunk[this.#at] === STAR ? this.#beginArray() : this.#readInline();
      if (read !== 'nothing') return read;
    }
    return this.excess === '' ? this.#readBulks() : this.#skipBulks();
  }

  /** Reads `*<count>`; a count below one means nothing, as in Redis. */
  #beginArray(): Parsed | 'nothing' {
    const from = this.#at;
    const end = this.#readInteger(from + 1);
    if (end < 0) return this.#lineIncomplete('too big mbulk count string');
    const count = this.#integer;
    if (!(count <= ANNOUNCED_ARGUMENTS_MAX)) return this.#fail('invalid multibulk length');
    this.#at = end;
    if (count <= 0) return 'nothing';
    this.#missing = count;
    this.#nameMissing = true;
    this.#bulkLength = -1;
    this.args = [];
    this.name = '';
    this.excess = '';
    this.bytes = end - from;
    const argumentsAllowed = this.unauthenticated ? UNAUTHENTICATED_ARGUMENTS_MAX : ARGUMENTS_MAX;
    if (count > argumentsAllowed) this.excess = `it has ${count} arguments, the limit is ${argumentsAllowed}`;
    return 'nothing';
  }

  #readBulks(): Parsed {
    while (this.#missing > 0) {
      if (this.#bulkLength < 0) {
        const header = this.#readBulkHeader();
        if (header !== 'request') return header;
        if (this.excess !== '') return this.#skipBulks();
      }
      if (!this.#readBulk()) return this.#more();
    }
    return 'request';
  }

  /** Reads the bulk string behind a header, as the name or as an argument. False when the chunk ends before it. */
  #readBulk(): boolean {
    const chunk = this.#chunk;
    const start = this.#at;
    // Redis does not look at the two bytes behind a bulk either: its length is what counts.
    const end = start + this.#bulkLength - this.#partsBytes;
    if (end + 2 > chunk.length) {
      this.#addPart(start, Math.min(end, chunk.length));
      this.#partsBytes += chunk.length - start;
      return false;
    }
    let text: string;
    if (this.#partsBytes > 0) text = this.#joinParts(start, end);
    else text = this.#nameMissing ? this.#nameAt(start, end - start) : chunk.latin1Slice(start, end);
    if (this.#nameMissing) this.name = text;
    else this.args.push(text);
    this.#nameMissing = false;
    this.#at = end + 2;
    this.#bulkLength = -1;
    this.#missing -= 1;
    return true;
  }

  /** Clients repeat commands. The same string again costs no allocation, and the command table does not have to hash it. */
  #nameAt(start: number, length: number): string {
    const last = this.#lastName;
    let same = 0;
    while (same < last.length && this.#chunk[start + same] === last.charCodeAt(same)) same += 1;
    if (same === length && same === last.length) return last;
    const name = this.#chunk.latin1Slice(start, start + length);
    if (length <= NAME_BYTES_MAX) this.#lastName = name;
    return name;
  }

  /** Skips the rest of a request that is over a limit, except its name. */
  #skipBulks(): Parsed {
    while (this.#missing > 0) {
      if (this.#bulkLength < 0) {
        const header = this.#readBulkHeader();
        if (header !== 'request') return header;
      }
      if (this.#nameMissing && this.#bulkLength <= NAME_BYTES_MAX) {
        if (!this.#readBulk()) return this.#more();
        continue;
      }
      this.#nameMissing = false;
      if (this.#unwantedBytes === 0) this.#unwantedBytes = this.#bulkLength + 2;
      const here = Math.min(this.#unwantedBytes, this.#chunk.length - this.#at);
      this.#at += here;
      this.#unwantedBytes -= here;
      if (this.#unwantedBytes > 0) return this.#more();
      this.#bulkLength = -1;
      this.#missing -= 1;
    }
    return 'tooLarge';
  }

  #readBulkHeader(): Parsed {
    const chunk = this.#chunk;
    const from = this.#at;
    if (from >= chunk.length) return this.#more();
    if (chunk[from] !== DOLLAR) {
      return this.#fail(`expected '$', got '${chunk.latin1Slice(from, from + 1)}'`);
    }
    const end = this.#readInteger(from + 1);
    if (end < 0) return this.#lineIncomplete('too big bulk count string');
    const length = this.#integer;
    if (!(length >= 0 && length <= ANNOUNCED_BULK_BYTES_MAX)) return this.#fail('invalid bulk length');
    this.bytes += end - from + length + 2;
    if (this.bytes > SKIPPED_BYTES_MAX)
      return this.#fail(`request is larger than ${SKIPPED_BYTES_MAX} bytes`);
    if (this.excess === '') this.#measure(length);
    this.#bulkLength = length;
    this.#at = end;
    return 'request';
  }

  /** Notes which limit the request exceeds with an argument of this length, and drops the arguments before it. */
  #measure(length: number): void {
    const bulkAllowed = this.unauthenticated ? UNAUTHENTICATED_BULK_BYTES_MAX : BULK_BYTES_MAX;
    if (length > bulkAllowed) {
      const position = this.#nameMissing ? 'its name' : `argument ${this.args.length + 1}`;
      this.excess = `${position} has ${length} bytes, the limit is ${bulkAllowed}`;
    } else if (this.bytes > REQUEST_BYTES_MAX) {
      this.excess = `it has more than ${REQUEST_BYTES_MAX} bytes in all, which is the limit`;
    }
    if (this.excess !== '') this.args = [];
  }

  /** Returns the offset behind the line that starts at `at`, with its integer in `#integer`; -1 if the line has not ended. */
  #readInteger(at: number): number {
    const chunk = this.#chunk;
    const length = chunk.length;
    const negative = chunk[at] === MINUS;
    const first = negative ? at + 1 : at;
    let value = 0;
    let i = first;
    for (; i < length; i += 1) {
      const digit = (chunk[i] as number) - ZERO;
      if (digit < 0 || digit > 9) break;
      value = value * 10 + digit;
    }
    let end = i;
    if (i < length && chunk[i] !== CR) end = chunk.indexOf(CR, i);
    if (end < 0 || end + 1 >= length) return -1;
    const leadingZero = chunk[first] === ZERO && (i > first + 1 || negative);
    const sound = i > first && end === i && i - first <= DIGITS_MAX && !leadingZero;
    this.#integer = sound ? (negative ? -value : value) : Number.NaN;
    return end + 2;
  }

  #readInline(): Parsed | 'nothing' {
    const chunk = this.#chunk;
    const start = this.#at;
    // Without this error a client with wrong settings would wait for ever, and the server for the end of a line.
    if (chunk[start] === TLS_HANDSHAKE) return this.#fail('this port does not use TLS: connect without it');
    const newline = chunk.indexOf(LF, start);
    if (newline < 0) return this.#lineIncomplete('too big inline request');
    const end = newline > start && chunk[newline - 1] === CR ? newline - 1 : newline;
    const words = splitInlineCommand(chunk.latin1Slice(start, end));
    if (words === undefined) return this.#fail('unbalanced quotes in request');
    this.#at = newline + 1;
    const name = words.shift();
    if (name === undefined) return 'nothing';
    this.bytes = newline + 1 - start;
    this.name = name;
    this.args = words;
    return 'request';
  }

  /** All bytes are used up: drops the chunk, so that an idle connection holds none. */
  #more(): Parsed {
    this.#chunk = EMPTY;
    this.#at = 0;
    this.#ownsChunk = true;
    return 'more';
  }

  #copyRest(): void {
    this.#chunk = join([this.#chunk.subarray(this.#at)]);
    this.#at = 0;
    this.#ownsChunk = true;
  }

  #lineIncomplete(tooLong: string): Parsed {
    const unread = this.#chunk.length - this.#at;
    if (unread > LINE_BYTES_MAX) return this.#fail(tooLong);
    // A few bytes must not keep a whole chunk alive until the client sends the rest.
    if (this.#at > 0) this.#copyRest();
    return 'more';
  }

  #addPart(start: number, end: number): void {
    if (start < end) this.#parts.push(this.#chunk.latin1Slice(start, end));
  }

  /** `start` and `end` are those of the last part. */
  #joinParts(start: number, end: number): string {
    this.#addPart(start, end);
    const text = this.#parts.join('');
    this.#parts = [];
    this.#partsBytes = 0;
    return text;
  }

  #fail(error: string): Parsed {
    this.error = error;
    this.#chunk = EMPTY;
    this.#at = 0;
    this.#parts = [];
    return 'error';
  }
}

/**
 * A copy in memory of its own. `Buffer.concat` and `Buffer.from` take short ones from a pool, where a client that does not finish its
 * request would keep 64 KiB alive with a few bytes.
 */
function join(parts: readonly Buffer[]): Buffer {
  let bytes = 0;
  for (const part of parts) bytes += part.length;
  const joined = Buffer.allocUnsafeSlow(bytes);
  let offset = 0;
  for (const part of parts) offset += part.copy(joined, offset);
  return joined;
}
