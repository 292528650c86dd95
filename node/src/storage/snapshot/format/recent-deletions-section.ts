/**
 * The list of `kv/state/recent-deletions.ts`, with one chunk for each block. Since version 7.
 *
 *     forgotten revision 6 · for each deletion: hash 8 · creation revision 6
 */
import { Corruption } from '../../../../lib/errors.ts';
import { readUint48, writeUint48 } from '../../../codec/bytes.ts';
import type { RecentDeletionsImage } from '../../../kv/state/recent-deletions.ts';
import type { StoreRestorer } from '../../../kv/store-restorer.ts';
import type { ChunkBuffer } from './chunk.ts';
import type { SnapshotHeader } from './header.ts';
import { beginSectionChunk, COUNT_BYTES, countOf, ITEMS_OFFSET, type SectionWriter } from './section.ts';

export const KIND_RECENT_DELETIONS = 14;
const REVISION_BYTES = 6;
/** The hash is an integer of 53 bits, stored as a double. */
const HASH_BYTES = 8;
const DELETION_BYTES = HASH_BYTES + REVISION_BYTES;

export class RecentDeletionsWriter implements SectionWriter {
  readonly #image: RecentDeletionsImage;
  #block = 0;

  constructor(image: RecentDeletionsImage) {
    this.#image = image;
  }

  next(buffer: ChunkBuffer): Buffer | undefined {
    const entries = this.#image.blocks[this.#block];
    if (entries === undefined) return undefined;
    this.#block += 1;
    const count = entries.length / 2;
    const chunk = beginSectionChunk(
      buffer,
      KIND_RECENT_DELETIONS,
      count,
      REVISION_BYTES + count * DELETION_BYTES,
    );
    writeUint48(chunk, ITEMS_OFFSET, this.#image.forgottenRevision);
    for (let index = 0; index < count; index += 1) {
      const offset = ITEMS_OFFSET + REVISION_BYTES + index * DELETION_BYTES;
      chunk.writeDoubleLE(entries[2 * index] as number, offset);
      writeUint48(chunk, offset + HASH_BYTES, entries[2 * index + 1] as number);
    }
    return chunk;
  }
}

export function readRecentDeletions(fields: Buffer, _header: SnapshotHeader, restorer: StoreRestorer): void {
  const count = countOf(fields);
  if (fields.length !== COUNT_BYTES + REVISION_BYTES + count * DELETION_BYTES)
    throw new Corruption(`a chunk of ${count} recent deletions has ${fields.length} bytes`);
  const entries = new Float64Array(2 * count);
  for (let index = 0; index < count; index += 1) {
    const offset = COUNT_BYTES + REVISION_BYTES + index * DELETION_BYTES;
    entries[2 * index] = fields.readDoubleLE(offset);
    entries[2 * index + 1] = readUint48(fields, offset + HASH_BYTES);
  }
  restorer.store.state.recentDeletions.restore(readUint48(fields, COUNT_BYTES), entries);
}
