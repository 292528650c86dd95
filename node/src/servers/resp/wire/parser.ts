/**
 * Parses requests: arrays of bulk strings, as client libraries send them, and inline commands, as people type
 * them. The connection asks for one request at a time, and can stop in the middle of a chunk.
 *
 * Parsing takes linear time, however the stream is split: an unfinished request keeps its finished arguments,
 * and an unfinished bulk string collects its parts until it is complete.
 *
 * The parser skips a request that exceeds a limit and keeps nothing of it. Clients send a whole request
 * before they read, so skipping lets them receive an error that names the limit, and keeps their connection
 * open.
 */
import { GrowingBytes } from '../../../kv/growing-bytes.ts';
import { splitInlineCommand } from '../../../../lib/redis/inline-command.ts';
import {
  ANNOUNCED_ARGUMENTS_MAX,
  ANNOUNCED_BULK_BYTES_MAX,
  LINE_BYTES_MAX,
  SKIPPED_BYTES_MAX,
  UNAUTHENTICATED_ARGUMENTS_MAX,
  UNAUTHENTICATED_BULK_BYTES_MAX,
} from '../limits.ts';
import {
  BASIC_ARGUMENTS_MAX,
  BASIC_BULK_BYTES_MAX,
  BASIC_REQUEST_BYTES_MAX,
  type Limit,
  type RequestLimits,
} from '../../../replica/request-limits.ts';
import { nameAt, wordAt } from './request-words.ts';
import { readSmallRequest } from './small-request.ts';

const CR = 13;
const LF = 10;
const STAR = 42;
const DOLLAR = 36;
const MINUS = 45;
const ZERO = 48;
/** The first byte of a TLS connection. */
const TLS_HANDSHAKE = 22;

const EMPTY = Buffer.alloc(0);
const NO_ARGUMENTS: string[] = [];

/** V8's memory overhead for a short string and its array slot. */
export const ARGUMENT_BYTES = 32;

/** The error for a request that is over a limit names the command, if its name is no longer than this. */
const NAME_BYTES_MAX = 64;

/** A longer bulk string is collected outside of the JavaScript heap, where its string is created, too. */
const HEAP_BULK_BYTES_MAX = 2 * 1024 * 1024;

/** More digits than any valid number has, and few enough for an exact integer. */
const DIGITS_MAX = 15;

/**
 * - `request`: `name`, `args` and `bytes` hold a request
 * - `more`: all bytes are used up
 * - `tooLarge`: the parser has skipped a request; `excess` says which limit it is over, `name` is its name or
 *   empty
 * - `error`: the stream is malformed and cannot be continued; `error` says why
 */
export type Parsed = 'request' | 'tooLarge' | 'more' | 'error';

/** Without `argumentCount`, the basic limit applies. */
type ParserLimits = Pick<RequestLimits, 'argumentBytes' | 'requestBytes'> & {
  readonly argumentCount?: Limit;
};

export class RequestParser {
  /** The command's name as it was sent, in any case. */
  name = '';
  /** The arguments after the name, one character per byte. The caller may keep the array. */
  args: string[] = [];
  /** The bytes of the request on the wire. */
  bytes = 0;
  /** What is wrong, in Redis's words, without `ERR Protocol error: `. */
  error = '';
  /** A clause that names the limit which the current request exceeds. Empty if it is within all limits. */
  excess = '';
  /** The client has not given its password yet: lower limits apply. */
  unauthenticated = false;

  #chunk: Buffer = EMPTY;
  #at = 0;
  #fedBytes = 0;
  /** The memory of `#chunk` belongs to the parser. */
  #ownsChunk = true;
  /** Arguments still to come, the name included; 0 between requests. */
  #missing = 0;
  /** True until the name of the current request is known. */
  #nameMissing = false;
  /** Length of the bulk string that comes next; -1 when its header comes first. */
  #bulkLength = -1;
  /** Bytes still to come of a bulk string that is skipped. */
  #bytesToSkip = 0;
  /**
   * The received parts of an incomplete bulk string. They are strings, because buffers would trigger a full
   * garbage collection for every 64 MiB.
   */
  #parts: string[] = [];
  /** Replaces `#parts` for a long bulk string. */
  #longBulk: GrowingBytes | undefined;
  /** The bytes of the parts, plus any bytes received of the trailing CRLF. */
  #partsBytes = 0;
  /** The last integer read, or NaN if it was invalid. */
  #integer = 0;

