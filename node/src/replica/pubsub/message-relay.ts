/**
 * The way of a message from `PUBLISH` to the subscribers of all replicas, without the log:
 *
 *     PendingMessages ──publish──► Sequencer, at the leader ──published──► DeliveryQueue of each replica ──► Broker
 */
import type { PubSubMessage } from '../../codec/pubsub-message.ts';
import type { ChannelMessage } from '../../kv/keyspace/channel-message.ts';
import { type ReplicaId, sameBallot } from '../../paxos/ballot.ts';
import { OLDER_RELEASE, SINCE } from '../../paxos/cluster-version.ts';
import type { Event } from '../../paxos/message.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import { Broker } from '../../pubsub/broker.ts';
import { DeliveryQueue } from '../../pubsub/delivery-queue.ts';
import type { Peers } from '../../pubsub/peers.ts';
import { Sequencer } from '../../pubsub/sequencer.ts';
import type { Outbox } from '../peers/outbox.ts';
import { PendingMessages } from './pending-messages.ts';
import type { Readiness } from '../health/readiness.ts';
import { Failure, type ReplySink } from '../replica-api.ts';
import type { ReplicaOptions } from '../replica-options.ts';

export interface RelayOptions extends Pick<ReplicaOptions, 'self' | 'incarnation' | 'applier' | 'clock'> {
  readonly readiness: Readiness;
  readonly connected: ReadonlySet<ReplicaId>;
  readonly wake: () => void;
}

export class MessageRelay {
  readonly broker: Broker;
  readonly deliveries: DeliveryQueue;
  readonly #core: Paxos;
  readonly #options: RelayOptions;
  readonly #peers: Peers;
  readonly #pending: PendingMessages;
  /** Of the last ballot in which this process has led. */
  #sequencer: Sequencer | undefined;
  /** The broker's count of messages at the end of the last turn. */
  #messagesSeen = 0;

  constructor(core: Paxos, outbox: Outbox, options: RelayOptions) {
    const { self, applier, clock, readiness, wake } = options;
    this.#core = core;
    this.#options = options;
    this.#peers = {
      send: (peer, message) => {
        if (peer !== self) return this.#isAgreedOn && outbox.send(peer, message);
        this.take(self, message);
        return true;
      },
      nowMs: () => clock.nowMs(),
      wake,
    };
    this.broker = new Broker(applier.store, this.#peers, {
      isReplaying: () => !readiness.wasCaughtUp,
      delivered: () => this.deliveries.noteMessageFromLog(),
    });
    this.#pending = new PendingMessages(options.incarnation, this.#peers, this.broker);
    this.deliveries = new DeliveryQueue(applier, this.#peers, {
      deliver: (batch) => {
        // A client that has subscribed to its own channel gets the reply first.
        this.#pending.delivered(batch);
        for (const message of batch.messages) this.broker.deliver(message);
      },
      missed: () => this.broker.missedMessages(),
    });
  }

  get #isAgreedOn(): boolean {
    return this.#core.configurations.version >= SINCE.messages;
  }

  publish(message: ChannelMessage, sink: ReplySink, token: number): void {
    // A replica that knows no configuration yet lets the message wait.
    if (this.#isAgreedOn || this.#core.configurations.latest === undefined)
      this.#pending.add(message, sink, token);
    else sink.settle(token, new Failure('notDone', OLDER_RELEASE));
  }

  linkUp(peer: ReplicaId): void {
    this.broker.exchange.linkUp(peer);
    if (this.#core.role === 'leader') this.#sequencer?.linkUp(peer);
  }

  linkDown(peer: ReplicaId): void {
    this.broker.linkDown(peer);
    this.#sequencer?.linkDown(peer);
  }

  take(peer: ReplicaId, message: PubSubMessage): void {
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
        return;
      case 'subscriptions':
        return this.broker.exchange.hear(peer, message.number, message.counts);
      case 'subscriptionsAck':
        return this.broker.exchange.confirm(peer, message.number);
      case 'invalidate':
        return this.broker.redirects.hear(message.client, message.keys);
    }
  }

  /** After applying, and each time before proposing. */
  work(): void {
    const { self, applier, connected } = this.#options;
    const { leader, leadership, promised } = this.#core;
    if (leadership === undefined) this.#sequencer?.decline();
    else if (this.#sequencer?.ballot !== leadership.ballot) {
      this.#sequencer?.decline();
      this.#sequencer = new Sequencer(leadership.ballot, [...connected, self], this.#peers);
    }
    const isOpen = leader !== undefined && sameBallot(applier.epoch, promised);
    this.#pending.work(isOpen ? promised : undefined);
    // Not during a transfer: the batch could reach a replica after those of the next leader.
    if (isOpen && leadership?.roomToPropose === true) this.#sequencer?.broadcast(leadership.last);
    this.deliveries.deliverDue();
    this.broker.exchange.work();
  }

  /** In each turn, after proposing: followers deliver a message only when they know that its slot is chosen. */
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
