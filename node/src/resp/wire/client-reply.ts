/** What a client can get as a reply: what the replica answers, and what only the Redis protocol has. */
import type { Reply } from '../../redis/reply.ts';
import type { Outcome } from '../../replica/replica-api.ts';

/** Nothing is sent: `CLIENT REPLY OFF`. */
export class NoReply {
  readonly kind = 'noReply';
}

/** Text for people. RESP3 has a type for it; RESP2 sends it as a bulk string, and so does EXEC. */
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

/** What a client gets unasked, encoded already. */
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
