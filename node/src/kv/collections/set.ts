/**
 * The thresholds of a large set: Redis's defaults for `set-max-listpack-entries`, `set-max-listpack-value`
 * and `set-max-intset-entries`.
 */
import type { Keyspace } from '../keyspace/keyspace.ts';
import type { Opening } from './collection-record.ts';
import type { ElementRules } from './named/element-rules.ts';
import { NamedElements } from './named/named-elements.ts';

export const SET_RULES: ElementRules = {
  type: 'set',
  hasPayload: false,
  packedMax: 128,
  packedBytesMax: 64,
  integersMax: 512,
};

/** The members of a set. An absent key is an empty set. */
export function openSet(keyspace: Keyspace, key: string, opening?: Opening): NamedElements {
  return new NamedElements(keyspace, key, SET_RULES, opening);
}
