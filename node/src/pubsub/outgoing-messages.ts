/**
 * The recent messages that a shard keeps for the other shards. They come from the log, and have the same
 * positions on all its replicas, so a reader can continue at any of them.
 */
import type { ChannelMessage } from '../kv/keyspace/channel-message.ts';
import type { RelayGap } from '../kv/state/relay-cursors.ts';
import { RELAYED_BYTES_MAX, RELAYED_MESSAGE_BYTES_MAX } from './limits.ts';
import type { HistoryPosition } from './logged-messages.ts';
import { bytesOf, isBefore, MessageHistory, type MessagePosition } from './message-history.ts';
import { isUnloggedChannel } from './unlogged-channels.ts';

export interface OutgoingBatch {
  readonly messages: readonly ChannelMessage[];
  readonly gap: RelayGap | undefined;
  /** Where the reader continues. */
  readonly end: MessagePosition;
  /** Any position from this one to `end` would serve as well. */
  readonly quietSince: MessagePosition;
}

interface Waiter {
  readonly wantsEvents: boolean;
  readonly wake: () => void;
}

type Log = Pick<HistoryPosition, 'historySlot'> & { readonly isPrimary: boolean };

export class OutgoingMessages {
  readonly #all = new MessageHistory();
  /** It has no *events*, or keyspace notifications, so that a burst of them displaces no other message. */
  readonly #published = new MessageHistory();
  readonly #histories = [this.#all, this.#published];
  readonly #log: Log;
  readonly #waiters = new Set<Waiter>();

  constructor(log: Log) {
    this.#log = log;
    for (const history of this.#histories) history.sparesOldest = true;
    this.restart();
  }

  limitTo(bytesMax: number): void {
    for (const history of this.#histories) history.bytesMax = bytesMax;
  }

  /** Continues after slots whose messages are unknown. The target of a split has not published any yet. */
  restart(): void {
    if (!this.#log.isPrimary) return;
    this.#passAppliedSlots();
    for (const history of this.#histories) history.clear();
  }

  /** Takes the messages of one command. `lacksEvents` means that it had too many events to record. */
  record(messages: readonly ChannelMessage[], lacksEvents: boolean): void {
    const own = messages.filter(({ isSharded, isForeign }) => !isSharded && isForeign !== true);
    if (own.length === 0 && !lacksEvents) return;
    const { historySlot } = this.#log;
    const before = this.#published.end;
    for (const message of own) {
      if (bytesOf(message) > RELAYED_MESSAGE_BYTES_MAX) this.#all.recordGap(historySlot);
      else this.#all.record(historySlot, message);
      if (!isUnloggedChannel(message.channel)) this.#published.copyLast(this.#all);
    }
    if (lacksEvents) this.#all.recordGap(historySlot);
    for (const waiter of this.#waiters) {
      if (!waiter.wantsEvents && this.#published.end === before) continue;
      this.#waiters.delete(waiter);
      waiter.wake();
    }
  }

  /** Calls `wake` once, from within a command, when there is more to read. The result ends the wait. */
  wait(wantsEvents: boolean, wake: () => void): () => void {
    const waiter = { wantsEvents, wake };
    this.#waiters.add(waiter);
    return () => void this.#waiters.delete(waiter);
  }

  /** `from` is undefined if the reader's position is in another log. No command may be running. */
  read(from: MessagePosition | undefined, wantsEvents: boolean): OutgoingBatch {
    this.#passAppliedSlots();
    const { end, quietSince } = wantsEvents ? this.#all : this.#published;
    // This replica is behind the one that the reader has used before.
    if (from !== undefined && isBefore(end, from))
      return { messages: [], gap: undefined, end: from, quietSince };
    const withEvents = wantsEvents ? from && this.#all.after(from) : undefined;
    const found =
      withEvents ?? (from && (isBefore(from, this.#published.end) ? this.#published.after(from) : []));
    if (found === undefined) return { messages: [], gap: 'messages', end, quietSince };
    let bytes = 0;
    const messages = found.filter(
      (each, index) => (bytes += bytesOf(each)) <= RELAYED_BYTES_MAX || index === 0,
    );
    const cut = messages.length < found.length ? messages.at(-1)?.position : undefined;
    const gap = wantsEvents && withEvents === undefined ? 'events' : undefined;
    return { messages, gap, end: cut ?? end, quietSince: cut ?? quietSince };
  }

  /** A reader then gets the position at which a replica that restarted now would begin. */
  #passAppliedSlots(): void {
    for (const history of this.#histories) history.reach(this.#log.historySlot + 1);
  }
}
