/**
 * A seeded random number generator. Each part of the simulation draws from its own stream, which is named by
 * a path below the seed (`42/network`). Adding a draw in one place leaves all other streams unchanged, so a
 * recorded seed keeps most of its behavior as the simulator evolves.
 *
 * The generator is sfc32 (Chris Doty-Humphrey's "Small Fast Counting" family). It has 128 bits of state and
 * uses only 32-bit operations, which are the fastest in JavaScript.
 */
import assert from 'node:assert/strict';

export class Random {
  /** The seed and the labels of the forks that led to this stream. */
  readonly path: string;
  #a: number;
  #b: number;
  #c: number;
  #counter = 1;

  /** The same seed must always produce the same stream. */
  constructor(seed: number | string) {
    this.path = String(seed);
    this.#a = hash(this.path, 0x9e3779b9);
    this.#b = hash(this.path, 0x85ebca6b);
    this.#c = hash(this.path, 0xc2b2ae35);
    // sfc32 needs a dozen steps before every bit of the seed has reached every bit of the state.
    for (let step = 0; step < 12; step += 1) this.bits();
  }

  /**
   * Returns an independent stream. It depends only on the label, not on how much has been drawn from this
   * stream.
   */
  fork(label: string | number): Random {
    return new Random(`${this.path}/${label}`);
  }

  /** 32 random bits, as an unsigned integer. */
  bits(): number {
    const sum = (this.#a + this.#b + this.#counter) | 0;
    this.#counter = (this.#counter + 1) | 0;
    this.#a = this.#b ^ (this.#b >>> 9);
    this.#b = (this.#c + (this.#c << 3)) | 0;
    this.#c = (((this.#c << 21) | (this.#c >>> 11)) + sum) | 0;
    return sum >>> 0;
  }

  /** Uniform in [0, 1). */
  next(): number {
    return this.bits() / 0x1_0000_0000;
  }

  /** A whole number from `min` to `max`, both included. */
  integer(min: number, max: number): number {
    if (!(Number.isInteger(min) && Number.isInteger(max) && min <= max))
      assert.fail(`no integer in ${min}..${max}`);
    return min + Math.floor(this.next() * (max - min + 1));
  }

  /** Uniform in [min, max). */
  between(min: number, max: number): number {
    return min + this.next() * (max - min);
  }

  /**
   * True with the given probability. It draws even for 0 and 1, so that later draws do not depend on the
   * probability.
   */
  chance(probability: number): boolean {
    return this.next() < probability;
  }

  pick<T>(choices: readonly T[]): T {
    assert.ok(choices.length > 0, 'nothing to pick from');
    return choices[this.integer(0, choices.length - 1)] as T;
  }

  /** Exponentially distributed, like the time between independent events. */
  exponential(mean: number): number {
    return -mean * Math.log(1 - this.next());
  }

  /** A new array with the same elements in random order. */
  shuffle<T>(items: readonly T[]): T[] {
    const shuffled = [...items];
    for (let index = shuffled.length - 1; index > 0; index -= 1) {
      const other = this.integer(0, index);
      const item = shuffled[index] as T;
      shuffled[index] = shuffled[other] as T;
      shuffled[other] = item;
    }
    return shuffled;
  }
}

/** FNV-1a over the text's code units from a given basis, finished with murmur3's avalanche. */
function hash(text: string, basis: number): number {
  let bits = basis;
  for (let index = 0; index < text.length; index += 1) {
    bits = Math.imul(bits ^ text.charCodeAt(index), 0x01000193);
  }
  bits = Math.imul(bits ^ (bits >>> 16), 0x85ebca6b);
  bits = Math.imul(bits ^ (bits >>> 13), 0xc2b2ae35);
  return bits ^ (bits >>> 16);
}
