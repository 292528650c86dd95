/**
 * While gateways have subscribers, message logging is on: each replica keeps the most recent
 * messages. This class follows that setting, and keeps the history.
 *
 * The history includes *events*, or keyspace notifications. Replicas derive the same events, unless a command
 * has too many, which they need not agree on. Such a slot counts as lost for the readers of events, and the
 * positions of published messages do not depend on events.
 */
import type { ChannelMessage } from '../kv/keyspace/channel-message.ts';
import type { ClusterState } from '../kv/state/cluster-state.ts';
import { messageLoggingOf } from '../kv/state/message-logging.ts';
import type { Slot } from '../paxos/ballot.ts';
import { isUnloggedChannel } from './unlogged-channels.ts';
import { POSITION_UPDATE_MS } from './limits.ts';
import { isBefore, MessageHistory, type MessagePosition, type RecordedMessage } from './message-history.ts';

/** Published messages are numbered with multiples of this, and events with the numbers in between. */
const PUBLISHED_STRIDE = 2 ** 26;

type State = Pick<ClusterState, 'definitions' | 'rules'>;

export interface HistoryPosition {
  /** Like the applied slot, but equal on a primary and its standbys, so that subscribers can move there. */
  readonly historySlot: Slot;
}

/** A subscriber of this replica that relies on message logging. */
export interface HistoryReader {
  /** Whether one of its subscriptions may match an event. */
  readonly wantsEvents: boolean;
  /** Saves the current position, before the previous one leaves the histories of the replicas. */
  advance(): void;
  /** Also called when logging ends, because a message could then be lost unnoticed. */
  missedMessages(): void;
}

export class LoggedMessages {
  readonly readers = new Set<HistoryReader>();
  readonly #all = new MessageHistory();
  /** It has no events, so that a burst of them displaces no other message. */
  readonly #published = new MessageHistory();
  readonly #log: HistoryPosition;
  #state: State;
  /** The last slot of which some events were not recorded. */
  #lostEventsSlot: Slot = -1;
  #isOn = false;
  #advancedAtMs = 0;
  #advancedAtBytes = 0;

  constructor(log: HistoryPosition, state: State) {
    this.#log = log;
    this.#state = state;
    this.restart(state);
  }

  get isOn(): boolean {
    return this.#isOn;
  }

  get keepsEvents(): boolean {
    return this.#isOn && this.#state.rules.logsNotifications;
  }

  /** Whether the history lacks events of the current slot, so that its later ones have no position. */
  get hasLostEvents(): boolean {
    return this.#lostEventsSlot === this.#log.historySlot;
  }

  /** Sets the size of each of the two histories. */
  limitTo(bytesMax: number): void {
    this.#all.bytesMax = this.#published.bytesMax = bytesMax;
  }

  /** Returns the position after the last message. The object stays the same until the position changes. */
  position(): MessagePosition {
    this.#all.reach(this.#log.historySlot);
    return this.#all.end;
  }

  /** Returns all messages after the position, or undefined if this replica does not know them all. */
  after(from: MessagePosition, wantsEvents: boolean): RecordedMessage[] | undefined {
    if (isBefore(this.position(), from)) return undefined;
    if (wantsEvents) return from.slot > this.#lostEventsSlot ? this.#all.after(from) : undefined;
    return isBefore(from, this.#published.end) ? this.#published.after(from) : [];
  }

  /** Continues after slots whose messages are unknown: at startup, and after a snapshot of a peer. */
  restart(state: State): void {
    this.#state = state;
    const logging = messageLoggingOf(state.definitions);
    if (logging !== undefined) this.#isOn = logging === 'on';
    this.#all.reach(this.#log.historySlot + 1);
    this.#all.clear();
    this.#published.copyLast(this.#all);
  }

  /** Called when a command of the current slot has changed a setting. */
  review(): void {
    const isOn = messageLoggingOf(this.#state.definitions) === 'on';
    if (isOn === this.#isOn) return;
    this.#isOn = isOn;
    this.recordGap();
    for (const reader of this.readers) reader.missedMessages();
  }

  /** Called for each message of the current slot, directly before it is delivered. */
  record(message: ChannelMessage): void {
    if (!this.#isOn) return;
    const { historySlot } = this.#log;
    if (!isUnloggedChannel(message.channel)) {
      this.#all.record(historySlot, message, this.#publishedStride());
      this.#published.copyLast(this.#all);
    } else if (!this.keepsEvents) this.#lostEventsSlot = historySlot;
    else if (!this.hasLostEvents) this.#all.record(historySlot, message);
  }

  /** Notes that any messages may have been lost at this point of the current slot. */
  recordGap(): void {
    this.#all.recordGap(this.#log.historySlot, this.#publishedStride());
    this.#published.copyLast(this.#all);
  }

  /** Called before the messages of each command whose events the history will lack. */
  loseEvents(): void {
    if (!this.#isOn) return;
    this.#lostEventsSlot = this.#log.historySlot;
    if (!this.keepsEvents) return;
    for (const reader of this.readers) if (reader.wantsEvents) reader.missedMessages();
  }

  /** Keeps the positions of idle subscribers recent. Call it in each turn while logging is on. */
  work(nowMs: number): void {
    const { recordedBytes, bytesMax } = this.#all;
    if (
      nowMs - this.#advancedAtMs < POSITION_UPDATE_MS &&
      recordedBytes - this.#advancedAtBytes < bytesMax / 4
    )
      return;
    this.#advancedAtMs = nowMs;
    this.#advancedAtBytes = recordedBytes;
    for (const reader of this.readers) reader.advance();
  }

  #publishedStride(): number {
    return this.#state.rules.logsNotifications ? PUBLISHED_STRIDE : 1;
  }
}
