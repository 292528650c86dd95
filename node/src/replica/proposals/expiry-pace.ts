/**
 * Decides which batches delete expired keys. When a million keys expire at once, the deletions of one batch
 * take ten times as long as its commands are allowed to take. If every batch in flight deleted keys, writes
 * would wait for all of them. So a batch deletes keys only if the previous such batch has been applied, or if
 * the commands since then may have created half as many keys as a batch deletes.
 */
import { EXPIRE_KEYS_MAX } from '../../kv/limits.ts';
import type { Slot } from '../../paxos/ballot.ts';

export class ExpiryPace {
  #lastSlot: Slot = 0;
  /** The estimated work of the commands that deletions have not yet offset. See `workExpected`. */
  #work = 0;

  /** Called for each batch that is proposed while keys are due. Returns true if it should delete them. */
  admits(slot: Slot, work: number, applied: Slot): boolean {
    this.#work += work;
    if (applied < this.#lastSlot && this.#work < EXPIRE_KEYS_MAX / 2) return false;
    this.#lastSlot = slot;
    this.#work = Math.max(0, this.#work - EXPIRE_KEYS_MAX);
    return true;
  }
}
