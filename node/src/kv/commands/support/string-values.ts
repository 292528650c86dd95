/** Operations on string values that strings, bitmaps and HyperLogLogs share. */
import type { Integer } from '../../../redis/integer.ts';
import type { KeyRecord } from '../../heap/key-record.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { STRING_BYTES_MAX } from '../../limits.ts';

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

export function isTooLong(value: string): boolean {
  return value.length > STRING_BYTES_MAX;
}

/** Resolves an offset that counts from the end if it is negative. One before the start becomes 0. */
export function offsetFromStart(offset: Integer, length: number): number {
  return Math.max(0, offset < 0 ? length + Number(offset) : Number(offset));
}
