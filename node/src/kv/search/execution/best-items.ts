/** Keeps the first items of an order among any number that are offered. */
export class BestItems<Item> {
  /** A binary heap, whose root is the last of the kept items in the order. */
  readonly items: Item[] = [];
  readonly #countMax: number;
  readonly #compare: (one: Item, other: Item) => number;

  constructor(countMax: number, compare: (one: Item, other: Item) => number) {
    this.#countMax = countMax;
    this.#compare = compare;
  }

  /** Returns the item for which there is no room, which may be the offered one. */
  offer(item: Item): Item | undefined {
    const { items } = this;
    if (items.length < this.#countMax) {
      this.#raise(item);
      return undefined;
    }
    const last = items[0];
    if (last === undefined || this.#compare(item, last) >= 0) return item;
    this.#replaceRoot(item);
    return last;
  }

  #raise(item: Item): void {
    const { items } = this;
    let at = items.length;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (this.#compare(item, items[parent] as Item) <= 0) break;
      items[at] = items[parent] as Item;
      at = parent;
    }
    items[at] = item;
  }

  #replaceRoot(item: Item): void {
    const { items } = this;
    let at = 0;
    for (let child = 1; child < items.length; child = 2 * at + 1) {
      if (child + 1 < items.length && this.#compare(items[child + 1] as Item, items[child] as Item) > 0)
        child += 1;
      if (this.#compare(item, items[child] as Item) >= 0) break;
      items[at] = items[child] as Item;
      at = child;
    }
    items[at] = item;
  }
}
