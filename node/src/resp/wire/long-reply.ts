/**
 * Builds the reply of an incremental read. Each step encodes its elements into buffers outside of V8's heap.
 * Nothing is sent before the last step, because the element count comes first and an error may replace the
 * whole reply.
 */
import { elementsOf, type ReplyPart } from '../../kv/work/long-work.ts';
import type { PausedRead } from '../../kv/execution/paused-command.ts';
import { ErrorReply, type Reply } from '../../redis/reply.ts';
import { REPLY_TOO_LARGE } from '../../kv/work/reply-size.ts';
import type { Protocol } from './client-reply.ts';
import { encodeElement } from './encoder.ts';
import { LONG_REPLIES_BUILT_MAX, REPLIES_AHEAD_BYTES_MAX, REPLY_BYTES_MAX } from '../limits.ts';

/** The estimated size of an element on the wire. */
const ELEMENT_BYTES = 16;

/**
 * The replies being built for all ports, which share the event loop. One step runs in each turn. The first
 * few replies advance round-robin, and the others wait.
 */
const building: LongReply[] = [];

function stepOne(): void {
  const reply = building[0] as LongReply;
  const isMore = reply.step();
  building.shift();
  if (isMore) building.splice(LONG_REPLIES_BUILT_MAX - 1, 0, reply);
  if (building.length > 0) setImmediate(stepOne);
}

export class LongReply {
  /** The bytes that are encoded but not yet taken. */
  bytes = 0;
  /** The estimated size, which is used until the reply has been built. */
  readonly expectedBytes: number;
  isError = false;
  readonly #protocol: Protocol;
  readonly #onBuilt: () => void;
  #read: PausedRead | undefined;
  #hasBegun = false;
  #pieces: Buffer[] = [];
  /** The type marker and the count for the header line. The marker is empty until the first part arrives. */
  #sign = '';
  #count = 0;

  constructor(read: PausedRead, protocol: Protocol, onBuilt: () => void) {
    this.#read = read;
    this.expectedBytes = Math.min(REPLIES_AHEAD_BYTES_MAX, Math.ceil(read.cost) * ELEMENT_BYTES);
    this.#protocol = protocol;
    this.#onBuilt = onBuilt;
  }

  /** Starts building the reply unless that has already begun. Returns true once the reply is complete. */
  make(): boolean {
    if (!this.#hasBegun && building.push(this) === 1) setImmediate(stepOne);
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

  /** Returns the next text to send, about `room` bytes of it. */
  take(room: number): string {
    let text = '';
    while (text.length < room && this.#pieces.length > 0)
      text += (this.#pieces.shift() as Buffer).toString('latin1');
    this.bytes -= text.length;
    return text;
  }

  /** Cancels the read and drops what has been encoded. */
  close(): void {
    this.#read?.close();
    this.#read = undefined;
    this.#pieces = [];
    this.bytes = 0;
  }

  /** Encodes a part as a reply of its own, then strips its header line and adds its count to the total. */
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
    this.#onBuilt();
    return false;
  }
}
