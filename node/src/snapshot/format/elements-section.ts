/**
 * The elements of large collections: those in sequences. Since version 3.
 *
 *     key length 4 · bytes of the entries 4 · which sequence of the collection 1 · key ·
 *     entries, each with its length in front
 *
 * An item holds consecutive entries of one sequence. It ends after a fixed number of bytes, regardless of
 * page boundaries, so replicas that have applied the same slots write the same bytes.
 */
import { Corruption } from '../../errors.ts';
import { endIn } from '../../kv/collections/pages/entry-text.ts';
import type { StoreRestorer } from '../../kv/store-restorer.ts';
import type { ViewContent } from '../../kv/database/store-view.ts';
import { readUint32, writeUint32 } from '../../codec/bytes.ts';
import { CHUNK_FIELDS_BYTES, type ChunkBuffer } from './chunk.ts';
import type { SnapshotHeader } from './header.ts';
import type { LargeCollection } from './records-section.ts';
import { beginSectionChunk, COUNT_BYTES, countOf, ITEMS_OFFSET, type SectionWriter } from './section.ts';

export const KIND_ELEMENTS = 5;
/** The sum of the fields above. */
const ITEM_FIXED_BYTES = 9;

interface Item {
  readonly key: string;
  readonly sequence: number;
  readonly entries: string;
}

export class ElementsWriter implements SectionWriter {
  readonly #view: ViewContent;
  readonly #collections: readonly LargeCollection[];
  #items: Generator<Item> | undefined;

  /** `collections` must be complete before the first chunk is requested. */
  constructor(view: ViewContent, collections: readonly LargeCollection[]) {
    this.#view = view;
    this.#collections = collections;
  }

  next(buffer: ChunkBuffer): Buffer | undefined {
    this.#items ??= this.#all();
    const items: Item[] = [];
    let bytes = 0;
    while (bytes < CHUNK_FIELDS_BYTES) {
      const { value } = this.#items.next();
      if (value === undefined) break;
      items.push(value);
      bytes += ITEM_FIXED_BYTES + value.key.length + value.entries.length;
    }
    if (items.length === 0) return undefined;
    const chunk = beginSectionChunk(buffer, KIND_ELEMENTS, items.length, bytes);
    let offset = ITEMS_OFFSET;
    for (const { key, sequence, entries } of items) {
      writeUint32(chunk, offset, key.length);
      writeUint32(chunk, offset + 4, entries.length);
      chunk[offset + 8] = sequence;
      offset += ITEM_FIXED_BYTES;
      offset += chunk.latin1Write(key, offset);
      offset += chunk.latin1Write(entries, offset);
    }
    return chunk;
  }

  *#all(): Generator<Item, undefined> {
    for (const { key, roots } of this.#collections) {
      for (const [sequence, root] of roots.entries()) {
        let entries = '';
        for (let leaf of this.#view.entriesOf(root)) {
          while (entries.length + leaf.length >= CHUNK_FIELDS_BYTES) {
            let end = 0;
            while (entries.length + end < CHUNK_FIELDS_BYTES) end = endIn(leaf, end);
            yield { key, sequence, entries: entries + leaf.slice(0, end) };
            entries = '';
            leaf = leaf.slice(end);
          }
          entries += leaf;
        }
        if (entries !== '') yield { key, sequence, entries };
      }
    }
    return undefined;
  }
}

export function readElements(fields: Buffer, _header: SnapshotHeader, restorer: StoreRestorer): void {
  const count = countOf(fields);
  let offset = COUNT_BYTES;
  for (let index = 0; index < count; index += 1) {
    const keyOffset = offset + ITEM_FIXED_BYTES;
    const entriesOffset = keyOffset + readUint32(fields, offset);
    const end = entriesOffset + readUint32(fields, offset + 4);
    if (end > fields.length) throw new Corruption(`item ${index} of a chunk does not end in it`);
    const key = fields.latin1Slice(keyOffset, entriesOffset);
    restorer.restoreElements(key, fields[offset + 8] as number, fields.latin1Slice(entriesOffset, end));
    offset = end;
  }
  if (offset !== fields.length) throw new Corruption('a chunk of elements holds more than its items');
}
