/**
 * A chunk that says to which database the following records and elements belong. Since version 4.
 *
 *     number of items 4, always 1 · database 2 · number of keys 6 · revision of the last flush or swap 6
 *
 * A store that has never had a key outside of database 0 writes none.
 */
import { readUint16, readUint48, writeUint16, writeUint48 } from '../../../codec/bytes.ts';
import { Corruption } from '../../../../lib/errors.ts';
import type { DatabaseHeader } from '../../../kv/database/database-view.ts';
import { DATABASES_MAX } from '../../../kv/limits.ts';
import type { ChunkBuffer } from './chunk.ts';
import { beginSectionChunk, COUNT_BYTES, countOf, ITEMS_OFFSET, type SectionWriter } from './section.ts';

export const KIND_DATABASE = 8;
/** The sum of the fields after the number of items. */
const MARKER_BYTES = 14;

export class MarkerWriter implements SectionWriter {
  #header: DatabaseHeader | undefined;

  constructor(header: DatabaseHeader) {
    this.#header = header;
  }

  next(buffer: ChunkBuffer): Buffer | undefined {
    if (this.#header === undefined) return undefined;
    const chunk = beginSectionChunk(buffer, KIND_DATABASE, 1, MARKER_BYTES);
    writeUint16(chunk, ITEMS_OFFSET, this.#header.index);
    writeUint48(chunk, ITEMS_OFFSET + 2, this.#header.keys);
    writeUint48(chunk, ITEMS_OFFSET + 8, this.#header.replacedAt);
    this.#header = undefined;
    return chunk;
  }
}

/** Throws `Corruption`. */
export function decodeMarker(fields: Buffer): DatabaseHeader {
  if (countOf(fields) !== 1 || fields.length !== COUNT_BYTES + MARKER_BYTES)
    throw new Corruption(`the marker of a database has ${fields.length} bytes`);
  const index = readUint16(fields, COUNT_BYTES);
  if (index >= DATABASES_MAX) throw new Corruption(`a database has the number ${index}`);
  return {
    index,
    keys: readUint48(fields, COUNT_BYTES + 2),
    replacedAt: readUint48(fields, COUNT_BYTES + 8),
  };
}
