/**
 * The records and pages of a database in a *local* snapshot, which refers to cold values instead of holding
 * them. Since version 8. It replaces the sections of records and elements, and is followed by a description of
 * each run (`runs-section.ts`).
 *
 * The count of a chunk is that of its records. Each item begins with a tag:
 *
 *     0  record       as in `records-section.ts`, but each root keeps its height
 *     1  cold record  the same, with this in place of the value: address · due time ms 8, a double
 *     2  leaf         length 4 · length of the leaf 4 · offset 4 · that piece of the leaf
 *     3  cold leaf    length 4 · address
 *     4  node         length 4 · the node
 *     5  index        length 4 · length of the name 4 · name · size of the cursors 6 ·
 *                     size and roots, as in the value of a collection
 *
 *     address         serial number of the run 6 · block 2 · offset in the block 2 · length 4
 *
 * Pages precede the node, record or search index that points to them, and the stored ids of pages are ignored.
 */
import { Corruption } from '../../../../lib/errors.ts';
import { readUint16, readUint32, readUint48, writeUint32 } from '../../../codec/bytes.ts';
import type { ColdRecord, DatabaseView, PageImage } from '../../../kv/database/database-view.ts';
import type { LocalRestorer } from '../../../kv/database/local-restorer.ts';
import type { HeldRuns } from '../../../kv/heap/cold/held-runs.ts';
import type { ColdValue, Run } from '../../../kv/heap/cold/run.ts';
import { type RecordHead, type RecordImage, withValue } from '../../../kv/heap/key-record.ts';
import type { StoredIndex } from '../../../kv/keyspace/index-storage.ts';
import { elementPlaces, integerText, placesValue } from '../../../kv/pages/collection-value.ts';
import { CHUNK_FIELDS_BYTES, type ChunkBuffer } from './chunk.ts';
import type { SnapshotHeader } from './header.ts';
import { readRecord, RECORD_FIXED_BYTES, writeRecord } from './records-section.ts';
import { encodeRun } from './runs-section.ts';
import { beginSectionChunk, COUNT_BYTES, ITEMS_OFFSET, type SectionWriter } from './section.ts';

export const KIND_LOCAL = 16;

const TAG = { record: 0, coldRecord: 1, leaf: 2, coldLeaf: 3, node: 4, index: 5 } as const;
const ADDRESS_BYTES = 14;
const SCRATCH = Buffer.alloc(ADDRESS_BYTES + 8);

interface Item {
  readonly tag: number;
  readonly head?: RecordHead;
  readonly text: string;
}

export class LocalWriter implements SectionWriter {
  readonly #view: DatabaseView;
  readonly #held: HeldRuns;
  readonly #items: Generator<Item, undefined>;
  /** The runs that are still to be described, once all items have been written. */
  #runs: Run[] | undefined;
  #earlierRuns: number | undefined;

  /** It adds the runs that it refers to to `held`. */
  constructor(view: DatabaseView, held: HeldRuns) {
    this.#view = view;
    this.#held = held;
    this.#items = this.#all();
  }

  next(buffer: ChunkBuffer): Buffer | undefined {
    this.#earlierRuns ??= [...this.#held].length;
    const chunk = this.#nextItems(buffer);
    if (chunk !== undefined) return chunk;
    const run = (this.#runs ??= [...this.#held].slice(this.#earlierRuns)).pop();
    return run && encodeRun(run, buffer);
  }

  #nextItems(buffer: ChunkBuffer): Buffer | undefined {
    const items: Item[] = [];
    let [bytes, records] = [0, 0];
    while (bytes < CHUNK_FIELDS_BYTES) {
      const { value: item } = this.#items.next();
      if (item === undefined) break;
      items.push(item);
      if (item.head !== undefined) records += 1;
      bytes +=
        1 + (item.head === undefined ? 4 : RECORD_FIXED_BYTES + item.head.key.length) + item.text.length;
    }
    if (items.length === 0) return undefined;
    const chunk = beginSectionChunk(buffer, KIND_LOCAL, records, bytes);
    const view = new DataView(chunk.buffer, chunk.byteOffset, chunk.length);
    let offset = ITEMS_OFFSET;
    for (const { tag, head, text } of items) {
      chunk[offset] = tag;
      if (head === undefined) {
        writeUint32(chunk, offset + 1, text.length);
        offset += 5 + chunk.latin1Write(text, offset + 5, text.length);
      } else offset = writeRecord(chunk, view, offset + 1, head, text);
    }
    return chunk;
  }

