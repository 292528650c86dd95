/**
 * The replies that a client can receive: outcomes from the replica, and types specific to the Redis protocol.
 */
import type { Reply } from '../../redis/reply.ts';
import type { Outcome } from '../../replica/replica-api.ts';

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

/** The answer to `SUBSCRIBE` and its relatives: one push for each channel. */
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

export const NO_REPLY = new NoReply();

export type ClientReply = Outcome | NoReply | Verbatim | Confirmations | Pushes;

/** The protocol version of a connection: RESP2 until `HELLO 3`. */
export type Protocol = 2 | 3;
