/**
 * Decides what happens to clients while their replica cannot serve them. They wait while it catches up after
 * its start, and they are disconnected when it has had no quorum for too long.
 */
import type { StallDetector } from '../flow/stall-detector.ts';
import type { Links } from '../link/links.ts';
import type { ReplicaId } from '../paxos/ballot.ts';
import type { Paxos } from '../paxos/paxos.ts';
import type { DiskMonitor } from './health/disk-monitor.ts';
import type { DiskWatchdog } from './health/disk-watchdog.ts';
import type { Drain } from './health/drain.ts';
import type { ReadonlyLifecycle } from './health/lifecycle.ts';
import type { Readiness } from './health/readiness.ts';
import { CUT_OFF_REPEAT_MS, QUORUM_LOSS_TIMEOUT_MS, START_GRACE_MS } from './limits.ts';
import type { AvailabilityApi, RoutingApi } from './replica-api.ts';
import type { PendingWrites } from './bundles/pending-writes.ts';

export interface AvailabilityOptions {
  readonly core: Pick<Paxos, 'role' | 'leader' | 'busyPeers' | 'configurations'>;
  readonly drain: Pick<Drain, 'reasons'>;
  readonly lifecycle: Pick<ReadonlyLifecycle, 'isClosed'>;
  readonly readiness: Pick<Readiness, 'wasCaughtUp' | 'versionRefusal'>;
  readonly stalls: Pick<StallDetector, 'lateBeforeMs'>;
  readonly pendingWrites: Pick<PendingWrites, 'hasExpired'>;
  readonly disk: Pick<DiskMonitor, 'full'>;
  readonly watchdog: Pick<DiskWatchdog, 'isSlow'>;
  readonly links: Pick<Links, 'shortestRoundTripMs'>;
  /** See `ReplicaOptions` for these two. */
  readonly lease: boolean;
  readonly quorumLossTimeoutMs: number | undefined;
}

export class Availability implements AvailabilityApi, RoutingApi {
  isStarting = true;
  /** True while the replica has had no quorum for at least the timeout. */
  isCutOff = false;
  readonly #options: AvailabilityOptions;
  readonly #startListeners: (() => void)[] = [];
  readonly #cutOffListeners: ((beforeMs: number) => void)[] = [];
  readonly #changeListeners: (() => void)[] = [];
  #lastLeader: ReplicaId | undefined;
  #servedGateways = false;
  #firstTickMs: number | undefined;
  #quorumLostAtMs: number | undefined;
  #reportedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: AvailabilityOptions) {
    this.#options = options;
  }

  get clusterVersion(): number {
    return this.#options.core.configurations.version;
  }

  get servesGateways(): boolean {
    const { readiness, drain, lifecycle } = this.#options;
    const isStopping = lifecycle.isClosed || drain.reasons.length > 0;
    return readiness.wasCaughtUp && !isStopping;
  }

  get hasQuorum(): boolean {
    const { core, pendingWrites } = this.#options;
    // A leader may still be known although no write reaches a quorum, for example if most disks hang.
    return core.leader !== undefined && !(pendingWrites.hasExpired && this.#isStalled());
  }

  get busyPeers(): readonly ReplicaId[] {
    return this.#options.core.busyPeers;
  }

  get hasSickDisk(): boolean {
    return this.#options.watchdog.isSlow || this.#options.disk.full;
  }

  get usesLease(): boolean {
    return this.#options.lease;
  }

  shortestRoundTripMs(peer: ReplicaId): number | undefined {
    return this.#options.links.shortestRoundTripMs?.(peer);
  }

  onChange(listener: () => void): void {
    this.#changeListeners.push(listener);
  }

  noteRoleChange(): void {
    for (const listener of this.#changeListeners) listener();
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
    this.#reviewRouting();
    const { quorumLossTimeoutMs = QUORUM_LOSS_TIMEOUT_MS } = this.#options;
    this.#quorumLostAtMs = this.hasQuorum ? undefined : (this.#quorumLostAtMs ?? nowMs);
    const beforeMs = nowMs - quorumLossTimeoutMs;
    this.isCutOff = quorumLossTimeoutMs > 0 && (this.#quorumLostAtMs ?? nowMs) <= beforeMs;
    if (!this.isCutOff || nowMs - this.#reportedAtMs < CUT_OFF_REPEAT_MS) return;
    this.#reportedAtMs = nowMs;
    for (const listener of this.#cutOffListeners) listener(beforeMs);
  }

  #isStalled(): boolean {
    return Number.isFinite(this.#options.stalls.lateBeforeMs);
  }

  #reviewRouting(): void {
    const { leader } = this.#options.core;
    if (leader === this.#lastLeader && this.servesGateways === this.#servedGateways) return;
    this.#lastLeader = leader;
    this.#servedGateways = this.servesGateways;
    for (const listener of this.#changeListeners) listener();
  }

  #reviewStart(nowMs: number): void {
    const { core, readiness } = this.#options;
    this.#firstTickMs ??= nowMs;
    const isStuck = this.#isStalled() && nowMs - this.#firstTickMs >= START_GRACE_MS;
    const isDecided = readiness.wasCaughtUp || readiness.versionRefusal !== undefined;
    if (!isDecided && core.role !== 'unjoined' && !isStuck) return;
    this.isStarting = false;
    for (const listener of this.#startListeners) listener();
  }
}
