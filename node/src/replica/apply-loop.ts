/**
 * Applies chosen entries, a limited part in each turn, so that reads and messages run in between. It pauses
 * between two slots, and between the steps of a long write, of which reads see nothing before its end.
 */
import type { Observer } from '../events/replica-events.ts';
import type { Paxos } from '../paxos/paxos.ts';
import type { DeliveryQueue } from '../pubsub/delivery-queue.ts';
import type { Applier } from './applier.ts';
import { APPLY_BACKLOG_BYTES_MAX, APPLY_WORK_MAX } from './limits.ts';
import type { TraceHook } from './proposer.ts';
import type { Proposer } from './proposer.ts';
import type { Clock } from './clock.ts';
import type { PendingWrites } from './pending-writes.ts';
import type { SnapshotKeeper } from '../snapshot/keeper.ts';

export interface ApplyLoopOptions {
  readonly applier: Applier;
  readonly pendingWrites: PendingWrites;
  readonly deliveries: DeliveryQueue;
  readonly clock: Clock;
  readonly observe: Observer;
  readonly applyWorkMax?: number;
  readonly traceHook?: TraceHook | undefined;
}

export class ApplyLoop {
  readonly #core: Paxos;
  readonly #proposer: Proposer;
  readonly #snapshots: SnapshotKeeper;
  readonly #options: ApplyLoopOptions;

  constructor(core: Paxos, proposer: Proposer, snapshots: SnapshotKeeper, options: ApplyLoopOptions) {
    this.#core = core;
    this.#proposer = proposer;
    this.#snapshots = snapshots;
    this.#options = options;
  }

  /** True when more is left for another turn. */
  run(): boolean {
    const { applier, applyWorkMax, clock, observe, traceHook } = this.#options;
    if (traceHook !== undefined) traceHook(this.#core);
    const { store } = applier;
    const isMoreKept = store.forgetSome();
    const { chosen, window } = this.#core;
    if (applier.applied === chosen) return isMoreKept;
    const workEnd = store.work + (applyWorkMax ?? APPLY_WORK_MAX);
    const startMs = clock.nowMs();
    let commands = 0;
    while (applier.applied < chosen) {
      if (store.work >= workEnd && window.bytes <= APPLY_BACKLOG_BYTES_MAX) break;
      this.#options.deliveries.deliverDue();
      const wasWithinSlot = applier.isWithinSlot;
      commands += this.#applyNext();
      // The end of such a slot ends the turn, too: snapshots wait for it.
      if (wasWithinSlot || applier.isWithinSlot) break;
    }
    const slot = applier.applied;
    observe({ kind: 'applied', slot, commands, durationMs: clock.nowMs() - startMs });
    // After `observe`, because observers may look at the entries that are forgotten now.
    this.#core.applied(slot);
    return slot < chosen || isMoreKept;
  }

  #applyNext(): number {
    const { applier, clock, pendingWrites } = this.#options;
    const slot = applier.applied + 1;
    const entry = this.#core.window.get(slot);
    if (entry === undefined) throw new Error(`ChosenIsHeld: slot ${slot} is chosen and not in the window`);
    const batch = applier.applyStep(entry);
    if (batch === undefined) return 0;
    this.#snapshots.grown(entry.record?.length ?? 0);
    this.#proposer.noteApplied(slot, batch, clock.nowMs());
    if (batch.opened) pendingWrites.resubmit();
    return batch.commands;
  }
}
