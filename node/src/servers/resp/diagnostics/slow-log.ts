/** The most recent slow commands, for SLOWLOG. */
import type { Reply } from '../../../../lib/redis/reply.ts';
import type { Client } from '../client/client.ts';

/** As in Redis. */
const WORDS_MAX = 32;
const WORD_BYTES_MAX = 128;

/** Under overload every command is slow, and logging them all would add to the load. */
const ENTRIES_PER_SECOND_MAX = 256;

export class SlowLog {
  /** The newest first. */
  readonly entries: Reply[] = [];
  #lengthMax = 0;
  #nextId = 0;
  #second = 0;
  #entriesInSecond = 0;
  #slowestInSecond = 0;

  limit(lengthMax: number): void {
    this.#lengthMax = lengthMax;
    this.entries.splice(lengthMax);
  }

  clear(): void {
    this.entries.length = 0;
    this.#entriesInSecond = 0;
  }

  /** Once a second's limit is reached, only a command that is much slower than the earlier ones is logged. */
  wants(second: number, microseconds: number): boolean {
    if (second !== this.#second || this.#entriesInSecond < ENTRIES_PER_SECOND_MAX) return true;
    return microseconds > 1.25 * this.#slowestInSecond;
  }

  add(second: number, microseconds: number, words: readonly string[], client: Client): void {
    if (second !== this.#second) {
      this.#second = second;
      this.#entriesInSecond = 0;
      this.#slowestInSecond = 0;
    }
    this.#entriesInSecond += 1;
    this.#slowestInSecond = Math.max(this.#slowestInSecond, microseconds);
    this.entries.unshift([
      this.#nextId,
      second,
      microseconds,
      shorten(words),
      client.remoteAddress,
      client.name,
    ]);
    this.#nextId += 1;
    this.entries.splice(this.#lengthMax);
  }
}

function shorten(words: readonly string[]): string[] {
  const kept = words.slice(0, WORDS_MAX).map((word) => {
    // The word is copied, because a slice would keep the whole request in memory.
    const head = Buffer.from(word.slice(0, WORD_BYTES_MAX), 'latin1').toString('latin1');
    return word.length > WORD_BYTES_MAX ? `${head}... (${word.length - WORD_BYTES_MAX} more bytes)` : head;
  });
  if (words.length > WORDS_MAX) kept[WORDS_MAX - 1] = `... (${words.length - WORDS_MAX + 1} more arguments)`;
  return kept;
}
