/** What the store knows about its shard. It is derived from the replication state, and never changes. */
import { containsSlot, type Ownership } from '../../../lib/sharding/ownership.ts';
import { keySlot } from '../../../lib/redis/key-slot.ts';

/** Matches a key up to the brace that closes its hash tag. */
const THROUGH_HASH_TAG = /^[^{]*\{[^}]+(?=\})/;

export class OwnedSlots {
  readonly ownership: Ownership;
  /** True from `give` until `drop` or `reclaim`. */
  readonly isSplitPending: boolean;

  constructor(ownership: Ownership, isSplitPending: boolean) {
    this.ownership = ownership;
    this.isSplitPending = isSplitPending;
  }

  ownsKey(key: string): boolean {
    return containsSlot(this.ownership.slots, keySlot(key));
  }

  /** Whether a stored key belongs to another shard for good, and only waits for the sweep. */
  isForeign(database: number, key: string): boolean {
    return this.ownership.isSweeping && database === 0 && !this.ownsKey(key);
  }

  /**
   * Keys that are equal through their hash tag are neighbours in key order, and a queue has millions of them.
   * For a foreign one, this returns the first name after them all. The character `~` follows `}`.
   */
  endOfForeignRun(database: number, key: string): string | undefined {
    const prefix = this.isForeign(database, key) ? THROUGH_HASH_TAG.exec(key)?.[0] : undefined;
    return prefix === undefined ? undefined : `${prefix}~`;
  }

  /** Like `isForeign`, but it includes the keys that have been given and may still return. */
  mayBeForeign(database: number, key: string): boolean {
    return (this.isSplitPending || this.ownership.isSweeping) && database === 0 && !this.ownsKey(key);
  }
}
