/** What tells hashes from sets, and makes them large. */
import type { ValueType } from '../../heap/value-type.ts';

export interface ElementRules {
  readonly type: ValueType;
  /** False where an element is a name and nothing else. */
  readonly hasPayload: boolean;
  /** A collection with more elements than that, or a longer name or payload, is large, as in Redis with its default settings. */
  readonly packedMax: number;
  readonly packedBytesMax: number;
  /** So many integers are kept small and sorted while there is nothing else; 0 where integers are nothing special. */
  readonly integersMax: number;
}
