/**
 * Measures how long one member takes to confirm that slots are on its disk. It follows one slot at a time and
 * is advanced by ticks, so it adds nothing to the cost of a batch.
 */
import type { Slot } from '../../paxos/ballot.ts';
import type { Progress } from '../../paxos/progress.ts';

type Confirmed = Readonly<Pick<Progress, 'durable' | 'confirmations'>>;

/** A confirmation may have been lost, and none is sent for slots that the member has fetched. */
const ASK_AGAIN_MS = 200;

export class ConfirmationTimer {
  #awaited: Confirmed | undefined;
  #waitedMs = 0;
  #unaskedMs = 0;
  #lastMs = 0;
  #previousMs = 0;

  /** How long the member has owed the current confirmation. */
  get waitedMs(): number {
    return this.#waitedMs;
  }

  /** A single slow confirmation stops counting as soon as it arrives. */
  get latencyMs(): number {
    return Math.max(this.#waitedMs, Math.min(this.#lastMs, this.#previousMs));
  }

  /** The worst recent latency, with which other members are compared. */
  get worstMs(): number {
    return Math.max(this.#waitedMs, this.#lastMs, this.#previousMs);
  }

  /** Waits for a new confirmation that covers `slot`, unless an earlier one is still missing. */
  expect(slot: Slot, { confirmations }: Confirmed): void {
    this.#awaited ??= { durable: slot, confirmations: confirmations + 1 };
  }

  /** Returns true if the member should be asked for the confirmation. */
  advance(passedMs: number, { durable, confirmations }: Confirmed): boolean {
    const awaited = this.#awaited;
    if (awaited === undefined) return false;
    this.#waitedMs += passedMs;
    this.#unaskedMs += passedMs;
    if (durable >= awaited.durable && confirmations >= awaited.confirmations) {
      this.#awaited = undefined;
      this.#record(this.#waitedMs);
    }
    if (this.#unaskedMs < ASK_AGAIN_MS) return false;
    this.#unaskedMs = 0;
    return true;
  }

  /** Records that a new slot was confirmed before the next tick. */
  noteImmediate(): void {
    if (this.#awaited === undefined) this.#record(0);
  }

  #record(durationMs: number): void {
    this.#previousMs = this.#lastMs;
    this.#lastMs = durationMs;
    this.#waitedMs = 0;
    this.#unaskedMs = 0;
  }
}
