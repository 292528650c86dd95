import type { StoredIndex } from '../keyspace/index-storage.ts';

/** The roots of an index, and its decoded definition. */
const INDEX_OVERHEAD_BYTES = 4096;

/**
 * Estimates the memory of a search index for the data size. Entries are inserted at any position, so each
 * page keeps spare capacity. The actual pages differ between replicas.
 */
export function indexMemory({ name, bytes }: StoredIndex): number {
  return INDEX_OVERHEAD_BYTES + name.length + bytes + Math.floor(bytes / 4);
}
