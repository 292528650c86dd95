/**
 * Delivers everything that a replica pushes to its clients: pub/sub messages, keyspace notifications and
 * invalidations. All Redis ports share one broker.
 */
import { SUBSCRIPTION_KINDS, type SubscriptionKind } from '../codec/pubsub-message.ts';
import { type ChannelMessage, TOPIC_KINDS } from '../kv/keyspace/channel-message.ts';
import type { Effect } from '../kv/database/changes/effects.ts';
import type { OwnedSlots } from '../kv/sharding/owned-slots.ts';
import { eventClassesOf } from '../kv/state/event-classes.ts';
import { type RelayGap, relayGapsOf } from '../kv/state/relay-cursors.ts';
import { settingOf } from '../kv/state/settings.ts';
import type { Store } from '../kv/store.ts';
import type { ReplicaId } from '../paxos/ballot.ts';
import { messagesOf } from './keyspace-events.ts';
import { type HistoryPosition, LoggedMessages } from './logged-messages.ts';
import { OutgoingMessages } from './outgoing-messages.ts';
import type { Peers } from './peers.ts';
import { Redirects } from './redirects.ts';
import { SubscriberMoves } from './subscriber-moves.ts';
import { SubscriptionExchange } from './subscription-exchange.ts';
import { type Subscriber, Subscriptions } from './subscriptions.ts';
import { TrackingTable } from './tracking-table.ts';
import { NOTIFICATION_PREFIXES, UNLOGGED_PREFIXES } from './unlogged-channels.ts';

/** The log, as a source of messages. */
export interface MessageLog {
  /** While a command runs, `historySlot` is the slot of that command. */
  readonly position: HistoryPosition & { readonly isPrimary: boolean };
  /**
   * True until the replica has caught up after startup. An earlier process may already have delivered the
   * messages of the slots that are being applied.
   */
  isReplaying(): boolean;
}