  *#all(): Generator<Item, undefined> {
    const [view, held] = [this.#view, this.#held];
    for (let image = view.nextLocal(held); image !== undefined; image = view.nextLocal(held)) {
      const places = 'head' in image || image.type === 'string' ? undefined : elementPlaces(image.value);
      if (places !== undefined)
        for (const root of places.roots) for (const page of view.pagesOf(root, held)) yield pageItem(page);
      yield recordItem(image);
    }
    for (const index of view.searchIndexes) {
      for (const root of index.roots) for (const page of view.pagesOf(root, held)) yield pageItem(page);
      yield indexItem(index);
    }
    return undefined;
  }
}

function recordItem(image: RecordImage | ColdRecord): Item {
  if (!('head' in image)) return { tag: TAG.record, head: image, text: image.value };
  writeAddress(image.cold);
  SCRATCH.writeDoubleLE(image.dueMs, ADDRESS_BYTES);
  return { tag: TAG.coldRecord, head: image.head, text: SCRATCH.latin1Slice() };
}

function pageItem(page: PageImage): Item {
  if ('node' in page) return { tag: TAG.node, text: page.node };
  if ('piece' in page)
    return { tag: TAG.leaf, text: integerText(page.bytes, 4) + integerText(page.offset, 4) + page.piece };
  writeAddress(page.cold);
  return { tag: TAG.coldLeaf, text: SCRATCH.latin1Slice(0, ADDRESS_BYTES) };
}

function indexItem({ name, bytes, cursorBytes, roots }: StoredIndex): Item {
  const places = placesValue({ bytes, roots, own: '' });
  return { tag: TAG.index, text: integerText(name.length, 4) + name + integerText(cursorBytes, 6) + places };
}

function writeAddress({ serial, block, offset, length }: ColdValue): void {
  SCRATCH.writeUIntLE(serial, 0, 6);
  SCRATCH.writeUInt16LE(block, 6);
  SCRATCH.writeUInt16LE(offset, 8);
  SCRATCH.writeUInt32LE(length, 10);
}

function readAddress(fields: Buffer, at: number): ColdValue {
  return {
    serial: readUint48(fields, at),
    block: readUint16(fields, at + 6),
    offset: readUint16(fields, at + 8),
    length: readUint32(fields, at + 10),
  };
}

/** Throws `Corruption`. */
export function readLocal(fields: Buffer, header: SnapshotHeader, restorer: LocalRestorer): void {
  for (let offset = COUNT_BYTES, index = 0; offset < fields.length; index += 1) {
    const tag = fields[offset] as number;
    if (tag === TAG.record || tag === TAG.coldRecord) {
      const head = readRecord(fields, offset + 1, index, header);
      const { valueStart: at, valueEnd } = head;
      restorer.addRecord(
        tag === TAG.record
          ? withValue(head, fields.latin1Slice(at, valueEnd))
          : { head, cold: readAddress(fields, at), dueMs: fields.readDoubleLE(at + ADDRESS_BYTES) },
      );
      offset = valueEnd;
    } else {
      const start = offset + 5;
      offset = start + readUint32(fields, offset + 1);
      if (offset > fields.length) throw new Corruption(`item ${index} extends beyond the end of its chunk`);
      if (tag === TAG.index) restorer.addSearchIndex(readIndex(fields.subarray(start, offset)));
      else restorer.addPage(readPage(tag, fields, start, offset));
    }
  }
}

function readPage(tag: number, fields: Buffer, start: number, end: number): PageImage {
  if (tag === TAG.coldLeaf) return { cold: readAddress(fields, start) };
  if (tag === TAG.node) return { node: fields.latin1Slice(start, end) };
  if (tag !== TAG.leaf) throw new Corruption(`an item has the unknown tag ${tag}`);
  const piece = fields.latin1Slice(start + 8, end);
  return { piece, bytes: readUint32(fields, start), offset: readUint32(fields, start + 4) };
}

function readIndex(item: Buffer): Omit<StoredIndex, 'identity'> {
  const nameEnd = 4 + readUint32(item, 0);
  const places = elementPlaces(item.latin1Slice(nameEnd + 6));
  if (places === undefined) throw new Corruption('a search index has no roots');
  const { bytes, roots } = places;
  return { name: item.latin1Slice(4, nameEnd), cursorBytes: readUint48(item, nameEnd), bytes, roots };
}
