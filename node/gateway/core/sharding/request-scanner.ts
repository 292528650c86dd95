/**
 * Finds where requests begin, and reads their first words. It accepts everything that the replica's parser
 * does, and leaves the errors to the replica.
 */
import { splitInlineCommand } from '../../../lib/redis/inline-command.ts';
import { ChunkQueue, copyOf } from '../chunk-queue.ts';
import { HEAD_BYTES_MAX, HEAD_WORDS_MAX, LINE_BYTES_MAX } from '../limits.ts';

export interface RequestHead {
  /** The offset of the request in the input of its connection. */
  readonly start: number;
  /** Empty for an empty line, and for malformed input, which extends to the end of the connection. */
  readonly words: readonly string[];
  /** The number of all words of the request. */
  readonly wordCount: number;
  /** A long request is returned early. These two then change as the scanner goes on. */
  readonly isComplete: boolean;
  /** The offset of the end of the request, or the least that it can be. */
  readonly end: number;
}

interface GrowingHead extends RequestHead {
  words: string[];
  wordCount: number;
  isComplete: boolean;
  end: number;
}

const LENGTH = /^-?\d{1,10}$/;

export class RequestScanner {
  readonly #chunks = new ChunkQueue();
  #text = '';
  #at = 0;
  /** The offset of `#text` in the input. */
  #textStart: number;
  /** The current request, until it has been returned. */
  #head: GrowingHead | undefined;
  /** The current request, whether or not it has been returned. */
  #current: GrowingHead | undefined;
  #missingWords = 0;
  /** What remains of the current bulk string and its line break. It is 0 before a header. */
  #missingBytes = 0;

  constructor(start: number) {
    this.#textStart = start;
  }

  /** The input before this offset belongs to the requests that `next` has returned. */
  get passed(): number {
    return this.#head?.start ?? this.#textStart + this.#at;
  }

  /** The chunks that have not been reached are shared with the connection's input. */
  get memoryBytes(): number {
    return this.#text.length;
  }

  add(bytes: string): void {
    this.#chunks.push(bytes);
  }

  /** Returns the next request once it is complete, or once it is known to be long. */
  next(): RequestHead | undefined {
    for (;;) {
      if (!this.#step()) {
        if (this.#refill()) continue;
        return undefined;
      }
      const head = this.#current as GrowingHead;
      head.end = this.#textStart + this.#at + this.#missingBytes;
      head.isComplete = this.#missingWords === 0;
      if (this.#head === undefined || (!head.isComplete && head.end - head.start <= HEAD_BYTES_MAX)) continue;
      this.#head = undefined;
      return head;
    }
  }

  /** Drops what has been read. Returns false if there is no further chunk. */
  #refill(): boolean {
    const { length } = this.#text;
    const chunk = this.#chunks.take();
    if (this.#at > 0) this.#text = this.#at === length ? '' : copyOf(this.#text, this.#at, length);
    this.#text += chunk;
    this.#textStart += this.#at;
    this.#at = 0;
    return chunk !== '';
  }

  /** Reads a line or a part of a bulk string. Returns false if it needs more input. */
  #step(): boolean {
    const text = this.#text;
    const at = this.#at;
    if (at === text.length) return false;
    if (this.#missingBytes > 0) return this.#readBulk();
    const isFirst = this.#missingWords === 0;
    const start = this.#textStart + at;
    if (isFirst)
      this.#current = this.#head ??= { start, words: [], wordCount: 0, isComplete: false, end: start };
    if (isFirst && text[at] !== '*') return this.#readInline();
    if (!isFirst && text[at] !== '$') return this.#giveUp();
    const end = text.indexOf('\r', at);
    if (end < 0 || end + 1 === text.length) return this.#awaitLine();
    const digits = text.slice(at + 1, end);
    const length = Number(digits);
    if (!LENGTH.test(digits) || (length < 0 && !isFirst)) return this.#giveUp();
    this.#at = end + 2;
    if (isFirst) (this.#current as GrowingHead).wordCount = this.#missingWords = Math.max(0, length);
    else this.#missingBytes = length + 2;
    return true;
  }

  #readBulk(): boolean {
    const bytes = Math.min(this.#missingBytes, this.#text.length - this.#at);
    const words = this.#head?.words;
    if (words !== undefined && words.length < HEAD_WORDS_MAX) {
      if (bytes < this.#missingBytes) return false;
      words.push(this.#text.slice(this.#at, this.#at + bytes - 2));
    }
    this.#at += bytes;
    this.#missingBytes -= bytes;
    if (this.#missingBytes === 0) this.#missingWords -= 1;
    return true;
  }

  #readInline(): boolean {
    // A TLS handshake has no line break to wait for.
    if (this.#text[this.#at] === '\u0016') return this.#giveUp();
    const end = this.#text.indexOf('\n', this.#at);
    if (end < 0) return this.#awaitLine();
    const words = splitInlineCommand(this.#text.slice(this.#at, end).replace(/\r$/, ''));
    if (words === undefined) return this.#giveUp();
    const head = this.#current as GrowingHead;
    head.words = words.slice(0, HEAD_WORDS_MAX);
    head.wordCount = words.length;
    this.#at = end + 1;
    return true;
  }

  #awaitLine(): boolean {
    return this.#text.length - this.#at > LINE_BYTES_MAX && this.#giveUp();
  }

  #giveUp(): true {
    if (this.#head !== undefined) this.#head.words = [];
    this.#missingWords = this.#missingBytes = Number.POSITIVE_INFINITY;
    return true;
  }
}
