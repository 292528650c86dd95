/**
 * Decides what happens to clients while their replica cannot serve them. They wait while it catches up after
 * its start, and they are disconnected when it has had no quorum for too long.
 */
import type { StallDetector } from '../flow/stall-detector.ts';
import type { Paxos } from '../paxos/paxos.ts';
import type { Readiness } from './health/readiness.ts';
import { CUT_OFF_REPEAT_MS, QUORUM_LOSS_TIMEOUT_MS, START_GRACE_MS } from './limits.ts';
import type { AvailabilityApi } from './replica-api.ts';
import type { PendingWrites } from './writes/pending-writes.ts';

export interface AvailabilityOptions {
  readonly core: Pick<Paxos, 'role' | 'leader'>;
  readonly readiness: Pick<Readiness, 'wasCaughtUp'>;
  readonly stalls: Pick<StallDetector, 'lateBeforeMs'>;
  readonly pendingWrites: Pick<PendingWrites, 'hasExpired'>;
  /** See `ReplicaOptions`. */
  readonly quorumLossTimeoutMs: number | undefined;
}

export class Availability implements AvailabilityApi {
  isStarting = true;
  /** True while the replica has had no quorum for at least the timeout. */
  isCutOff = false;
  readonly #options: AvailabilityOptions;
  readonly #startListeners: (() => void)[] = [];
  readonly #cutOffListeners: ((beforeMs: number) => void)[] = [];
  #firstTickMs: number | undefined;
  #quorumLostAtMs: number | undefined;
  #reportedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: AvailabilityOptions) {
    this.#options = options;
  }

  onStarted(listener: () => void): void {
    this.#startListeners.push(listener);
  }

  onCutOff(listener: (beforeMs: number) => void): void {
    this.#cutOffListeners.push(listener);
  }

  /** Called after the turn of every tick. */
  review(nowMs: number): void {
    if (this.isStarting) this.#reviewStart(nowMs);
    const { core, pendingWrites, quorumLossTimeoutMs = QUORUM_LOSS_TIMEOUT_MS } = this.#options;
    // A leader may still be known although no write reaches a quorum, for example if most disks hang.
    const hasQuorum = core.leader !== undefined && !(pendingWrites.hasExpired && this.#isStalled);
    this.#quorumLostAtMs = hasQuorum ? undefined : (this.#quorumLostAtMs ?? nowMs);
    const beforeMs = nowMs - quorumLossTimeoutMs;
    this.isCutOff = quorumLossTimeoutMs > 0 && (this.#quorumLostAtMs ?? nowMs) <= beforeMs;
    if (!this.isCutOff || nowMs - this.#reportedAtMs < CUT_OFF_REPEAT_MS) return;
    this.#reportedAtMs = nowMs;
    for (const listener of this.#cutOffListeners) listener(beforeMs);
  }

  get #isStalled(): boolean {
    return Number.isFinite(this.#options.stalls.lateBeforeMs);
  }

  #reviewStart(nowMs: number): void {
    const { core, readiness } = this.#options;
    this.#firstTickMs ??= nowMs;
    const isStuck = this.#isStalled && nowMs - this.#firstTickMs >= START_GRACE_MS;
    if (!readiness.wasCaughtUp && core.role !== 'unjoined' && !isStuck) return;
    this.isStarting = false;
    for (const listener of this.#startListeners) listener();
  }
}
