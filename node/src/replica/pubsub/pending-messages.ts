/**
 * The messages of this replica's clients, from `PUBLISH` until they are delivered here. One batch at a time is under way, while the next one
 * gathers, so none overtakes another. A batch goes to a second leader only if the first has declined it (MessagesAtMostOnce).
 */
import { type MessageBatch, messageBytes } from '../../codec/pubsub-message.ts';
import type { ChannelMessage } from '../../kv/keyspace/channel-message.ts';
import { type Ballot, sameBallot } from '../../paxos/ballot.ts';
import type { Broker } from '../../pubsub/broker.ts';
import { FRAME_LIST_BYTES, REPEAT_MS, WAITING_MESSAGES_BYTES_MAX } from '../../pubsub/limits.ts';
import type { Peers } from '../../pubsub/peers.ts';
import { WRITE_DEADLINE_MS } from '../limits.ts';
import { Failure, type Outcome, type ReplySink, waitingSinceMs } from '../replica-api.ts';

const TOO_BUSY = new Failure('notDone', 'this replica is overloaded with messages');
const NO_LEADER = new Failure('notDone', 'no leader accepted the message in time');
const NO_ANSWER = new Failure('unknown', 'the leader did not confirm the message in time');

interface Request {
  readonly message: ChannelMessage;
  readonly sink: ReplySink;
  readonly token: number;
  readonly sinceMs: number;
}

type BatchId = Pick<MessageBatch, 'process' | 'number'>;

export class PendingMessages {
  readonly #process: number;
  readonly #peers: Peers;
  readonly #broker: Broker;
  /** Those of the batch under way come first. */
  readonly #requests: Request[] = [];
  #bytes = 0;
  #number = 0;
  #underWay: MessageBatch | undefined;
  /** Undefined once the batch has come back with its place. */
  #sentAtMs: number | undefined;
  #declinedIn: Ballot | undefined;

  constructor(process: number, peers: Peers, broker: Broker) {
    this.#process = process;
    this.#peers = peers;
    this.#broker = broker;
  }

  add(message: ChannelMessage, sink: ReplySink, token: number): void {
    if (this.#bytes > WAITING_MESSAGES_BYTES_MAX) return sink.settle(token, TOO_BUSY);
    this.#requests.push({ message, sink, token, sinceMs: waitingSinceMs(sink, token, this.#peers.nowMs()) });
    this.#bytes += messageBytes(message);
    this.#peers.wake();
  }

  /** In each turn; `leadership` is undefined while none has opened. */
  work(leadership: Ballot | undefined): void {
    if (this.#requests.length === 0) return;
    const nowMs = this.#peers.nowMs();
    if (leadership !== undefined) this.#repeat(leadership, nowMs);
    this.expire(nowMs - WRITE_DEADLINE_MS);
    if (leadership === undefined || this.#underWay !== undefined || this.#requests.length === 0) return;
    if (this.#declinedIn === undefined || !sameBallot(this.#declinedIn, leadership))
      this.#submit(leadership, nowMs);
  }

  placed(batch: BatchId): void {
    if (this.#isUnderWay(batch)) this.#sentAtMs = undefined;
  }

  declined(batch: BatchId): void {
    if (!this.#isUnderWay(batch)) return;
    this.#declinedIn = this.#underWay?.ballot;
    this.#underWay = undefined;
  }

  delivered(batch: BatchId): void {
    if (!this.#isUnderWay(batch)) return;
    this.#endBatch();
    if (this.#requests.length > 0) this.#peers.wake();
  }

  /** Answers what has waited since before `beforeMs`. */
  expire(beforeMs: number): void {
    const oldest = this.#requests[0];
    if (oldest === undefined || oldest.sinceMs > beforeMs) return;
    this.#endBatch(NO_ANSWER);
    const late = this.#requests.findIndex(({ sinceMs }) => sinceMs > beforeMs);
    this.#answer(late < 0 ? this.#requests.length : late, NO_LEADER);
  }

  #isUnderWay({ process, number }: BatchId): boolean {
    return process === this.#process && number === this.#underWay?.number;
  }

  #submit(ballot: Ballot, nowMs: number): void {
    const messages: ChannelMessage[] = [];
    let bytes = 0;
    for (const { message } of this.#requests) {
      if (bytes >= FRAME_LIST_BYTES) break;
      messages.push(message);
      bytes += messageBytes(message);
    }
    this.#number += 1;
    this.#underWay = { ballot, process: this.#process, number: this.#number, messages };
    if (!this.#send(this.#underWay, nowMs)) this.#underWay = undefined;
  }

  #repeat(leadership: Ballot, nowMs: number): void {
    const batch = this.#underWay;
    if (batch === undefined || nowMs - (this.#sentAtMs ?? nowMs) < REPEAT_MS) return;
    if (sameBallot(batch.ballot, leadership)) this.#send(batch, nowMs);
    // Its leader has failed. No subscriber is known to have it, and programs do not expect an error for a lost message.
    else this.#endBatch(0);
  }

  #send(batch: MessageBatch, nowMs: number): boolean {
    this.#sentAtMs = nowMs;
    return this.#peers.send(batch.ballot.replica, { ...batch, kind: 'publish' });
  }

  /** Without an outcome it has been delivered. */
  #endBatch(outcome?: Outcome): void {
    const count = this.#underWay?.messages.length ?? 0;
    this.#underWay = undefined;
    if (outcome !== undefined) this.#broker.counts.unconfirmed += count;
    this.#answer(count, outcome);
  }

  #answer(count: number, outcome: Outcome | undefined): void {
    for (const { message, sink, token } of this.#requests.splice(0, count)) {
      this.#bytes -= messageBytes(message);
      sink.settle(token, outcome ?? this.#broker.subscriptions.receivers(message));
    }
  }
}
