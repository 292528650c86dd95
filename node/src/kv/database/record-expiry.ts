/** Decides whether a record has expired. An expired record is absent, although it is deleted only later. */
import { hashExpiries, VALUE_HEAD_BYTES } from '../collections/named/hash-expiries.ts';
import { isPast, type KeyRecord } from '../heap/key-record.ts';
import type { Records } from './records.ts';

/** Whether the expiry time of the key has passed, or those of all fields of a hash. */
export function isExpiredAt(record: KeyRecord, cutoffMs: number): boolean {
  return isPast(record.expiresAtMs, cutoffMs) || isPast(lastFieldExpiryMs(record), cutoffMs);
}

/**
 * Like `isExpiredAt` for a current record, but avoids reading a hash in which no field is due.
 */
export function isAbsent(records: Records, record: KeyRecord, cutoffMs: number): boolean {
  if (isPast(record.expiresAtMs, cutoffMs)) return true;
  return record.type === 'hash' && isPast(records.dueMsOf(record), cutoffMs) && isExpiredAt(record, cutoffMs);
}

/** Returns 0 unless the record is a hash in which every field has an expiry time. */
function lastFieldExpiryMs(record: KeyRecord): number {
  if (record.type !== 'hash') return 0;
  return hashExpiries('hash', record.part(0, Math.min(VALUE_HEAD_BYTES, record.valueBytes)))?.lastMs ?? 0;
}
