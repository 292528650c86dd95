/**
 * Replicas of release 0.6.0 send messages around the log, through a leader of their release, unless message
 * logging is on. This replica takes no part in that. While it is connected to one of them, its first subscriber
 * turns logging on, and so does the first such message that it gets as the leader. Logging then stays on.
 */
import { listBytes, type MessageBatch, type Published } from '../../codec/pubsub-message.ts';
import type { ReadonlyDefinitions } from '../../kv/state/definitions.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { type Ballot, BALLOT_NONE, type ReplicaId, sameBallot } from '../../paxos/ballot.ts';
import type { Broker } from '../../pubsub/broker.ts';
import { REPEAT_MS } from '../../pubsub/limits.ts';
import type { Peers } from '../../pubsub/peers.ts';
import { placeholder } from '../../pubsub/subscriptions.ts';
import type { ReplicaApi } from '../replica-api.ts';

/** A replica that supports this cluster version logs every message. */
const LOGS_ALL_MESSAGES = 8;

export class OlderPublishers {
  readonly #broker: Broker;
  readonly #peers: Peers;
  readonly #write: ReplicaApi['write'];
  readonly #connected = new Set<ReplicaId>();
  /** It counts as a subscriber behind a gateway, so that no leader turns logging off. */
  readonly #holder = placeholder();
  /** The last ballot in which this process was the leader. */
  #ledBallot: Ballot = BALLOT_NONE;
  /** Whether a peer holds declined messages, which it logs once logging is on. */
  #hasDeclined = false;
  #nextRequestMs = Number.NEGATIVE_INFINITY;

  constructor(broker: Broker, definitions: ReadonlyDefinitions, peers: Peers, write: ReplicaApi['write']) {
    this.#broker = broker;
    this.#peers = peers;
    this.#write = write;
    let wasOn = broker.logged.isOn;
    // A leader turns logging off if this replica is cut off for long.
    definitions.onChange('setting', () => {
      if (wasOn && !broker.logged.isOn && this.#connected.size > 0) broker.missedMessages();
      wasOn = broker.logged.isOn;
    });
  }

  linkUp(peer: ReplicaId, supports: number): void {
    this.linkDown(peer);
    if (supports >= LOGS_ALL_MESSAGES) return;
    if (this.#connected.size === 0) this.#broker.subscribe('gateway', '', this.#holder);
    this.#connected.add(peer);
    this.#broker.hasOlderPeers = true;
  }

  linkDown(peer: ReplicaId): void {
    if (!this.#connected.delete(peer) || this.#connected.size > 0) return;
    this.#broker.unsubscribe('gateway', '', this.#holder);
    this.#broker.hasOlderPeers = false;
  }

  /** Called in every turn of a primary. `ballot` is undefined unless this replica leads. */
  work(leader: ReplicaId | undefined, ballot: Ballot | undefined): void {
    this.#ledBallot = ballot ?? this.#ledBallot;
    this.#hasDeclined &&= !this.#broker.logged.isOn;
    if (this.#broker.logged.isOn) return;
    if (leader !== undefined && this.#connected.has(leader)) this.#broker.missedMessages();
    if (!this.#hasDeclined || this.#peers.nowMs() < this.#nextRequestMs) return;
    this.#nextRequestMs = Number.POSITIVE_INFINITY;
    const settle = (): void => void (this.#nextRequestMs = this.#peers.nowMs() + REPEAT_MS);
    this.#write(INTERNAL.logMessages, ['1'], { settle }, 0);
  }

  /** An earlier process of this replica may have distributed a batch of another ballot. */
  decline(peer: ReplicaId, { ballot, process, number }: MessageBatch): void {
    if (!sameBallot(ballot, this.#ledBallot)) return;
    this.#hasDeclined = true;
    this.#peers.send(peer, { kind: 'publishDeclined', process, number });
  }

  /** The leader would otherwise let its publishers wait. While logging is on, no replica delivers a batch. */
  skip(leader: ReplicaId, batch: Published): void {
    const offset = batch.offset + listBytes(batch);
    this.#peers.send(leader, { kind: 'publishedAck', ballot: batch.ballot, offset });
  }
}
