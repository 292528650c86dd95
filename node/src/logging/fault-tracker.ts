/**
 * Decides when a fault that lasts is logged: first after a short delay, so that a restart of a peer is not logged, then at growing
 * intervals, and once when it is over.
 */
const DELAY_MS = 1_500;
/** The interval between two messages is the age of the fault, within these limits. */
const INTERVAL_MS_MIN = 60_000;
const INTERVAL_MS_MAX = 3_600_000;
/** A new reason is logged at once, but only so many of them for each fault. */
const REASONS_MAX = 8;
const FAULTS_MAX = 1_024;

export interface FaultClock {
  /** Monotonic. */
  nowMs(): number;
  /** Since 1970. */
  clockMs(): number;
}

interface Fault {
  readonly sinceMs: number;
  readonly since: string;
  readonly reasons: Set<string>;
  reportedAtMs: number;
}

export class LastingFaults {
  readonly #clock: FaultClock;
  readonly #faults = new Map<string, Fault>();

  constructor(clock: FaultClock) {
    this.#clock = clock;
  }

  /** The fault exists. Calls `report` with the time of its beginning when a message is due. */
  note(key: string, reason: string, report: (since: string) => void): void {
    const nowMs = this.#clock.nowMs();
    const fault = this.#faults.get(key) ?? this.#begin(key, nowMs);
    if (fault === undefined || nowMs - fault.sinceMs < DELAY_MS) return;
    const isNewReason = !fault.reasons.has(reason) && fault.reasons.size < REASONS_MAX;
    const lastedMs = fault.reportedAtMs - fault.sinceMs;
    const intervalMs = Math.min(Math.max(lastedMs, INTERVAL_MS_MIN), INTERVAL_MS_MAX);
    if (!isNewReason && nowMs - fault.reportedAtMs < intervalMs) return;
    fault.reasons.add(reason);
    fault.reportedAtMs = nowMs;
    report(fault.since);
  }

  /** The fault is over. Calls `report` with its duration if it was reported before. */
  over(key: string, report: (seconds: number) => void): void {
    const fault = this.#faults.get(key);
    if (fault === undefined) return;
    this.#faults.delete(key);
    if (fault.reasons.size > 0) report(Math.round((this.#clock.nowMs() - fault.sinceMs) / 1_000));
  }

  #begin(key: string, nowMs: number): Fault | undefined {
    if (this.#faults.size >= FAULTS_MAX) return undefined;
    const since = new Date(this.#clock.clockMs()).toISOString().replace(/\.\d+/, '');
    const fault = { sinceMs: nowMs, since, reasons: new Set<string>(), reportedAtMs: nowMs };
    this.#faults.set(key, fault);
    return fault;
  }
}