export class Broker {
  readonly subscriptions = new Subscriptions();
  readonly exchange: SubscriptionExchange;
  readonly moves: SubscriberMoves;
  readonly redirects: Redirects;
  readonly logged: LoggedMessages;
  readonly outgoing: OutgoingMessages;
  readonly tracking = new TrackingTable(() => this.#review());
  /** Totals since startup. `observe/message-metrics.ts` describes them. */
  readonly counts = { messages: 0, deliveries: 0, unconfirmed: 0 };
  /** If true, every subscriber needs message logging. See `replica/pubsub/older-publishers.ts`. */
  hasOlderPeers = false;
  readonly #log: MessageLog;
  #store: Store;
  #isMonitored = false;
  #relayGaps: Record<RelayGap, number>;
  /** Whether every replica records the changes of keys, as they all do to log their notifications. */
  #isRecordingAgreed = false;
  /** If the current command has begun that recording, only some replicas have its earlier effects. */
  #unagreedEffects = 0;

  constructor(store: Store, peers: Peers, log: MessageLog) {
    this.#store = store;
    this.#log = log;
    this.exchange = new SubscriptionExchange(this.subscriptions, peers);
    this.moves = new SubscriberMoves(this.subscriptions, this.exchange, peers);
    this.redirects = new Redirects(this.subscriptions, this.exchange, peers);
    this.logged = new LoggedMessages(log.position, store.state);
    this.outgoing = new OutgoingMessages(log.position);
    this.#relayGaps = relayGapsOf(store.state.definitions);
    store.state.definitions.onChange('setting', () => {
      this.logged.review();
      this.#reviewRelayGaps();
      this.#review();
    });
    store.effects.listener = this.#takeEffects;
    store.state.beforeShardChange = this.#savePositions;
    store.scripts.liveSubscribers = this.subscriptions;
    this.#review();
  }

  /** Called when a snapshot has replaced the store. The slots that it covers are never applied here. */
  attach(store: Store): void {
    this.#store = store;
    store.effects.listener = this.#takeEffects;
    store.state.beforeShardChange = this.#savePositions;
    store.scripts.liveSubscribers = this.subscriptions;
    this.logged.restart(store.state);
    this.outgoing.restart();
    this.#relayGaps = relayGapsOf(store.state.definitions);
    this.#review();
    this.#unagreedEffects = 0;
    this.tracking.invalidateAll();
    this.missedMessages();
  }

  /** The effects of the command that is being answered. */
  get effects(): readonly Effect[] {
    return this.#store.effects.gathered;
  }

  get isInShard(): boolean {
    return this.#store.state.shard !== undefined;
  }

  /** Undefined unless the cluster is sharded. It changes with the step that gives a range away. */
  get ownedSlots(): OwnedSlots | undefined {
    return this.#store.state.shard;
  }

  /** Whether a client of this replica subscribes to anything, or tracks keys. */
  get hasListeners(): boolean {
    const { channel, pattern, shard } = this.subscriptions.localCounts;
    return channel + pattern + shard + this.tracking.clients > 0;
  }

  /** While a client runs MONITOR, `effects` includes the commands that a script has called. */
  setMonitored(isMonitored: boolean): void {
    this.#isMonitored = isMonitored;
    this.#review();
  }

  noteOwnershipChange(): void {
    // Subscribers behind gateways follow their shard channels. Logging is on while there are any.
    if (this.logged.isOn) this.moves.noteOwnershipChange();
    this.#review();
  }

  subscribe(kind: SubscriptionKind, name: string, subscriber: Subscriber): void {
    this.subscriptions.add(kind, name, subscriber);
    this.exchange.changed(kind, name);
    this.#review();
  }

  unsubscribe(kind: SubscriptionKind, name: string, subscriber: Subscriber): void {
    this.subscriptions.remove(kind, name, subscriber);
    this.exchange.changed(kind, name);
    this.#review();
  }

  deliver(message: ChannelMessage): void {
    this.counts.messages += 1;
    this.counts.deliveries += this.subscriptions.deliver(message);
  }

  /** Another cluster may now accept messages. The subscribers behind gateways follow it. */
  leavePrimaryRole(): void {
    for (const subscriber of this.subscriptions.allLocal(TOPIC_KINDS))
      if (subscriber.seesAllShards !== true) subscriber.missedMessages();
  }

  missedMessages(): void {
    for (const subscriber of this.subscriptions.allLocal(SUBSCRIPTION_KINDS)) subscriber.missedMessages();
  }

  linkDown(peer: ReplicaId): void {
    // The peer may also have held the only marker of a move.
    if (this.exchange.hasGatewaySubscribers(peer) || this.moves.areInProgress) this.moves.note();
    this.exchange.linkDown(peer);
    this.redirects.linkDown();
  }

  /** The enabled classes of keyspace notifications. Empty while no client of this replica could get one. */
  #localClasses(): string {
    const { channel, pattern } = this.subscriptions.localCounts;
    return channel + pattern === 0 ? '' : eventClassesOf(this.#store.state.definitions);
  }

  /** Shard 0 has the subscribers of the gateways, so no other shard needs its keyspace notifications. */
  #relayedClasses(): string {
    const { shard, definitions } = this.#store.state;
    return (shard?.ownership.shard ?? 0) === 0 ? '' : eventClassesOf(definitions);
  }

