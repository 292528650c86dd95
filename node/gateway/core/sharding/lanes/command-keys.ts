/**
 * Reads the keys of a command that can be divided, such as `MGET`, from the text of a complete request. There
 * may be millions of them, so no key gets an object of its own.
 */
import type { Division } from '../../../../lib/gateway-protocol/command-route.ts';
import { splitInlineCommand } from '../../../../lib/redis/inline-command.ts';
import { keySlot } from '../../../../lib/redis/key-slot.ts';

/** This many keys are joined at a time. */
const JOINED_KEYS_MAX = 1024;

/** The number of words that belong to each key, including the key. */
export function wordsPerKey(division: Division): number {
  if (division === 'triples') return 3;
  return division === 'pairs' ? 2 : 1;
}

/** `wordCount` includes the name. The result is a fraction if the number of arguments is wrong. */
export function keyCountOf(wordCount: number, division: Division): number {
  return (wordCount - 1 - trailingWords(division)) / wordsPerKey(division);
}

/** The number of words after those of the last key. */
export function trailingWords(division: Division): number {
  return division === 'valuesAtPath' ? 1 : 0;
}

/** The part of a command for one hash slot. */
export interface SlotCommand {
  readonly slot: number;
  readonly text: string;
  readonly keyCount: number;
  /** The part of `text` that has the words of the keys. */
  readonly keysText: string;
}

export class CommandKeys {
  /** The hash slot of each key. */
  readonly slots: Uint16Array;
  readonly #text: string;
  readonly #wordsPerKey: number;
  readonly #trailingWords: number;
  /** The offset at which the words of each key begin, followed by the end of the last key's words. */
  readonly #starts: Uint32Array;

  /** `RequestScanner` must have accepted the request, and it must have the right number of words. */
  constructor(request: string, division: Division) {
    const text = (this.#text = request.startsWith('*') ? request : encodeInline(request));
    this.#wordsPerKey = wordsPerKey(division);
    this.#trailingWords = trailingWords(division);
    const count = keyCountOf(Number(text.slice(1, contentsAt(text, 0) - 2)), division);
    this.slots = new Uint16Array(count);
    this.#starts = new Uint32Array(count + 1);
    let at = endOfWord(text, contentsAt(text, 0));
    for (let key = 0; key < count; key += 1) {
      this.#starts[key] = at;
      this.slots[key] = keySlot(text.slice(contentsAt(text, at), (at = endOfWord(text, at)) - 2));
      for (let word = 1; word < this.#wordsPerKey; word += 1) at = endOfWord(text, at);
    }
    this.#starts[count] = at;
  }

  get haveSeveralSlots(): boolean {
    return this.slots.some((slot) => slot !== this.slots[0]);
  }

  /** The bytes of the words that all parts repeat, in total. */
  get repeatedBytes(): number {
    return this.#trailingWords === 0 ? 0 : this.#tail().length * new Set(this.slots).size;
  }

  #tail(): string {
    return this.#text.slice(this.#starts.at(-1));
  }

  /** Yields a command for each hash slot. Its keys keep their order. */
  *commands(): Generator<SlotCommand> {
    const text = this.#text;
    const name = text.slice(contentsAt(text, 0), this.#starts[0]);
    const tail = this.#tail();
    for (const [slot, keys] of this.#keysBySlot()) {
      const head = `*${1 + keys.length * this.#wordsPerKey + this.#trailingWords}\r\n${name}`;
      const chunks = [head];
      for (let first = 0; first < keys.length; first += JOINED_KEYS_MAX) {
        const joined = keys.subarray(first, first + JOINED_KEYS_MAX);
        chunks.push(
          Array.from(joined, (key) => text.slice(this.#starts[key], this.#starts[key + 1])).join(''),
        );
      }
      chunks.push(tail);
      const whole = chunks.join('');
      const keysText = whole.slice(head.length, whole.length - tail.length);
      yield { slot, text: whole, keyCount: keys.length, keysText };
    }
  }

  /** Sorts the indexes of the keys by counting. */
  *#keysBySlot(): Generator<[slot: number, keys: Uint32Array]> {
    const ends = new Map<number, number>();
    for (const slot of this.slots) ends.set(slot, (ends.get(slot) ?? 0) + 1);
    let start = 0;
    for (const [slot, count] of ends) {
      ends.set(slot, start);
      start += count;
    }
    const sorted = new Uint32Array(this.slots.length);
    this.slots.forEach((slot, key) => {
      const at = ends.get(slot) as number;
      sorted[at] = key;
      ends.set(slot, at + 1);
    });
    start = 0;
    for (const [slot, end] of ends) yield [slot, sorted.subarray(start, (start = end))];
  }
}

/** Returns the offset after the header that begins at `at`. */
function contentsAt(text: string, at: number): number {
  return text.indexOf('\r', at) + 2;
}

function endOfWord(text: string, at: number): number {
  const contents = contentsAt(text, at);
  return contents + Number(text.slice(at + 1, contents - 2)) + 2;
}

function encodeInline(line: string): string {
  const words = splitInlineCommand(line.replace(/\r?\n$/, '')) ?? [];
  return `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
}
