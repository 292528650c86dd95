/** What makes a hash large, as in Redis: its default settings `hash-max-listpack-entries` and `hash-max-listpack-value`. */
import type { Keyspace } from '../keyspace/keyspace.ts';
import type { ElementRules } from './named/element-rules.ts';
import { NamedElements } from './named/named-elements.ts';

const HASH_RULES: ElementRules = {
  type: 'hash',
  hasPayload: true,
  packedMax: 128,
  packedBytesMax: 64,
  integersMax: 0,
};

/** The fields of a hash, each with its value. An absent key is an empty hash; a field whose deadline has come at `atMs` is absent. */
export function openHash(keyspace: Keyspace, key: string, atMs = keyspace.expiryCutoffMs): NamedElements {
  return new NamedElements(keyspace, key, HASH_RULES, 'present', atMs);
}

/** An empty hash that takes the place of whatever the key has, once it is saved. */
export function newHash(keyspace: Keyspace, key: string): NamedElements {
  return new NamedElements(keyspace, key, HASH_RULES, 'new');
}
