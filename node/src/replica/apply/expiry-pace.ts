/**
 * Which batches delete ended keys. When a million end at once, those of one batch take ten times as long as its commands may. If each
 * batch in flight had its share of them, writes would wait for all these. So a batch deletes keys only when the last one that did is
 * applied, or when the commands since then may have made half as many.
 */
import type { Slot } from '../../paxos/ballot.ts';
import { EXPIRE_KEYS_MAX } from '../limits.ts';

export class ExpiryPace {
  #lastSlot: Slot = 0;
  /** Of commands that no deletions have made up for yet: see `workExpected`. */
  #work = 0;

  /** For each batch that is proposed while keys are due. True when it shall delete them. */
  admits(slot: Slot, work: number, applied: Slot): boolean {
    this.#work += work;
    if (applied < this.#lastSlot && this.#work < EXPIRE_KEYS_MAX / 2) return false;
    this.#lastSlot = slot;
    this.#work = Math.max(0, this.#work - EXPIRE_KEYS_MAX);
    return true;
  }
}
