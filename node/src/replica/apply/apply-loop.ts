/**
 * Applies a limited amount of the chosen entries in each turn, so that reads can run in between.
 * It can pause between two commands, and between the steps of a long write. Reads see nothing of such a write
 * until it is complete.
 */
import type { Observer } from '../../events/replica-events.ts';
import type { Slot } from '../../paxos/ballot.ts';
import { type Entry, valueBytes } from '../../paxos/entry.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import type { Applier } from './applier.ts';
import {
  APPLY_MS_MAX,
  APPLY_WORK_MAX,
  SHORT_BACKLOG_MS,
  SHORT_BACKLOG_SLOTS,
  UNTIMED_WORK_MAX,
} from '../limits.ts';
import { COST_BYTES } from '../../flow/limits.ts';
import type { Pacer } from '../../flow/pacing.ts';
import type { Clock } from '../clock.ts';
import type { PendingWrites } from '../bundles/pending-writes.ts';
import type { SnapshotKeeper } from '../../storage/snapshot/keeper.ts';
import type { AppliedBatch } from './batch-executor.ts';
import { ColdEntries } from './cold-entries.ts';

/** The proposer, which measures how long its batches take until they are applied. */
interface AppliedListener {
  noteApplied(slot: Slot, batch: AppliedBatch, nowMs: number): void;
}

type Snapshots = Pick<SnapshotKeeper, 'noteApplied' | 'delaysApplying' | 'keptBytesMax' | 'logBytesPerMsMax'>;

/**
 * Samples the progress of the core at least twice in every full turn: after events are processed, and after
 * proposing. Each position may advance by many slots between two calls. The hook must be fast, and must not
 * change anything.
 */
export type TraceHook = (core: Pick<Paxos, 'window' | 'durableThrough' | 'chosen'>) => void;

export interface ApplyLoopOptions {
  readonly applier: Applier;
  readonly pendingWrites: PendingWrites;
  /** Called at the end of a slot that asks for a content check. */
  readonly beginCheck?: () => void;
  /** Called at the end of every slot. */
  readonly endSlot?: () => void;
  readonly pacer: Pick<Pacer, 'noteApplied'>;
  /**
   * The limit on the entries in memory. Chosen entries beyond it are applied immediately, because bounding
   * memory matters more than the latency of other work. Catch-up stops fetching at half of it.
   */
  readonly backlogBytesMax: number;
  readonly clock: Clock;
  readonly observe: Observer;
  readonly applyWorkMax?: number | undefined;
  readonly traceHook?: TraceHook | undefined;
}

export class ApplyLoop {
  readonly #core: Paxos;
  readonly #proposer: AppliedListener;
  readonly #snapshots: Snapshots;
  readonly #options: ApplyLoopOptions;
  readonly #coldEntries = new ColdEntries();
  /** The current turn ends when the work counter or the clock reaches these values. */
  #endWork = 0;
  #endMs = 0;
  #workAtLastClockRead = 0;
  /** The number of bytes by which the backlog exceeds its limit. */
  #excessBytes = 0;
  #appliedBytes = 0;
  /** The work of the slot that is being applied, which may take several turns. */
  #slotWork = 0;
  /** The speed of the last turn. */
  #msPerByte = 0;

  constructor(core: Paxos, proposer: AppliedListener, snapshots: Snapshots, options: ApplyLoopOptions) {
    this.#core = core;
    this.#proposer = proposer;
    this.#snapshots = snapshots;
    this.#options = options;
  }

  /** True while the backlog is so large that catch-up should stop fetching. */
  get isBehind(): boolean {
    const { chosen, window } = this.#core;
    return this.#options.applier.applied < chosen && window.bytes > this.#options.backlogBytesMax / 2;
  }

  /**
   * True while a snapshot or unread replies keep a full backlog from being applied. Further entries must be
   * dropped then, and none may be proposed.
   */
  get isBlocked(): boolean {
    const { applier, backlogBytesMax } = this.#options;
    return this.#core.window.bytes > backlogBytesMax && (this.#snapshots.delaysApplying || applier.lacksRoom);
  }

