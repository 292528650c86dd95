/**
 * The recent messages that a shard keeps for the other shards. They come from the log, and have the same
 * positions on all its replicas, so a reader can continue at any of them.
 */
import type { ChannelMessage } from '../kv/keyspace/channel-message.ts';
import { RELAYED_BYTES_MAX } from './limits.ts';
import type { HistoryPosition } from './logged-messages.ts';
import { bytesOf, isBefore, MessageHistory, type MessagePosition } from './message-history.ts';
import { isUnloggedChannel } from './unlogged-channels.ts';

export interface OutgoingBatch {
  readonly messages: readonly ChannelMessage[];
  /** True if messages may be missing. The batch is then empty. */
  readonly hasGap: boolean;
  /** Where the reader continues. */
  readonly end: MessagePosition;
  /** Any position from this one to `end` would serve as well. */
  readonly quietSince: MessagePosition;
}

interface Waiter {
  readonly wantsEvents: boolean;
  /** It is woken at this total, before unwanted messages push its position out of the history. */
  readonly recordedBytesMax: number;
  readonly wake: () => void;
}

type Log = Pick<HistoryPosition, 'historySlot'> & { readonly isPrimary: boolean };

export class OutgoingMessages {
  readonly history = new MessageHistory();
  readonly #log: Log;
  readonly #waiters = new Set<Waiter>();

  constructor(log: Log) {
    this.#log = log;
    this.history.sparesOldest = true;
    this.restart();
  }

  /** Continues after slots whose messages are unknown. The target of a split has not published any yet. */
  restart(): void {
    if (!this.#log.isPrimary) return;
    this.history.reach(this.#log.historySlot + 1);
    this.history.clear();
  }

  position(): MessagePosition {
    this.history.reach(this.#log.historySlot);
    return this.history.end;
  }

  /** Takes the messages of one command. `isIncomplete` means that it had more. */
  record(messages: readonly ChannelMessage[], isIncomplete: boolean): void {
    const own = messages.filter(({ isSharded, isForeign }) => !isSharded && isForeign !== true);
    if (own.length === 0 && !isIncomplete) return;
    for (const message of own) this.history.record(this.#log.historySlot, message);
    if (isIncomplete) this.history.recordGap(this.#log.historySlot);
    const isForAll = isIncomplete || own.some(({ channel }) => !isUnloggedChannel(channel));
    for (const waiter of this.#waiters) {
      if (!isForAll && !waiter.wantsEvents && this.history.recordedBytes < waiter.recordedBytesMax) continue;
      this.#waiters.delete(waiter);
      waiter.wake();
    }
  }

  /** Calls `wake` once, from within a command, when there is more to read. The result ends the wait. */
  wait(wantsEvents: boolean, wake: () => void): () => void {
    const { recordedBytes, bytesMax } = this.history;
    const waiter = { wantsEvents, wake, recordedBytesMax: recordedBytes + bytesMax / 4 };
    this.#waiters.add(waiter);
    return () => void this.#waiters.delete(waiter);
  }

  /** `from` is undefined if the reader's position is in another log. Events are keyspace notifications. */
  read(from: MessagePosition | undefined, wantsEvents: boolean): OutgoingBatch {
    const end = this.position();
    const { quietSince } = this.history;
    // This replica is behind the one that the reader has used before.
    if (from !== undefined && isBefore(end, from))
      return { messages: [], hasGap: false, end: from, quietSince };
    const found = from && this.history.after(from);
    const wanted = found?.filter(({ channel }) => wantsEvents || !isUnloggedChannel(channel)) ?? [];
    let bytes = 0;
    const messages = wanted.filter(
      (each, index) => (bytes += bytesOf(each)) <= RELAYED_BYTES_MAX || index === 0,
    );
    const cut = messages.length < wanted.length ? messages.at(-1)?.position : undefined;
    return { messages, hasGap: found === undefined, end: cut ?? end, quietSince: cut ?? quietSince };
  }
}
