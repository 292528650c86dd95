/**
 * A 64-bit hash of everything significant that happens in a run, so two runs that differ anywhere end with
 * different hashes. Readable lines are produced only when a seed is replayed, and do not affect the hash.
 */
import type { Time } from './runtime/time.ts';

export class Trace {
  #time: Time;
  #readable: ((line: string) => void) | undefined;
  #high = 0x6a09e667;
  #low = 0xbb67ae85 | 0;
  #double = new Float64Array(1);
  #words = new Uint32Array(this.#double.buffer);

  /** `readable` receives each line as it is produced, prefixed with its virtual time. */
  constructor(time: Time, readable?: (line: string) => void) {
    this.#time = time;
    this.#readable = readable;
  }

  get isReadable(): boolean {
    return this.#readable !== undefined;
  }

  /** Mixes in any number, all 64 bits of it. */
  number(value: number): void {
    this.#double[0] = value;
    this.#mix(this.#words[0] as number);
    this.#mix(this.#words[1] as number);
  }

  /** Mixes in a string and its length. */
  text(value: string): void {
    this.#mix(value.length);
    for (let index = 0; index < value.length; index += 1) this.#mix(value.charCodeAt(index));
  }

  /**
   * Records an event. Its text is part of the hash, so it must contain nothing specific to the host machine.
   */
  event(text: string): void {
    this.number(this.#time.now);
    this.text(text);
    this.#readable?.(`${stamp(this.#time.now)} ${text}`);
  }

  /** Adds a line to the readable trace only. `make` is called only if there is a reader. */
  line(make: () => string): void {
    this.#readable?.(`${stamp(this.#time.now)} ${make()}`);
  }

  /** Sixteen hexadecimal digits. */
  get hash(): string {
    return hex(this.#high) + hex(this.#low);
  }

  /** Two multiplicative hashes of 32 bits, each fed with the other: cheap, and order matters. */
  #mix(word: number): void {
    const low = Math.imul(this.#low ^ word, 0x9e3779b1);
    this.#high = (Math.imul(this.#high ^ (low >>> 15), 0x85ebca77) + word) | 0;
    this.#low = low ^ (this.#high >>> 13);
  }
}

function hex(word: number): string {
  return (word >>> 0).toString(16).padStart(8, '0');
}

/** Formats seconds and milliseconds with a fixed width (up to a quarter of an hour), so that lines align. */
function stamp(nowMs: number): string {
  return (nowMs / 1000).toFixed(3).padStart(8);
}
