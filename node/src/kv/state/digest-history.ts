/**
 * The digests of the most recently applied slots, which allow comparing replicas that are never at the same
 * slot at the same time. It is a fixed-size ring buffer: recording a digest costs three memory writes.
 */
import type { Digest } from './digest.ts';

/** This covers about a second at the highest slot rate, far more than the time between two queries. */
const KEPT = 4_096;

export interface SlotDigest {
  readonly slot: number;
  /** Sixteen hexadecimal digits. */
  readonly value: string;
}

export class DigestHistory {
  readonly #slots = new Float64Array(KEPT);
  readonly #first = new Uint32Array(KEPT);
  readonly #second = new Uint32Array(KEPT);

  note(slot: number, digest: Digest): void {
    const place = slot % KEPT;
    this.#slots[place] = slot;
    this.#first[place] = digest.first;
    this.#second[place] = digest.second;
  }

  /** The digest `value` as this replica reports it. */
  told(value: string): string {
    return value;
  }

  /** Returns the digest after `slot`, if it is still known. */
  at(slot: number): string | undefined {
    const place = slot % KEPT;
    if (slot === 0 || this.#slots[place] !== slot) return undefined;
    return hexadecimal(this.#first[place]) + hexadecimal(this.#second[place]);
  }

  /** Returns the digests in ascending slot order. */
  all(): SlotDigest[] {
    const digests: SlotDigest[] = [];
    for (const slot of this.#slots) {
      const value = this.at(slot);
      if (value !== undefined) digests.push({ slot, value });
    }
    return digests.toSorted((a, b) => a.slot - b.slot);
  }
}

function hexadecimal(word: number | undefined): string {
  return (word ?? 0).toString(16).padStart(8, '0');
}
