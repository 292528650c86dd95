/**
 * The reply of a read in steps. Each step encodes its elements, which then lie outside of V8's heap. Nothing is sent before the last step, since
 * the number of elements comes first, and an error may take the place of all.
 */
import { elementsOf, type ReplyPart } from '../../kv/execution/long-work.ts';
import type { PausedRead } from '../../kv/execution/paused-command.ts';
import { ErrorReply, type Reply } from '../../redis/reply.ts';
import { REPLY_TOO_LARGE } from '../../kv/execution/reply-size.ts';
import type { Protocol } from './client-reply.ts';
import { encodeElement } from './encoder.ts';
import { LONG_REPLIES_MADE_MAX, REPLIES_AHEAD_BYTES_MAX, REPLY_BYTES_MAX } from '../limits.ts';

/** A guess at what an element takes on the wire. */
const ELEMENT_BYTES = 16;

/** Of all ports, since they share the event loop: one step in each of its turns. The first few take turns, the others wait. */
const making: LongReply[] = [];

function stepOne(): void {
  const reply = making[0] as LongReply;
  const isMore = reply.step();
  making.shift();
  if (isMore) making.splice(LONG_REPLIES_MADE_MAX - 1, 0, reply);
  if (making.length > 0) setImmediate(stepOne);
}

export class LongReply {
  /** Of what is encoded and not taken. */
  bytes = 0;
  /** Until it is made. */
  readonly expectedBytes: number;
  isError = false;
  readonly #protocol: Protocol;
  readonly #onMade: () => void;
  #read: PausedRead | undefined;
  #hasBegun = false;
  #pieces: Buffer[] = [];
  /** What the first line will say; no sign until there is a part. */
  #sign = '';
  #count = 0;

  constructor(read: PausedRead, protocol: Protocol, onMade: () => void) {
    this.#read = read;
    this.expectedBytes = Math.min(REPLIES_AHEAD_BYTES_MAX, Math.ceil(read.cost) * ELEMENT_BYTES);
    this.#protocol = protocol;
    this.#onMade = onMade;
  }

  /** Begins to make it, unless that has begun; true when it is made. */
  make(): boolean {
    if (!this.#hasBegun && making.push(this) === 1) setImmediate(stepOne);
    this.#hasBegun = true;
    return this.#read === undefined;
  }

  /** True when there is more to do. */
  step(): boolean {
    if (this.#read === undefined) return false;
    const { done, value } = this.#read.next();
    if (done === true) {
      this.#read = undefined;
      if (this.#sign === '' || value instanceof ErrorReply) return this.#endWith(value);
    }
    if (value !== undefined) this.#add(value as ReplyPart);
    if (this.bytes > REPLY_BYTES_MAX) return this.#endWith(REPLY_TOO_LARGE);
    return done === true ? this.#end(`${this.#sign}${this.#count}\r\n`) : true;
  }

  /** The next text to send, of about so many bytes. */
  take(room: number): string {
    let text = '';
    while (text.length < room && this.#pieces.length > 0)
      text += (this.#pieces.shift() as Buffer).toString('latin1');
    this.bytes -= text.length;
    return text;
  }

  /** Gives it up. */
  close(): void {
    this.#read?.close();
    this.#read = undefined;
    this.#pieces = [];
    this.bytes = 0;
  }

  /** A part is encoded as a reply of its own, whose first line is added up with those of the others. */
  #add(part: ReplyPart): void {
    const text = encodeElement(part, this.#protocol);
    const lineEnd = text.indexOf('\r\n');
    this.#sign = text.charAt(0);
    if (elementsOf(part).length === 0) return;
    this.#count += Number(text.slice(1, lineEnd));
    const piece = Buffer.from(text.slice(lineEnd + 2), 'latin1');
    this.#pieces.push(piece);
    this.bytes += piece.length;
  }

  #endWith(reply: Reply): false {
    this.close();
    this.isError = reply instanceof ErrorReply;
    return this.#end(encodeElement(reply, this.#protocol));
  }

  #end(beginning: string): false {
    this.#pieces.unshift(Buffer.from(beginning, 'latin1'));
    this.bytes += beginning.length;
    this.#onMade();
    return false;
  }
}