  #review(): void {
    this.tracking.keysMax =
      Number(settingOf(this.#store.state.definitions, 'tracking-table-max-keys')) || Number.POSITIVE_INFINITY;
    const { effects, state } = this.#store;
    // This includes shard 0, because the target of a split has the ownership of its source until `take`. It
    // does not depend on the cluster version, which changes without a review.
    const classes =
      this.isInShard || this.logged.isOn ? eventClassesOf(state.definitions) : this.#localClasses();
    effects.recordsKeys = this.#isMonitored || this.tracking.clients > 0 || classes !== '';
    const isAgreed = this.logged.isOn && classes !== '';
    if (isAgreed && !this.#isRecordingAgreed) this.#unagreedEffects = effects.gathered.length;
    this.#isRecordingAgreed = isAgreed;
  }

  /** Messages of another shard were lost. All replicas notice that at the same point in the log. */
  #reviewRelayGaps(): void {
    const before = this.#relayGaps;
    this.#relayGaps = relayGapsOf(this.#store.state.definitions);
    if (this.#relayGaps.events !== before.events) {
      this.logged.loseEvents();
      for (const subscriber of this.subscriptions.localWithPrefix(UNLOGGED_PREFIXES))
        if (subscriber.seesAllShards === true) subscriber.missedMessages();
    }
    if (this.#relayGaps.messages === before.messages) return;
    this.logged.recordGap();
    for (const subscriber of this.subscriptions.allLocal(['channel', 'pattern'])) subscriber.missedMessages();
  }

  /** A standby keeps the primary's messages for the subscribers that a switchover will bring. */
  #recordOnly(effects: readonly Effect[], classes: string): void {
    if (!this.logged.isOn) return;
    // A replica that catches up across a switchover may still have some, whose positions must not advance.
    for (const reader of this.logged.readers) reader.missedMessages();
    for (const message of messagesOf(effects, classes)) this.logged.record(message);
  }

  /** The new shard of a split may have been seeded after the last position of an idle subscriber. */
  readonly #savePositions = (): void => {
    for (const reader of this.logged.readers) reader.advance();
  };

  /** Returns the effects of a command from which its messages are derived. */
  #agreedEffects(effects: readonly Effect[]): readonly Effect[] {
    const first = this.#unagreedEffects;
    this.#unagreedEffects = 0;
    if (first === 0 || !this.logged.keepsEvents) return effects;
    return effects.filter(({ kind }, index) => index >= first || kind === 'message' || kind === 'overflow');
  }

  readonly #takeEffects = (gathered: readonly Effect[]): void => {
    this.tracking.takeEffects(gathered);
    const effects = this.#agreedEffects(gathered);
    const { keepsEvents, hasLostEvents } = this.logged;
    if (hasLostEvents || (this.#isRecordingAgreed && (!keepsEvents || hasOverflowed(effects))))
      this.logged.loseEvents();
    const loggedClasses = keepsEvents ? eventClassesOf(this.#store.state.definitions) : '';
    if (!this.#log.position.isPrimary) return this.#recordOnly(effects, loggedClasses);
    const classes = keepsEvents ? loggedClasses : this.#localClasses();
    let messages: readonly ChannelMessage[] | undefined;
    if (this.isInShard) {
      const relayedClasses = this.#relayedClasses();
      const relayed = messagesOf(effects, relayedClasses);
      this.outgoing.record(relayed, relayedClasses !== '' && hasOverflowed(effects));
      if (relayedClasses === classes) messages = relayed;
    }
    // A subscriber behind a gateway has a position, and must receive everything after it.
    const isSilent = this.#log.isReplaying() && this.logged.readers.size === 0;
    if (isSilent && !this.logged.isOn && !this.hasListeners) return;
    for (const message of messages ?? messagesOf(effects, classes)) {
      this.logged.record(message);
      if (!isSilent) this.deliver(message);
      // A replica that starts without a quorum takes subscribers, and the message may be newer than they are.
      else for (const subscriber of this.subscriptions.localReceivers(message)) subscriber.missedMessages();
    }
    // An overflow spares the messages that the command has published.
    if (classes !== '' && hasOverflowed(effects))
      for (const listener of this.subscriptions.localWithPrefix(NOTIFICATION_PREFIXES))
        listener.missedMessages();
  };
}

function hasOverflowed(effects: readonly Effect[]): boolean {
  return effects.some(({ kind }) => kind === 'overflow');
}
