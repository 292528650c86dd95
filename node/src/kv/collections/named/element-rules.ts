/** The differences between hashes and sets, including the thresholds at which they become large. */
import type { ValueType } from '../../heap/value-type.ts';

export interface ElementRules {
  readonly type: ValueType;
  /** False if an element consists only of its name. */
  readonly hasPayload: boolean;
  /**
   * A collection with more elements than that, or a longer name or payload, is large, as in Redis with its
   * default settings.
   */
  readonly packedMax: number;
  readonly packedBytesMax: number;
  /** Up to this many integers are packed in sorted order, if there are no other elements. 0 disables this. */
  readonly integersMax: number;
}
