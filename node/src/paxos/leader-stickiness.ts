/**
 * Keeps a replica from helping to depose a live leader. The replica grants no pre-votes while it has heard
 * the leader recently, and promises nothing to other replicas during a lease that it has granted.
 */
import { type Ballot, sameBallot } from './ballot.ts';
import { LeaseGrant } from './lease.ts';
import type { Timing } from './timing.ts';

export class LeaderStickiness {
  readonly #timing: Timing;
  readonly #lease: LeaseGrant;
  /** When the current leader was last heard. */
  #heardAtMs = Number.NEGATIVE_INFINITY;
  /** When the current leader last sent a pulse. */
  #busyAtMs = Number.NEGATIVE_INFINITY;

  constructor(timing: Timing) {
    this.#timing = timing;
    this.#lease = new LeaseGrant(timing.leaseMs);
  }

  /**
   * Called at startup, with a time at which the previous process had ended. A replica with a promise on disk
   * may have granted a lease until then, which it no longer remembers.
   */
  start(nowMs: number, promised: Ballot): void {
    if (promised.round > 0) this.#lease.waitOnce(nowMs);
  }

  heard(nowMs: number): void {
    this.#heardAtMs = nowMs;
  }

  heardPulse(nowMs: number): void {
    this.#heardAtMs = nowMs;
    this.#busyAtMs = nowMs;
  }

  isLeaderBusy(nowMs: number): boolean {
    return nowMs - this.#busyAtMs < this.#timing.electionMinMs;
  }

  /**
   * Excludes a period in which this replica did not run from the leader's silence. A negative value undoes an
   * earlier exclusion. The lease is not affected.
   */
  notePause(pausedMs: number): void {
    this.#heardAtMs += pausedMs;
    this.#busyAtMs += pausedMs;
  }

  /** Called when the link to the leader breaks. The leader's lease still holds. */
  lost(): void {
    this.#heardAtMs = Number.NEGATIVE_INFINITY;
    this.#busyAtMs = Number.NEGATIVE_INFINITY;
  }

  /** Returns false if no lease was requested, or if it is too long to grant. */
  grant(leaseMs: number, nowMs: number): boolean {
    return this.#lease.grant(leaseMs, nowMs);
  }

  /** Called when this replica promises a ballot above the one that holds the lease. */
  end(): void {
    this.#lease.end();
  }

  /** The time from which this replica may campaign again. */
  get boundUntilMs(): number {
    return this.#lease.untilMs;
  }

  /** True while no other replica should campaign, because the leader was heard recently or holds a lease. */
  discourages(nowMs: number): boolean {
    return nowMs - this.#heardAtMs < this.#timing.electionMinMs || this.#lease.holds(nowMs);
  }

  /**
   * True while the lease forbids promising a higher ballot (invariant LeaseIsKept). The lease belongs to the
   * promised ballot. Only the target of that leader's transfer is exempt. Refusing pre-votes is not enough,
   * because a candidate may have won its pre-vote before the lease was granted.
   */
  forbids(nowMs: number, promised: Ballot, transferredFrom: Ballot): boolean {
    return this.#lease.holds(nowMs) && !sameBallot(transferredFrom, promised);
  }
}
