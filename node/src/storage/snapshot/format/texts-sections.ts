/**
 * The sections whose items are lists of texts: clients that wait for an element, definitions, uploads,
 * gateways and deliveries, each in the order in which they were added. They exist since version 3, uploads
 * since 4, gateways since 5, and deliveries since 7.
 *
 *     length 4 · the texts of an item, with their lengths
 */
import { Corruption, NewerData } from '../../../../lib/errors.ts';
import { textsIn, withLength } from '../../../kv/pages/entry-text.ts';
import type { StoreRestorer } from '../../../kv/store-restorer.ts';
import { DEFINITION_KINDS } from '../../../kv/state/definitions.ts';
import { readUint32, writeUint32 } from '../../../codec/bytes.ts';
import { CHUNK_FIELDS_BYTES, type ChunkBuffer } from './chunk.ts';
import type { SnapshotHeader } from './header.ts';
import { beginSectionChunk, COUNT_BYTES, countOf, ITEMS_OFFSET, type SectionWriter } from './section.ts';

export const KIND_WAITS = 6;
export const KIND_DEFINITIONS = 7;
export const KIND_UPLOADS = 12;
export const KIND_GATEWAYS = 13;
export const KIND_DELIVERIES = 15;
/** The size of the length prefix of each item. */
const LENGTH_BYTES = 4;

type Texts = readonly string[];

export class TextsWriter implements SectionWriter {
  readonly #kind: number;
  readonly #items: Iterator<Texts, undefined>;

  constructor(kind: number, items: Iterable<Texts>) {
    this.#kind = kind;
    this.#items = items[Symbol.iterator]();
  }

  next(buffer: ChunkBuffer): Buffer | undefined {
    const items: string[] = [];
    let bytes = 0;
    while (bytes < CHUNK_FIELDS_BYTES) {
      const texts = this.#items.next().value;
      if (texts === undefined) break;
      const item = texts.map(withLength).join('');
      items.push(item);
      bytes += LENGTH_BYTES + item.length;
    }
    if (items.length === 0) return undefined;
    const chunk = beginSectionChunk(buffer, this.#kind, items.length, bytes);
    let offset = ITEMS_OFFSET;
    for (const item of items) {
      writeUint32(chunk, offset, item.length);
      offset += LENGTH_BYTES;
      offset += chunk.latin1Write(item, offset);
    }
    return chunk;
  }
}

export function readWaits(fields: Buffer, _header: SnapshotHeader, restorer: StoreRestorer): void {
  restorer.restoreWaits(itemsOf(fields));
}

export function readDefinitions(fields: Buffer, _header: SnapshotHeader, restorer: StoreRestorer): void {
  for (const [written, name, text] of itemsOf(fields)) {
    const kind = DEFINITION_KINDS.find((each) => each === written);
    if (kind === undefined) throw new NewerData(`a snapshot has a definition of the unknown kind ${written}`);
    if (name === undefined || text === undefined) throw new Corruption('a definition lacks its text');
    restorer.restoreDefinition([kind, name, text]);
  }
}

export function readUploads(fields: Buffer, _header: SnapshotHeader, restorer: StoreRestorer): void {
  for (const image of itemsOf(fields)) restorer.restoreUpload(image);
}

export function readGateways(fields: Buffer, _header: SnapshotHeader, restorer: StoreRestorer): void {
  for (const item of itemsOf(fields)) restorer.restoreGatewayItem(item);
}

export function readDeliveries(fields: Buffer, _header: SnapshotHeader, restorer: StoreRestorer): void {
  for (const item of itemsOf(fields)) restorer.restoreDeliveryItem(item);
}

function itemsOf(fields: Buffer): Texts[] {
  const count = countOf(fields);
  const items: Texts[] = [];
  let offset = COUNT_BYTES;
  for (let index = 0; index < count; index += 1) {
    const start = offset + LENGTH_BYTES;
    if (start > fields.length) throw new Corruption(`item ${index} extends beyond the end of its chunk`);
    offset = start + readUint32(fields, offset);
    if (offset > fields.length) throw new Corruption(`item ${index} extends beyond the end of its chunk`);
    items.push(textsIn(fields.latin1Slice(start, offset)));
  }
  if (offset !== fields.length) throw new Corruption('a chunk holds more than its items');
  return items;
}
