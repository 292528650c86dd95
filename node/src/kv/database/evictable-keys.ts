/** Decides which keys of a database its eviction policy may delete. */
import { elementMemory } from '../pages/collection-value.ts';
import { RECORD_BYTES } from '../limits.ts';
import type { ReadonlyDefinitions } from '../state/definitions.ts';
import { type EvictionPolicy, evictionPolicyOf } from '../state/eviction-settings.ts';
import type { DatabaseStorage } from './storage.ts';

/** Whether the policy evicts only keys that have an expiry time. */
export function isVolatile(policy: EvictionPolicy): boolean {
  return policy.startsWith('volatile-');
}

/** Returns the number of keys that may be evicted. */
export function evictableKeys(definitions: ReadonlyDefinitions, { index, records }: DatabaseStorage): number {
  const policy = evictionPolicyOf(definitions, index);
  if (policy === 'noeviction') return 0;
  return isVolatile(policy) ? records.expiring : records.size;
}

/** Estimates the size of the keys that may be evicted, as if they had the average size. */
export function estimateEvictableBytes(definitions: ReadonlyDefinitions, storage: DatabaseStorage): number {
  const keys = evictableKeys(definitions, storage);
  if (keys === 0) return 0;
  const { usedBytes, records } = storage;
  return keys === records.size ? usedBytes : Math.floor((usedBytes * keys) / records.size);
}

/** Adds up what the keys that have an expiry time count towards the quota. It reads each of them. */
export function expiringBytes({ records }: DatabaseStorage): number {
  const { heap, byExpiry, expiring } = records;
  let bytes = 0;
  for (let position = 0; position < expiring; position += 1) {
    const id = byExpiry.at(position);
    const type = heap.typeOf(id);
    bytes += RECORD_BYTES + heap.keyBytesOf(id) + heap.valueBytesOf(id);
    if (type !== 'string') bytes += elementMemory(type, heap.valueOf(id));
  }
  return bytes;
}
