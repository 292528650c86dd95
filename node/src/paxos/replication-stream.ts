/**
 * Phase 2a. Sends the entries of one leadership to each member, in slot order and at the member's own pace.
 * After a new link or a gap, the stream restarts after the last mark that the member has reported.
 *
 * While rounds follow each other quickly, only the members that formed the last quorum get each proposal at
 * once. The others get several in one message, with the next tick at the latest, and sync them with one write
 * (docs/internals/decisions/0042).
 */
import assert from 'node:assert/strict';
import type { Acceptor } from './acceptor.ts';
import { type Ballot, type ReplicaId, sameBallot, type Slot } from './ballot.ts';
import type { Configuration, Member } from './configuration.ts';
import { type Entry, valueBytes } from './entry.ts';
import type { Accept } from './message.ts';
import { newProgress, type Progress } from './progress.ts';
import type { StepBuilder } from './step.ts';
import type { Timing } from './timing.ts';

/**
 * The maximum number of unacknowledged slots for one member. It keeps a slow member's queue short, and is
 * enough to hide a 50 ms round trip at a thousand slots per second.
 */
const UNANSWERED_SLOTS_MAX = 64;

/**
 * With long entries, the margin of `doneThrough` has about this size. It covers the writes that flow control
 * keeps in flight, and lets their buffers be freed without a full garbage collection.
 */
const MARGIN_BYTES = 4 * 1024 * 1024;

/** Retransmitted entries are packed into large frames, so that they arrive together or not at all. */
const ACCEPT_BYTES_MAX = 1024 * 1024;

/** The maximum interval of the exponential backoff for retransmissions to a member that does not advance. */
const REPEAT_MS_MAX = 5_000;

/** This is half a tick. With slower rounds, two proposals would rarely share a message. */
export const QUICK_ROUND_MS = 5;

/** Larger batches would save little more. */
export const DEFERRED_SLOTS_MAX = UNANSWERED_SLOTS_MAX / 4;
export const DEFERRED_BYTES_MAX = 512 * 1024;

export class ReplicationStream {
  readonly #self: ReplicaId;
  readonly #ballot: Ballot;
  readonly #acceptor: Acceptor;
  readonly #timing: Timing;
  readonly #progress = new Map<ReplicaId, Progress>();
  /** The first slot of this ballot. Older entries in the window belong to other ballots. */
  readonly #first: Slot;
  /** The other members that had voted when the last slot was chosen. */
  #quorum: readonly Progress[] = [];
  #proposedAtMs = 0;
  #quickRounds = 0;

  constructor(self: ReplicaId, ballot: Ballot, acceptor: Acceptor, timing: Timing, nowMs: number) {
    this.#self = self;
    this.#ballot = ballot;
    this.#acceptor = acceptor;
    this.#timing = timing;
    this.#first = acceptor.chosen + 1;
    this.syncMembers(nowMs);
  }

