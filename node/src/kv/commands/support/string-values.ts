/** Operations on string values that strings, bitmaps and HyperLogLogs share. */
import { SINCE } from '../../../paxos/cluster-version.ts';
import { type Integer, parseInteger } from '../../../redis/integer.ts';
import { refuse } from '../../declaration/argument-reader.ts';
import { LONG_STRING_TOO_LONG, STRING_TOO_LONG } from '../../error-replies.ts';
import type { KeyRecord } from '../../heap/key-record.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { COPIED_BYTES, LONG_STRING_BYTES_MAX, STRING_BYTES_MAX } from '../../limits.ts';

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

export function hasLongStrings(keyspace: Keyspace): boolean {
  return keyspace.agreedVersion >= SINCE.stringsInPieces;
}

export function stringBytesMax(keyspace: Keyspace): number {
  return hasLongStrings(keyspace) ? LONG_STRING_BYTES_MAX : STRING_BYTES_MAX;
}

/** Refuses the command if a string of this length exceeds the limit of the agreed version. */
export function requireLength(keyspace: Keyspace, length: number): void {
  if (length > stringBytesMax(keyspace))
    refuse(hasLongStrings(keyspace) ? LONG_STRING_TOO_LONG : STRING_TOO_LONG);
}

/** Before version 4, a command is charged for a copy of these bytes, whether it touches them or not. */
export function chargeOlderCopy(keyspace: Keyspace, bytes: number): void {
  if (!hasLongStrings(keyspace)) keyspace.chargeWork(bytes / COPIED_BYTES);
}

/** Like `requireLength`, for the elements of a collection. */
export function requireLengths(keyspace: Keyspace, texts: readonly string[]): void {
  for (const { length } of texts) requireLength(keyspace, length);
}

/** Resolves an offset that counts from the end if it is negative. The result is never below 0. */
export function offsetFromStart(offset: Integer, length: number): number {
  return Math.max(0, offset < 0 ? length + Number(offset) : Number(offset));
}
