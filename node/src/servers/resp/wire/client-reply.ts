/**
 * The replies that a client can receive: outcomes from the replica, and types specific to the Redis protocol.
 */
import {
  ErrorReply,
  KeyedReply,
  MapReply,
  OK,
  PairsReply,
  ProtocolReply,
  type Reply,
  Resp3Scalar,
  SetReply,
  Status,
} from '../../../../lib/redis/reply.ts';
import type { Outcome } from '../../../replica/replica-api.ts';
import { STREAMED_BYTES_MAX } from '../limits.ts';

/** Sends nothing, as after `CLIENT REPLY OFF`. */
export class NoReply {
  readonly kind = 'noReply';
}

/** Human-readable text. RESP3 has a type for it. RESP2 sends it as a bulk string, and so does EXEC. */
export class Verbatim {
  readonly text: string;
  constructor(text: string) {
    this.text = text;
  }
}

/** The reply to `SUBSCRIBE` and related commands, with one push for each channel. */
export class Confirmations {
  readonly pushes: readonly (readonly Reply[])[];
  constructor(pushes: readonly (readonly Reply[])[]) {
    this.pushes = pushes;
  }
}

/** Pushes that are already encoded. */
export class Pushes {
  encoded = '';

  flatten(): void {
    this.encoded = Buffer.from(this.encoded, 'latin1').toString('latin1');
  }
}

/**
 * Bytes that are produced while they are sent. An empty piece marks a step, after which others get a turn.
 */
export class RawReply {
  readonly rawPieces: Iterable<string>;
  constructor(rawPieces: Iterable<string>) {
    this.rawPieces = rawPieces;
  }
}

/** The reply to a command that the connection answers itself, but not at once. Later requests wait for it. */
export class LaterReply {
  #known: ClientReply | undefined;
  #listener: ((reply: ClientReply) => void) | undefined;

  /** Calls `begin` now. It may call `resolve` before it returns. */
  constructor(begin: (resolve: (reply: ClientReply) => void) => void) {
    begin((reply) => {
      this.#known = reply;
      this.#listener?.(reply);
    });
  }

  /** Takes the only listener, and calls it now if the reply is known. */
  whenKnown(listener: (reply: ClientReply) => void): void {
    if (this.#known === undefined) this.#listener = listener;
    else listener(this.#known);
  }
}

export const NO_REPLY = new NoReply();

export type ClientReply = Outcome | NoReply | Verbatim | Confirmations | Pushes | RawReply;

/** What running a command returns. */
export type CommandResult = ClientReply | LaterReply;

/** The protocol version of a connection: RESP2 until `HELLO 3`. */
export type Protocol = 2 | 3;

/** A reply that contains other replies. */
export type Aggregate = readonly Reply[] | SetReply | MapReply | PairsReply | KeyedReply;

export function isAggregate(reply: ClientReply): reply is Aggregate {
  return (
    Array.isArray(reply) ||
    reply instanceof SetReply ||
    reply instanceof MapReply ||
    reply instanceof PairsReply ||
    reply instanceof KeyedReply
  );
}

/** Returns the elements of an aggregate, or its pairs. */
export function membersOf(reply: Aggregate): readonly Reply[] {
  if (Array.isArray(reply)) return reply as readonly Reply[];
  return reply instanceof SetReply ? reply.elements : (reply as MapReply).entries;
}

/** The overhead of one element, both in memory and on the wire. */
const ELEMENT_BYTES = 16;

/** Returns about how much memory a reply holds. */
export function memoryOf(reply: ClientReply): number {
  if (typeof reply === 'string') return reply.length;
  return typeof reply !== 'object' || reply === null || reply === OK ? 0 : memoryOfObject(reply);
}

function memoryOfObject(reply: ClientReply): number {
  if (isAggregate(reply)) {
    let bytes = 0;
    for (const element of membersOf(reply)) bytes += ELEMENT_BYTES + memoryOf(element);
    return bytes;
  }
  if (reply instanceof Status || reply instanceof Verbatim) return reply.text.length;
  if (reply instanceof ErrorReply) return reply.message.length;
  if (reply instanceof Confirmations) return memoryOf(reply.pushes);
  // Both forms share their strings.
  if (reply instanceof ProtocolReply) return memoryOf(reply.resp3);
  if (reply instanceof RawReply) return STREAMED_BYTES_MAX;
  return reply instanceof Resp3Scalar ? reply.signed.length : 0;
}
