/**
 * Collects commands for one transaction. A batch consists of units that must be applied whole: single
 * commands, or the commands of a transaction or script of the source.
 */
import type { DatabaseCommand } from './database-commands.ts';

/**
 * With these limits, a transaction delays other clients by only milliseconds, and a session can keep its
 * reply.
 */
const COMMANDS_MAX = 1_000;
const WORDS_MAX = 8_000;
const BYTES_MAX = 1024 * 1024;

export class CommandBatch {
  /** The names of the commands are in upper case. */
  readonly commands: DatabaseCommand[] = [];
  /** The indexes of `commands` at which one unit ends and the next begins, in ascending order. */
  readonly boundaries = new Set<number>([0]);
  #words = 0;
  #bytes = 0;

  /** An empty batch has room for anything. */
  hasRoomFor(unit: readonly DatabaseCommand[]): boolean {
    if (this.commands.length === 0) return true;
    let [words, bytes] = [this.#words, this.#bytes];
    for (const command of unit) {
      words += command.length;
      bytes += bytesOf(command);
    }
    return this.commands.length + unit.length <= COMMANDS_MAX && words <= WORDS_MAX && bytes <= BYTES_MAX;
  }

  add(unit: readonly DatabaseCommand[]): void {
    for (const command of unit) {
      this.commands.push(command);
      this.#words += command.length;
      this.#bytes += bytesOf(command);
    }
    this.boundaries.add(this.commands.length);
  }
}

export function bytesOf(words: readonly string[]): number {
  return words.reduce((sum, word) => sum + word.length, 0);
}
