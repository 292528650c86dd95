/**
 * A map that is cheap to create. Most journals need a few entries, for which a `Map` costs more than it
 * saves.
 */

/** Further entries go into a `Map`. */
const LISTED_MAX = 8;

type Key = number | object;

interface Entry {
  readonly key: Key;
  value: number;
  readonly next: Entry | undefined;
}

export class SmallMap {
  #first: Entry | undefined;
  #listed = 0;
  #others: Map<Key, number> | undefined;

  get(key: Key): number | undefined {
    return this.#find(key)?.value ?? this.#others?.get(key);
  }

  set(key: Key, value: number): void {
    const entry = this.#find(key);
    if (entry !== undefined) entry.value = value;
    else if (this.#listed === LISTED_MAX) (this.#others ??= new Map()).set(key, value);
    else {
      this.#first = { key, value, next: this.#first };
      this.#listed += 1;
    }
  }

  #find(key: Key): Entry | undefined {
    let entry = this.#first;
    while (entry !== undefined && entry.key !== key) entry = entry.next;
    return entry;
  }
}
