/**
 * Items in an order in which no two are equal. An item is found by binary search, and is added or removed with
 * one move of memory. An array takes less memory than a tree, which matters since most lists have one item.
 */
export class SortedList<Item> {
  readonly #compare: (one: Item, other: Item) => number;
  #items: Item[] = [];

  /** The order of an item must not change while it is in the list. */
  constructor(compare: (one: Item, other: Item) => number) {
    this.#compare = compare;
  }

  get items(): readonly Item[] {
    return this.#items;
  }

  add(item: Item): void {
    // An array that grows reserves sixteen more places.
    if (this.#items.length === 0) this.#items = [item];
    else this.#items.splice(this.#positionOf(item), 0, item);
  }

  /** Does nothing if the item is not in the list. */
  delete(item: Item): void {
    const position = this.#positionOf(item);
    if (this.#items[position] === item) this.#items.splice(position, 1);
  }

  /** Removes and returns the first items, up to one that fails the test. All later ones must fail it too. */
  takeWhile(test: (item: Item) => boolean): Item[] {
    return this.#items.splice(0, this.endOf(test));
  }

  /** Returns the position of the first item from `start` on that fails the test. All later ones must too. */
  endOf(test: (item: Item) => boolean, start = 0): number {
    let [low, high] = [start, this.#items.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (test(this.#items[middle] as Item)) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #positionOf(item: Item): number {
    return this.endOf((other) => this.#compare(other, item) < 0);
  }
}
