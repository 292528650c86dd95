/**
 * The byte layout of a chunk, the container for every part of a snapshot. All integers are little-endian.
 *
 *     offset  bytes  field
 *     0       4      length of the body (kind byte and what follows it)
 *     4       4      CRC-32 of length and body, seeded with the previous chunk's CRC-32 (0 for the first)
 *     8       1      kind
 *     9       …      fields of the kind
 *
 * The checksums are chained, so each covers everything before it. A chunk that is missing, duplicated,
 * reordered or taken from another snapshot is detected immediately.
 */
import assert from 'node:assert/strict';
import { crc32 } from 'node:zlib';
import { Corruption } from '../../../../lib/errors.ts';
import { readUint32, writeUint32 } from '../../../codec/bytes.ts';

/** Length, checksum, kind. */
export const CHUNK_HEADER_BYTES = 9;
const LENGTH_AND_CHECKSUM_BYTES = 8;

/** A section begins a new chunk after this many bytes: a fraction of a millisecond of work. */
export const CHUNK_FIELDS_BYTES = 64 * 1024;

/**
 * The maximum length of a body. A record is never split, and its key and value, at most 8 MiB each, arrived
 * in one frame of the link. Readers refuse a longer body before they buffer it.
 */
export const CHUNK_BODY_BYTES_MAX = 32 * 1024 * 1024;

export interface SnapshotChunk {
  readonly kind: number;
  /** The bytes after the kind, as a view of either the input or a copy of it. */
  readonly fields: Buffer;
  /** Where in the snapshot the chunk begins. */
  readonly offset: number;
}

/** Fits a typical chunk, whose last item may extend beyond `CHUNK_FIELDS_BYTES`. */
const BUFFER_BYTES = 2 * CHUNK_FIELDS_BYTES;

/**
 * A buffer that is reused for each chunk. A new buffer per chunk would trigger a full garbage collection
 * every few hundred chunks, 20 ms each at a million keys. In measurements, that doubled the time of a
 * snapshot.
 */
export class ChunkBuffer {
  #buffer = Buffer.allocUnsafeSlow(BUFFER_BYTES);

  /** Starts a chunk, overwriting the previous one. The fields begin at `CHUNK_HEADER_BYTES`. */
  begin(kind: number, fieldsBytes: number): Buffer {
    const bodyBytes = 1 + fieldsBytes;
    assert(bodyBytes <= CHUNK_BODY_BYTES_MAX, 'chunk-fits: no key and value are longer than a chunk may be');
    const bytes = LENGTH_AND_CHECKSUM_BYTES + bodyBytes;
    if (bytes > this.#buffer.length) this.#buffer = Buffer.allocUnsafeSlow(bytes + BUFFER_BYTES);
    const chunk = this.#buffer.subarray(0, bytes);
    writeUint32(chunk, 0, bodyBytes);
    chunk[LENGTH_AND_CHECKSUM_BYTES] = kind;
    return chunk;
  }
}

/** Writes the checksum into a complete chunk, and returns it as the seed for the next chunk's checksum. */
export function sealChunk(chunk: Buffer, previousChecksum: number): number {
  const checksum = checksumOf(chunk, previousChecksum);
  writeUint32(chunk, 4, checksum);
  return checksum;
}

function checksumOf(chunk: Buffer, previousChecksum: number): number {
  return crc32(chunk.subarray(LENGTH_AND_CHECKSUM_BYTES), crc32(chunk.subarray(0, 4), previousChecksum));
}

export function damageAt(offset: number, what: string, options?: ErrorOptions): Corruption {
  return new Corruption(`a snapshot is damaged at byte ${offset}: ${what}`, options);
}

/**
 * Extracts chunks from input pieces of any length, and verifies their checksums. A chunk within one piece is
 * returned without copying. A chunk that spans pieces is assembled in a reused buffer.
 */
export class ChunkReader {
  /** The newest piece. Its first `#used` bytes have been consumed. */
  #piece: Buffer = Buffer.alloc(0);
  #used = 0;
  /** The start of a chunk, collected from earlier pieces. Only the first `#gatheredBytes` bytes are valid. */
  #gathered: Buffer = Buffer.alloc(0);
  #gatheredBytes = 0;
  #offset = 0;
  #checksum = 0;

  /** Where the next chunk begins. */
  get offset(): number {
    return this.#offset;
  }

  /** The number of received bytes that are not part of a complete chunk yet. */
  get pending(): number {
    return this.#gatheredBytes + this.#piece.length - this.#used;
  }

  /**
   * Adds a piece. Until `next` returns undefined, the bytes must not change and no other piece may be added.
   */
  push(bytes: Uint8Array): void {
    assert(this.#used === this.#piece.length, 'pieces-in-turn: a piece is used up before the next one comes');
    this.#piece = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#used = 0;
  }

  /**
   * Returns the next chunk, valid until the next call, or undefined if it is incomplete. Throws `Corruption`.
   */
  next(): SnapshotChunk | undefined {
    const head = this.#take(LENGTH_AND_CHECKSUM_BYTES);
    if (head === undefined) return undefined;
    const bodyBytes = readUint32(head, 0);
    if (bodyBytes === 0 || bodyBytes > CHUNK_BODY_BYTES_MAX) {
      throw damageAt(this.#offset, `a chunk of ${bodyBytes} bytes`);
    }
    const chunk = this.#take(LENGTH_AND_CHECKSUM_BYTES + bodyBytes);
    if (chunk === undefined) return undefined;
    const checksum = checksumOf(chunk, this.#checksum);
    if (checksum !== readUint32(chunk, 4)) throw damageAt(this.#offset, 'a chunk has a wrong checksum');
    this.#checksum = checksum;
    const offset = this.#offset;
    this.#offset += chunk.length;
    if (this.#gatheredBytes > 0) this.#gatheredBytes = 0;
    else this.#used += chunk.length;
    return { kind: chunk[8] as number, fields: chunk.subarray(CHUNK_HEADER_BYTES), offset };
  }

  /** Returns the next `bytes` unconsumed bytes. If there are fewer, it buffers them and returns undefined. */
  #take(bytes: number): Buffer | undefined {
    if (this.#gatheredBytes === 0 && this.#piece.length - this.#used >= bytes) {
      return this.#piece.subarray(this.#used, this.#used + bytes);
    }
    if (this.#gathered.length < bytes) this.#growGathered(bytes);
    const missing = Math.max(0, bytes - this.#gatheredBytes);
    const end = Math.min(this.#piece.length, this.#used + missing);
    this.#piece.copy(this.#gathered, this.#gatheredBytes, this.#used, end);
    this.#gatheredBytes += end - this.#used;
    this.#used = end;
    return this.#gatheredBytes < bytes ? undefined : this.#gathered.subarray(0, bytes);
  }

  #growGathered(bytes: number): void {
    const grown = Buffer.allocUnsafeSlow(Math.max(BUFFER_BYTES, bytes));
    this.#gathered.copy(grown, 0, 0, this.#gatheredBytes);
    this.#gathered = grown;
  }
}
