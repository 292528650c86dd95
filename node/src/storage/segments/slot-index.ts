/**
 * Maps a slot to the location of its entry in the log. The log is divided into stretches of about 64 KiB. For
 * each stretch only its location and its lowest and highest slot are kept, so memory grows with the size of
 * the log rather than the number of slots. A slot is found by scanning the newest stretch that may hold it
 * and then older ones, because the last entry written for a slot is the valid one.
 *
 * Slots almost always increase along the log, so the first stretch examined is usually the right one. Two
 * ordered lists bound the search. One holds the highest slot of each stretch *and all before it*, which rules
 * out older stretches. The other is a stack of the stretches whose lowest slot is below that of every later
 * stretch, which rules out newer ones.
 *
 * A stretch is identified by its position among all stretches ever added, so that a reader's position stays
 * valid when the oldest are forgotten.
 */
import type { Slot } from '../../paxos/ballot.ts';
import type { BufferedWrites } from '../write-buffer.ts';

/**
 * A stretch ends as soon as an entry brings it to this size. Reading 64 KiB costs about as much as reading 4
 * KiB.
 */
const STRETCH_BYTES = 64 * 1024;

export interface Stretch {
  readonly segment: number;
  readonly offset: number;
  /** The offset after the last entry's record. */
  end: number;
  lowest: Slot;
  highest: Slot;
  /** The highest slot of this stretch and of all before it. */
  highestSoFar: Slot;
}

export class SlotIndex {
  readonly #stretches: Stretch[] = [];
  /** The position of the first stretch. */
  #start = 0;
  /** The ascending positions of the stretches whose lowest slot is below that of every later stretch. */
  readonly #floors: number[] = [];
  /** Entries for slots up to here are ignored. */
  #skipped: Slot = 0;

  /** Adds the entry for `slot`, whose record of `bytes` bytes follows all records added earlier. */
  add(slot: Slot, segment: number, offset: number, bytes: number): void {
    const last = this.#stretches.at(-1);
    if (last === undefined || last.segment !== segment || offset - last.offset >= STRETCH_BYTES) {
      this.#begin(slot, segment, offset, bytes, last?.highestSoFar ?? 0);
      return;
    }
    last.end = offset + bytes;
    if (slot > last.highest) {
      last.highest = slot;
      if (slot > last.highestSoFar) last.highestSoFar = slot;
    } else if (slot < last.lowest) {
      last.lowest = slot;
      this.#setFloor(slot);
    }
  }

  /**
   * Returns the position of the newest stretch that may hold `slot`, or −1 if there is none. With `before`,
   * only stretches older than that position are considered.
   */
  newest(slot: Slot, before?: number): number {
    if (slot <= this.#skipped) return -1;
    let position = before === undefined ? this.#lastWithFloorBelow(slot) : before - 1;
    while (position >= 0) {
      const stretch = this.stretch(position);
      if (stretch === undefined || stretch.highestSoFar < slot) return -1;
      if (stretch.lowest <= slot && slot <= stretch.highest) return position;
      position -= 1;
    }
    return -1;
  }

  /** The lowest slot in the index, or 0 if it is empty. */
  get lowest(): Slot {
    if ((this.#stretches.at(-1)?.highestSoFar ?? 0) <= this.#skipped) return 0;
    return Math.max(this.#skipped + 1, this.stretch(this.#floors[0] ?? -1)?.lowest ?? 0);
  }

  /** Hides the entries for slots up to `slot`, including those that are still being written. */
  skipThrough(slot: Slot): void {
    this.#skipped = Math.max(this.#skipped, slot);
  }

  /** Returns undefined if the stretch has been forgotten. */
  stretch(position: number): Stretch | undefined {
    return this.#stretches[position - this.#start];
  }

  /** Adds the entries among `writes`, whose records are consecutive from `offset` on. */
  addAll({ writes, records }: BufferedWrites, segment: number, offset: number): void {
    let at = offset;
    for (let position = 0; position < writes.length; position += 1) {
      const write = writes[position];
      const bytes = records[position]?.length ?? 0;
      if (write?.kind === 'entry') this.add(write.entry.slot, segment, at, bytes);
      at += bytes;
    }
  }

  /** Returns the highest slot in the remaining segments up to `segment`, or 0 if there is none. */
  highestThrough(segment: number): Slot {
    let highest = 0;
    for (const stretch of this.#stretches) {
      if (stretch.segment > segment) break;
      if (stretch.highest > highest) highest = stretch.highest;
    }
    return highest;
  }

  /** Forgets the segments up to `segment`, which are the oldest. */
  forgetThrough(segment: number): void {
    const kept = this.#stretches.findIndex((stretch) => stretch.segment > segment);
    const count = kept < 0 ? this.#stretches.length : kept;
    this.#stretches.splice(0, count);
    this.#start += count;
    const floors = this.#floors.filter((position) => position >= this.#start);
    this.#floors.splice(0, this.#floors.length, ...floors);
  }

  #begin(slot: Slot, segment: number, offset: number, bytes: number, highestBefore: Slot): void {
    this.#stretches.push({
      segment,
      offset,
      end: offset + bytes,
      lowest: slot,
      highest: slot,
      highestSoFar: Math.max(slot, highestBefore),
    });
    this.#setFloor(slot);
  }

  /**
   * Pushes the newest stretch, whose lowest slot is now `slot`, after popping those whose lowest slot is not
   * lower.
   */
  #setFloor(slot: Slot): void {
    for (;;) {
      const top = this.#floors.at(-1);
      const stretch = top === undefined ? undefined : this.stretch(top);
      if (stretch === undefined || stretch.lowest < slot) break;
      this.#floors.pop();
    }
    this.#floors.push(this.#start + this.#stretches.length - 1);
  }

  #lastWithFloorBelow(slot: Slot): number {
    let low = 0;
    let high = this.#floors.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const stretch = this.stretch(this.#floors[middle] ?? -1);
      if (stretch !== undefined && stretch.lowest <= slot) low = middle + 1;
      else high = middle;
    }
    return this.#floors[low - 1] ?? -1;
  }
}
