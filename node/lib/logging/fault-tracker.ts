/**
 * Decides when a persistent fault, such as an unreachable peer, is logged: first after a grace period, then
 * at growing intervals, and once more on recovery. Unlike `LogThrottle`, it follows a state that begins and
 * ends.
 */

/** A shorter fault, such as the restart of a peer, is not logged at all. */
const GRACE_MS = 1_500;
/** The interval between two messages equals the age of the fault, within these limits. */
const INTERVAL_MS_MIN = 60_000;
const INTERVAL_MS_MAX = 3_600_000;
/** A new reason is logged immediately, up to this number of reasons for each fault. */
const REASONS_MAX = 8;
/** Keys may come from other programs. Faults beyond this number are not tracked. */
const FAULTS_MAX = 1_024;

export interface FaultClock {
  /** Returns the time of a monotonic clock. */
  nowMs(): number;
  /** Returns the Unix time. */
  clockMs(): number;
}

interface Fault {
  readonly sinceMs: number;
  readonly since: string;
  readonly reasons: Set<string>;
  reportedAtMs: number;
}

export class FaultTracker {
  readonly #clock: FaultClock;
  readonly #faults = new Map<string, Fault>();

  constructor(clock: FaultClock) {
    this.#clock = clock;
  }

  /** Records a failure. If a message is due, calls `report` with the time at which the fault began. */
  failed(key: string, reason: string, report: (since: string) => void): void {
    const nowMs = this.#clock.nowMs();
    const fault = this.#faults.get(key) ?? this.#begin(key, nowMs);
    if (fault === undefined || nowMs - fault.sinceMs < GRACE_MS) return;
    const isNewReason = !fault.reasons.has(reason) && fault.reasons.size < REASONS_MAX;
    const lastedMs = fault.reportedAtMs - fault.sinceMs;
    const intervalMs = Math.min(Math.max(lastedMs, INTERVAL_MS_MIN), INTERVAL_MS_MAX);
    if (!isNewReason && nowMs - fault.reportedAtMs < intervalMs) return;
    fault.reasons.add(reason);
    fault.reportedAtMs = nowMs;
    report(fault.since);
  }

  /** Ends the fault. If it was logged, calls `report` with its duration. */
  recovered(key: string, report: (seconds: number) => void): void {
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
