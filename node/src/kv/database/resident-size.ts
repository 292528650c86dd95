/**
 * Estimates the memory that keys need if all their values are on disk. The estimate decides the quota, so it
 * depends only on the state, and its constants belong to the cluster version.
 */
import { RESIDENT_VALUE_BYTES_MAX } from '../heap/record-heap.ts';
import { STUB_BYTES } from '../heap/slab.ts';

/** The header of a record, and its entries in the indexes. */
const KEY_BYTES = 120;
const EXPIRY_BYTES = 16;
/** The addresses of pages and the tables of blocks. */
const CONTENT_SHARE = 1 / 128;

/** The part of a record that stays in memory. */
export function headBytesOf(keyBytes: number, valueBytes: number, expiresAtMs: number): number {
  const keptBytes = valueBytes > RESIDENT_VALUE_BYTES_MAX ? STUB_BYTES : valueBytes;
  return KEY_BYTES + keyBytes + keptBytes + (expiresAtMs === 0 ? 0 : EXPIRY_BYTES);
}

/** Every term is exact in a double, so sums do not depend on their order. */
export function residentBytesOf(sizes: {
  readonly headBytes: number;
  readonly contentBytes: number;
}): number {
  return sizes.headBytes + CONTENT_SHARE * sizes.contentBytes;
}
