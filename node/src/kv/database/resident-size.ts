/**
 * Estimates the memory that keys need if all their values are on disk. The estimate decides the quota, so it
 * depends only on the state, and its constants belong to the cluster version.
 */
import { RESIDENT_VALUE_BYTES_MAX } from '../heap/record-heap.ts';
import { STUB_BYTES } from '../heap/record-layout.ts';
import type { Contents } from '../pages/collection-value.ts';
import { SHORT_ENTRY_BYTES_MAX } from '../pages/long-entry.ts';

/** The header of a record, its padding, and its entries in the indexes. */
const KEY_BYTES = 80;
/** The longer header, and the entry in the expiry heap. */
const EXPIRY_BYTES = 28;
/** The addresses of pages and the tables of blocks. */
const CONTENT_SHARE = 1 / 128;

/** An inner node with the addresses of its leaves, which each sequence needs once it exceeds one leaf. */
const TREE_BYTES = 80;

/** The part of a collection's pages that stays in memory, however few they are. */
export function treeBytesOf(contents: Contents): number {
  return typeof contents === 'string' || contents.bytes <= SHORT_ENTRY_BYTES_MAX
    ? 0
    : TREE_BYTES * contents.roots.length;
}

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
