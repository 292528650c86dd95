/**
 * The thresholds of a large hash: Redis's defaults for `hash-max-listpack-entries` and
 * `hash-max-listpack-value`.
 */
import type { Keyspace } from '../keyspace/keyspace.ts';
import type { ElementRules } from './named/element-rules.ts';
import { NamedElements } from './named/named-elements.ts';

export const HASH_RULES: ElementRules = {
  type: 'hash',
  hasPayload: true,
  packedMax: 128,
  packedBytesMax: 64,
  integersMax: 0,
};

/**
 * Opens a hash. A missing key is an empty hash, and fields that have expired at `atMs` are treated as
 * missing.
 */
export function openHash(keyspace: Keyspace, key: string, atMs = keyspace.expiryCutoffMs): NamedElements {
  return new NamedElements(keyspace, key, HASH_RULES, 'present', atMs);
}

/** Opens an empty hash that replaces the key's value when it is saved. */
export function newHash(keyspace: Keyspace, key: string): NamedElements {
  return new NamedElements(keyspace, key, HASH_RULES, 'new');
}
