/** One watch: its request, its subscriber, its progress, and its queued events. Only the hub modifies it. */
import { containsSlot, type SlotRange } from '../../lib/sharding/ownership.ts';
import { keySlot } from '../../lib/redis/key-slot.ts';
import type { ChangeEvent } from './change-event.ts';

export interface WatchRequest {
  readonly database: number;
  /** A key or a key prefix, with one byte per character (latin1). The empty prefix matches all keys. */
  readonly key: string;
  readonly isPrefix: boolean;
  /** Restricts a prefix to the keys in these hash slots. */
  readonly slots?: SlotRange | undefined;
  /**
   * The first revision to deliver. If undefined, the watch starts after the revision that is applied here
   * now.
   */
  readonly from: number | undefined;
  /** Whether the subscriber wants the previous values of keys. */
  readonly previous: boolean;
  /** The number that the subscriber has assigned to the watch. */
  readonly tag: number;
}

/** Why a watch ended, or did not begin. */
export type EndCode = 'compacted' | 'slow' | 'closing' | 'too-many' | 'moved';

export interface WatchEnd {
  readonly code: EndCode;
  /** A description of what happened and what to do. */
  readonly detail: string;
  /**
   * The revision at which to resume. After `slow` and `closing`, resuming there misses nothing. After
   * `compacted` it is the first revision that this replica still has, and the client must read the keys to
   * cover the gap.
   */
  readonly resumeFrom: number;
}

/**
 * The states of a watch:
 * - `catching`: events are read from the history, starting at `position`.
 * - `live`: the index finds the watch, and its events are queued.
 * - `overflowed`: the queue grew too long, and the watch is about to end.
 * - `ended`: no more events are delivered.
 */
export type WatchState = 'catching' | 'live' | 'overflowed' | 'ended';

/** The receiver of a watch's events, such as a server connection or a checker. */
export interface Subscriber {
  /**
   * Whether the subscriber accepts more changes. While it does not, changes wait in the hub, up to a limit.
   * When it becomes ready again, it calls `hub.wake` for each of its watches.
   */
  readonly isReady: boolean;
  /**
   * Delivers all events of one revision that match the watch, in order. The revisions of a watch only
   * increase. The subscriber may keep the array and the events, but must not modify them.
   */
  change(watch: Watch, revision: number, events: readonly ChangeEvent[]): void;
  /** Called when the watch has ended. No more events follow. */
  ended(watch: Watch, end: WatchEnd): void;
  /**
   * Called at the end of a turn that delivered something, so that the subscriber can send it in one write.
   */
  flush(): void;
}

export class Watch {
  readonly database: number;
  readonly key: string;
  readonly isPrefix: boolean;
  readonly slots: SlotRange | undefined;
  readonly previous: boolean;
  readonly tag: number;
  readonly subscriber: Subscriber;
  /** The first revision to report. */
  readonly from: number;
  state: WatchState = 'live';
  /** The position in the history while the watch is catching up. */
  position = 0;
  /** While the watch is catching up, every event up to this revision has been scanned. */
  passed = 0;
  /**
   * The events of a live watch. The queue holds whole revisions, except while the newest one is being
   * applied.
   */
  queue: ChangeEvent[] = [];
  queuedBytes = 0;
  /** True if the watch is scheduled for the hub's next turn. */
  isScheduled = false;

  constructor(request: WatchRequest, from: number, subscriber: Subscriber) {
    this.database = request.database;
    this.key = request.key;
    this.isPrefix = request.isPrefix;
    this.slots = request.slots;
    this.previous = request.previous;
    this.tag = request.tag;
    this.from = from;
    this.subscriber = subscriber;
  }

  /** The key must be of the watch's database. An undefined key means all keys. */
  wants(key: string | undefined): boolean {
    if (key === undefined) return true;
    if (this.slots !== undefined && !containsSlot(this.slots, keySlot(key))) return false;
    return this.isPrefix ? key.startsWith(this.key) : key === this.key;
  }
}
