/**
 * Arithmetic on sectors. A disk writes a sector atomically, so after a crash each one is either old or new.
 */
import { BATCH_RECORD_BYTES } from '../../codec/wal-record.ts';
import { isZero } from '../files/zeros.ts';

export const SECTOR_BYTES = 512;

/** The end of the sector that holds the byte at `offset`. */
export function sectorEnd(offset: number): number {
  return offset - (offset % SECTOR_BYTES) + SECTOR_BYTES;
}

export function roundUpToSector(bytes: number): number {
  return Math.ceil(bytes / SECTOR_BYTES) * SECTOR_BYTES;
}

/**
 * Returns where the batch after `end` begins. It moves to the next sector if its batch record would span two.
 */
export function batchStart(end: number): number {
  const next = sectorEnd(end);
  return next - end < BATCH_RECORD_BYTES ? next : end;
}

/**
 * Counts the sectors whose part of `bytes[from … to − 1]` is all zeros, including partial sectors at the
 * ends.
 */
export function zeroSectors(bytes: Uint8Array, from: number, to: number): number {
  let count = 0;
  for (let start = from; start < to; start = sectorEnd(start)) {
    if (isZero(bytes, start, Math.min(sectorEnd(start), to))) count += 1;
  }
  return count;
}