  /** True if applying all chosen entries is expected to take so little time that it delays no vote. */
  get isBacklogShort(): boolean {
    const { chosen } = this.#core;
    const { applied } = this.#options.applier;
    if (chosen - applied > SHORT_BACKLOG_SLOTS || this.#snapshots.delaysApplying) return false;
    let bytes = 0;
    for (let slot = applied + 1; slot <= chosen; slot += 1) bytes += valueBytes(this.#entryAt(slot).value);
    return bytes * this.#msPerByte < SHORT_BACKLOG_MS;
  }

  /** Applies for one turn. Returns true if work remains for another turn. */
  run(): boolean {
    const { applier, applyWorkMax, backlogBytesMax, pacer, clock, observe, traceHook } = this.#options;
    if (traceHook !== undefined) traceHook(this.#core);
    const { store } = applier;
    const isMoreKept = store.reclaimer.reclaim(this.#snapshots.keptBytesMax);
    const { chosen, window } = this.#core;
    if (applier.applied === chosen || this.#snapshots.delaysApplying || this.#awaitsDisk()) return isMoreKept;
    const startReads = store.mover?.tier.figures.reads;
    const startMs = clock.nowMs();
    const startWork = store.work.total;
    this.#endWork = startWork + (applyWorkMax ?? APPLY_WORK_MAX);
    this.#endMs = startMs + APPLY_MS_MAX;
    this.#workAtLastClockRead = startWork;
    this.#excessBytes = window.bytes - backlogBytesMax;
    this.#appliedBytes = 0;
    let commands = 0;
    while (applier.applied < chosen && !this.#isTurnOver() && !this.#awaitsDisk()) {
      const wasWithinSlot = applier.isWithinSlot;
      commands += this.#applyNext();
      // Completing a paused slot also ends the turn, because snapshots can only begin between slots.
      if (wasWithinSlot || applier.isWithinSlot) break;
    }
    if (store.mover?.tier.figures.reads !== startReads) this.#coldEntries.noteMiss();
    const slot = applier.applied;
    const endMs = clock.nowMs();
    this.#msPerByte = (endMs - startMs) / Math.max(1, this.#appliedBytes);
    const cost = store.work.total - startWork + this.#appliedBytes / COST_BYTES;
    pacer.noteApplied(startMs, endMs, cost, this.#appliedBytes / this.#snapshots.logBytesPerMsMax);
    observe({ kind: 'applied', slot, commands, durationMs: endMs - startMs });
    // This comes after `observe`, because observers may read the entries that the core now evicts.
    this.#core.applied(slot);
    // The next tick tries again if there is no memory for a reply.
    return (slot < chosen && !applier.lacksRoom) || isMoreKept;
  }

  /** A backlog beyond its limit does not wait. */
  #awaitsDisk(): boolean {
    const { applier, backlogBytesMax } = this.#options;
    if (applier.isWithinSlot || this.#core.window.bytes > backlogBytesMax) return false;
    return this.#coldEntries.mustWait(this.#entryAt(applier.applied + 1), applier.store);
  }

  readonly #isTurnOver = (): boolean => {
    const { applier, clock } = this.#options;
    const work = applier.store.work.total;
    if (work - this.#workAtLastClockRead > UNTIMED_WORK_MAX) {
      this.#workAtLastClockRead = work;
      if (clock.nowMs() >= this.#endMs) this.#endWork = work;
    }
    return work >= this.#endWork && this.#appliedBytes >= this.#excessBytes;
  };

  #entryAt(slot: Slot): Entry {
    const entry = this.#core.window.get(slot);
    if (entry === undefined) throw new Error(`ChosenIsHeld: slot ${slot} is chosen and not in the window`);
    return entry;
  }

  #applyNext(): number {
    const { applier, clock, pendingWrites } = this.#options;
    const slot = applier.applied + 1;
    const entry = this.#entryAt(slot);
    const workBefore = applier.store.work.total;
    const batch = applier.applyStep(entry, this.#isTurnOver);
    this.#slotWork += applier.store.work.total - workBefore;
    if (batch === undefined) return 0;
    this.#appliedBytes += valueBytes(entry.value);
    this.#snapshots.noteApplied(entry.record?.length ?? 0, this.#slotWork);
    this.#slotWork = 0;
    this.#proposer.noteApplied(slot, batch, clock.nowMs());
    if (applier.checkSlot === slot) this.#options.beginCheck?.();
    if (batch.opened) pendingWrites.resubmit();
    this.#options.endSlot?.();
    return batch.commands;
  }
}
