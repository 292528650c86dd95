/**
 * The keys that the leader offers for eviction under LRU and LFU. Only the leader's usage marks
 * can rank keys, so it puts a list at the front of a batch (`kv.evict`), and every replica takes its victims
 * from that list as the batch's writes need room. A list ends with its batch, so no snapshot contains one.
 */

/** A key is named by its creation sequence number, which is short, unique and equal on all replicas. */
export interface Candidate {
  readonly database: number;
  readonly createSequence: number;
}

/** The database takes 2 bytes and the sequence number 6, both little-endian. */
const CANDIDATE_BYTES = 8;

/** Returns the arguments of `kv.evict`. `revision` is that of the state in which the keys were chosen. */
export function encodeCandidates(revision: number, candidates: readonly Candidate[]): string[] {
  const bytes = Buffer.allocUnsafe(candidates.length * CANDIDATE_BYTES);
  let at = 0;
  for (const { database, createSequence } of candidates)
    at = bytes.writeUIntLE(createSequence, bytes.writeUInt16LE(database, at), 6);
  return [String(revision), bytes.toString('latin1')];
}

export class EvictionCandidates {
  /** A key that has changed after this revision is in use, and is not evicted. */
  readonly revision: number;
  readonly #bytes: Buffer;
  readonly #offsets = new Map<string, number>();

  /** Takes the arguments of `kv.evict`. */
  constructor(revision: string, encoded: string) {
    this.revision = Number(revision);
    this.#bytes = Buffer.from(encoded, 'latin1');
  }

  /** Returns the next candidate. Each `reader` passes through the whole list once. */
  next(reader: string): Candidate | undefined {
    const bytes = this.#bytes;
    const at = this.#offsets.get(reader) ?? 0;
    if (at + CANDIDATE_BYTES > bytes.length) return undefined;
    this.#offsets.set(reader, at + CANDIDATE_BYTES);
    return { database: bytes.readUInt16LE(at), createSequence: bytes.readUIntLE(at + 2, 6) };
  }
}
