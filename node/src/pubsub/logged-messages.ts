/**
 * While gateways have subscribers, message logging is on: every message goes through the log, and each
 * replica keeps the most recent ones. This class follows that setting, and keeps the history.
 */
import type { ChannelMessage } from '../kv/keyspace/channel-message.ts';
import type { ReadonlyDefinitions } from '../kv/state/definitions.ts';
import { messageLoggingOf } from '../kv/state/message-logging.ts';
import { BALLOT_NONE, type Slot } from '../paxos/ballot.ts';
import type { LogPosition } from './delivery-queue.ts';
import { isUnloggedChannel } from './unlogged-channels.ts';
import { POSITION_UPDATE_MS } from './limits.ts';
import { MessageHistory, type MessagePosition } from './message-history.ts';

export interface HistoryPosition extends LogPosition {
  /** Like `applied`, but equal on a primary and its standbys, so that subscribers can move between them. */
  readonly historySlot: Slot;
}

/** A subscriber of this replica that relies on message logging. */
export interface HistoryReader {
  /** Saves the current position, before the previous one leaves the histories of the replicas. */
  advance(): void;
  /** Also called when logging ends, because a message could then be lost unnoticed. */
  missedMessages(): void;
}

export class LoggedMessages {
  readonly history = new MessageHistory();
  readonly readers = new Set<HistoryReader>();
  readonly #log: HistoryPosition;
  #isOn = false;
  #unchangedSince: LogPosition = { applied: 0, epoch: BALLOT_NONE };
  #advancedAtMs = 0;
  #advancedAtBytes = 0;

  constructor(log: HistoryPosition, definitions: ReadonlyDefinitions) {
    this.#log = log;
    this.restart(definitions);
  }

  get isOn(): boolean {
    return this.#isOn;
  }

  /** Before this point in the log, `isOn` may have had another value. */
  get unchangedSince(): LogPosition {
    return this.#unchangedSince;
  }

  /** Returns the position after the last message. The object stays the same until the position changes. */
  position(): MessagePosition {
    this.history.reach(this.#log.historySlot);
    return this.history.end;
  }

  /** Continues after slots whose messages are unknown: at startup, and after a snapshot of a peer. */
  restart(definitions: ReadonlyDefinitions): void {
    const logging = messageLoggingOf(definitions);
    if (logging !== undefined) this.#set(logging === 'on');
    this.history.reach(this.#log.historySlot + 1);
    this.history.clear();
  }

  /** Called when a command of the current slot has changed a setting. */
  review(definitions: ReadonlyDefinitions): void {
    const isOn = messageLoggingOf(definitions) === 'on';
    if (isOn === this.#isOn) return;
    this.#set(isOn);
    this.history.recordGap(this.#log.historySlot);
    for (const reader of this.readers) reader.missedMessages();
  }

  /** Called for each message of the current slot, directly before it is delivered. */
  record(message: ChannelMessage): void {
    if (this.#isOn && !isUnloggedChannel(message.channel))
      this.history.record(this.#log.historySlot, message);
  }

  /** Keeps the positions of idle subscribers recent. Call it in each turn while logging is on. */
  work(nowMs: number): void {
    const { recordedBytes, bytesMax } = this.history;
    if (
      nowMs - this.#advancedAtMs < POSITION_UPDATE_MS &&
      recordedBytes - this.#advancedAtBytes < bytesMax / 4
    )
      return;
    this.#advancedAtMs = nowMs;
    this.#advancedAtBytes = recordedBytes;
    for (const reader of this.readers) reader.advance();
  }

  #set(isOn: boolean): void {
    this.#isOn = isOn;
    this.#unchangedSince = { applied: this.#log.applied, epoch: this.#log.epoch };
  }
}