  /** Slots below this one are not on the stream, and must be fetched as chosen entries. */
  get from(): Slot {
    return Math.max(this.#first, this.#acceptor.window.first);
  }

  /**
   * No member needs the slots up to here again. The margin is needed because a heartbeat reply may report an
   * older mark than the vote before it.
   */
  get doneThrough(): Slot {
    let lowest = this.#acceptor.chosen;
    for (const { reported } of this.#progress.values()) lowest = Math.min(lowest, reported);
    const { first, last, bytes } = this.#acceptor.window;
    if (bytes <= MARGIN_BYTES) return lowest - UNANSWERED_SLOTS_MAX;
    return lowest - Math.min(UNANSWERED_SLOTS_MAX, Math.ceil(((last - first + 1) * MARGIN_BYTES) / bytes));
  }

  get progress(): ReadonlyMap<ReplicaId, Progress> {
    return this.#progress;
  }

  /** Adds new members to the stream as soon as their configuration is chosen. */
  syncMembers(nowMs: number): void {
    for (const { id } of this.#members()) {
      if (id !== this.#self && !this.#progress.has(id)) {
        this.#progress.set(id, newProgress(id, nowMs, this.#timing.repeatMs));
      }
    }
  }

  /** Sends a new proposal to every member that was sent everything before it, or defers it. */
  push(entry: Entry, nowMs: number, out: StepBuilder): void {
    this.#quickRounds = nowMs - this.#proposedAtMs < QUICK_ROUND_MS ? this.#quickRounds + 1 : 0;
    this.#proposedAtMs = nowMs;
    const message = this.#acceptMessage([entry]);
    const bytes = valueBytes(entry.value);
    for (const progress of this.#progress.values()) {
      if (!progress.streaming || progress.next + progress.deferredSlots !== entry.slot) continue;
      if (progress.reported === progress.next - 1) progress.advancedAtMs = nowMs;
      if (this.#mayDefer(progress, bytes)) {
        progress.deferredSlots += 1;
        progress.deferredBytes += bytes;
      } else if (progress.deferredSlots > 0) {
        this.#sendNow(progress, entry.slot, out);
      } else if (entry.slot - progress.reported <= UNANSWERED_SLOTS_MAX) {
        progress.next = entry.slot + 1;
        out.send(progress.id, message);
      }
    }
  }

  /** Called when the chosen mark has advanced. */
  noteChosen(): void {
    const quorum: Progress[] = [];
    for (const progress of this.#progress.values()) {
      if (progress.mark >= this.#acceptor.chosen) quorum.push(progress);
    }
    this.#quorum = quorum;
  }

  sendDeferred(last: Slot, out: StepBuilder): void {
    for (const progress of this.#progress.values()) {
      if (progress.deferredSlots > 0) this.#sendNow(progress, last, out);
    }
  }

  /**
   * Sends all deferred proposals, and the next ones without delay, because a client is waiting at another
   * member.
   */
  stopDeferring(last: Slot, out: StepBuilder): void {
    this.#quickRounds = 0;
    this.sendDeferred(last, out);
  }

  /** Sends many new proposals in few frames. */
  pushAll(last: Slot, nowMs: number, out: StepBuilder): void {
    for (const progress of this.#progress.values()) {
      if (progress.reported === progress.next - 1) progress.advancedAtMs = nowMs;
      this.#sendNow(progress, last, out);
    }
  }

  /** Sends a member the entries that it lacks up to `last`, until `UNANSWERED_SLOTS_MAX` is reached. */
  send(progress: Progress, last: Slot, out: StepBuilder): void {
    if (!progress.streaming || progress.deferredSlots > 0) return;
    if (progress.next < this.from) {
      progress.streaming = false;
      return;
    }
    while (progress.next <= last && progress.next - progress.reported <= UNANSWERED_SLOTS_MAX) {
      const entries: Entry[] = [];
      let bytes = 0;
      while (progress.next <= last && progress.next - progress.reported <= UNANSWERED_SLOTS_MAX) {
        const entry = this.#entryAt(progress.next);
        bytes += valueBytes(entry.value);
        if (entries.length > 0 && bytes > ACCEPT_BYTES_MAX) break;
        entries.push(entry);
        progress.next += 1;
      }
      out.send(progress.id, this.#acceptMessage(entries));
    }
  }

  /** The member replies once everything that it has received is on its disk. */
  requestConfirmation(member: ReplicaId, out: StepBuilder): void {
    out.send(member, this.#acceptMessage([]));
  }

  /** Restarts the stream after the member's last reported mark, if the window still reaches that far. */
  rewind(progress: Progress, nowMs: number): void {
    progress.next = progress.reported + 1;
    progress.deferredSlots = 0;
    progress.deferredBytes = 0;
    progress.streaming = progress.next >= this.from;
    progress.advancedAtMs = nowMs;
  }

  /** Records the mark that a member has reported in this ballot. */
  noteMark(progress: Progress, mark: Slot, nowMs: number): void {
    if (mark > progress.reported) {
      progress.advancedAtMs = nowMs;
      progress.repeatMs = this.#timing.repeatMs;
    }
    progress.reported = mark;
    if (mark > progress.mark) progress.mark = mark;
  }

  onTick(last: Slot, nowMs: number, out: StepBuilder): void {
    for (const progress of this.#progress.values()) {
      const waiting = progress.streaming && progress.reported < progress.next - 1;
      const sinceMs = Math.max(progress.advancedAtMs, progress.repeatedAtMs);
      if (waiting && nowMs - sinceMs >= progress.repeatMs) this.#repeatLast(progress, nowMs, out);
      this.#sendNow(progress, last, out);
    }
  }

  /**
   * Resends only the last entry. A slow member looks the same as a lost frame, and resending everything would
   * multiply its load. If the member lacks more than the last entry, it reports a gap.
   */
  #repeatLast(progress: Progress, nowMs: number, out: StepBuilder): void {
    progress.repeatedAtMs = nowMs;
    progress.repeatMs = Math.min(2 * progress.repeatMs, REPEAT_MS_MAX);
    if (progress.reported + 1 < this.from) return this.rewind(progress, nowMs);
    out.send(progress.id, this.#acceptMessage([this.#entryAt(progress.next - 1)]));
  }

  #entryAt(slot: Slot): Entry {
    const entry = this.#acceptor.window.get(slot);
    assert(entry !== undefined && sameBallot(entry.ballot, this.#ballot), 'StreamOfBallot');
    return entry;
  }

  /** Returns the voter that has the most slots on its disk. */
  mostCaughtUp(configuration: Configuration): ReplicaId | undefined {
    let best: Progress | undefined;
    for (const { id, voter } of configuration.members) {
      const progress = this.#progress.get(id);
      if (!voter || progress === undefined || !progress.streaming) continue;
      if (best === undefined || progress.durable > best.durable) best = progress;
    }
    return best?.id;
  }

  /** Pauses the stream until the member reports its mark. Returns false if the peer is not a member. */
  onLinkUp(peer: ReplicaId): boolean {
    const progress = this.#progress.get(peer);
    if (progress === undefined) return false;
    progress.streaming = false;
    progress.repeatMs = this.#timing.repeatMs;
    return true;
  }

  onLinkDown(peer: ReplicaId): void {
    const progress = this.#progress.get(peer);
    if (progress === undefined) return;
    progress.streaming = false;
    // A removed member gets the stream as long as it is connected, so that it learns of its removal.
    if (!this.#members().some(({ id }) => id === peer)) this.#progress.delete(peer);
  }

  #mayDefer(progress: Progress, bytes: number): boolean {
    return (
      this.#quickRounds >= this.#timing.quickRoundsMin &&
      this.#quorum.length > 0 &&
      !this.#quorum.includes(progress) &&
      progress.deferredSlots < DEFERRED_SLOTS_MAX &&
      progress.deferredBytes + bytes <= DEFERRED_BYTES_MAX
    );
  }

  #sendNow(progress: Progress, last: Slot, out: StepBuilder): void {
    progress.deferredSlots = 0;
    progress.deferredBytes = 0;
    this.send(progress, last, out);
  }

  #members(): readonly Member[] {
    return this.#acceptor.configurations.membersFrom(this.#acceptor.settled + 1);
  }

  #acceptMessage(entries: readonly Entry[]): Accept {
    return {
      kind: 'accept',
      ballot: this.#ballot,
      from: this.from,
      chosen: this.#acceptor.chosen,
      entries,
    };
  }
}
