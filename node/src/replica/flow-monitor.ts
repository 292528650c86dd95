/** Tells flow control what happens in the log and on the links, and carries its reports between replicas. */
import type { FlowControl } from '../flow/flow-control.ts';
import { SlowRounds } from '../flow/slow-rounds.ts';
import type { Links } from '../link/links.ts';
import type { ReplicaId, Slot } from '../paxos/ballot.ts';
import type { Paxos } from '../paxos/paxos.ts';
import type { Applier } from './apply/applier.ts';
import type { Outbox } from './peers/outbox.ts';
import type { Clock } from './clock.ts';

export interface FlowMonitorOptions {
  readonly core: Pick<
    Paxos,
    | 'role'
    | 'leader'
    | 'leadership'
    | 'chosen'
    | 'acceptedThrough'
    | 'pausableMs'
    | 'lastHeard'
    | 'configurations'
    | 'waitsForBusyPeer'
  >;
  readonly pendingWrites: { readonly count: number };
  readonly pendingReads: { readonly count: number; readonly executed: number; readonly hasRunnable: boolean };
  readonly proposer: { readonly forwardedCount: number };
  readonly applier: Pick<Applier, 'applied' | 'isWithinSlot'>;
  readonly links: Pick<Links, 'roundTripMs'>;
  readonly outbox: Pick<Outbox, 'send'>;
  readonly connected: ReadonlySet<ReplicaId>;
  readonly clock: Clock;
  readonly watchdog: { readonly isSlow: boolean };
}

export class FlowMonitor {
  readonly #flow: FlowControl;
  readonly #options: FlowMonitorOptions;
  readonly #slowRounds = new SlowRounds();
  #appliedAtReview: Slot;
  #servedAtReview = 0;
  #awaitedAtReview = 0;

  constructor(flow: FlowControl, options: FlowMonitorOptions) {
    this.#flow = flow;
    this.#options = options;
    this.#appliedAtReview = options.applier.applied;
  }

  /** The length of each queue, for metrics. */
  get queueDepths(): Readonly<Record<string, number>> {
    const { core, applier, pendingWrites, pendingReads, proposer } = this.#options;
    return {
      writers: this.#flow.writes.length,
      readers: this.#flow.reads.length,
      writes: pendingWrites.count,
      reads: pendingReads.count,
      forwarded: proposer.forwardedCount,
      unchosen: (core.leadership?.last ?? core.chosen) - core.chosen,
      unapplied: core.chosen - applier.applied,
    };
  }

  /** The cost per second to which writes are limited, or 0 if they are not. */
  get writeRateLimit(): number {
    const { costPerMsMax } = this.#flow.pacer;
    return Number.isFinite(costPerMsMax) ? Math.round(1_000 * costPerMsMax) : 0;
  }

  tick(nowMs: number): void {
    const { core, applier, links, outbox, connected } = this.#options;
    const flow = this.#flow;
    flow.round.noteRoundTrips(Array.from(connected, (peer) => [peer, links.roundTripMs(peer)]));
    flow.tick(nowMs, core.role === 'leader');
    const { leader } = core;
    this.#slowRounds.tick(
      core.pausableMs,
      core.chosen,
      leader !== undefined && core.acceptedThrough > core.chosen,
    );
    if (leader === undefined || core.role === 'leader') return;
    // One slow disk must not set the pace of the whole cluster.
    if (this.#options.watchdog.isSlow) return;
    if (flow.lagReporter.isDue(nowMs, applier.applied, core.lastHeard))
      outbox.send(leader, { kind: 'behind', applied: applier.applied });
  }

  /** Takes the time of a write to the log that has just become durable. */
  noteWritten(startMs: number): void {
    this.#flow.round.noteWrite(startMs, this.#options.clock.nowMs());
  }

  /** Takes the report of a follower that is behind. */
  noteBehind(peer: ReplicaId, applied: Slot): void {
    const { core, applier, clock } = this.#options;
    if (core.role === 'leader') this.#flow.pacer.noteReport(clock.nowMs(), peer, applied, applier.applied);
  }

  /**
   * Without a leader, applying what is left of the log brings no waiting request closer to its reply. For
   * `awaitedBytes`, see `SnapshotKeeper`.
   */
  reviewProgress(nowMs: number, awaitedBytes: number): void {
    const { core, applier } = this.#options;
    const hasAdvanced =
      applier.applied > this.#appliedAtReview || applier.isWithinSlot || awaitedBytes > this.#awaitedAtReview;
    this.#appliedAtReview = applier.applied;
    this.#awaitedAtReview = awaitedBytes;
    const hasProgressed = this.#servesOnlyReaders() || hasAdvanced || this.#slowRounds.isOnTime;
    this.#flow.stalls.review(nowMs, core.waitsForBusyPeer || (core.leader !== undefined && hasProgressed));
  }

  /**
   * Reads do not advance the log, so serving them is progress too. It does not count while a write waits,
   * because reads still succeed when the disks have stalled.
   */
  #servesOnlyReaders(): boolean {
    const { pendingWrites, pendingReads } = this.#options;
    const served = pendingReads.executed;
    const isServing = served > this.#servedAtReview || pendingReads.hasRunnable;
    this.#servedAtReview = served;
    return isServing && pendingWrites.count === 0 && this.#flow.writes.length === 0;
  }

  endTurn(): void {
    this.#flow.review();
  }
}
