/**
 * Holds batches of messages until the log is applied up to their position: after their slot, or after the
 * first batch of a later leadership if that comes sooner. This position is the same on all replicas. A batch
 * that arrives too late for its position is dropped (MessagesInOneOrder), and so is a duplicate
 * (MessagesAtMostOnce).
 */
import { listBytes, type Published } from '../codec/pubsub-message.ts';
import { type Ballot, BALLOT_NONE, compareBallots, type Slot } from '../paxos/ballot.ts';
import { FRAME_LIST_BYTES, WAITING_MESSAGES_BYTES_MAX } from './limits.ts';
import type { Peers } from './peers.ts';

/** The applied slot, and the ballot of the newest leadership that has begun in the log. */
export interface LogPosition {
  readonly applied: Slot;
  readonly epoch: Ballot;
}

/** Whether the position of a batch is before something that happened while a slot was being applied. */
export function precedes(batch: Published, { applied, epoch }: LogPosition): boolean {
  return applied > batch.slot || compareBallots(epoch, batch.ballot) > 0;
}

export interface Recipient {
  deliver(batch: Published): void;
  /** Called when some messages will never be delivered on this replica. */
  missed(): void;
}

export class DeliveryQueue {
  readonly #log: LogPosition;
  readonly #peers: Peers;
  readonly #recipient: Recipient;
  readonly #bytesMax: number;
  readonly #waiting: Published[] = [];
  #bytes = 0;
  #ballot: Ballot = BALLOT_NONE;
  #offset = 0;
  #confirmed = 0;
  #lastFromLog: LogPosition = { applied: 0, epoch: BALLOT_NONE };

  constructor(log: LogPosition, peers: Peers, recipient: Recipient, bytesMax = Infinity) {
    this.#bytesMax = Math.min(bytesMax, WAITING_MESSAGES_BYTES_MAX);
    this.#log = log;
    this.#peers = peers;
    this.#recipient = recipient;
  }

  get isEmpty(): boolean {
    return this.#waiting.length === 0;
  }

  /** True if the batch is or will be delivered. */
  take(batch: Published): boolean {
    const order = compareBallots(batch.ballot, this.#ballot);
    if (order < 0 || (order === 0 && batch.offset < this.#offset)) return false;
    if (order > 0) {
      this.#ballot = batch.ballot;
      this.#offset = 0;
      this.#confirmed = 0;
    }
    if (batch.offset > this.#offset) this.#recipient.missed();
    const bytes = listBytes(batch);
    this.#advance(batch.offset + bytes);
    if (bytes === 0) return false;
    const isLate = precedes(batch, this.#lastFromLog);
    if (isLate || this.#bytes > this.#bytesMax) {
      this.#recipient.missed();
      return false;
    }
    this.#waiting.push(batch);
    this.#bytes += bytes;
    return true;
  }

  /** Called when the slot that is being applied has delivered a message, or has moved shard channels. */
  noteMessageFromLog(): void {
    this.#lastFromLog = { applied: this.#log.applied, epoch: this.#log.epoch };
  }

  /** To be called between any two slots. */
  deliverDue(): void {
    while (this.#waiting.length > 0) {
      const batch = this.#waiting[0] as Published;
      if (batch.slot > this.#log.applied && compareBallots(this.#log.epoch, batch.ballot) <= 0) return;
      this.#waiting.shift();
      this.#bytes -= listBytes(batch);
      this.#recipient.deliver(batch);
    }
  }

  #advance(offset: number): void {
    this.#offset = offset;
    if (offset - this.#confirmed < FRAME_LIST_BYTES) return;
    this.#confirmed = offset;
    this.#peers.send(this.#ballot.replica, { kind: 'publishedAck', ballot: this.#ballot, offset });
  }
}
