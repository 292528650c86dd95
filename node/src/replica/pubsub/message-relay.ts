/**
 * Connects the broker to the log, which carries every message, and to the peers, with which it exchanges
 * subscriber counts and invalidations.
 */
import type { PubSubMessage } from '../../codec/pubsub-message.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { type ReplicaId, sameBallot } from '../../paxos/ballot.ts';
import type { Event } from '../../paxos/message.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import { Broker } from '../../pubsub/broker.ts';
import { LOGGING_UNUSED_MS, OUTGOING_BYTES_MAX } from '../../pubsub/limits.ts';
import type { Peers } from '../../pubsub/peers.ts';
import type { Outbox } from '../peers/outbox.ts';
import type { Readiness } from '../health/readiness.ts';
import type { ReplicaApi } from '../replica-api.ts';
import type { ReplicaOptions } from '../replica-options.ts';
import { OlderPublishers } from './older-publishers.ts';

export interface RelayOptions extends Pick<ReplicaOptions, 'applier' | 'clock' | 'memory'> {
  readonly readiness: Readiness;
  readonly connected: ReadonlySet<ReplicaId>;
  /** Returns the highest cluster version that a connected peer supports. */
  readonly supports: (peer: ReplicaId) => number;
  readonly wake: () => void;
  readonly write: ReplicaApi['write'];
}

export class MessageRelay {
  readonly broker: Broker;
  readonly #core: Paxos;
  readonly #options: RelayOptions;
  readonly #olderPublishers: OlderPublishers;
  /** The broker's message count at the end of the last turn. */
  #messagesSeen = 0;
  /** Since when this replica has been the leader while message logging was on for no subscriber. */
  #loggingUnusedSinceMs: number | undefined;

  constructor(core: Paxos, outbox: Outbox, options: RelayOptions) {
    const { applier, clock, memory, readiness, wake, write } = options;
    this.#core = core;
    this.#options = options;
    const peers: Peers = {
      send: (peer, message) => outbox.send(peer, message),
      nowMs: () => clock.nowMs(),
      wake,
    };
    this.broker = new Broker(applier.store, peers, {
      position: applier,
      isReplaying: () => !readiness.wasCaughtUp,
    });
    const { tracking, logged, outgoing } = this.broker;
    logged.limitTo(memory.messagesBytes / 2);
    outgoing.limitTo(Math.min(OUTGOING_BYTES_MAX, memory.historyBytes / 2));
    tracking.bytesMax = Math.min(tracking.bytesMax, memory.clientsBytes / 2);
    this.#olderPublishers = new OlderPublishers(this.broker, applier.store.state.definitions, peers, write);
  }

  linkUp(peer: ReplicaId): void {
    this.broker.exchange.linkUp(peer);
    this.#olderPublishers.linkUp(peer, this.#options.supports(peer));
  }

  linkDown(peer: ReplicaId): void {
    this.broker.linkDown(peer);
    this.#olderPublishers.linkDown(peer);
  }

  receive(peer: ReplicaId, message: PubSubMessage): void {
    switch (message.kind) {
      case 'publish':
        return this.#olderPublishers.decline(peer, message);
      case 'published':
        return this.#olderPublishers.skip(peer, message);
      // These answer frames that only an earlier process of this replica can have sent.
      case 'publishDeclined':
      case 'publishedAck':
        return;
      case 'subscriptions':
        return this.broker.exchange.receive(peer, message.number, message.counts);
      case 'subscriptionsAck':
        return this.broker.exchange.confirm(peer, message.number);
      case 'invalidate':
        return this.broker.redirects.receive(message.client, message.keys);
    }
  }

  /** Called before each round of proposals. */
  work(): void {
    const { applier, memory } = this.#options;
    const { leader, leadership, promised, configurations } = this.#core;
    const isOpen = leader !== undefined && sameBallot(applier.epoch, promised) && configurations.isServed;
    if (applier.isPrimary) this.#olderPublishers.work(leader, leadership?.ballot);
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
    for (const peer of this.#options.connected) this.broker.linkDown(peer);
    this.broker.exchange.work();
    this.broker.moves.close();
  }
}
