/**
 * Tracks whether subscribers behind gateways are moving between replicas or shards. Such a subscriber stays
 * connected, but no replica or two replicas may count it meanwhile, so `PUBSUB` waits.
 *
 * A replica that notices a move holds a marker for a while. The marker is a subscription, so it reaches the
 * peers together with the counts that the move has changed.
 */
import { MOVE_MS } from './limits.ts';
import type { Peers } from './peers.ts';
import type { SubscriptionExchange } from './subscription-exchange.ts';
import type { Subscriber, Subscriptions } from './subscriptions.ts';

const MARKER = 'moving';
const ignore = (): void => undefined;
const MARKER_HOLDER: Subscriber = { receive: ignore, invalidate: ignore, missedMessages: ignore };

export class SubscriberMoves {
  readonly #subscriptions: Subscriptions;
  readonly #exchange: SubscriptionExchange;
  readonly #peers: Peers;
  /** Undefined while this replica holds no marker. */
  #markedUntilMs: number | undefined;
  /** Whether there was a marker anywhere in the last turn. */
  #wasMarked = false;

  constructor(subscriptions: Subscriptions, exchange: SubscriptionExchange, peers: Peers) {
    this.#subscriptions = subscriptions;
    this.#exchange = exchange;
    this.#peers = peers;
  }

  get areInProgress(): boolean {
    return this.#wasMarked || this.#isMarked();
  }

  /** Call this when a subscriber has left for another replica, is expected here, or has arrived. */
  note(): void {
    if (this.#markedUntilMs === undefined) {
      this.#subscriptions.add('gateway', MARKER, MARKER_HOLDER);
      this.#exchange.changed('gateway', MARKER);
    }
    this.#markedUntilMs = this.#peers.nowMs() + MOVE_MS;
  }

  /** Call this in each turn of the replica's loop. No subscriber can resume without a leader. */
  work(hasLeader: boolean): void {
    if (this.#markedUntilMs !== undefined) {
      if (!hasLeader) this.note();
      else if (this.#peers.nowMs() >= this.#markedUntilMs) this.#removeMarker();
    }
    if (this.#wasMarked === this.#isMarked()) return;
    this.#wasMarked = !this.#wasMarked;
    // Every peer must confirm this report, so the end of the move shows which of them have fallen silent.
    if (this.#wasMarked) this.#exchange.changed('gateway', MARKER);
    else this.#exchange.omitAbandonedPeers(MOVE_MS / 2);
  }

  #isMarked(): boolean {
    return this.#subscriptions.count('gateway', MARKER) > 0;
  }

  #removeMarker(): void {
    this.#markedUntilMs = undefined;
    this.#subscriptions.remove('gateway', MARKER, MARKER_HOLDER);
    this.#exchange.changed('gateway', MARKER);
  }
}
