/** Turns keys into the Redis commands that create them. */
import { CollectionSteps, digitsOf, VARIADIC } from './collection-line.ts';
import type { ImportedKey } from './import-lines.ts';
import { bytesOf } from '../redis/command-batch.ts';

/** Elements are combined into commands of about this size. */
const WORDS_MAX = 1_000;
const BYTES_MAX = 1024 * 1024;

export class KeyCommands {
  readonly #replaces: boolean;
  /** The state of the collection that the next part continues. */
  #open: CollectionSteps | undefined;

  /** With `replaces`, an existing collection is deleted first. */
  constructor({ replaces }: { readonly replaces: boolean }) {
    this.#replaces = replaces;
  }

  of({ key, value, expiresAtMs }: ImportedKey): string[][] {
    if (typeof value === 'string') return [setCommand(key, value, expiresAtMs)];
    const commands = this.#replaces && this.#open === undefined ? [['DEL', key]] : [];
    this.#open ??= new CollectionSteps();
    let bytes = 0;
    for (const [name, ...args] of this.#open.of(value)) {
      const last = commands.at(-1);
      bytes += bytesOf(args);
      if (last?.[0] === name && VARIADIC.has(name) && last.length < WORDS_MAX && bytes < BYTES_MAX)
        last.push(...args);
      else {
        commands.push([...name.split(' '), key, ...args]);
        bytes = bytesOf(args);
      }
    }
    if (value.more) return commands;
    this.#open = undefined;
    if (expiresAtMs !== undefined) commands.push(['PEXPIREAT', key, digitsOf(expiresAtMs)]);
    return commands;
  }
}

export function setCommand(key: string, value: string, expiresAtMs: number | undefined): string[] {
  return expiresAtMs === undefined ? ['SET', key, value] : ['SET', key, value, 'PXAT', digitsOf(expiresAtMs)];
}

export function loadCommand(library: string): string[] {
  return ['FUNCTION', 'LOAD', 'REPLACE', library];
}
