/**
 * Carries a message from `PUBLISH` to the subscribers on all replicas, bypassing the log:
 *
 *     PendingMessages ──publish──► leader's Sequencer ──published──► every DeliveryQueue ──► Broker
 *
 * While message logging is on, `PendingMessages` writes to the log instead.
 */
import type { Published, PubSubMessage } from '../../codec/pubsub-message.ts';
import type { ChannelMessage } from '../../kv/keyspace/channel-message.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { type ReplicaId, sameBallot } from '../../paxos/ballot.ts';
import type { Event } from '../../paxos/message.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import { Broker } from '../../pubsub/broker.ts';
import { DeliveryQueue, precedes, type Recipient } from '../../pubsub/delivery-queue.ts';
import { LOGGING_UNUSED_MS, OUTGOING_BYTES_MAX } from '../../pubsub/limits.ts';
import type { Peers } from '../../pubsub/peers.ts';
import { Sequencer } from '../../pubsub/sequencer.ts';
import type { Outbox } from '../peers/outbox.ts';
import { PendingMessages } from './pending-messages.ts';
import type { Readiness } from '../health/readiness.ts';
import type { OwnershipChange, ReplicaApi, ReplySink } from '../replica-api.ts';
import type { ReplicaOptions } from '../replica-options.ts';

export interface RelayOptions extends Pick<
  ReplicaOptions,
  'self' | 'incarnation' | 'applier' | 'clock' | 'memory'
> {
  readonly readiness: Readiness;
  readonly connected: ReadonlySet<ReplicaId>;
  readonly wake: () => void;
  readonly write: ReplicaApi['write'];
}

export class MessageRelay {
  readonly broker: Broker;
  readonly deliveries: DeliveryQueue;
  readonly #core: Paxos;
  readonly #options: RelayOptions;
  readonly #peers: Peers;
  readonly #pending: PendingMessages;
  /** The sequencer of the last ballot in which this process was the leader. */
  #sequencer: Sequencer | undefined;
  /** The broker's message count at the end of the last turn. */
  #messagesSeen = 0;
  /** Since when this replica has been the leader while message logging was on for no subscriber. */
  #loggingUnusedSinceMs: number | undefined;

