/**
 * Transfers leadership away from a leader whose disk is full, hung or slow. It does so only if the other
 * voters include a quorum whose disks are much better, so the next leader has no reason to transfer
 * leadership back.
 */
import type { Observer } from '../../events/replica-events.ts';
import type { ReplicaId } from '../../paxos/ballot.ts';
import type { Paxos } from '../../paxos/paxos.ts';
import type { ReplicaAdmin } from '../admin-api.ts';
import type { DiskMonitor } from '../health/disk-monitor.ts';
import { DISK_SLOW_MS, DISK_SLOWER_FACTOR } from '../limits.ts';
import type { MemberHealth } from './member-health.ts';

type Fault = 'full' | 'hung' | 'slow';

/**
 * How long the disk must have been worse than a quorum of the others. Disks of equal size fill up at almost
 * the same time, and a slow disk often recovers by itself.
 */
const LASTING_MS: Readonly<Record<Fault, number>> = { full: 300, hung: 300, slow: 5_000 };
/**
 * A write that takes this long counts as hung, shortly before the core would step down. The limit is lower
 * while the backlog stops proposals, because clients are then waiting.
 */
const HUNG_MS = 2_000;
const BACKLOGGED_HUNG_MS = 700;
/**
 * The pause between two attempts of one replica doubles within these limits, because clients wait during each
 * attempt. It is long for a slow disk, since the load of leading may make the next leader's disk slow as
 * well.
 */
const PAUSE_MS: Readonly<Record<Fault, { readonly min: number; readonly max: number }>> = {
  full: { min: 2_000, max: 10_000 },
  hung: { min: 2_000, max: 60_000 },
  slow: { min: 60_000, max: 3_600_000 },
};

interface Pause {
  readonly durationMs: number;
  readonly untilMs: number;
}

export interface SickDiskTransferOptions {
  readonly self: ReplicaId;
  readonly disk: Pick<DiskMonitor, 'isFullInMinority' | 'isBacklogged'>;
  readonly memberHealth: MemberHealth;
  readonly admin: Pick<ReplicaAdmin, 'transfer'>;
  readonly observe: Observer;
}

export class SickDiskTransfer {
  readonly #core: Paxos;
  readonly #options: SickDiskTransferOptions;
  #faultlessAtMs = 0;
  readonly #pauses = new Map<Fault, Pause>();
  #isTransferring = false;

  constructor(core: Paxos, options: SickDiskTransferOptions) {
    this.#core = core;
    this.#options = options;
  }

  /** True while this leader's disk is full and a transfer is imminent, so that no write has to be refused. */
  get expectsSuccessor(): boolean {
    return this.#fault() === 'full' && (this.#isTransferring || !this.#isPaused('full'));
  }

  tick(): void {
    const { pausableMs, leadership } = this.#core;
    const fault = this.#fault();
    if (fault === undefined) this.#faultlessAtMs = pausableMs;
    if (fault === undefined || pausableMs - this.#faultlessAtMs < LASTING_MS[fault]) return;
    if (this.#isTransferring || this.#isPaused(fault) || leadership?.mayTransfer !== true) return;
    this.#pause(fault, pausableMs);
    this.#isTransferring = true;
    this.#report(`transferring leadership, because the disk of this replica is ${fault}`);
    this.#options.admin.transfer(undefined, (answer) => {
      this.#isTransferring = false;
      if (answer.kind !== 'done') this.#report(`leadership was not transferred: ${answer.reason}`);
    });
  }

  #pause(fault: Fault, nowMs: number): void {
    const { min, max } = PAUSE_MS[fault];
    const last = this.#pauses.get(fault);
    const isRepeated = last !== undefined && nowMs < last.untilMs + max;
    const durationMs = isRepeated ? Math.min(2 * last.durationMs, max) : min;
    this.#pauses.set(fault, { durationMs, untilMs: nowMs + durationMs });
  }

  #isPaused(fault: Fault): boolean {
    return this.#core.pausableMs < (this.#pauses.get(fault)?.untilMs ?? 0);
  }

  /** Returns undefined unless a transfer would help. */
  #fault(): Fault | undefined {
    const { self, disk, memberHealth } = this.#options;
    if (this.#core.leadership === undefined) return undefined;
    const isFull = disk.isFullInMinority(self);
    const ownMs = memberHealth.latencyMs(self);
    if (!isFull && ownMs < DISK_SLOW_MS) return undefined;
    const peersMs = memberHealth.quorumLatencyMs(memberHealth.caughtUp.difference(new Set([self])));
    if (isFull) return peersMs < Infinity ? 'full' : undefined;
    if (ownMs < DISK_SLOWER_FACTOR * peersMs) return undefined;
    return memberHealth.waitedMs(self) >= (disk.isBacklogged ? BACKLOGGED_HUNG_MS : HUNG_MS)
      ? 'hung'
      : 'slow';
  }

  #report(text: string): void {
    this.#options.observe({ kind: 'notice', name: 'disk-handover', text });
  }
}
