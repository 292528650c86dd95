/** Records when each recent slot was accepted, durable and chosen on this replica, in constant memory. */
import type { Slot } from '../../paxos/ballot.ts';

export const STAGES = ['accepted', 'durable', 'chosen'] as const;

export type Stage = (typeof STAGES)[number];

/** This is many times the number of slots that are in flight or wait to be applied. */
const SLOTS_MAX = 4_096;

/** The times of one stage, in a ring buffer that stores each time with its slot. */
class StageTimes {
  #mark: Slot = 0;
  readonly #slots = new Float64Array(SLOTS_MAX);
  readonly #timesMs = new Float64Array(SLOTS_MAX);

  note(mark: Slot, nowMs: number): void {
    // A new ballot can move the mark back. A slot that is passed again gets the later time.
    for (let slot = Math.max(this.#mark, mark - SLOTS_MAX) + 1; slot <= mark; slot += 1) {
      const index = slot % SLOTS_MAX;
      this.#slots[index] = slot;
      this.#timesMs[index] = nowMs;
    }
    this.#mark = mark;
  }

  at(slot: Slot): number | undefined {
    const index = slot % SLOTS_MAX;
    return slot <= this.#mark && this.#slots[index] === slot ? this.#timesMs[index] : undefined;
  }
}

export class SlotTimes {
  readonly #stages: Readonly<Record<Stage, StageTimes>> = {
    accepted: new StageTimes(),
    durable: new StageTimes(),
    chosen: new StageTimes(),
  };

  /** Records that each stage has reached all slots up to its mark. */
  note(marks: Readonly<Record<Stage, Slot>>, nowMs: number): void {
    for (const stage of STAGES) this.#stages[stage].note(marks[stage], nowMs);
  }

  /** Returns undefined if the slot has not reached the stage, or is no longer in the buffer. */
  at(stage: Stage, slot: Slot): number | undefined {
    return this.#stages[stage].at(slot);
  }
}
