/**
 * The in-memory part of the log. It holds every accepted entry above the applied mark. Within a budget, it
 * also holds applied entries that a follower still lacks, so that a follower that lags slightly is served
 * without the disk. Entries are dropped as early as possible: if they outlived the young generation of V8's
 * heap, every few megabytes of log would cost a full collection.
 */
import assert from 'node:assert/strict';
import type { Slot } from './ballot.ts';
import { type Entry, valueBytes } from './entry.ts';

/** A follower that falls further behind than this many bytes of values catches up from the log on disk. */
const RETAINED_BYTES_MAX = 16 * 1024 * 1024;
/** The same limit as a count. It matters for tiny batches, where the overhead of an entry dominates. */
const RETAINED_ENTRIES_MAX = 16_384;

export type ReadonlyWindow = Pick<Window, 'first' | 'last' | 'bytes' | 'get' | 'from'>;

export class Window {
  /**
   * Each rehash of a map in V8's old generation leaves the previous table behind, which keeps its values
   * alive until the next full collection. So each entry is held by a cell, which is emptied when the entry is
   * dropped.
   */
  readonly #entries = new Map<Slot, { entry: Entry | undefined }>();
  readonly #retainedBytes: number;
  #bytes = 0;
  #first: Slot;
  #last: Slot;

  /** Creates an empty window above `chosen` that retains up to `retainedBytes` of applied entries. */
  constructor(chosen: Slot, retainedBytes = RETAINED_BYTES_MAX) {
    this.#retainedBytes = retainedBytes;
    this.#first = chosen + 1;
    this.#last = chosen;
  }

  /** The first slot of the window. Every accepted entry from this slot on is held. */
  get first(): Slot {
    return this.#first;
  }

  /** The highest slot ever stored. There may be holes below it. */
  get last(): Slot {
    return this.#last;
  }

  get bytes(): number {
    return this.#bytes;
  }

  get(slot: Slot): Entry | undefined {
    return this.#entries.get(slot)?.entry;
  }

  /** Stores an entry, replacing any earlier entry of its slot. */
  put(entry: Entry): void {
    assert(entry.slot >= this.#first, 'WindowOrder: no entry is put below the window');
    const before = this.get(entry.slot);
    if (before !== undefined) this.#bytes -= valueBytes(before.value);
    this.#entries.set(entry.slot, { entry });
    this.#bytes += valueBytes(entry.value);
    if (entry.slot > this.#last) this.#last = entry.slot;
  }

  /** Entries from `slot` on, in slot order, without the holes. */
  *from(slot: Slot): Generator<Entry> {
    for (let at = Math.max(slot, this.#first); at <= this.#last; at += 1) {
      const entry = this.get(at);
      if (entry !== undefined) yield entry;
    }
  }

  /** Moves the start of the window past `slot`, because a snapshot covers everything up to it. */
  skipTo(slot: Slot): void {
    while (this.#first <= slot && this.#entries.size > 0) this.#dropFirst();
    this.#first = Math.max(this.#first, slot + 1);
    this.#last = Math.max(this.#last, slot);
  }

  /**
   * Drops the entries up to `unneeded`, and the oldest ones over the budget, but never one above `applied`.
   */
  trim(applied: Slot, unneeded: Slot = 0): void {
    while (
      this.#first <= applied &&
      (this.#first <= unneeded ||
        this.#bytes > this.#retainedBytes ||
        this.#entries.size > RETAINED_ENTRIES_MAX)
    ) {
      this.#dropFirst();
    }
  }

  #dropFirst(): void {
    const cell = this.#entries.get(this.#first);
    if (cell?.entry !== undefined) {
      this.#bytes -= valueBytes(cell.entry.value);
      cell.entry = undefined;
      this.#entries.delete(this.#first);
    }
    this.#first += 1;
  }
}
