/**
 * The leader's lease lets it answer reads without a quorum round. An acceptor that grants a lease in reply to
 * a heartbeat makes no promises to other replicas, and grants no pre-votes, for the lease time after it
 * *received* the heartbeat. The leader counts from when it *sent* the heartbeat, which is earlier, and uses
 * only a part of the time to allow for clock drift. While a quorum honors the lease, no other leader can be
 * elected.
 */
import type { ReplicaId, Slot } from './ballot.ts';
import type { Progress } from './progress.ts';
import type { ConfigurationHistory } from './configuration-history.ts';

/**
 * The share of a lease that its holder leaves unused. This is safe while clock rates differ by less than a
 * fifth. Physical machines differ by about 0.01%, and heavily throttled virtual ones by a few percent.
 */
export const LEASE_DRIFT_SHARE = 0.2;

/** The leader's side, for one ballot. */
export class LeaseTerm {
  readonly #durationMs: number;
  readonly #usableMs: number;
  /**
   * The send times of the heartbeats that requested the lease, by round and oldest first. Only those within
   * the last lease duration are kept.
   */
  readonly #sentAtMs = new Map<number, number>();
  #ended = false;

  /** A `durationMs` of 0 disables the lease. */
  constructor(durationMs: number) {
    this.#durationMs = durationMs;
    this.#usableMs = durationMs * (1 - LEASE_DRIFT_SHARE);
  }

  /** The lease duration that heartbeats request. */
  get askedMs(): number {
    return this.#ended ? 0 : this.#durationMs;
  }

  /**
   * Ends the lease permanently. The target of a transfer may campaign at any later time, and no lease of this
   * ballot stops it.
   */
  end(): void {
    this.#ended = true;
  }

  noteSent(round: number, nowMs: number): void {
    if (this.askedMs === 0) return;
    for (const [old, sentAtMs] of this.#sentAtMs) {
      if (nowMs - sentAtMs <= this.#durationMs) break;
      this.#sentAtMs.delete(old);
    }
    this.#sentAtMs.set(round, nowMs);
  }

  noteGranted(progress: Progress, round: number): void {
    const sentAtMs = this.#sentAtMs.get(round) ?? Number.NEGATIVE_INFINITY;
    if (sentAtMs > progress.leaseSentAtMs) progress.leaseSentAtMs = sentAtMs;
  }

  /** True while a quorum of every configuration in force is bound by the lease (LeaseIsKept). */
  isValid(
    nowMs: number,
    self: ReplicaId,
    progress: Iterable<Progress>,
    configurations: ConfigurationHistory,
    chosen: Slot,
  ): boolean {
    if (this.askedMs === 0) return false;
    // This replica always counts, because it ends its leadership before it makes a promise to another.
    const granted = new Set<ReplicaId>([self]);
    for (const each of progress) {
      if (nowMs - each.leaseSentAtMs < this.#usableMs) granted.add(each.id);
    }
    return configurations.isQuorumFrom(chosen + 1, granted);
  }
}

/** The acceptor's side: what it has granted to the leader of the promised ballot. */
export class LeaseGrant {
  readonly #durationMsMax: number;
  #untilMs = Number.NEGATIVE_INFINITY;

  constructor(durationMsMax: number) {
    this.#durationMsMax = durationMsMax;
  }

  /** Waits for one full lease after a restart, because a lease granted just before it has been forgotten. */
  waitOnce(nowMs: number): void {
    this.#untilMs = nowMs + this.#durationMsMax;
  }

  /** Refuses a lease that is longer than the wait after a restart. */
  grant(durationMs: number, nowMs: number): boolean {
    if (durationMs === 0 || durationMs > this.#durationMsMax) return false;
    this.#untilMs = Math.max(this.#untilMs, nowMs + durationMs);
    return true;
  }

  holds(nowMs: number): boolean {
    return nowMs < this.#untilMs;
  }

  get untilMs(): number {
    return this.#untilMs;
  }

  /** Ends the lease, because this replica has promised a higher ballot. */
  end(): void {
    this.#untilMs = Number.NEGATIVE_INFINITY;
  }
}
