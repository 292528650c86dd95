import type { StoredIndex } from '../keyspace/index-storage.ts';

/** The roots of an index, and its decoded definition. */
const INDEX_OVERHEAD_BYTES = 4096;

/**
 * Estimates the memory of a search index for the data size. Entries are inserted at any position, so each
 * page keeps spare capacity. The actual pages differ between replicas. They take about 1.2 times the size of
 * the entries for vectors, 1.3 for text, and 1.45 for tags and numbers, as the search benchmark shows.
 */
export function indexMemory({ name, bytes }: StoredIndex): number {
  return INDEX_OVERHEAD_BYTES + name.length + entriesMemory(bytes);
}

/** The part of `indexMemory` that the index would not take without its cursors. */
export function cursorMemory({ bytes, cursorBytes }: StoredIndex): number {
  return entriesMemory(bytes) - entriesMemory(bytes - cursorBytes);
}

function entriesMemory(bytes: number): number {
  return bytes + Math.floor(bytes / 2);
}

/** The size of the entries that take this much memory. */
export function entriesIn(memoryBytes: number): number {
  return Math.ceil((memoryBytes * 2) / 3);
}
