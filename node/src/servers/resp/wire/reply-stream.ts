/**
 * Encodes one long reply piece by piece, as the socket takes it. The reply is either complete, or comes from
 * a read in steps. Such a read runs here, and a lazy result is read from the store only as it is sent.
 */
import { PausedRead } from '../../../kv/execution/paused-command.ts';
import { isLazy, type LazyReply } from '../../../kv/keyspace/lazy-reply.ts';
import { PART_BYTES } from '../../../kv/work/long-reads.ts';
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import { type ClientReply, memoryOf, type Protocol } from './client-reply.ts';
import { encodeReply } from './encoder.ts';
import { piecesOf } from './reply-pieces.ts';

export class ReplyStream {
  /** Whether the reply is an error. */
  isError = false;
  /** Set if the read has failed after a part of its reply was sent. The connection cannot continue then. */
  failure: ErrorReply | undefined;
  #read: PausedRead | undefined;
  /** Undefined after the last piece. */
  #pieces: Iterator<string> | undefined;
  readonly #protocol: Protocol;
  /** The part of the current piece that has not been taken, and the memory of the whole piece. */
  #rest = '';
  #pieceBytes = 0;
  #resultBytes = 0;
  #hasBegun = false;
  #hasOutput = false;

  constructor(source: PausedRead | ClientReply, protocol: Protocol) {
    this.#protocol = protocol;
    this.#read = source instanceof PausedRead ? source : undefined;
    this.#pieces = source instanceof PausedRead ? this.#run(source) : piecesOf(source, protocol);
    if (this.#read !== undefined) this.#read.onLost = (error) => this.#fail(error);
  }

  /** Whether the stream reads an earlier state of the data, which the store retains only up to a limit. */
  get isReading(): boolean {
    return this.#read !== undefined;
  }

  get hasBegun(): boolean {
    return this.#hasBegun;
  }

  get isDone(): boolean {
    return this.#pieces === undefined && this.#rest === '';
  }

  /** The memory that a read holds. That of a complete reply is counted by its queue. */
  get heldBytes(): number {
    if (this.#read === undefined || !this.#hasBegun) return 0;
    return Math.max(this.#read.heldBytes, this.#resultBytes) + Math.max(this.#pieceBytes, PART_BYTES);
  }

  /** Returns the next text, up to `room` bytes. It stops early after a step that has produced no text. */
  take(room: number): string {
    this.#hasBegun = true;
    let text = '';
    while (text.length < room && (this.#rest !== '' || this.#advance())) {
      const length = room - text.length;
      text += this.#rest.slice(0, length);
      this.#rest = this.#rest.slice(length);
      this.#hasOutput = true;
    }
    return text;
  }

  /** Must be called if the stream is abandoned. */
  close(): void {
    this.#read?.close();
    this.#read = this.#pieces = undefined;
    this.#rest = '';
  }

  /** Fetches the next piece, and returns whether it has any text. */
  #advance(): boolean {
    const pieces = this.#pieces;
    if (pieces === undefined) return false;
    const next = this.#read === undefined ? pieces.next() : this.#read.resume(() => pieces.next());
    if (next instanceof ErrorReply) this.#fail(next);
    else if (next.done === true) this.close();
    else {
      this.#rest = next.value;
      this.#pieceBytes = next.value.length;
    }
    return this.#rest !== '';
  }

  #fail(error: ErrorReply): void {
    this.close();
    this.isError = true;
    if (this.#hasOutput) this.failure = error;
    else this.#rest = encodeReply(error, this.#protocol);
  }

  *#run({ steps }: PausedRead): Generator<string> {
    let step = steps.next();
    for (; step.done !== true; step = steps.next()) yield '';
    const result: Reply | LazyReply = step.value;
    this.isError = result instanceof ErrorReply;
    if (!isLazy(result)) this.#resultBytes = memoryOf(result);
    yield* piecesOf(result, this.#protocol);
  }
}
