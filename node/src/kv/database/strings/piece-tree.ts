/**
 * Builds the sequence of a whole string from its leaves upwards. Appending the pieces one by one would copy
 * each of them twice, and rewrite the nodes above it every time. `page-layout.ts` defines the format.
 */
import { lengthText } from '../../pages/entry-text.ts';
import { type Child, prefixAt, wordText } from '../../pages/page-layout.ts';
import type { Pages } from '../../pages/pages.ts';
import { PAGE_SIZES } from '../../pages/sequence.ts';
import { PIECE_BYTES, type PiecesPlace } from './string-pieces.ts';

/** The string must not be empty. */
export function buildPieces(pages: Pages, text: string | Uint8Array): PiecesPlace {
  let level: Child[] = [];
  for (let at = 0; at < text.length; at += PIECE_BYTES) {
    const page = createLeaf(pages, text, at, Math.min(PIECE_BYTES, text.length - at));
    level.push({ page, firstLeaf: page, count: 1 });
  }
  let height = 0;
  for (; level.length > 1; height += 1) {
    const nodes: Child[] = [];
    for (let at = 0; at < level.length; at += PAGE_SIZES.children)
      nodes.push(createNode(pages, level.slice(at, at + PAGE_SIZES.children)));
    level = nodes;
  }
  const { page, count } = level[0] as Child;
  return { root: { page, height, length: count }, length: text.length };
}

function createLeaf(pages: Pages, text: string | Uint8Array, start: number, length: number): number {
  const prefix = lengthText(length);
  const bytes = prefix.length + length;
  if (typeof text === 'string') return pages.createLong([prefix, text.slice(start, start + length)], bytes);
  const page = pages.createLong([prefix], bytes);
  pages
    .locate(page)
    .set(new Uint8Array(text.buffer, text.byteOffset + start, length), pages.start + prefix.length);
  return page;
}

function createNode(pages: Pages, children: readonly Child[]): Child {
  let text = '';
  let entries = 0;
  for (const { page, firstLeaf, count } of children) {
    const prefix = prefixAt(pages.locate(firstLeaf), pages.start);
    text += wordText(page) + wordText(firstLeaf) + wordText(count) + wordText(prefix);
    entries += count;
  }
  return { page: pages.createNode(text), firstLeaf: (children[0] as Child).firstLeaf, count: entries };
}
