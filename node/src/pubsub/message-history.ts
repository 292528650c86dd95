/** The most recent messages of the log, from which a subscriber can continue at this replica. */
import type { ChannelMessage } from '../kv/keyspace/channel-message.ts';
import type { Slot } from '../paxos/ballot.ts';
import { ENTRY_BYTES } from './limits.ts';

/**
 * The point in the log after the messages of a history slot whose numbers are at most `count`. It means the
 * same on all replicas.
 */
export interface MessagePosition {
  readonly slot: Slot;
  readonly count: number;
}

export interface RecordedMessage extends ChannelMessage {
  /** The position directly after the message. */
  readonly position: MessagePosition;
  /** True if the payload was not kept. A subscriber that needs this message cannot continue. */
  readonly isOmitted: boolean;
}

/** The payload of a message above this share of the history is omitted, so that it displaces no others. */
const MESSAGE_SHARE_MAX = 1 / 4;

export class MessageHistory {
  bytesMax = Number.POSITIVE_INFINITY;
  /** If set, the oldest message does not count, so that one of any size can be kept. */
  sparesOldest = false;
  /** The entries before `#first` have been dropped. */
  #messages: (RecordedMessage | undefined)[] = [];
  #first = 0;
  #bytes = 0;
  #recordedBytes = 0;
  /** Every message between these two positions is kept. */
  #start: MessagePosition = { slot: 0, count: 0 };
  #end = this.#start;

  /** No message and no gap follows this position. */
  get quietSince(): MessagePosition {
    return this.#messages.at(-1)?.position ?? this.#start;
  }

  get end(): MessagePosition {
    return this.#end;
  }

  /** The total size of all messages so far, including the dropped ones. */
  get recordedBytes(): number {
    return this.#recordedBytes;
  }

  /** Notes that all slots before this one have been applied. */
  reach(slot: Slot): void {
    if (slot > this.#end.slot) this.#end = { slot, count: 0 };
  }

  /** The number of the message is the next multiple of `stride`. */
  record(slot: Slot, message: ChannelMessage, stride = 1): void {
    const { isSharded, channel } = message;
    const isOmitted = !this.sparesOldest && bytesOf(message) > this.bytesMax * MESSAGE_SHARE_MAX;
    const payload = isOmitted ? '' : message.payload;
    const bytes = bytesOf({ isSharded, channel, payload });
    this.#recordedBytes += bytes;
    if (isOmitted && bytes > this.bytesMax) return this.recordGap(slot, stride);
    this.#step(slot, stride);
    this.#keep({
      isSharded,
      channel: copyOf(channel),
      payload: copyOf(payload),
      position: this.#end,
      isOmitted,
    });
  }

  #keep(message: RecordedMessage): void {
    this.#messages.push(message);
    this.#bytes += bytesOf(message);
    while (this.#bytes - this.#sparedBytes() > this.bytesMax) this.#dropOldest();
  }

  /** Copies the last message or gap of a history that also has other messages, with its position there. */
  copyLast(other: MessageHistory): void {
    const message = other.#messages.at(-1);
    this.#end = other.#end;
    if (message === undefined) this.clear();
    else this.#keep(message);
  }

  /** A gap takes the position of one message, and no subscriber can continue across it. */
  recordGap(slot: Slot, stride = 1): void {
    this.#step(slot, stride);
    this.clear();
  }

  clear(): void {
    this.#messages = [];
    this.#first = this.#bytes = 0;
    this.#start = this.#end;
  }

  /** Returns all messages after the position, or undefined if this replica does not know them all. */
  after(position: MessagePosition): RecordedMessage[] | undefined {
    if (isBefore(position, this.#start) || isBefore(this.#end, position)) return undefined;
    const last = this.#messages.findLastIndex(
      (each) => each === undefined || !isBefore(position, each.position),
    );
    return this.#messages.slice(last + 1) as RecordedMessage[];
  }

  #sparedBytes(): number {
    return this.sparesOldest ? bytesOf(this.#messages[this.#first] as RecordedMessage) : 0;
  }

  #step(slot: Slot, stride: number): void {
    const count = slot === this.#end.slot ? this.#end.count : 0;
    this.#end = { slot, count: count - (count % stride) + stride };
  }

  #dropOldest(): void {
    const oldest = this.#messages[this.#first] as RecordedMessage;
    this.#messages[this.#first] = undefined;
    this.#first += 1;
    this.#bytes -= bytesOf(oldest);
    this.#start = oldest.position;
    if (2 * this.#first < this.#messages.length) return;
    this.#messages = this.#messages.slice(this.#first);
    this.#first = 0;
  }
}

export function isBefore(left: MessagePosition, right: MessagePosition): boolean {
  return left.slot < right.slot || (left.slot === right.slot && left.count < right.count);
}

export function bytesOf({ channel, payload }: ChannelMessage): number {
  return ENTRY_BYTES + channel.length + payload.length;
}

/** A script may publish a substring, which would keep the whole string in memory. */
function copyOf(text: string): string {
  return Buffer.from(text, 'latin1').toString('latin1');
}
