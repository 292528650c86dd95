/** Cuts the input of a connection into requests, and gives each write a digest that its retry has too. */
import { hash } from 'node:crypto';
import { RETRY_MARK } from '../../../lib/gateway-protocol/refused-retry.ts';
import { BLOCKING_COMMANDS, RETURNED_POPS, WRITES } from '../../../lib/gateway-protocol/route-table.ts';
import { HEAD_BYTES_MAX } from '../limits.ts';
import { describeRequest, ENDS_TRANSACTION } from '../sharding/request-keys.ts';
import { type RequestHead, RequestScanner } from '../sharding/request-scanner.ts';

/** After these commands, the same bytes may mean another write, or get no reply. */
const CHANGES_CALLER: ReadonlySet<string> = new Set(['auth', 'hello', 'select', 'reset', 'client|reply']);

const DIGEST_LENGTH = 28;

/** A request, the beginning of a long one, or a further part of it. */
export interface Piece {
  readonly bytes: string;
  /** Undefined for a further part. */
  readonly head?: RequestHead;
  readonly write?: Write | undefined;
}

export interface Write {
  /** It covers the host, and the first `HEAD_BYTES_MAX` bytes of the request or of each in a transaction. */
  readonly digest: string;
  /** A `transaction` is reported at its `EXEC`. A `refusal` stands for a write: see `refusedRetry`. */
  readonly kind: 'command' | 'pop' | 'transaction' | 'refusal';
}

export class WriteFinder {
  /** Set when a command is found that may change the user, the database or the reply mode. */
  hasChangedCaller = false;
  readonly #host: string;
  readonly #scanner: RequestScanner;
  /** The input that has not been returned. It begins at `#offset`. */
  #text = '';
  #offset: number;
  #head: RequestHead | undefined;
  #transaction: { digest: string; writes: boolean } | undefined;

  /** A request must begin at the offset `start`, outside of a transaction. */
  constructor(host: string, start: number) {
    this.#host = host;
    this.#scanner = new RequestScanner(start);
    this.#offset = start;
  }

  get heldBytes(): number {
    return this.#text.length;
  }

  add(bytes: string): void {
    this.#text += bytes;
    this.#scanner.add(bytes);
  }

  /** Returns undefined if it needs more input. */
  next(): Piece | undefined {
    const head = (this.#head ??= this.#scanner.next());
    const start = head?.start ?? this.#scanner.passed;
    if (start > this.#offset) return { bytes: this.#take(start) };
    if (head === undefined) return undefined;
    const arrived = this.#offset + this.#text.length;
    const end = Math.min(head.end, head.words.length > 0 ? start + HEAD_BYTES_MAX : arrived);
    if (end > arrived) return undefined;
    this.#head = undefined;
    const bytes = this.#take(end);
    return { bytes, head, write: this.#writeOf(head.words, bytes) };
  }

  /** Returns the incomplete request that is left when `next` needs more input. The finder is then spent. */
  takeRest(): string {
    return this.#take(this.#offset + this.#text.length);
  }

  #take(end: number): string {
    const bytes = this.#text.slice(0, end - this.#offset);
    this.#text = this.#text.slice(bytes.length);
    this.#offset = end;
    return bytes;
  }

  #writeOf(words: readonly string[], bytes: string): Write | undefined {
    if (words.length === 0) return undefined;
    const { name, isWrapped } = describeRequest(words);
    const transaction = this.#transaction;
    this.hasChangedCaller ||= CHANGES_CALLER.has(name);
    if (ENDS_TRANSACTION.has(name)) this.#transaction = undefined;
    // `PXKV.ONCE` recognizes its own retries.
    if (isWrapped) return undefined;
    if (words[1] === RETRY_MARK && words[2]?.length === DIGEST_LENGTH)
      return { digest: words[2], kind: 'refusal' };
    if (transaction === undefined) {
      if (name === 'multi') this.#transaction = { digest: this.#host, writes: false };
      // All workers send the same blocking command, and one must not fail because another has left.
      if (!WRITES.has(name) || BLOCKING_COMMANDS.has(name)) return undefined;
      return { digest: digestOf(this.#host, bytes), kind: RETURNED_POPS.has(name) ? 'pop' : 'command' };
    }
    if (name === 'exec' && transaction.writes) return { digest: transaction.digest, kind: 'transaction' };
    transaction.digest = digestOf(transaction.digest, bytes);
    transaction.writes ||= WRITES.has(name);
    return undefined;
  }
}

/** Input that begins with a request outside of a transaction. */
export interface Requests {
  readonly start: number;
  readonly chunks: Iterable<string>;
}

export interface FoundWrites {
  readonly writes: readonly (Write & { readonly end: number })[];
  /** All requests that begin before this offset have been examined. */
  readonly seenEnd: number;
  readonly hasChangedCaller: boolean;
}

/** Finds the first writes that begin at or after the offset `from`. */
export function findWrites(
  host: string,
  { start, chunks }: Requests,
  from: number,
  countMax: number,
): FoundWrites {
  const finder = new WriteFinder(host, start);
  // The end of a long request is known only when all of it has been scanned.
  const found: [Write, RequestHead][] = [];
  let seenEnd = from;
  for (const bytes of chunks) {
    if (found.length >= countMax) break;
    finder.add(bytes);
    for (let piece = finder.next(); piece !== undefined; piece = finder.next()) {
      const { head, write } = piece;
      if (head === undefined || head.start < from) continue;
      seenEnd = head.start + 1;
      if (write !== undefined) found.push([write, head]);
    }
  }
  const writes = found.slice(0, countMax).map(([{ digest, kind }, { end }]) => ({ digest, kind, end }));
  return { writes, seenEnd, hasChangedCaller: finder.hasChangedCaller };
}

function digestOf(prefix: string, bytes: string): string {
  return hash('sha1', `${prefix} ${bytes}`, 'base64');
}
