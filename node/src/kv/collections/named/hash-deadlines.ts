/**
 * When fields of a hash end, as the value of its record tells it: the store looks there when something is due. A hash without such deadlines
 * has nothing of it.
 *
 *     first 6 · last 6 · what the deadlines take in sequences 6
 *
 * They stand before the elements of a small hash, whose value begins as a sorted one, and behind the sequences of a large one.
 */
import type { ValueType } from '../../heap/value-type.ts';
import { integerAt, integerText, isSortedValue, ownPartAt, sequenceCount } from '../collection-value.ts';

export interface HashDeadlines {
  readonly firstMs: number;
  /** 0 when a field has none: then the hash stays. */
  readonly lastMs: number;
  readonly bytes: number;
}

/** The latest deadline of a field, as in Redis: more than 2,000 years from now. */
export const FIELD_DEADLINE_MS_MAX = 2 ** 46 - 1;

/** The fields above. */
export const DEADLINES_BYTES = 18;
/** The elements of a large hash, and two for the deadlines of its fields. */
const SEQUENCES_WITH_DEADLINES = 3;
/** So much of the value is enough to find them. */
export const VALUE_HEAD_BYTES = ownPartAt(SEQUENCES_WITH_DEADLINES) + DEADLINES_BYTES;

export function deadlinesText({ firstMs, lastMs, bytes }: HashDeadlines): string {
  return integerText(firstMs, 6) + integerText(lastMs, 6) + integerText(bytes, 6);
}

/** `value` may be cut off after `VALUE_HEAD_BYTES`. Undefined when no field has a deadline. */
export function hashDeadlines(type: ValueType, value: string): HashDeadlines | undefined {
  if (type !== 'hash') return undefined;
  if (isSortedValue(value)) return readDeadlines(value, 1);
  if (sequenceCount(value) !== SEQUENCES_WITH_DEADLINES) return undefined;
  return readDeadlines(value, ownPartAt(SEQUENCES_WITH_DEADLINES));
}

function readDeadlines(value: string, at: number): HashDeadlines {
  return {
    firstMs: integerAt(value, at, 6),
    lastMs: integerAt(value, at + 6, 6),
    bytes: integerAt(value, at + 12, 6),
  };
}
