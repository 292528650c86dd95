/**
 * Records why a connection dispatches no request. A connection has at most one reason at a time, and `resume`
 * is the only way to continue. Waiting for memory or admission is the job of `Backpressure`.
 */

export type WaitReason =
  /** Later requests depend on the last one, so all outcomes must be known first. */
  | 'outcome'
  /** The replica catches up with the cluster before it judges the user's permissions. */
  | 'users'
  /** `CLIENT PAUSE` holds the request. */
  | 'pause'
  /** A subscription is starting: the client's own, or one that must receive the client's message. */
  | 'subscription'
  /** The `SlotCheck` holds the request until its hash slot is served. */
  | 'slot'
  /** The `SlotCheck` holds the request while it fetches a script, or moves the connection. */
  | 'shard'
  /** The `Resumption` restores the state of a connection that has moved to this replica. */
  | 'resumption'
  /** The `Resumption` must first record that the request may enter the log. */
  | 'checkpoint';

export class DispatchWait {
  #reason: WaitReason | undefined;
  readonly #connection: { replied(): void };

  constructor(connection: { replied(): void }) {
    this.#connection = connection;
  }

  get reason(): WaitReason | undefined {
    return this.#reason;
  }

  begin(reason: WaitReason): void {
    this.#reason = reason;
  }

  /** Does nothing unless the connection waits for this reason. A waiting request is checked again. */
  resume(reason: WaitReason): void {
    if (this.#reason !== reason) return;
    this.#reason = undefined;
    this.#connection.replied();
  }
}
