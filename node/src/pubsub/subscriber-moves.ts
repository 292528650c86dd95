/**
 * Tracks whether subscribers behind gateways are moving between replicas or shards. Such a subscriber stays
 * connected, but no replica or two replicas may count it meanwhile, so the replies that count it wait.
 *
 * A replica that notices a move holds markers for a while. A marker is a subscription, so it reaches the peers
 * together with the counts that the move has changed. `PUBSUB` waits until no replica has one. `PUBLISH` waits
 * only if the count of its channel has changed, and only until as many subscribers have arrived as have left.
 */
import type { SubscriptionKind } from '../codec/pubsub-message.ts';
import type { ChannelMessage } from '../kv/keyspace/channel-message.ts';
import type { ReplicaId } from '../paxos/ballot.ts';
import { MOVE_MS, MOVED_NAMES_MAX, MOVES_WAIT_MS_MAX } from './limits.ts';
import type { Peers } from './peers.ts';
import type { SubscriptionExchange } from './subscription-exchange.ts';
import { placeholder, type Subscriber, type Subscriptions } from './subscriptions.ts';

const MOVING = 'moving';

/** Each step of each subscriber adds a marker of that name. */
export type MoveStep = 'left' | 'arriving' | 'arrived';

interface Waiter {
  readonly message: ChannelMessage;
  readonly deadlineMs: number;
  readonly done: () => void;
}

export class SubscriberMoves {
  readonly #subscriptions: Subscriptions;
  readonly #exchange: SubscriptionExchange;
  readonly #peers: Peers;
  /** The markers of this replica. The first is `MOVING`. */
  readonly #markers: (readonly [name: string, holder: Subscriber])[] = [];
  #notedMs = 0;
  /** Whether there has been no leader since the last move. No subscriber can resume without one. */
  #awaitsLeader = false;
  /** Whether there was a marker anywhere in the last turn. */
  #wasMarked = false;
  /** The subscribers that no replica counts, minus those that two count. */
  #missing = 0;
  /** The subscribers that have only some of their subscriptions back. */
  #arriving = 0;
  /** The channels and shard channels whose counts have changed during the moves. */
  readonly #changed = new Set<string>();
  #mayAllHaveChanged = false;
  #haveShardChannelsMoved = false;
  /** Until then, subscribers may be missing that left before this process started. */
  #youngUntilMs: number | undefined;
  #isYoung = true;
  #waiters: Waiter[] = [];

  constructor(subscriptions: Subscriptions, exchange: SubscriptionExchange, peers: Peers) {
    this.#subscriptions = subscriptions;
    this.#exchange = exchange;
    this.#peers = peers;
    subscriptions.onAnyChange = (kind, name, change) => this.#noteChange(kind, name, change);
    exchange.onGatewayShift = (change) => {
      this.#missing -= change;
      // A peer that was silent still counts the subscribers that have left it.
      if (change > 0) this.note();
    };
  }

  get areInProgress(): boolean {
    return this.#wasMarked || this.#isMarked();
  }

  /** Call this when a subscriber has left for another replica, is expected here, or has arrived. */
  note(step?: MoveStep): void {
    if (this.#markers.length === 0) this.#addMarker(MOVING);
    if (step !== undefined) this.#addMarker(step);
    this.#notedMs = this.#peers.nowMs();
  }

  /** The other shard of a split does not report which of its subscribers have left. */
  noteOwnershipChange(): void {
    this.#haveShardChannelsMoved = true;
    this.note();
  }

  /** Whether no move affects the number of receivers of this message now. */
  isCounted({ isSharded, channel }: Pick<ChannelMessage, 'isSharded' | 'channel'>): boolean {
    if (this.#isYoung ? this.#isMarked() : isSharded && this.#haveShardChannelsMoved) return false;
    if (this.#missing === 0 && this.#arriving === 0) return true;
    return !this.#mayAllHaveChanged && !this.#changed.has(channel);
  }

  /** Calls `done` in a later turn, when the message `isCounted` or when that takes too long. */
  whenCounted(message: ChannelMessage, done: () => void): void {
    this.#waiters.push({ message, deadlineMs: this.#peers.nowMs() + MOVES_WAIT_MS_MAX, done });
  }

  /** Call this in each turn of the replica's loop. */
  work(hasLeader: boolean, { busyPeers }: { readonly busyPeers: readonly ReplicaId[] }): void {
    const nowMs = this.#peers.nowMs();
    if (hasLeader && this.#awaitsLeader) this.note();
    this.#awaitsLeader = !hasLeader && (this.#awaitsLeader || this.#markers.length > 0);
    // This replica may be the only one without a leader, and must not delay the others for long.
    if (nowMs - this.#notedMs >= (hasLeader ? MOVE_MS : MOVES_WAIT_MS_MAX)) this.#removeMarkers();
    const isMarked = this.#isMarked();
    // Every peer must confirm this report, which shows the ones that have fallen silent.
    if (isMarked && !this.#wasMarked) this.#exchange.changed('gateway', MOVING);
    if (this.#missing < 0 || (this.#wasMarked && !isMarked))
      this.#exchange.omitAbandonedPeers(MOVE_MS / 2, busyPeers);
    this.#wasMarked = isMarked;
    if (!isMarked && !this.#awaitsLeader) this.#forgetMoves(hasLeader, nowMs);
    this.#release((waiter) => waiter.deadlineMs <= nowMs || this.isCounted(waiter.message));
  }

  close(): void {
    this.#release(() => true);
  }

  #release(isDue: (waiter: Waiter) => boolean): void {
    if (this.#waiters.length === 0) return;
    const { due = [], later = [] } = Object.groupBy(this.#waiters, (each) => (isDue(each) ? 'due' : 'later'));
    this.#waiters = later;
    for (const { done } of due) done();
  }

  #forgetMoves(hasLeader: boolean, nowMs: number): void {
    this.#missing = this.#arriving = 0;
    this.#mayAllHaveChanged = this.#haveShardChannelsMoved = false;
    if (this.#changed.size > 0) this.#changed.clear();
    if (hasLeader && this.#isYoung) this.#isYoung = nowMs < (this.#youngUntilMs ??= nowMs + MOVE_MS);
  }

  /** Each replica removes its markers at a time of its own, so only their addition counts. */
  #noteChange(kind: SubscriptionKind, name: string, change: number): void {
    if (kind === 'redirect') return;
    if (kind !== 'gateway') {
      if (kind === 'pattern' || this.#changed.size >= MOVED_NAMES_MAX) this.#mayAllHaveChanged = true;
      else this.#changed.add(name);
    } else if (change < 0) return;
    else if (name === 'left') this.#missing += change;
    else if (name === 'arriving') this.#arriving += change;
    else if (name === 'arrived') {
      this.#missing -= change;
      this.#arriving -= change;
    }
  }

  #isMarked(): boolean {
    return this.#subscriptions.count('gateway', MOVING) > 0;
  }

  #addMarker(name: string): void {
    const holder = placeholder();
    this.#markers.push([name, holder]);
    this.#subscriptions.add('gateway', name, holder);
    this.#exchange.changed('gateway', name);
  }

  #removeMarkers(): void {
    if (this.#markers.length === 0) return;
    for (const [name, holder] of this.#markers.splice(0)) {
      this.#subscriptions.remove('gateway', name, holder);
      this.#exchange.changed('gateway', name);
    }
  }
}
