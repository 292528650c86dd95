/**
 * Tracks whether subscribers behind gateways are moving between replicas or shards. Such a subscriber stays
 * connected, but no replica or two replicas may count it meanwhile, so `PUBSUB` waits.
 *
 * A replica that notices a move holds a marker for a while. The marker is a subscription, so it reaches the
 * peers together with the counts that the move has changed.
 */
import type { ReplicaId } from '../paxos/ballot.ts';
import { MOVE_MS, MOVES_WAIT_MS_MAX } from './limits.ts';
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
  #holdsMarker = false;
  #notedMs = 0;
  /** Whether there has been no leader since the last move. No subscriber can resume without one. */
  #awaitsLeader = false;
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
    if (!this.#holdsMarker) {
      this.#holdsMarker = true;
      this.#subscriptions.add('gateway', MARKER, MARKER_HOLDER);
      this.#exchange.changed('gateway', MARKER);
    }
    this.#notedMs = this.#peers.nowMs();
  }

  /** Call this in each turn of the replica's loop. */
  work(hasLeader: boolean, consensus: { readonly busyPeers: readonly ReplicaId[] }): void {
    if (hasLeader && this.#awaitsLeader) this.note();
    this.#awaitsLeader = !hasLeader && (this.#awaitsLeader || this.#holdsMarker);
    // This replica may be the only one without a leader, and must not delay the others for long.
    const markerMs = hasLeader ? MOVE_MS : MOVES_WAIT_MS_MAX;
    if (this.#holdsMarker && this.#peers.nowMs() - this.#notedMs >= markerMs) this.#removeMarker();
    if (this.#wasMarked === this.#isMarked()) return;
    this.#wasMarked = !this.#wasMarked;
    // Every peer must confirm this report, so the end of the move shows which of them have fallen silent.
    if (this.#wasMarked) this.#exchange.changed('gateway', MARKER);
    else this.#exchange.omitAbandonedPeers(MOVE_MS / 2, consensus.busyPeers);
  }

  #isMarked(): boolean {
    return this.#subscriptions.count('gateway', MARKER) > 0;
  }

  #removeMarker(): void {
    this.#holdsMarker = false;
    this.#subscriptions.remove('gateway', MARKER, MARKER_HOLDER);
    this.#exchange.changed('gateway', MARKER);
  }
}
