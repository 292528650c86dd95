/**
 * Notifies watchers of changes. The store calls the hub with each change as it is applied. Delivery to
 * subscribers happens in later turns, so that a transaction is always complete by then, and watchers never
 * delay a client's reply.
 *
 *     store ──► history ─────────────────► watches that catch up ──► subscribers
 *          └──► index ──► queues ────────► live watches ───────────┘
 *
 * The guarantees, in etcd's terms:
 * - Ordered: the revisions of a watch only increase.
 * - Unique: no revision is delivered twice.
 * - Reliable: no revision is skipped. Otherwise the watch ends with a reason.
 * - Atomic: all events of one revision are delivered together.
 * - Resumable: a watch can start at any revision that the history still has, here or on another replica.
 * - Bookmarkable: `sentThrough` reports the revision up to which everything has been delivered.
 *
 * A watch sees one database. It cannot pass a swap of that database, and ends there as compacted.
 */
import {
  type ChangeListener,
  lasting,
  type PutChange,
  type RemovalReason,
  type ReportedValue,
} from '../kv/database/changes/change-listener.ts';
import type { StoreListener } from '../kv/store.ts';
import type { ValueType } from '../kv/heap/value-type.ts';
import type { Store } from '../kv/store.ts';
import { ChangeEvent, type ChangeKind } from './change-event.ts';
import { compacted, closing, moved, slow, swapped, tooMany } from './end-reasons.ts';
import { ChangeHistory } from './change-history.ts';
import { BYTES_PER_CHANGE, CHANGES_PER_TURN_MAX, SCANNED_PER_TURN_MAX, type WatchLimits } from './limits.ts';
import {
  type LongChange,
  readLongValues,
  unreadBytesOf,
  unreadEvent,
  withWrittenValue,
} from './long-values.ts';
import { type Subscriber, Watch, type WatchEnd, type WatchRequest } from './watch.ts';
import { WatchIndex } from './watch-index.ts';

export interface WatchHubOptions {
  /** Runs a turn after the current work has finished, like `setImmediate`. */
  readonly defer: (turn: () => void) => void;
  readonly limits: WatchLimits;
}

/** Numbers for metrics. */
export interface HubCounts {
  readonly watches: number;
  readonly historyEvents: number;
  readonly historyBytes: number;
  readonly queuedBytes: number;
  readonly eventsSent: number;
  /** Watches that were ended, by reason. */
  readonly ended: Readonly<Record<WatchEnd['code'], number>>;
}

const KIND_OF_REMOVAL = { deleted: 'delete', expired: 'expire', evicted: 'evict' } as const;

export class WatchHub implements ChangeListener, StoreListener {
  #options: WatchHubOptions;
  readonly #history: ChangeHistory;
  readonly #index = new WatchIndex();
  readonly #watches = new Set<Watch>();
  /** Watches to serve in the next turn. */
  #scheduled: Watch[] = [];
  /** The subscribers that received something in this turn. */
  readonly #touched = new Set<Subscriber>();
  readonly #matched: Watch[] = [];
  /** The revision of the last swap, by database. */
  readonly #swappedAt = new Map<number, number>();
  #revision = 0;
  /** No queue holds an unread long value from before this revision. */
  #unreadFrom = Number.POSITIVE_INFINITY;
  #isTurnPending = false;
  #isClosed = false;
  #queuedBytes = 0;
  #eventsSent = 0;
  readonly #ended = { compacted: 0, slow: 0, closing: 0, 'too-many': 0, moved: 0 };

  constructor(options: WatchHubOptions) {
    this.#options = options;
    const { historyEventsMax, historyBytesMax, revisionBytesMax } = options.limits;
    this.#history = new ChangeHistory(historyEventsMax, historyBytesMax, revisionBytesMax);
  }

  resize(limits: WatchLimits): void {
    this.#options = { ...this.#options, limits };
    this.#history.resize(limits.historyBytesMax, limits.revisionBytesMax);
  }

  /** The newest revision that is applied here. */
  get revision(): number {
    return this.#revision;
  }

  get isWatched(): boolean {
    return this.#watches.size > 0;
  }

