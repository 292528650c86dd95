/**
 * A checksum for comparing the values of one slot without revealing them. It excludes the ballot, which may
 * differ between replicas.
 */
import { crc32 } from 'node:zlib';
import type { Entry, Value } from '../paxos/entry.ts';
import { valueBytes } from './wal-record.ts';

export interface ValueSummary {
  readonly kind: Value['kind'];
  readonly bytes: number;
  /** CRC-32 of the value, eight hexadecimal digits. */
  readonly checksum: string;
}

export function valueSummary({ value }: Entry): ValueSummary {
  const bytes = valueBytes(value);
  return {
    kind: value.kind,
    bytes: bytes.length,
    checksum: crc32(bytes).toString(16).padStart(8, '0'),
  };
}
