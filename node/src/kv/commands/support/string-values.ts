/** Operations on string values that strings, bitmaps and HyperLogLogs share. */
import { type Integer, parseInteger } from '../../../../lib/redis/integer.ts';
import { refuse } from '../../declaration/argument-reader.ts';
import type { KeyRecord } from '../../heap/key-record.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';

/** Creates the key if `record` is undefined. Otherwise it overwrites the value and keeps the TTL. */
export function saveString(
  keyspace: Keyspace,
  key: string,
  record: KeyRecord | undefined,
  value: string,
): void {
  if (record === undefined) keyspace.put(key, value, 0);
  else keyspace.setValue(record, value);
}

/** The length of the lowest 64-bit integer. */
const INTEGER_BYTES_MAX = 20;

/** Returns the integer that a string holds, if it is one. A longer string is not read. */
export function integerIn(record: KeyRecord): Integer | undefined {
  return record.valueBytes > INTEGER_BYTES_MAX ? undefined : parseInteger(record.value);
}

/** Refuses the command if a string of this length exceeds the limit. */
export function requireLength({ rules }: Keyspace, length: number): void {
  if (length > rules.stringBytesMax) refuse(rules.stringTooLong);
}

/** Like `requireLength`, for the elements of a collection. */
export function requireLengths(keyspace: Keyspace, texts: readonly string[]): void {
  for (const { length } of texts) requireLength(keyspace, length);
}

/** Resolves an offset that counts from the end if it is negative. The result is never below 0. */
export function offsetFromStart(offset: Integer, length: number): number {
  return Math.max(0, offset < 0 ? length + Number(offset) : Number(offset));
}