  get counts(): HubCounts {
    return {
      watches: this.#watches.size,
      historyEvents: this.#history.size,
      historyBytes: this.#history.bytes,
      queuedBytes: this.#queuedBytes,
      eventsSent: this.#eventsSent,
      ended: { ...this.#ended },
    };
  }

  // --- Calls from the store ---------------------------------------------------------------------

  /** Starts following a store, at startup and whenever a snapshot replaces the store. */
  attach(store: Store): void {
    this.reset(store.state.revision);
    store.changes.setListener(this);
  }

  /**
   * Called when the state has jumped to `revision`, so that the earlier changes are unknown here. Watches
   * that have not received everything up to it end as compacted. Nothing is skipped silently.
   */
  reset(revision: number): void {
    const isJump = revision !== this.#revision;
    this.#history.reset(revision);
    this.#swappedAt.clear();
    this.#revision = revision;
    for (const watch of this.#watches) {
      const isCaughtUp = watch.state === 'live' && watch.queue.length === 0 && !isJump;
      if (!isCaughtUp && watch.from <= revision) this.#end(watch, compacted(revision + 1));
    }
    this.#flushTouched();
  }

  put(change: Readonly<PutChange>): void {
    const { key, value, previous, revision, createRevision, version, expiresAtMs, type, database } = change;
    if (typeof value === 'string' && (typeof previous !== 'object' || previous instanceof Uint8Array))
      return this.#note(
        'put',
        key,
        value,
        previous,
        revision,
        createRevision,
        version,
        expiresAtMs,
        type,
        database,
      );
    const long = { value, previous: lasting(previous) };
    this.#note(
      'put',
      key,
      '',
      undefined,
      revision,
      createRevision,
      version,
      expiresAtMs,
      type,
      database,
      long,
    );
  }

  removed(
    key: string,
    previous: ReportedValue,
    revision: number,
    reason: RemovalReason,
    type: ValueType,
    database: number,
  ): void {
    const kind = KIND_OF_REMOVAL[reason];
    if (typeof previous === 'object')
      this.#note(kind, key, '', undefined, revision, 0, 0, 0, type, database, { value: '', previous });
    else
      this.#note(kind, key, '', type === 'string' ? previous : undefined, revision, 0, 0, 0, type, database);
  }

  /** Watches that are catching up end in their next turn. The history stays valid for other databases. */
  swapped(revision: number, database: number): void {
    this.#revision = revision;
    this.#swappedAt.set(database, revision);
    const live: Watch[] = [];
    this.#index.match(database, undefined, live);
    for (const watch of live) if (watch.from <= revision) this.#end(watch, swapped(database, revision));
    // Schedule a turn, so that the subscribers are flushed.
    if (live.length > 0) this.#scheduleTurn();
  }

  /** Called when the revision has risen without a change that a watch may see. */
  advance(revision: number): void {
    this.#revision = revision;
  }

  cleared(revision: number, database: number): void {
    this.#note('clear', '', '', undefined, revision, 0, 0, 0, 'string', database);
  }

  get revisionBytesMax(): number {
    return this.#options.limits.revisionBytesMax;
  }

  get forgottenThrough(): number {
    return this.#history.compactedThrough;
  }

  beforeFlush(database: number): void {
    if (this.#revision < this.#unreadFrom) return;
    for (const watch of this.#watches)
      if (watch.state === 'live' && watch.database === database) this.#readQueue(watch, this.#revision);
  }

  skipped(revision: number, keys: readonly (string | undefined)[], database: number): void {
    this.#history.reset(revision);
    // The history keeps nothing of this revision now, so each change only ends the watches that it matches.
    for (const key of keys)
      this.#note(
        key === undefined ? 'clear' : 'put',
        key ?? '',
        '',
        undefined,
        revision,
        0,
        0,
        0,
        'string',
        database,
      );
  }

  /** The arguments are those of a `ChangeEvent`. The object is allocated only if a watch needs it. */
  #note(
    kind: ChangeKind,
    key: string,
    value: string,
    previous: string | Uint8Array | undefined,
    revision: number,
    createRevision: number,
    version: number,
    expiresAtMs: number,
    type: ValueType,
    database: number,
    long?: LongChange,
  ): void {
    this.#revision = revision;
    this.#history.add(
      kind,
      key,
      value,
      previous,
      revision,
      createRevision,
      version,
      expiresAtMs,
      type,
      database,
      long,
    );
    if (this.#index.size === 0) return;
    this.#readQueuedThrough(this.#history.compactedThrough);
    const matched = this.#matched;
    this.#index.match(database, kind === 'clear' ? undefined : key, matched);
    if (matched.length === 0) return;
    const event = new ChangeEvent(
      kind,
      key,
      value,
      lasting(previous),
      revision,
      createRevision,
      version,
      expiresAtMs,
      type,
    );
    const isKept = revision > this.#history.compactedThrough;
    const queued =
      long === undefined ? event : unreadEvent(event, withWrittenValue(long), matched.some(wantsPrevious));
    if (long !== undefined) this.#unreadFrom = Math.min(this.#unreadFrom, revision);
    queued.isShared = matched.length > 1;
    for (let index = 0; index < matched.length; index += 1) {
      const watch = matched[index] as Watch;
      if (watch.slots !== undefined && kind !== 'clear' && !watch.wants(key)) continue;
      if (isKept) this.#queue(watch, queued);
      else this.#endAsCompacted(watch, revision);
    }
    matched.length = 0;
  }

  /** Reads the long values that wait in queues, because the store is about to free those up to `revision`. */
  #readQueuedThrough(revision: number): void {
    if (revision < this.#unreadFrom) return;
    this.#unreadFrom = Number.POSITIVE_INFINITY;
    for (const watch of this.#watches) if (watch.state === 'live') this.#readQueue(watch, revision);
  }

  /** The values count towards the limits of the queues from now on, so the watch may overflow. */
  #readQueue(watch: Watch, through: number): void {
    const { queueBytesMax, queuesBytesMax, revisionBytesMax } = this.#options.limits;
    const { queue } = watch;
    for (let start = 0; start < queue.length;) {
      const events = revisionAt(queue, start);
      const { revision } = events[0] as ChangeEvent;
      if (revision > through) {
        this.#unreadFrom = Math.min(this.#unreadFrom, revision);
        return;
      }
      const bytes = unreadBytesOf(events);
      const isFull =
        (start > 0 && watch.queuedBytes + bytes > queueBytesMax) ||
        this.#queuedBytes + bytes > queuesBytesMax;
      if (isFull && bytes > 0) {
        watch.state = 'overflowed';
        return this.#schedule(watch);
      }
      // The watch will end when it reaches a revision that cannot be read.
      if (!readLongValues(events, revisionBytesMax)) return;
      for (const [index, event] of events.entries()) queue[start + index] = event;
      watch.queuedBytes += bytes;
      this.#queuedBytes += bytes;
      start += events.length;
    }
  }

  /**
   * Ends a watch because a matching revision is too large to deliver. The watch receives no part of that
   * revision.
   */
  #endAsCompacted(watch: Watch, revision: number): void {
    if (revision < watch.from) return;
    this.#end(watch, compacted(revision + 1));
    // Schedule a turn, so that the subscriber is flushed.
    this.#scheduleTurn();
  }

  #queue(watch: Watch, event: ChangeEvent): void {
    if (event.revision < watch.from || watch.state !== 'live') return;
    const { queueEventsMax, queueBytesMax, queuesBytesMax } = this.#options.limits;
    const { bytes } = event;
    const isFull =
      watch.queue.length >= queueEventsMax ||
      watch.queuedBytes + bytes > queueBytesMax ||
      this.#queuedBytes + bytes > queuesBytesMax;
    // One revision always fits, up to the size that the history allows. Otherwise a watch could never get
    // past it.
    if (isFull && watch.queue.length > 0 && watch.queue[0]?.revision !== event.revision) {
      watch.state = 'overflowed';
    } else {
      watch.queue.push(event);
      watch.queuedBytes += bytes;
      this.#queuedBytes += bytes;
    }
    this.#schedule(watch);
  }

  // --- Calls from subscribers -------------------------------------------------------------------

  /**
   * Creates a watch, or returns the reason for refusing it. Every change from `watch.from` on is delivered,
   * but none before this call returns. A watch from a revision that this replica has not applied waits for
   * it.
   */
  create(request: WatchRequest, subscriber: Subscriber): Watch | WatchEnd {
    const from = request.from ?? this.#revision + 1;
    const refusal = this.#refusal(request.database, from);
    if (refusal !== undefined) {
      this.#ended[refusal.code] += 1;
      return refusal;
    }
    const watch = new Watch(request, from, subscriber);
    this.#watches.add(watch);
    watch.position = this.#history.positionOf(from);
    if (watch.position < this.#history.end) {
      watch.state = 'catching';
      watch.passed = from - 1;
      this.#schedule(watch);
    } else this.#index.add(watch);
    return watch;
  }

  #refusal(database: number, from: number): WatchEnd | undefined {
    const { watchesMax } = this.#options.limits;
    if (this.#isClosed) return closing(from);
    if (this.#watches.size >= watchesMax) {
      return tooMany(`this replica has ${watchesMax} watches, which is its limit`, from);
    }
    return this.#gapSince(database, from);
  }

  /** Returns the reason why not all changes of a database from this revision on can be delivered, if any. */
  #gapSince(database: number, from: number): WatchEnd | undefined {
    const { compactedThrough } = this.#history;
    const swappedAt = this.#swappedAt.get(database) ?? 0;
    if (from <= swappedAt && compactedThrough <= swappedAt) return swapped(database, swappedAt);
    return from <= compactedThrough ? compacted(compactedThrough + 1) : undefined;
  }

  /** Ends a watch without notifying its subscriber. */
  cancel(watch: Watch): void {
    if (watch.state === 'ended') return;
    watch.state = 'ended';
    this.#index.remove(watch);
    this.#watches.delete(watch);
    this.#dropQueue(watch);
  }

  /** Called when the watch's subscriber is ready for more changes. */
  wake(watch: Watch): void {
    if (watch.state === 'catching' || watch.queue.length > 0) this.#schedule(watch);
  }

  /**
   * Returns a bookmark: the revision up to which every matching change has been delivered. Returns undefined
   * while this replica has not reached the start of the watch.
   */
  sentThrough(watch: Watch): number | undefined {
    const through = this.#through(watch);
    return through === undefined || through < watch.from - 1 ? undefined : through;
  }

  /** Ends the watches whose keys are no longer all in this shard. */
  endMoved(hasMoved: (watch: Watch) => boolean): void {
    for (const watch of this.#watches) if (hasMoved(watch)) this.#end(watch, moved(this.#resumeFrom(watch)));
    this.#flushTouched();
  }

  /** Ends every watch, and refuses new ones. */
  close(): void {
    this.#isClosed = true;
    for (const watch of this.#watches) this.#end(watch, closing(this.#resumeFrom(watch)));
    this.#flushTouched();
  }

  // --- The turn ---------------------------------------------------------------------------------

  #schedule(watch: Watch): void {
    if (watch.isScheduled) return;
    watch.isScheduled = true;
    this.#scheduled.push(watch);
    this.#scheduleTurn();
  }

  #scheduleTurn(): void {
    if (this.#isTurnPending) return;
    this.#isTurnPending = true;
    this.#options.defer(this.#turn);
  }

  /**
   * Serves the scheduled watches, with a limit on the work. A watch with more to deliver goes to the end of
   * the list.
   */
  readonly #turn = (): void => {
    this.#isTurnPending = false;
    let changes = CHANGES_PER_TURN_MAX;
    let scanned = SCANNED_PER_TURN_MAX;
    const scheduled = this.#scheduled;
    let served = 0;
    this.#scheduled = [];
    while (served < scheduled.length && changes > 0 && scanned > 0) {
      const watch = scheduled[served] as Watch;
      served += 1;
      watch.isScheduled = false;
      if (watch.state === 'catching') {
        const before = watch.position;
        changes -= this.#catchUp(watch, changes, scanned);
        scanned -= watch.position - before;
      } else changes -= this.#deliver(watch, changes);
    }
    if (served < scheduled.length) this.#scheduled = [...scheduled.slice(served), ...this.#scheduled];
    this.#flushTouched();
    if (this.#scheduled.length > 0) this.#scheduleTurn();
  };

  /** Delivers the queued changes of a watch, and returns their number. */
  #deliver(watch: Watch, changesMax: number): number {
    if (watch.state === 'overflowed') {
      const from = this.#resumeFrom(watch);
      const { compactedThrough } = this.#history;
      // Do not advise resuming at a revision that has been compacted.
      this.#end(watch, from <= compactedThrough ? compacted(compactedThrough + 1) : slow(from));
      return 1;
    }
    const { queue } = watch;
    let start = 0;
    let changes = 0;
    while (start < queue.length && changes < changesMax && watch.subscriber.isReady) {
      const events = revisionAt(queue, start);
      changes += this.#send(watch, events);
      // The watch may have ended, or the subscriber may have cancelled it.
      if (watch.queue !== queue) return changes;
      start += events.length;
    }
    this.#dropQueue(watch, start);
    if (watch.queue.length > 0 && watch.subscriber.isReady) this.#schedule(watch);
    return changes;
  }

  /**
   * Delivers changes from the history, and returns their number. At the end of the history the watch becomes
   * live.
   */
  #catchUp(watch: Watch, changesMax: number, scannedMax: number): number {
    const history = this.#history;
    if (watch.position < history.first) {
      this.#end(watch, compacted(history.compactedThrough + 1));
      return 1;
    }
    const swappedAt = this.#swappedAt.get(watch.database) ?? 0;
    if (watch.passed < swappedAt) {
      this.#end(watch, swapped(watch.database, swappedAt));
      return 1;
    }
    let changes = 0;
    const stop = watch.position + scannedMax;
    while (watch.position < history.end) {
      if (!watch.subscriber.isReady) return changes;
      if (changes >= changesMax || watch.position >= stop) {
        this.#schedule(watch);
        return changes;
      }
      const revision = history.revisionAt(watch.position);
      const events = this.#takeRevision(watch, revision);
      watch.passed = revision;
      if (events.length === 0) continue;
      changes += this.#send(watch, events);
      // The watch may have ended, or the subscriber may have cancelled it.
      if (watch.state !== 'catching') return changes;
    }
    watch.state = 'live';
    this.#index.add(watch);
    return changes;
  }

  /** Advances a watch past the revision at its position, and returns the events that it wants. */
  #takeRevision(watch: Watch, revision: number): ChangeEvent[] {
    const history = this.#history;
    const events: ChangeEvent[] = [];
    for (
      ;
      watch.position < history.end && history.revisionAt(watch.position) === revision;
      watch.position += 1
    ) {
      if (history.databaseAt(watch.position) !== watch.database) continue;
      if (!watch.wants(history.keyAt(watch.position))) continue;
      const event = history.at(watch.position);
      const long = history.longAt(watch.position);
      events.push(long === undefined ? event : unreadEvent(event, long, watch.previous));
    }
    return events;
  }

  /**
   * Delivers the events of one revision, or ends the watch if their long values cannot be read. Returns the
   * work, counted in changes.
   */
  #send(watch: Watch, events: ChangeEvent[]): number {
    const { revision } = events[0] as ChangeEvent;
    const bytes = unreadBytesOf(events);
    if (!readLongValues(events, this.revisionBytesMax)) {
      this.#end(watch, compacted(Math.max(revision, this.#history.compactedThrough) + 1));
      return 1;
    }
    this.#eventsSent += events.length;
    this.#touched.add(watch.subscriber);
    watch.subscriber.change(watch, revision, events);
    return 1 + Math.floor(bytes / BYTES_PER_CHANGE);
  }

  #through(watch: Watch): number | undefined {
    switch (watch.state) {
      case 'live':
      case 'overflowed': {
        const waiting = watch.queue[0];
        return waiting === undefined ? this.#revision : waiting.revision - 1;
      }
      case 'catching':
        return watch.passed;
      case 'ended':
        return undefined;
    }
  }

  #resumeFrom(watch: Watch): number {
    return Math.max(watch.from, (this.#through(watch) ?? 0) + 1);
  }

  #end(watch: Watch, end: WatchEnd): void {
    this.cancel(watch);
    this.#ended[end.code] += 1;
    this.#touched.add(watch.subscriber);
    watch.subscriber.ended(watch, end);
  }

  #dropQueue(watch: Watch, count = watch.queue.length): void {
    if (count === 0) return;
    if (count === watch.queue.length) {
      this.#queuedBytes -= watch.queuedBytes;
      watch.queuedBytes = 0;
      watch.queue = [];
      return;
    }
    for (const event of watch.queue.splice(0, count)) {
      watch.queuedBytes -= event.bytes;
      this.#queuedBytes -= event.bytes;
    }
  }

  #flushTouched(): void {
    for (const subscriber of this.#touched) subscriber.flush();
    this.#touched.clear();
  }
}

function wantsPrevious({ previous }: Watch): boolean {
  return previous;
}

/** Returns the events of the revision that begins at `start`. */
function revisionAt(queue: readonly ChangeEvent[], start: number): ChangeEvent[] {
  const { revision } = queue[start] as ChangeEvent;
  let end = start + 1;
  while (end < queue.length && queue[end]?.revision === revision) end += 1;
  return queue.slice(start, end);
}
