import type { ReplicaId } from './ballot.ts';

/**
 * A clock for timeouts that wait for another replica. It stops while this replica is busy or paused, and
 * while a peer reports that it is busy, because no answer can be expected then. Leases must never use it.
 */
export class PausableClock {
  readonly #gapMsMax: number;
  readonly #pulsesAtMs = new Map<ReplicaId, number>();
  #nowMs = 0;
  #realMs = 0;
  #pulseAtMs = Number.NEGATIVE_INFINITY;

  /** `gapMsMax` is the longest time between two events of a running replica, and between two pulses. */
  constructor(gapMsMax: number) {
    this.#gapMsMax = gapMsMax;
  }

  get nowMs(): number {
    return this.#nowMs;
  }

  /** `realMs` is the monotonic time, and must not decrease. */
  advanceTo(realMs: number): void {
    const fromMs = Math.max(this.#realMs, this.#pulseAtMs + this.#gapMsMax);
    this.#nowMs += Math.max(0, Math.min(realMs - fromMs, this.#gapMsMax));
    this.#realMs = realMs;
  }

  /** The peers whose last pulse is more recent than `durationMs` of real time. */
  pulsedWithin(durationMs: number): ReplicaId[] {
    return [...this.#pulsesAtMs].filter(([, atMs]) => this.#realMs - atMs < durationMs).map(([peer]) => peer);
  }

  notePulse(peer: ReplicaId): void {
    this.#pulsesAtMs.set(peer, this.#realMs);
    this.#pulseAtMs = this.#realMs;
  }
}
