/**
 * Describes one run that a local snapshot refers to, so that a restart need not read it, and the snapshot's
 * checksum covers its contents.
 *
 *     number of items 4, always 1 · serial number 6 · newest revision 6 · blocks, each: length 4 · CRC-32 4
 */
import { Corruption } from '../../../../lib/errors.ts';
import { readUint32, readUint48, writeUint32, writeUint48 } from '../../../codec/bytes.ts';
import type { Run, RunBlocks } from '../../../kv/heap/cold/run.ts';
import type { ChunkBuffer } from './chunk.ts';
import { beginSectionChunk, COUNT_BYTES, ITEMS_OFFSET } from './section.ts';

export const KIND_RUN = 17;
/** The sums of the fields above. */
const FIXED_BYTES = 12;
const BLOCK_BYTES = 8;

export interface RunImage extends RunBlocks {
  readonly serial: number;
  readonly newestRevision: number;
}

export function encodeRun(run: Run, buffer: ChunkBuffer): Buffer {
  const chunk = beginSectionChunk(buffer, KIND_RUN, 1, FIXED_BYTES + run.ends.length * BLOCK_BYTES);
  writeUint48(chunk, ITEMS_OFFSET, run.file.serial);
  writeUint48(chunk, ITEMS_OFFSET + 6, run.newestRevision);
  for (const [block, end] of run.ends.entries()) {
    const offset = ITEMS_OFFSET + FIXED_BYTES + block * BLOCK_BYTES;
    writeUint32(chunk, offset, end - run.startOf(block));
    writeUint32(chunk, offset + 4, run.checksums[block] as number);
  }
  return chunk;
}

/** Throws `Corruption`. */
export function decodeRun(fields: Buffer): RunImage {
  const first = COUNT_BYTES + FIXED_BYTES;
  if (fields.length <= first || (fields.length - first) % BLOCK_BYTES !== 0)
    throw new Corruption(`the description of a run has ${fields.length} bytes`);
  const ends: number[] = [];
  const checksums: number[] = [];
  for (let offset = first; offset < fields.length; offset += BLOCK_BYTES) {
    ends.push((ends.at(-1) ?? 0) + readUint32(fields, offset));
    checksums.push(readUint32(fields, offset + 4));
  }
  const newestRevision = readUint48(fields, COUNT_BYTES + 6);
  return { serial: readUint48(fields, COUNT_BYTES), newestRevision, ends, checksums };
}
