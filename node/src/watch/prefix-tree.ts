/**
 * A radix tree that finds the items registered for any prefix of a key. Each edge carries a part of a prefix,
 * so the cost of a lookup depends only on the length of the match, not on the number or lengths of the
 * prefixes.
 *
 *     '' ─ "user" ─┬─ "s/" {a}
 *                  └─ "-log/" {b, c}
 *
 * The shape of the tree depends only on its contents, so adding and removing an item leaves nothing behind.
 */

interface Node<Item> {
  /** The label of the edge from the parent. */
  label: string;
  readonly items: Set<Item>;
  /** The children, keyed by the first character of their labels. */
  readonly children: Map<number, Node<Item>>;
}

export class PrefixTree<Item> {
  readonly #root: Node<Item> = newNode('');

  add(prefix: string, item: Item): void {
    let node = this.#root;
    let at = 0;
    while (at < prefix.length) {
      const child = node.children.get(prefix.charCodeAt(at));
      if (child === undefined) {
        const leaf = newNode<Item>(prefix.slice(at));
        node.children.set(prefix.charCodeAt(at), leaf);
        node = leaf;
        break;
      }
      const common = commonLength(child.label, prefix, at);
      node = common === child.label.length ? child : split(node, child, common);
      at += common;
    }
    node.items.add(item);
  }

  /** Removes an item that was added with this prefix. Does nothing if it is absent. */
  remove(prefix: string, item: Item): void {
    let parent: Node<Item> | undefined;
    let node = this.#root;
    for (let at = 0; at < prefix.length; at += node.label.length) {
      const child = node.children.get(prefix.charCodeAt(at));
      if (child === undefined || !prefix.startsWith(child.label, at)) return;
      parent = node;
      node = child;
    }
    node.items.delete(item);
    if (parent === undefined || node.items.size > 0) return;
    if (node.children.size === 0) parent.children.delete(node.label.charCodeAt(0));
    else joinOnlyChild(parent, node);
    // The parent may have only one child left now, and is then merged with it. The root is never merged.
    if (parent !== this.#root && parent.items.size === 0 && parent.children.size === 1) {
      this.#joinAbove(prefix, parent);
    }
  }

  /** Appends the items of every prefix of the key. */
  match(key: string, into: Item[]): void {
    let node: Node<Item> | undefined = this.#root;
    let at = 0;
    while (node !== undefined) {
      for (const item of node.items) into.push(item);
      if (at === key.length) return;
      node = node.children.get(key.charCodeAt(at));
      if (node === undefined || !key.startsWith(node.label, at)) return;
      at += node.label.length;
    }
  }

  /** The number of nodes, including the root. Tests use it to check that removals leave nothing behind. */
  get nodes(): number {
    let count = 0;
    const open = [this.#root];
    for (let node = open.pop(); node !== undefined; node = open.pop()) {
      count += 1;
      open.push(...node.children.values());
    }
    return count;
  }

  #joinAbove(prefix: string, node: Node<Item>): void {
    let above = this.#root;
    for (let at = 0; ;) {
      const child = above.children.get(prefix.charCodeAt(at));
      if (child === undefined || child === node) break;
      at += child.label.length;
      above = child;
    }
    joinOnlyChild(above, node);
  }
}

function newNode<Item>(label: string): Node<Item> {
  return { label, items: new Set(), children: new Map() };
}

function commonLength(label: string, prefix: string, at: number): number {
  const most = Math.min(label.length, prefix.length - at);
  let length = 0;
  while (length < most && label.charCodeAt(length) === prefix.charCodeAt(at + length)) length += 1;
  return length;
}

/** Puts a new node in the middle of an edge, and returns it. */
function split<Item>(parent: Node<Item>, child: Node<Item>, length: number): Node<Item> {
  const middle = newNode<Item>(child.label.slice(0, length));
  parent.children.set(middle.label.charCodeAt(0), middle);
  child.label = child.label.slice(length);
  middle.children.set(child.label.charCodeAt(0), child);
  return middle;
}

/** Replaces a node that has no items and exactly one child with that child. */
function joinOnlyChild<Item>(parent: Node<Item>, node: Node<Item>): void {
  if (node.children.size !== 1) return;
  const [child] = node.children.values();
  if (child === undefined) return;
  child.label = node.label + child.label;
  parent.children.set(child.label.charCodeAt(0), child);
}
