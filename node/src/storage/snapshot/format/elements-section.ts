/**
 * The elements of large collections: those in sequences. Since version 3.
 *
 *     key length 4 · bytes of the entries 4 · which sequence of the collection 1 · key ·
 *     entries, each with its length in front
 *
 * An item holds consecutive entries of one sequence. It ends after a fixed number of bytes, regardless of
 * page boundaries, so replicas that have applied the same slots write the same bytes.
 *
 * Since version 4, an entry that is longer than a piece takes several consecutive items. Their sequence
 * number has the highest bit set, and in the place of the entries they hold:
 *
 *     length of the entry 4 · offset of the piece 4 · piece
 *
 * Since version 6, the sequences of search indexes follow those of the collections. The name of the index
 * takes the place of the key, and the sequences are numbered from `FIRST_INDEX_SEQUENCE`.
 */
import { Corruption } from '../../../../lib/errors.ts';
import { integerText } from '../../../kv/pages/collection-value.ts';
import { endIn, withLength } from '../../../kv/pages/entry-text.ts';
import type { SequenceRoot } from '../../../kv/pages/sequence.ts';
import { rulesOf } from '../../../kv/rules/selection.ts';
import { VERSION } from '../../../paxos/cluster-version.ts';
import { FIRST_INDEX_SEQUENCE, type StoreRestorer } from '../../../kv/store-restorer.ts';
import type { RecordSource } from '../../../kv/database/database-view.ts';
import { readUint32, writeUint32 } from '../../../codec/bytes.ts';
import { CHUNK_FIELDS_BYTES, type ChunkBuffer } from './chunk.ts';
import type { SnapshotHeader } from './header.ts';
import type { LargeCollection } from './large-collections.ts';
import { beginSectionChunk, COUNT_BYTES, countOf, ITEMS_OFFSET, type SectionWriter } from './section.ts';

export const KIND_ELEMENTS = 5;
/** The sum of the fields above. */
const ITEM_FIXED_BYTES = 9;
/** Marks the sequence number of an item that holds a piece. */
const PIECE = 0x80;
const PIECE_HEAD_BYTES = 8;
/** Only the last piece of an entry is shorter. The content digest depends on this size. */
const PIECE_BYTES = 64 * 1024;
/** No command stores a longer entry. A reader refuses one before it allocates the memory. */
const ENTRY_BYTES_MAX = 2 ** 30;

interface Item {
  readonly key: string;
  readonly sequence: number;
  readonly entries: string;
}

export class ElementsWriter implements SectionWriter {
  readonly #view: RecordSource;
  readonly #collections: Iterable<LargeCollection>;
  readonly #wholeBytesMax: number;
  #items: Generator<Item> | undefined;

  /** `collections` must be complete before the first chunk is requested. */
  constructor(view: RecordSource, collections: Iterable<LargeCollection>, agreedVersion = VERSION) {
    this.#wholeBytesMax = rulesOf(agreedVersion).splitsLongElements ? PIECE_BYTES : Number.POSITIVE_INFINITY;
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
      for (const [sequence, root] of roots.entries()) yield* this.#itemsOf(key, sequence, root);
    }
    for (const { name, roots } of this.#view.searchIndexes) {
      for (const [sequence, root] of roots.entries())
        yield* this.#itemsOf(name, FIRST_INDEX_SEQUENCE + sequence, root);
    }
    return undefined;
  }

  *#itemsOf(key: string, sequence: number, root: SequenceRoot): Generator<Item> {
    let entries = '';
    for (const stored of this.#view.entriesOf(root)) {
      if (typeof stored !== 'string' && stored.length > this.#wholeBytesMax) {
        if (entries !== '') yield { key, sequence, entries };
        entries = '';
        for (let offset = 0; offset < stored.length; offset += PIECE_BYTES) {
          const head = integerText(stored.length, 4) + integerText(offset, 4);
          yield {
            key,
            sequence: sequence | PIECE,
            entries: head + stored.slice(offset, offset + PIECE_BYTES),
          };
        }
        continue;
      }
      let leaf = typeof stored === 'string' ? stored : withLength(stored.slice(0));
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

export function readElements(fields: Buffer, _header: SnapshotHeader, restorer: StoreRestorer): void {
  const count = countOf(fields);
  let offset = COUNT_BYTES;
  for (let index = 0; index < count; index += 1) {
    const keyOffset = offset + ITEM_FIXED_BYTES;
    const entriesOffset = keyOffset + readUint32(fields, offset);
    const end = entriesOffset + readUint32(fields, offset + 4);
    if (end > fields.length) throw new Corruption(`item ${index} extends beyond the end of its chunk`);
    const key = fields.latin1Slice(keyOffset, entriesOffset);
    const sequence = fields[offset + 8] as number;
    if (sequence >= PIECE) readPiece(key, sequence - PIECE, fields.subarray(entriesOffset, end), restorer);
    else restorer.restoreElements(key, sequence, fields.latin1Slice(entriesOffset, end));
    offset = end;
  }
  if (offset !== fields.length) throw new Corruption('a chunk of elements holds more than its items');
}

function readPiece(key: string, sequence: number, item: Buffer, restorer: StoreRestorer): void {
  const entryBytes = readUint32(item, 0);
  const offset = readUint32(item, 4);
  const piece = item.length > PIECE_HEAD_BYTES ? item.latin1Slice(PIECE_HEAD_BYTES) : '';
  const isPlausible = entryBytes > PIECE_BYTES && entryBytes <= ENTRY_BYTES_MAX && piece !== '';
  if (!isPlausible || piece.length !== Math.min(PIECE_BYTES, entryBytes - offset))
    throw new Corruption(`an element of ${entryBytes} bytes has a piece of ${piece.length} at ${offset}`);
  restorer.restorePiece({ key, sequence, entryBytes, offset }, piece);
}
