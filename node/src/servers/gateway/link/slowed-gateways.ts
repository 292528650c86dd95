/** The gateways that have recently reported pipelines which the order `connection` slows down. */
import { SLOWED_GATEWAYS_MAX, SLOWED_REPORT_MS } from './limits.ts';

export class SlowedGateways {
  readonly #nowMs: () => number;
  readonly #reportedAtMs = new Map<string, number>();

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** In alphabetical order. */
  get names(): string[] {
    this.#forgetOldReports();
    return [...this.#reportedAtMs.keys()].toSorted();
  }

  /** Gateways beyond the limit do not displace the others, so that the list stays the same. */
  note(name: string): void {
    if (this.#reportedAtMs.size >= SLOWED_GATEWAYS_MAX) this.#forgetOldReports();
    if (this.#reportedAtMs.size < SLOWED_GATEWAYS_MAX || this.#reportedAtMs.has(name))
      this.#reportedAtMs.set(name, this.#nowMs());
  }

  #forgetOldReports(): void {
    const oldestMs = this.#nowMs() - SLOWED_REPORT_MS;
    for (const [name, atMs] of this.#reportedAtMs) if (atMs < oldestMs) this.#reportedAtMs.delete(name);
  }
}
