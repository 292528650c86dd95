/** Schedules the connection attempts to one peer, with exponential backoff. */
import { backoffMs } from '../../lib/retry/backoff.ts';
import type { LinkTiming } from './link-timing.ts';
import type { Cancel, LinkClock } from './transport.ts';

/** Starts an attempt; the function that it returns abandons it. */
export type StartAttempt = (failures: number) => () => void;

type State =
  | { readonly kind: 'idle' }
  | { readonly kind: 'waiting'; readonly cancel: Cancel }
  | { readonly kind: 'trying'; readonly abandon: () => void };

export interface RedialSettings {
  readonly timing: LinkTiming;
  /** Returns a random number in [0, 1). */
  readonly random: () => number;
  readonly transport: { readonly clock: LinkClock };
}

/** Runs one attempt at a time. The caller reports each outcome by `failed` or `succeeded`. */
export class Redial {
  readonly #start: StartAttempt;
  readonly #timing: LinkTiming;
  readonly #random: () => number;
  readonly #clock: LinkClock;
  #state: State = { kind: 'idle' };
  #failures = 0;

  constructor(start: StartAttempt, { timing, random, transport }: RedialSettings) {
    this.#clock = transport.clock;
    this.#start = start;
    this.#timing = timing;
    this.#random = random;
  }

  /** Dials after `delayMs` and a backoff. It has no effect while an attempt is scheduled or in progress. */
  begin(delayMs: number): void {
    if (this.#state.kind !== 'idle') return;
    const waitMs = delayMs + backoffMs(this.#failures, this.#timing.backoff, this.#random);
    const cancel = this.#clock.after(waitMs, () => {
      this.#state = { kind: 'trying', abandon: this.#start(this.#failures) };
    });
    this.#state = { kind: 'waiting', cancel };
  }

  failed(): void {
    this.#state = { kind: 'idle' };
    this.#failures += 1;
  }

  succeeded(): void {
    this.#state = { kind: 'idle' };
  }

  /** Reports that the link closed after `livedMs`. A short-lived link counts as another failure. */
  lost(livedMs: number): void {
    this.#failures = livedMs >= this.#timing.backoff.maxMs ? 0 : this.#failures + 1;
  }

  /** Cancels a planned attempt; one that has begun continues. */
  postpone(): void {
    if (this.#state.kind !== 'waiting') return;
    this.#state.cancel();
    this.#state = { kind: 'idle' };
  }

  /** Like `stop`, and also forgets the failures, because the peer has a new address. */
  reset(): void {
    this.stop();
    this.#failures = 0;
  }

  stop(): void {
    this.postpone();
    if (this.#state.kind === 'trying') this.#state.abandon();
    this.#state = { kind: 'idle' };
  }
}
