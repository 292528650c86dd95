/**
 * The replies that a client can receive: outcomes from the replica, and types specific to the Redis protocol.
 */
import {
  ErrorReply,
  isAggregate,
  OK,
  ProtocolReply,
  type Reply,
  Status,
} from '../../../../lib/redis/reply.ts';
import { Failure, type Outcome } from '../../../replica/replica-api.ts';
import { STREAMED_BYTES_MAX } from '../limits.ts';
import { heapBytes } from '../../../kv/replies/reply-bytes.ts';
import { detachedReply, detachedText } from '../../../kv/replies/detached-reply.ts';
import { withSharedTexts } from '../../../kv/replies/repeated-texts.ts';
import { packed } from '../../../kv/replies/reply-packer.ts';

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

/** Returns the memory that a reply holds, beyond the record of its request. */
export function memoryOf(reply: ClientReply): number {
  if (typeof reply === 'string') return reply.length;
  if (typeof reply !== 'object' || reply === null || reply === OK) return 0;
  if (reply instanceof Status || reply instanceof Verbatim) return reply.text.length;
  if (reply instanceof Confirmations) return heapBytes(reply.pushes);
  if (reply instanceof RawReply) return STREAMED_BYTES_MAX;
  return reply instanceof Failure || reply instanceof NoReply || reply instanceof Pushes
    ? 0
    : heapBytes(reply);
}

/** Returns the reply in the form in which it waits for a client. See `packed` for `overheadBytesMax`. */
export function compacted(reply: ClientReply, protocol: Protocol, overheadBytesMax: number): ClientReply {
  const shown = reply instanceof ProtocolReply ? reply.in(protocol) : reply;
  return isAggregate(shown) ? (withSharedTexts(shown)?.reply ?? packed(shown, overheadBytesMax)) : shown;
}

/** See `detachedReply`. */
export function detachedForClient(reply: ClientReply): ClientReply {
  if (reply instanceof Verbatim) return new Verbatim(detachedText(reply.text));
  return typeof reply === 'string' || reply instanceof ErrorReply || isAggregate(reply)
    ? detachedReply(reply)
    : reply;
}
