/**
 * Lists the collections whose elements are still to be written. Every job of a queue may be one, so they are
 * packed into a tenth of the memory that objects would take:
 *
 *     length of the prefix shared with the previous key 1 · length of the rest 3 · the rest ·
 *     number of sequences 1 · sequences, each: page 4 · height 1 · length 4
 */
import { integerAt, integerText, ROOT_BYTES, rootAt } from '../../../kv/pages/collection-value.ts';
import type { SequenceRoot } from '../../../kv/pages/sequence.ts';

const SHARED_BYTES_MAX = 0xff;
const JOINED_ITEMS = 1024;

export interface LargeCollection {
  readonly key: string;
  readonly roots: readonly SequenceRoot[];
}

export class LargeCollections implements Iterable<LargeCollection> {
  readonly #joined: string[] = [];
  readonly #items: string[] = [];
  #lastKey = '';

  add({ key, roots }: LargeCollection): void {
    const sharedMax = Math.min(SHARED_BYTES_MAX, key.length);
    let shared = 0;
    while (shared < sharedMax && key[shared] === this.#lastKey[shared]) shared += 1;
    this.#lastKey = key;
    let item = integerText(shared, 1) + integerText(key.length - shared, 3) + key.slice(shared);
    item += integerText(roots.length, 1);
    for (const { page, height, length } of roots)
      item += integerText(page, 4) + integerText(height, 1) + integerText(length, 4);
    if (this.#items.push(item) === JOINED_ITEMS) this.#joined.push(this.#items.splice(0).join(''));
  }

  *[Symbol.iterator](): Generator<LargeCollection> {
    let key = '';
    for (const text of [...this.#joined, ...this.#items]) {
      for (let at = 0; at < text.length;) {
        const keyEnd = at + 4 + integerAt(text, at + 1, 3);
        key = key.slice(0, text.charCodeAt(at)) + text.slice(at + 4, keyEnd);
        const roots: SequenceRoot[] = [];
        for (at = keyEnd + 1; roots.length < text.charCodeAt(keyEnd); at += ROOT_BYTES)
          roots.push(rootAt(text, at));
        yield { key, roots };
      }
    }
  }
}
