/** Decides which keys of a database its eviction policy may delete. */
import type { ReadonlyDefinitions } from '../state/definitions.ts';
import { type EvictionPolicy, evictionPolicyOf } from '../state/eviction-settings.ts';
import type { DatabaseStorage } from './storage.ts';

/** Whether the policy evicts only keys that have a deadline. */
export function isVolatile(policy: EvictionPolicy): boolean {
  return policy.startsWith('volatile-');
}

/** Returns the number of keys that may be evicted. */
export function evictableKeys(definitions: ReadonlyDefinitions, { index, records }: DatabaseStorage): number {
  const policy = evictionPolicyOf(definitions, index);
  if (policy === 'noeviction') return 0;
  return isVolatile(policy) ? records.expiring : records.size;
}
