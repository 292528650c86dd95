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
  /** The connection has moved to this replica, and its session is being attached. */
  | 'resumption'
  /** The request depends on another shard, or its hash slot is changing shards. */
  | 'shard'
  /** The request needs a session, or a confirmation from the gateway. */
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
