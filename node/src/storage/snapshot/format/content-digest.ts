/**
 * The content digest: a SHA-256 hash of everything that a store holds at one slot.
 *
 * It is computed from the sections of a snapshot, because their items are the canonical form of the state:
 * they do not depend on the memory layout, the hash seed or the history of a replica, and whatever is added
 * to the state is added to them. Each section has a hash of its own, which leaves out the chunk boundaries. A
 * snapshot can therefore be hashed in parts: see `snapshot/trial-load.ts`.
 *
 * Replicas of different releases compare this digest. The encoding of the items may change only with the
 * cluster version.
 */
import { createHash, type Hash } from 'node:crypto';
import type { StoreHeader } from '../../../kv/database/store-view.ts';
import { CHUNK_HEADER_BYTES, ChunkBuffer, type SnapshotChunk } from './chunk.ts';
import { KIND_DATABASE } from './database-marker.ts';
import { decodeHeader, encodeHeader, KIND_HEADER } from './header.ts';
import { KIND_ELEMENTS } from './elements-section.ts';
import { KIND_RECORDS } from './records-section.ts';
import { COUNT_BYTES } from './section.ts';
import { KIND_END } from './snapshot.ts';

/** 128 bits are enough to detect accidental differences, and short enough to show in a table. */
const DIGEST_DIGITS = 32;

export type ContentChunk = Pick<SnapshotChunk, 'kind' | 'fields'>;

export class ContentDigest {
  /** By the kind of chunk. */
  readonly #sections = new Map<number, Hash>();

  /** The chunks of each section must be added in their order. */
  add({ kind, fields }: ContentChunk): void {
    if (kind === KIND_END) return;
    // The records and elements of all databases share two hashes, in which the markers separate them.
    if (kind === KIND_DATABASE)
      for (const shared of [KIND_RECORDS, KIND_ELEMENTS]) this.add({ kind: shared, fields });
    const hash = this.#sections.get(kind) ?? createHash('sha256');
    this.#sections.set(kind, hash);
    hash.update(kind === KIND_HEADER ? countersOf(decodeHeader(fields).store) : fields.subarray(COUNT_BYTES));
  }

  /** Returns the digest in hexadecimal. It can be called only once. */
  finish(): string {
    const all = createHash('sha256');
    for (const [kind, hash] of [...this.#sections].toSorted(([one], [other]) => one - other))
      all.update(Uint8Array.of(kind)).update(hash.digest());
    return all.digest('hex').slice(0, DIGEST_DIGITS);
  }
}

/** Splits a chunk as `SnapshotWriter` returns it. */
export function contentOf(chunk: Uint8Array): ContentChunk {
  const bytes = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
  return { kind: bytes[CHUNK_HEADER_BYTES - 1] as number, fields: bytes.subarray(CHUNK_HEADER_BYTES) };
}

/** Computes the digest of a whole snapshot without a pause. */
export function contentDigestOf(snapshot: { next(): Uint8Array | undefined }): string {
  const digest = new ContentDigest();
  for (let chunk = snapshot.next(); chunk !== undefined; chunk = snapshot.next())
    digest.add(contentOf(chunk));
  return digest.finish();
}

/**
 * The header without the cluster, the position in the log and the rolling digest, which describe how the
 * contents came about.
 */
function countersOf(store: StoreHeader): Buffer {
  const applier = { applied: 0, epoch: { round: 0, replica: 0 }, batchNumber: 0, stampMs: 0 };
  const chunk = encodeHeader(
    { cluster: '0'.repeat(32), applier, configurations: [], store: { ...store, digest: [0, 0] } },
    new ChunkBuffer(),
  );
  return chunk.subarray(CHUNK_HEADER_BYTES);
}
