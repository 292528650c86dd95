/** Slots that take seconds to apply, as a long script does. Each replica needs a different time for them. */
import type { Slot } from '../../src/paxos/ballot.ts';
import type { Random } from '../random.ts';

const FACTOR_MIN = 0.3;
const FACTOR_MAX = 1.5;

export class SlowSlots {
  readonly #random: Random;
  readonly #slots = new Map<Slot, { readonly durationMs: number; readonly untilMs: number }>();

  constructor(random: Random) {
    this.#random = random;
  }

  /** No replica is busy with the slot after `untilMs`, however late it applies it. */
  add(slot: Slot, durationMs: number, untilMs: number): void {
    this.#slots.set(slot, { durationMs, untilMs });
  }

  /** Draws the time that one replica needs for a slot. It is 0 for an ordinary one. */
  drawMs(slot: Slot, nowMs: number): number {
    const slow = this.#slots.get(slot);
    if (slow === undefined || nowMs >= slow.untilMs) return 0;
    return Math.min(slow.untilMs - nowMs, slow.durationMs * this.#random.between(FACTOR_MIN, FACTOR_MAX));
  }
}
