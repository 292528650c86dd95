/**
 * Estimates the round-trip time of one link without the time that probes spend in queues. It is the shortest
 * of the recent probes, but each probe counts only by the chance that it did not wait. A link to a replica
 * that is always busy therefore keeps its earlier estimate, or has none.
 */
import { EARLY_PROBES_MAX } from './limits.ts';

export class Distance {
  sinceProbeMs = Number.POSITIVE_INFINITY;
  #probes = 0;
  #sentAtMs: number | undefined;
  /** The shortest times of the last complete window of probes, and of the one that is being filled. */
  #previousMs: number | undefined;
  #currentMs = Number.POSITIVE_INFINITY;
  #idleProbes = 0;

  /** Undefined until a window is complete. */
  get roundTripMs(): number | undefined {
    return this.#previousMs === undefined ? undefined : Math.min(this.#previousMs, this.#currentMs);
  }

  get awaitsEcho(): boolean {
    return this.#sentAtMs !== undefined;
  }

  get isNew(): boolean {
    return this.#previousMs === undefined && this.#probes < EARLY_PROBES_MAX;
  }

  probed(nowMs: number): void {
    this.#sentAtMs = nowMs;
    this.#probes += 1;
    this.sinceProbeMs = 0;
  }

  /** `idleChance` is the chance that neither process kept the probe waiting. */
  echoed(nowMs: number, idleChance: number, idleProbesPerWindow: number): void {
    if (this.#sentAtMs === undefined) return;
    this.#currentMs = Math.min(this.#currentMs, nowMs - this.#sentAtMs);
    this.#sentAtMs = undefined;
    this.#idleProbes += idleChance;
    if (this.#idleProbes < idleProbesPerWindow) return;
    this.#previousMs = this.#currentMs;
    this.#currentMs = Number.POSITIVE_INFINITY;
    this.#idleProbes = 0;
  }
}
