/** Reads the keys of a command that can be divided, such as `MGET`, from the text of a complete request. */
import type { Division } from '../../../../lib/gateway-protocol/command-route.ts';
import { splitInlineCommand } from '../../../../lib/redis/inline-command.ts';
import { keySlot } from '../../../../lib/redis/key-slot.ts';

/** The number of words that belong to each key, including the key. */
export function wordsPerKey(division: Division): number {
  return division === 'pairs' ? 2 : 1;
}

export class CommandKeys {
  /** The encoded name of the command. */
  readonly name: string;
  /** The hash slot of the key that `next` has read. */
  slot = 0;
  readonly #text: string;
  readonly #wordsPerKey: number;
  #start = 0;
  #at: number;
  /** The offset of the contents of the last word. */
  #contents = 0;

  /** `RequestScanner` must have accepted the text. */
  constructor(text: string, division: Division) {
    this.#text = text.startsWith('*') ? text : encodeInline(text);
    this.#wordsPerKey = wordsPerKey(division);
    const start = (this.#at = this.#text.indexOf('\r') + 2);
    this.#skipWord();
    this.name = this.#text.slice(start, this.#at);
  }

  /** The encoded words of the key that `next` has read. */
  get words(): string {
    return this.#text.slice(this.#start, this.#at);
  }

  /** Reads the next key. Returns false if there is none. */
  next(): boolean {
    if (this.#at >= this.#text.length) return false;
    this.#start = this.#at;
    this.#skipWord();
    this.slot = keySlot(this.#text.slice(this.#contents, this.#at - 2));
    for (let word = 1; word < this.#wordsPerKey; word += 1) this.#skipWord();
    return true;
  }

  #skipWord(): void {
    this.#contents = this.#text.indexOf('\r', this.#at) + 2;
    this.#at = this.#contents + Number(this.#text.slice(this.#at + 1, this.#contents - 2)) + 2;
  }
}

export function hasSeveralSlots(text: string, division: Division): boolean {
  const keys = new CommandKeys(text, division);
  keys.next();
  const first = keys.slot;
  while (keys.next()) if (keys.slot !== first) return true;
  return false;
}

function encodeInline(line: string): string {
  const words = splitInlineCommand(line.replace(/\r?\n$/, '')) ?? [];
  return `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
}