  constructor(core: Paxos, outbox: Outbox, options: RelayOptions) {
    const { self, applier, clock, memory, readiness, wake } = options;
    this.#core = core;
    this.#options = options;
    this.#peers = {
      send: (peer, message) => {
        if (peer !== self) return outbox.send(peer, message);
        this.receive(self, message);
        return true;
      },
      nowMs: () => clock.nowMs(),
      wake,
    };
    this.broker = new Broker(applier.store, this.#peers, {
      position: applier,
      isReplaying: () => !readiness.wasCaughtUp,
      delivered: () => this.deliveries.noteMessageFromLog(),
    });
    const { tracking, logged, outgoing } = this.broker;
    logged.limitTo(memory.messagesBytes / 2);
    outgoing.limitTo(Math.min(OUTGOING_BYTES_MAX, memory.historyBytes / 2));
    tracking.bytesMax = Math.min(tracking.bytesMax, memory.clientsBytes / 2);
    this.#pending = new PendingMessages(options.incarnation, this.#peers, this.broker, options.write);
    const recipient: Recipient = {
      deliver: (batch) => this.#deliver(batch),
      missed: () => this.broker.missedMessages(),
    };
    this.deliveries = new DeliveryQueue(applier, this.#peers, recipient, 2 * memory.logBytes);
  }

  /** A batch is cancelled if message logging is on at its position. All replicas decide this alike. */
  #deliver(batch: Published): void {
    const { logged } = this.broker;
    if (precedes(batch, logged.unchangedSince)) {
      this.#pending.dropped(batch);
      return this.broker.missedMessages();
    }
    if (logged.isOn) return this.#pending.cancelled(batch);
    if (!this.#options.applier.isPrimary) return this.#pending.dropped(batch);
    // A client that has subscribed to its own channel gets the reply first.
    this.#pending.delivered(batch);
    for (const message of batch.messages) this.broker.deliver(message);
  }

  noteOwnershipChange({ from, to }: OwnershipChange): void {
    this.broker.noteOwnershipChange();
    // A batch that arrives too late would be judged by another range than on the other replicas.
    if (from !== null && from.slots.last !== to?.slots.last) this.deliveries.noteMessageFromLog();
  }

  publish(message: ChannelMessage, sink: ReplySink, token: number): void {
    this.#pending.add(message, sink, token);
  }

  /** The messages of this replica's clients that await their reply. */
  get pending(): Pick<PendingMessages, 'cost' | 'deliveredBatches' | 'expire'> {
    return this.#pending;
  }

  /** True while applying the log may produce or release a message or an invalidation here. */
  get awaitsChanges(): boolean {
    return this.broker.hasListeners || !this.deliveries.isEmpty;
  }

  linkUp(peer: ReplicaId): void {
    this.broker.exchange.linkUp(peer);
    if (this.#core.role === 'leader') this.#sequencer?.linkUp(peer);
  }

  linkDown(peer: ReplicaId): void {
    this.broker.linkDown(peer);
    this.#sequencer?.linkDown(peer);
  }

  receive(peer: ReplicaId, message: PubSubMessage): void {
    switch (message.kind) {
      case 'publish':
      case 'publishedAck':
        if (this.#sequencer === undefined || !sameBallot(this.#sequencer.ballot, message.ballot)) return;
        if (message.kind === 'publish') return this.#sequencer.offer(peer, message);
        return this.#sequencer.confirm(peer, message.offset);
      case 'publishDeclined':
        return this.#pending.declined(message);
      case 'published':
        if (this.deliveries.take(message)) this.#pending.placed(message);
        else this.#pending.missed(message);
        return;
      case 'subscriptions':
        return this.broker.exchange.receive(peer, message.number, message.counts);
      case 'subscriptionsAck':
        return this.broker.exchange.confirm(peer, message.number);
      case 'invalidate':
        return this.broker.redirects.receive(message.client, message.keys);
    }
  }

  /** Sends, sequences and delivers queued messages. Called before each round of proposals. */
  work(): void {
    const { self, applier, connected, memory } = this.#options;
    const { leader, leadership, promised, configurations } = this.#core;
    if (leadership === undefined) this.#sequencer?.decline();
    else if (this.#sequencer?.ballot !== leadership.ballot) {
      this.#sequencer?.decline();
      const peers = { send: this.#peers.send.bind(this.#peers), nowMs: () => this.#core.pausableMs };
      this.#sequencer = new Sequencer(leadership.ballot, [...connected, self], peers);
    }
    const isOpen = leader !== undefined && sameBallot(applier.epoch, promised) && configurations.isServed;
    this.#pending.work(isOpen ? promised : undefined, applier.isPrimary);
    // Hold messages during a leadership transfer: the batch could arrive after those of the next leader.
    if (isOpen && leadership?.roomToPropose === true) this.#sequencer?.broadcast(leadership.last);
    this.deliveries.deliverDue();
    this.broker.moves.work(isOpen, this.#core);
    this.broker.exchange.work();
    // The shares change when the replica is resized.
    this.broker.logged.limitTo(memory.messagesBytes / 2);
    if (this.broker.logged.isOn && applier.isPrimary) this.#reviewLogging();
    else this.#loggingUnusedSinceMs = undefined;
  }

  /** The leader turns message logging off when it is unused. After a failure, it waits and tries again. */
  #reviewLogging(): void {
    const { clock, write } = this.#options;
    const { role, pausableMs } = this.#core;
    this.broker.logged.work(clock.nowMs());
    const isUnused = role === 'leader' && this.broker.subscriptions.count('gateway', '') === 0;
    this.#loggingUnusedSinceMs = isUnused ? (this.#loggingUnusedSinceMs ?? pausableMs) : undefined;
    if (pausableMs - (this.#loggingUnusedSinceMs ?? pausableMs) < LOGGING_UNUSED_MS) return;
    this.#loggingUnusedSinceMs = undefined;
    write(INTERNAL.logMessages, ['0'], { settle: () => undefined }, 0);
  }

  /**
   * Makes a leader announce its chosen slots, because followers deliver a message only when they know that
   * its slot is chosen. Called in every turn, after proposing.
   */
  announce(step: (event: Event) => void): void {
    if (this.broker.counts.messages === this.#messagesSeen) return;
    this.#messagesSeen = this.broker.counts.messages;
    if (this.#core.role === 'leader') step({ kind: 'announce' });
  }

  close(): void {
    this.#pending.expire(Number.POSITIVE_INFINITY);
    for (const peer of this.#options.connected) this.broker.linkDown(peer);
    this.broker.exchange.work();
  }
}
