/**
 * Orders pub/sub messages at the leader. Each batch is positioned after the last proposed slot and sent to
 * all replicas. The batch precedes the next slot on each link, so a replica has it before it can apply that
 * slot. One sequencer serves one ballot.
 */
import { listBytes, type MessageBatch, type Published } from '../codec/pubsub-message.ts';
import type { Ballot, ReplicaId, Slot } from '../paxos/ballot.ts';
import { SLOW_PEER_MS, UNCONFIRMED_BYTES_MAX } from './limits.ts';
import type { Peers } from './peers.ts';

/** The offsets up to which a replica has been sent messages and has acknowledged them. */
interface Progress {
  sent: number;
  sentAtMs: number;
  confirmed: number;
}

/**
 * The clock must stop while a replica is busy, because a peer that is skipped as too slow has to disconnect
 * its subscribers.
 */
type SequencerPeers = Pick<Peers, 'send' | 'nowMs'>;

export class Sequencer {
  readonly ballot: Ballot;
  readonly #peers: SequencerPeers;
  /** This map includes the leader itself. */
  readonly #replicas = new Map<ReplicaId, Progress>();
  /** The number of the last batch that was broadcast, by process. It filters out duplicates. */
  readonly #numbers = new Map<number, number>();
  readonly #waiting = new Map<ReplicaId, MessageBatch>();
  #offset = 0;

  constructor(ballot: Ballot, replicas: Iterable<ReplicaId>, peers: SequencerPeers) {
    this.ballot = ballot;
    this.#peers = peers;
    for (const id of replicas) this.linkUp(id);
  }

  linkUp(id: ReplicaId): void {
    const offset = this.#offset;
    this.#replicas.set(id, { sent: offset, sentAtMs: 0, confirmed: offset });
    if (offset > 0) this.#sendEmptyBatch(id, 0, 0);
  }

  /** An empty batch shows the peer whether it has missed any. */
  #sendEmptyBatch(to: ReplicaId, process: number, number: number): void {
    const { ballot } = this;
    const offset = this.#offset;
    this.#peers.send(to, { kind: 'published', ballot, slot: 0, offset, process, number, messages: [] });
  }

  linkDown(id: ReplicaId): void {
    this.#replicas.delete(id);
  }

  offer(from: ReplicaId, batch: MessageBatch): void {
    if (batch.number > (this.#numbers.get(batch.process) ?? 0)) this.#waiting.set(from, batch);
    // If the sender has missed the broadcast, it would otherwise repeat the batch for ever.
    else this.#sendEmptyBatch(from, batch.process, batch.number);
  }

  confirm(id: ReplicaId, offset: number): void {
    const progress = this.#replicas.get(id);
    if (progress === undefined) return;
    progress.confirmed = Math.max(progress.confirmed, offset);
    if (progress.sent < this.#offset && hasRoom(progress)) this.linkUp(id);
  }

  /** Broadcasts the waiting batches. `slot` is the last proposed slot. */
  broadcast(slot: Slot): void {
    if (this.#waiting.size === 0) return;
    const nowMs = this.#peers.nowMs();
    for (const [from, batch] of this.#waiting) {
      if (this.#replicas.values().some((each) => !hasRoom(each) && nowMs - each.sentAtMs < SLOW_PEER_MS))
        return;
      this.#waiting.delete(from);
      this.#numbers.set(batch.process, batch.number);
      const published: Published = { ...batch, kind: 'published', slot, offset: this.#offset };
      this.#offset += listBytes(published);
      for (const [id, progress] of this.#replicas) {
        if (!hasRoom(progress)) continue;
        progress.sent = this.#offset;
        progress.sentAtMs = nowMs;
        // A frame that was not sent will never be acknowledged, so it must not count as in flight.
        if (!this.#peers.send(id, published)) progress.confirmed = this.#offset;
      }
    }
  }

  /** Declines the waiting batches when the leadership ends, so that they can be sent to the next leader. */
  decline(): void {
    if (this.#waiting.size === 0) return;
    for (const [from, { process, number }] of this.#waiting)
      this.#peers.send(from, { kind: 'publishDeclined', process, number });
    this.#waiting.clear();
  }
}

function hasRoom({ sent, confirmed }: Progress): boolean {
  return sent - confirmed < UNCONFIRMED_BYTES_MAX;
}
