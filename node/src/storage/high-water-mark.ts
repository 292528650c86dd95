/**
 * The high-water mark: a small file outside the log that names a batch which the log has synced. A log whose
 * end is lost looks like one that was never longer, so only such a file can reveal the loss. The mark may be
 * arbitrarily old, as after a release that does not know it has written to the log, but it is never ahead.
 *
 *     offset  bytes  field
 *     0       4      CRC-32 of the other bytes
 *     4       6      replica id
 *     10      6      batch number
 *     16      6      number of the segment that holds the batch
 *     22      1      1 if the log was closed after this batch, or else 0
 *     23      16     cluster id, or zeros
 */
import { crc32 } from 'node:zlib';
import { readUint32, readUint48, writeUint32, writeUint48 } from '../codec/bytes.ts';
import type { ReplicaId } from '../paxos/ballot.ts';
import type { Done, Files } from './files/files.ts';
import { isZero } from './files/zeros.ts';

export const HIGH_WATER_NAME = 'high-water';

const CHECKSUM_BYTES = 4;
const CLUSTER_OFFSET = 23;
/** The mark fits into one sector, so the disk replaces it atomically. */
const MARK_BYTES = 39;

export interface HighWaterMark {
  readonly replica: ReplicaId;
  readonly cluster: string | undefined;
  /** The batch with this number is on disk, and so are all before it. */
  readonly sequence: number;
  readonly segment: number;
  /** True if the replica stopped after this batch. */
  readonly isFinal: boolean;
}

/** Undefined if no mark has been written. */
export type StoredMark = HighWaterMark | 'damaged' | undefined;

export function encodeMark({ replica, cluster, sequence, segment, isFinal }: HighWaterMark): Uint8Array {
  const bytes = Buffer.alloc(MARK_BYTES);
  writeUint48(bytes, 4, replica);
  writeUint48(bytes, 10, sequence);
  writeUint48(bytes, 16, segment);
  bytes[22] = Number(isFinal);
  if (cluster !== undefined) bytes.write(cluster, CLUSTER_OFFSET, 'hex');
  writeUint32(bytes, 0, crc32(bytes.subarray(CHECKSUM_BYTES)));
  return bytes;
}

/** Ignores any bytes after the mark. */
export function decodeMark(file: Uint8Array): StoredMark {
  const bytes = Buffer.from(file.subarray(0, MARK_BYTES));
  // A crash during the creation of the file leaves it empty, or filled with zeros.
  if (isZero(bytes, 0, bytes.length)) return undefined;
  if (bytes.length < MARK_BYTES || crc32(bytes.subarray(CHECKSUM_BYTES)) !== readUint32(bytes, 0))
    return 'damaged';
  return {
    replica: readUint48(bytes, 4),
    cluster: isZero(bytes, CLUSTER_OFFSET, MARK_BYTES) ? undefined : bytes.toString('hex', CLUSTER_OFFSET),
    sequence: readUint48(bytes, 10),
    segment: readUint48(bytes, 16),
    isFinal: bytes[22] === 1,
  };
}

export function readMark(files: Files, done: Done<StoredMark>): void {
  files.list((error, names) => {
    if (error !== undefined || !names.includes(HIGH_WATER_NAME)) done(error, undefined);
    else readExisting(files, done);
  });
}

function readExisting(files: Files, done: Done<StoredMark>): void {
  files.open(HIGH_WATER_NAME, (openError, file) => {
    if (openError !== undefined) return done(openError, undefined);
    file.read(0, MARK_BYTES, (readError, bytes) => {
      file.close((closeError) => {
        const error = readError ?? closeError;
        done(error, error === undefined ? decodeMark(bytes) : undefined);
      });
    });
  });
}
