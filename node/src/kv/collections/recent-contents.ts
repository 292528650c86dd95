/**
 * Keeps the contents of recently used collections, by the ids of their records. Queues and scripts use the
 * same few collections again and again. No reply and no charge depends on this cache.
 */
import type { Contents } from './collection-value.ts';

/** A power of two. */
const SLOTS = 32;
/** Longer values share one additional slot, so that a database keeps less than 64 KiB here. */
const SHORT_BYTES_MAX = 1100;
const LONG_SLOT = SLOTS;
const NONE = -1;

export class RecentContents {
  readonly #ids = Array.from({ length: SLOTS + 1 }, (): number => NONE);
  readonly #contents = Array.from({ length: SLOTS + 1 }, (): Contents => '');

  get(id: number): Contents | undefined {
    const slot = this.#slotOf(id);
    return this.#ids[slot] === id ? this.#contents[slot] : undefined;
  }

  set(id: number, contents: Contents): void {
    this.delete(id);
    const isLong = typeof contents === 'string' && contents.length > SHORT_BYTES_MAX;
    const slot = isLong ? LONG_SLOT : id & (SLOTS - 1);
    this.#ids[slot] = id;
    this.#contents[slot] = contents;
  }

  delete(id: number): void {
    const slot = this.#slotOf(id);
    if (this.#ids[slot] === id) this.#ids[slot] = NONE;
  }

  #slotOf(id: number): number {
    return this.#ids[LONG_SLOT] === id ? LONG_SLOT : id & (SLOTS - 1);
  }
}
