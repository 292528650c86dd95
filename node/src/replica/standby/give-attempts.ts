/**
 * Repeats the step `give` until the deliveries that it waits for have their verdicts.
 *
 * All pops wait meanwhile, so an attempt is short. A holder that outlasts it may be slow rather than dead, and
 * its elements must not return. The next attempt therefore begins only when it has answered or expired.
 */
import type { StepOutcome } from '../../../lib/admin-api/replication.ts';
import type { Delivery } from '../../kv/state/deliveries.ts';
import { AWAITS_DELIVERIES } from '../apply/handover-deliveries.ts';
import type { Clock } from '../clock.ts';
import { Failure } from '../replica-api.ts';

/** Each failed attempt makes the next one longer by this much, in case all holders are slow. */
const ATTEMPT_MS = 1_000;
const ATTEMPT_MS_MAX = 4_000;

export type StepDone = (outcome: StepOutcome | Failure) => void;

export interface GiveAttemptsOptions {
  readonly clock: Pick<Clock, 'nowMs'>;
  readonly awaited: () => readonly Delivery[];
  readonly log: (args: readonly string[], done: StepDone) => void;
  /** Answers without a log entry. */
  readonly refuse: (refusal: string, done: StepDone) => void;
}

export class GiveAttempts {
  readonly #options: GiveAttemptsOptions;
  /** The deliveries that have outlasted an attempt. */
  readonly #overdue = new WeakSet<Delivery>();
  #limitMs = ATTEMPT_MS;

  constructor(options: GiveAttemptsOptions) {
    this.#options = options;
  }

  begin(args: readonly string[], done: StepDone): void {
    const { clock, awaited, log, refuse } = this.#options;
    if (awaited().some((delivery) => this.#overdue.has(delivery))) return refuse(AWAITS_DELIVERIES, done);
    let endMs: number | undefined;
    const review: StepDone = (outcome) => {
      if (outcome instanceof Failure) return done(outcome);
      if (outcome.refusal === AWAITS_DELIVERIES) {
        endMs ??= clock.nowMs() + this.#limitMs;
        if (clock.nowMs() < endMs) return log(args, review);
        for (const delivery of awaited()) this.#overdue.add(delivery);
        this.#limitMs = Math.min(this.#limitMs + ATTEMPT_MS, ATTEMPT_MS_MAX);
      } else this.#limitMs = ATTEMPT_MS;
      done(outcome);
    };
    log(args, review);
  }
}
