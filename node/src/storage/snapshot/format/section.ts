/**
 * A part of a snapshot that consists of many items of one kind, in as many chunks as they need. The fields of
 * each chunk begin with the number of its items, so that a snapshot can be counted without being decoded.
 */
import { Corruption } from '../../../../lib/errors.ts';
import type { StoreRestorer } from '../../../kv/store-restorer.ts';
import { readUint32, writeUint32 } from '../../../codec/bytes.ts';
import { CHUNK_HEADER_BYTES, type ChunkBuffer } from './chunk.ts';
import type { SnapshotHeader } from './header.ts';

/** The size of the item count. */
export const COUNT_BYTES = 4;

/** The offset of the first item from the start of the chunk. It follows the item count. */
export const ITEMS_OFFSET = CHUNK_HEADER_BYTES + COUNT_BYTES;

/**
 * Writes the section's chunks, not yet sealed, about `CHUNK_FIELDS_BYTES` at a time; undefined after the
 * last.
 */
export interface SectionWriter {
  next(buffer: ChunkBuffer): Buffer | undefined;
}

/** Loads the items of one chunk into the store. `fields` begin with the item count. Throws `Corruption`. */
export type SectionReader = (fields: Buffer, header: SnapshotHeader, restorer: StoreRestorer) => void;

/** A chunk for `count` items of `itemsBytes` bytes together; they begin at `ITEMS_OFFSET`. */
export function beginSectionChunk(
  buffer: ChunkBuffer,
  kind: number,
  count: number,
  itemsBytes: number,
): Buffer {
  const chunk = buffer.begin(kind, COUNT_BYTES + itemsBytes);
  writeUint32(chunk, CHUNK_HEADER_BYTES, count);
  return chunk;
}

export function countOf(fields: Buffer): number {
  if (fields.length < COUNT_BYTES) throw new Corruption('a chunk has no item count');
  return readUint32(fields, 0);
}
