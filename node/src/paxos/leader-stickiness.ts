/**
 * Keeps a replica loyal to a leader that it hears: it encourages no other candidate while it has heard the
 * leader lately, and promises nothing to others during a lease that it has granted.
 */
import { type Ballot, sameBallot } from './ballot.ts';
import { LeaseGrant } from './lease.ts';
import type { Timing } from './timing.ts';

export class LeaderStickiness {
  readonly #timing: Timing;
  readonly #lease: LeaseGrant;
  /** When the present leader was last heard of. */
  #heardAtMs = Number.NEGATIVE_INFINITY;

  constructor(timing: Timing) {
    this.#timing = timing;
    this.#lease = new LeaseGrant(timing.leaseMs);
  }

  /** The process has started, with a promise on its disk: what it had granted it does not know. */
  start(nowMs: number, promised: Ballot): void {
    if (promised.round > 0) this.#lease.waitOnce(nowMs);
  }

  heard(nowMs: number): void {
    this.#heardAtMs = nowMs;
  }

  /** The link to the leader broke. Its lease holds all the same. */
  lost(): void {
    this.#heardAtMs = Number.NEGATIVE_INFINITY;
  }

  /** False when no lease was asked for. */
  grant(leaseMs: number, nowMs: number): boolean {
    return this.#lease.grant(leaseMs, nowMs);
  }

  /** A higher ballot than the lease's is promised. */
  end(): void {
    this.#lease.end();
  }

  /** When this replica may campaign again itself; in the past when it may. */
  get boundUntilMs(): number {
    return this.#lease.untilMs;
  }

  /** True while no other replica should campaign, because the leader was heard lately or has a lease. */
  discourages(nowMs: number): boolean {
    return nowMs - this.#heardAtMs < this.#timing.electionMinMs || this.#lease.holds(nowMs);
  }

  /**
   * True while the lease forbids to promise a higher ballot (invariant LeaseIsKept). The lease belongs to the
   * promised ballot. Only the replica that its leader told to campaign is exempt. Refusing pre-votes is not
   * enough: a candidate may have been granted its pre-vote before the lease.
   */
  forbids(nowMs: number, promised: Ballot, handedOver: Ballot): boolean {
    return this.#lease.holds(nowMs) && !sameBallot(handedOver, promised);
  }
}
