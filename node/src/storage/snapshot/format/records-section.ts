/**
 * The records of a snapshot, in the order of their keys.
 *
 *     key length 3 · type 1 · value length 4 · create revision 6 · modify revision 6 · version 6 ·
 *     create sequence 6 ·
 *     expiry time ms 8, all bits of the double, 0 for none · key · value
 *
 * The types are those of `kv/heap/value-type.ts`, where a string is 0. The value of a large collection only
 * says how many elements follow in a later section (`elements-section.ts`). Since version 4, the same holds
 * for a long string, whose elements are its pieces.
 */
import { elementPlaces, withoutPages } from '../../../kv/pages/collection-value.ts';
import { Corruption } from '../../../../lib/errors.ts';
import {
  type LocatedRecord,
  type RecordHead,
  type RecordImage,
  withValue,
} from '../../../kv/heap/key-record.ts';
import { STORED_TYPES } from '../../../kv/heap/value-type.ts';
import type { StoreRestorer } from '../../../kv/store-restorer.ts';
import type { RecordSource } from '../../../kv/database/database-view.ts';
import { readUint32, readUint48 } from '../../../codec/bytes.ts';
import { CHUNK_FIELDS_BYTES, type ChunkBuffer } from './chunk.ts';
import type { SnapshotHeader } from './header.ts';
import type { LargeCollections } from './large-collections.ts';
import { beginSectionChunk, COUNT_BYTES, countOf, ITEMS_OFFSET, type SectionWriter } from './section.ts';

export const KIND_RECORDS = 2;
/** The sum of the fields above. */
export const RECORD_FIXED_BYTES = 40;
/** Keys are shorter than 2^24 bytes. */
const TYPE_FACTOR = 2 ** 24;

export class RecordsWriter implements SectionWriter {
  readonly #view: RecordSource;
  readonly #large: LargeCollections;

  /** Adds each large collection that it encounters to `large`. */
  constructor(view: RecordSource, large: LargeCollections) {
    this.#view = view;
    this.#large = large;
  }

  next(buffer: ChunkBuffer): Buffer | undefined {
    const images: RecordImage[] = [];
    let bytes = 0;
    while (bytes < CHUNK_FIELDS_BYTES) {
      const next = this.#view.next();
      if (next === undefined) break;
      const image = next.type === 'string' ? next : this.#withoutElements(next);
      images.push(image);
      bytes += RECORD_FIXED_BYTES + image.key.length + image.value.length;
    }
    if (images.length === 0) return undefined;
    const chunk = beginSectionChunk(buffer, KIND_RECORDS, images.length, bytes);
    const view = new DataView(chunk.buffer, chunk.byteOffset, chunk.length);
    let offset = ITEMS_OFFSET;
    for (const image of images) offset = writeRecord(chunk, view, offset, image, image.value);
    return chunk;
  }

  #withoutElements(image: RecordImage): RecordImage {
    const places = elementPlaces(image.value);
    if (places === undefined) return image;
    this.#large.add({ key: image.key, roots: places.roots });
    return { ...image, value: withoutPages(image.value) };
  }
}

/** `view` shows the same bytes as `target`, and writes numbers faster. */
export function writeRecord(
  target: Buffer,
  view: DataView,
  offset: number,
  image: RecordHead,
  value: string,
): number {
  const { key } = image;
  view.setUint32(offset, STORED_TYPES.indexOf(image.type) * TYPE_FACTOR + key.length, true);
  view.setUint32(offset + 4, value.length, true);
  setUint48(view, offset + 8, image.createRevision);
  setUint48(view, offset + 14, image.modifyRevision);
  setUint48(view, offset + 20, image.version);
  setUint48(view, offset + 26, image.createSequence);
  view.setFloat64(offset + 32, image.expiresAtMs, true);
  const keyOffset = offset + RECORD_FIXED_BYTES;
  target.latin1Write(key, keyOffset, key.length);
  target.latin1Write(value, keyOffset + key.length, value.length);
  return keyOffset + key.length + value.length;
}

function setUint48(view: DataView, offset: number, value: number): void {
  view.setUint32(offset, value, true);
  view.setUint16(offset + 4, value / 2 ** 32, true);
}

export function readRecords(fields: Buffer, header: SnapshotHeader, restorer: StoreRestorer): void {
  const count = countOf(fields);
  const strings: LocatedRecord[] = [];
  let offset = COUNT_BYTES;
  for (let index = 0; index < count; index += 1) {
    const record = readRecord(fields, offset, index, header);
    if (record.type === 'string') strings.push(record);
    else {
      // Restore the records in key order, which fills the blocks of the ordered index.
      if (strings.length > 0) restorer.restoreStrings(strings.splice(0), fields);
      restorer.restoreRecord(withValue(record, fields.latin1Slice(record.valueStart, record.valueEnd)));
    }
    offset = record.valueEnd;
  }
  if (offset !== fields.length) throw new Corruption('a chunk of records holds more than its records');
  restorer.restoreStrings(strings, fields);
}

/** Reads the record at `offset`, which is number `index` in its chunk. */
export function readRecord(
  fields: Buffer,
  offset: number,
  index: number,
  header: SnapshotHeader,
): LocatedRecord {
  const keyOffset = offset + RECORD_FIXED_BYTES;
  const typeAndLength = readUint32(fields, offset);
  const type = STORED_TYPES[Math.floor(typeAndLength / TYPE_FACTOR)];
  if (type === undefined) throw new Corruption(`record ${index} of a chunk has an unknown type`);
  const valueOffset = keyOffset + (typeAndLength % TYPE_FACTOR);
  const end = valueOffset + readUint32(fields, offset + 4);
  if (end > fields.length) throw new Corruption(`record ${index} extends beyond the end of its chunk`);
  const record: LocatedRecord = {
    key: fields.latin1Slice(keyOffset, valueOffset),
    type,
    valueStart: valueOffset,
    valueEnd: end,
    createRevision: readUint48(fields, offset + 8),
    modifyRevision: readUint48(fields, offset + 14),
    version: readUint48(fields, offset + 20),
    createSequence: readUint48(fields, offset + 26),
    expiresAtMs: fields.readDoubleLE(offset + 32),
  };
  if (!isPlausible(record, header)) throw new Corruption(`record ${index} of a chunk contradicts the header`);
  return record;
}

function isPlausible(image: RecordHead, { store }: SnapshotHeader): boolean {
  return (
    image.createRevision <= image.modifyRevision &&
    image.modifyRevision <= store.revision &&
    image.createSequence <= store.createSequence &&
    image.expiresAtMs >= 0
  );
}
