/**
 * Keeps the contents of recently used collections, by the ids of their records. Queues and scripts use the
 * same few collections again and again. No reply and no charge depends on this cache.
 */
import type { Contents } from '../pages/collection-value.ts';

/** A power of two. */
const SLOTS = 64;
/** Longer values share one additional slot. The limits of packed collections keep them below 20 KiB. */
const SHORT_BYTES_MAX = 1100;
const LONG_SLOT = SLOTS;
const NOBODY = 0;

interface Slot {
  /** A number, because a reference would keep the records of a flushed database in memory. */
  owner: number;
  id: number;
  contents: Contents;
}

/** All databases of the process share the slots, which hold about 100 KiB at most. */
const slots = Array.from({ length: SLOTS + 1 }, (): Slot => ({ owner: NOBODY, id: 0, contents: '' }));
let lastOwner = NOBODY;

/** The part of the cache that belongs to one heap of records. */
export class RecentContents {
  readonly #owner = (lastOwner += 1);

  get(id: number): Contents | undefined {
    return this.#find(id)?.contents;
  }

  set(id: number, contents: Contents): void {
    this.delete(id);
    const isLong = typeof contents === 'string' && contents.length > SHORT_BYTES_MAX;
    const slot = isLong ? (slots[LONG_SLOT] as Slot) : this.#shortSlot(id);
    slot.owner = this.#owner;
    slot.id = id;
    slot.contents = contents;
  }

  delete(id: number): void {
    const slot = this.#find(id);
    if (slot !== undefined) slot.owner = NOBODY;
  }

  #find(id: number): Slot | undefined {
    const short = this.#shortSlot(id);
    if (short.id === id && short.owner === this.#owner) return short;
    const long = slots[LONG_SLOT] as Slot;
    return long.id === id && long.owner === this.#owner ? long : undefined;
  }

  #shortSlot(id: number): Slot {
    return slots[(id + this.#owner) & (SLOTS - 1)] as Slot;
  }
}
