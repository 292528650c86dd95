/**
 * A summary of the field expiry times of a hash, stored in the value of its record. The store reads it when
 * the record is due. A hash without field expiry times has no summary.
 *
 *     first 6 · last 6 · size of the expiry times in sequences 6
 *
 * In a small hash, the summary precedes the elements, and the value has the tag of a sorted one. In a large
 * hash, it follows the sequences.
 */
import type { StoredType } from '../../heap/value-type.ts';
import {
  type Contents,
  integerAt,
  integerText,
  isSortedValue,
  ownPartAt,
  sequenceCount,
} from '../../pages/collection-value.ts';

export interface HashExpiries {
  readonly firstMs: number;
  /** 0 if some field has no expiry time, in which case the hash outlives its expiring fields. */
  readonly lastMs: number;
  readonly bytes: number;
}

/** The latest allowed expiry time of a field, as in Redis: more than 2,000 years from now. */
export const FIELD_EXPIRY_MS_MAX = 2 ** 46 - 1;

/** The total size of the fields above. */
export const EXPIRIES_BYTES = 18;
/** A large hash has one sequence for its elements, and two for the expiry times of its fields. */
const SEQUENCES_WITH_EXPIRIES = 3;
/** A prefix of the value of this length includes the expiry times. */
export const VALUE_HEAD_BYTES = ownPartAt(SEQUENCES_WITH_EXPIRIES) + EXPIRIES_BYTES;

export function expiriesText({ firstMs, lastMs, bytes }: HashExpiries): string {
  return integerText(firstMs, 6) + integerText(lastMs, 6) + integerText(bytes, 6);
}

/** `value` may be truncated after `VALUE_HEAD_BYTES`. Returns undefined if no field has an expiry time. */
export function hashExpiries(type: StoredType, value: string): HashExpiries | undefined {
  if (type !== 'hash') return undefined;
  if (isSortedValue(value)) return readExpiries(value, 1);
  if (sequenceCount(value) !== SEQUENCES_WITH_EXPIRIES) return undefined;
  return readExpiries(value, ownPartAt(SEQUENCES_WITH_EXPIRIES));
}

/** Like `hashExpiries`, for the decoded value of a hash. */
export function expiriesIn(contents: Contents): HashExpiries | undefined {
  if (typeof contents === 'string') return isSortedValue(contents) ? readExpiries(contents, 1) : undefined;
  return contents.roots.length === SEQUENCES_WITH_EXPIRIES ? readExpiries(contents.own, 0) : undefined;
}

function readExpiries(value: string, at: number): HashExpiries {
  return {
    firstMs: integerAt(value, at, 6),
    lastMs: integerAt(value, at + 6, 6),
    bytes: integerAt(value, at + 12, 6),
  };
}