  readonly #limits: () => ParserLimits;

  /** `limits` is called only for a request that exceeds the basic limits. */
  constructor(limits: () => ParserLimits) {
    this.#limits = limits;
  }

  /** Adds the next bytes of the stream. The chunk must not change before `release`. */
  feed(chunk: Buffer): void {
    this.#fedBytes += chunk.length;
    this.#ownsChunk = this.#at < this.#chunk.length;
    this.#chunk = this.#ownsChunk ? join([this.#chunk.subarray(this.#at), chunk]) : chunk;
    this.#at = 0;
  }

  /** Copies the unparsed rest of the chunk, so that the caller can reuse the chunk's memory. */
  release(): void {
    if (!this.#ownsChunk) this.#copyRest();
  }

  /** Frees the memory of an incomplete request. Nothing can be parsed afterwards. */
  close(): void {
    this.#fail('the connection is closed');
  }

  /**
   * The size of an incomplete request according to the headers read so far. It is 0 between requests and for
   * a request that is being skipped.
   */
  get requestBytes(): number {
    return this.#missing === 0 || this.excess !== '' ? 0 : this.bytes;
  }

  /** The number of bytes that have been consumed. After a request, it is the offset of that request's end. */
  get offset(): number {
    return this.#fedBytes - (this.#chunk.length - this.#at);
  }

  get isBetweenRequests(): boolean {
    return this.#missing === 0;
  }

  /** The memory used by incomplete requests. */
  get heldBytes(): number {
    if (this.#missing === 0 || this.excess !== '') return this.#chunk.length - this.#at;
    const finished = this.bytes - Math.max(0, this.#bulkLength) + ARGUMENT_BYTES * this.args.length;
    return finished + this.#partsBytes + this.#chunk.length - this.#at;
  }

  next(): Parsed {
    if (this.error !== '') return 'error';
    while (this.#missing === 0) {
      if (this.#at >= this.#chunk.length) return this.#idle();
      if (!this.unauthenticated && this.#readSmall()) return 'request';
      const read = this.#chunk[this.#at] === STAR ? this.#beginArray() : this.#readInline();
      if (read !== 'nothing') return read;
    }
    return this.excess === '' ? this.#readBulks() : this.#skipBulks();
  }

  #readSmall(): boolean {
    const bytes = readSmallRequest(this.#chunk, this.#at, this);
    if (bytes === 0) return false;
    this.#at += bytes;
    this.bytes = bytes;
    this.excess = '';
    return true;
  }

  /** Reads `*<count>`. A count below one is ignored, as in Redis. */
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
    this.#measureCount(count);
    return 'nothing';
  }

  #measureCount(count: number): void {
    const alwaysAllowed = this.unauthenticated ? UNAUTHENTICATED_ARGUMENTS_MAX : BASIC_ARGUMENTS_MAX;
    if (count <= alwaysAllowed) return;
    const limit = this.unauthenticated ? undefined : this.#limits().argumentCount;
    if (limit === undefined || count > limit.max)
      this.excess = `it has ${count} arguments, the limit is ${limit?.text ?? alwaysAllowed}`;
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

  /**
   * Reads the bulk string after a header, as the name or an argument. Returns false if the chunk ends first.
   */
  #readBulk(): boolean {
    const chunk = this.#chunk;
    const start = this.#at;
    // Like Redis, the parser trusts the length and does not check the two bytes after a bulk string.
    const end = start + this.#bulkLength - this.#partsBytes;
    if (end + 2 > chunk.length) {
      this.#addPart(start, Math.min(end, chunk.length));
      this.#partsBytes += chunk.length - start;
      return false;
    }
    let text: string;
    if (this.#partsBytes > 0) text = this.#joinParts(start, end);
    else text = this.#nameMissing ? nameAt(chunk, start, end) : wordAt(chunk, start, end);
    if (this.#nameMissing) this.name = text;
    else this.args.push(text);
    this.#nameMissing = false;
    this.#at = end + 2;
    this.#bulkLength = -1;
    this.#missing -= 1;
    return true;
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
      if (this.#bytesToSkip === 0) this.#bytesToSkip = this.#bulkLength + 2;
      const here = Math.min(this.#bytesToSkip, this.#chunk.length - this.#at);
      this.#at += here;
      this.#bytesToSkip -= here;
      if (this.#bytesToSkip > 0) return this.#more();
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

  /**
   * Notes which limit the request exceeds with an argument of this length, and drops the arguments before it.
   */
  #measure(length: number): void {
    const alwaysAllowed = this.unauthenticated ? UNAUTHENTICATED_BULK_BYTES_MAX : BASIC_BULK_BYTES_MAX;
    if (length <= alwaysAllowed && this.bytes <= BASIC_REQUEST_BYTES_MAX) return;
    const { argumentBytes, requestBytes } = this.#limits();
    const { max, text } = this.unauthenticated ? { max: alwaysAllowed, text: alwaysAllowed } : argumentBytes;
    if (length > max) {
      const position = this.#nameMissing ? 'its name' : `argument ${this.args.length + 1}`;
      this.excess = `${position} has ${length} bytes, the limit is ${text}`;
    } else if (this.bytes > requestBytes.max) {
      this.excess = `it has more than ${requestBytes.text} bytes in all, which is the limit`;
    }
    if (this.excess !== '') this.args = [];
  }

  /**
   * Parses the line at `at` into `#integer` and returns the offset after it, or -1 if the line is incomplete.
   */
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
    const isValid = i > first && end === i && i - first <= DIGITS_MAX && !leadingZero;
    this.#integer = isValid ? (negative ? -value : value) : Number.NaN;
    return end + 2;
  }

  #readInline(): Parsed | 'nothing' {
    const chunk = this.#chunk;
    const start = this.#at;
    // Without this error a misconfigured client would hang, while the server waits for the end of a line.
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

  /** Drops the last request, whose memory is no longer accounted for. */
  #idle(): Parsed {
    this.args = NO_ARGUMENTS;
    return this.#more();
  }

  /** Drops the fully consumed chunk, so that an idle connection holds no buffer. */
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
    if (start >= end) return;
    if (this.#bulkLength <= HEAP_BULK_BYTES_MAX) this.#parts.push(this.#chunk.latin1Slice(start, end));
    else (this.#longBulk ??= new GrowingBytes(this.#bulkLength)).append(this.#chunk.subarray(start, end));
  }

  /** `start` and `end` are those of the last part. */
  #joinParts(start: number, end: number): string {
    this.#addPart(start, end);
    const text = this.#longBulk?.bytes.latin1Slice(0, this.#bulkLength) ?? this.#parts.join('');
    this.#dropParts();
    return text;
  }

  #dropParts(): void {
    this.#longBulk?.release();
    this.#longBulk = undefined;
    this.#parts = [];
    this.#partsBytes = 0;
  }

  #fail(error: string): Parsed {
    this.error = error;
    this.#chunk = EMPTY;
    this.#at = 0;
    this.#dropParts();
    return 'error';
  }
}

/**
 * Concatenates into unpooled memory. `Buffer.concat` and `Buffer.from` allocate short buffers from a pool,
 * where a few bytes of an incomplete request would keep 64 KiB alive.
 */
function join(parts: readonly Buffer[]): Buffer {
  let bytes = 0;
  for (const part of parts) bytes += part.length;
  const joined = Buffer.allocUnsafeSlow(bytes);
  let offset = 0;
  for (const part of parts) offset += part.copy(joined, offset);
  return joined;
}
