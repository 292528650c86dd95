/**
 * The digests of the most recently applied slots, which allow comparing replicas that are never at the same
 * slot at the same time. For replicas that are far apart, it also keeps the digests of earlier checkpoints.
 * The buffers have a fixed size, and recording a digest costs three memory writes.
 */
import type { Digest } from './digest.ts';

/** This covers about a second at the highest slot rate, far more than the time between two queries. */
const KEPT = 4_096;
/** The distances between checkpoints. Their buffers reach back 262,144 and 16 million slots. */
export const CHECKPOINT_STRIDES = [64, 4_096] as const;

export interface SlotDigest {
  readonly slot: number;
  /** Sixteen hexadecimal digits. */
  readonly value: string;
}

export class DigestHistory {
  readonly #recent = new DigestRing(1);
  readonly #checkpoints = CHECKPOINT_STRIDES.map((stride) => new DigestRing(stride));

  note(slot: number, digest: Digest): void {
    this.#recent.note(slot, digest);
    if (slot % CHECKPOINT_STRIDES[0] === 0) for (const ring of this.#checkpoints) ring.note(slot, digest);
  }

  /** Starts over at the slot of a snapshot, whose state does not follow from the slots applied here. */
  restartAt(slot: number, digest: Digest): void {
    for (const ring of [this.#recent, ...this.#checkpoints]) {
      ring.clear();
      ring.note(slot, digest);
    }
  }

  /** The digest `value` as this replica reports it to tools and monitoring. */
  told(value: string): string {
    return value;
  }

  /** Returns the true digest after `slot`, if it is still known. */
  at(slot: number): string | undefined {
    return this.#checkpoints.reduce((found, ring) => found ?? ring.at(slot), this.#recent.at(slot));
  }

  /** Returns the recent digests as they are reported, in ascending slot order. */
  all(): SlotDigest[] {
    const digests: SlotDigest[] = [];
    for (const slot of this.#recent.slots) {
      const value = this.#recent.at(slot);
      if (value !== undefined) digests.push({ slot, value: this.told(value) });
    }
    return digests.toSorted((a, b) => a.slot - b.slot);
  }
}

/** A ring buffer with the digests of the last slots that are multiples of `stride`. */
class DigestRing {
  readonly slots = new Float64Array(KEPT);
  readonly #first = new Uint32Array(KEPT);
  readonly #second = new Uint32Array(KEPT);
  readonly #stride: number;

  constructor(stride: number) {
    this.#stride = stride;
  }

  note(slot: number, digest: Digest): void {
    if (slot % this.#stride !== 0) return;
    const place = (slot / this.#stride) % KEPT;
    this.slots[place] = slot;
    this.#first[place] = digest.first;
    this.#second[place] = digest.second;
  }

  at(slot: number): string | undefined {
    const place = Math.floor(slot / this.#stride) % KEPT;
    if (slot === 0 || this.slots[place] !== slot) return undefined;
    return hexadecimal(this.#first[place]) + hexadecimal(this.#second[place]);
  }

  clear(): void {
    this.slots.fill(0);
  }
}

function hexadecimal(word: number | undefined): string {
  return (word ?? 0).toString(16).padStart(8, '0');
}
