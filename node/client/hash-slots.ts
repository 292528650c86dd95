/** Hash slots, by which a sharded cluster divides database 0. A range of them is written `FIRST-LAST`. */
import { type Bytes, copyBytes } from './entry.ts';

const OPENING_BRACE = 0x7b;
const CLOSING_BRACE = 0x7d;

/** Returns the hash slot whose shard has the key. The shard of slot 0 has all other databases. */
export function slotOf(key: Bytes, database = 0): number {
  if (database !== 0) return 0;
  const bytes = copyBytes(key);
  const open = bytes.indexOf(OPENING_BRACE);
  const close = open < 0 ? -1 : bytes.indexOf(CLOSING_BRACE, open);
  // This is CRC-16/XMODEM. The library is published on its own, and cannot import that of the replica.
  let crc = 0;
  for (const byte of close > open + 1 ? bytes.subarray(open + 1, close) : bytes) {
    crc ^= byte << 8;
    for (let bit = 0; bit < 8; bit += 1) crc = crc & 0x8000 ? (crc << 1) ^ 0x1021 : crc << 1;
  }
  return crc & 0x3fff;
}

export function firstSlotOf(range: string): number {
  return Number.parseInt(range, 10);
}

export function isInRange(slot: number, range: string): boolean {
  return slot >= firstSlotOf(range) && slot <= Number(range.slice(range.indexOf('-') + 1));
}

/** Returns the ranges into which a replica has asked to divide a request, from an error of any transport. */
export function rangesOf(error: unknown): readonly string[] | undefined {
  return (error as { readonly ranges?: readonly string[] } | undefined)?.ranges;
}
