/**
 * Hashes an array reply that is too long to hold, when something else may enter the digest before it. The
 * hash cannot be computed in advance then, so this keeps what the hash will read. That is at most 64 samples
 * of each text.
 */
import type { Reply } from '../../../../lib/redis/reply.ts';
import { Digest, type EarlyDigest, type ElementDigest } from '../../state/digest.ts';

const CHUNK_BYTES = 64 * 1024;
/** A word is stored in groups of seven bits. This bit marks each group but the last. */
const CONTINUES = 0x80;

export class DeferredDigest implements ElementDigest {
  readonly #length: number;
  readonly #bytesMax: number;
  readonly #beginEarly: () => EarlyDigest;
  #held: Iterable<Reply>;
  #recording = new Recording();
  #early: EarlyDigest | undefined;

  /**
   * `held` has the first of the `length` elements. Once the recording of the others exceeds `bytesMax`, all
   * elements go to the result of `beginEarly`.
   */
  constructor(length: number, held: Iterable<Reply>, bytesMax: number, beginEarly: () => EarlyDigest) {
    this.#length = length;
    this.#held = held;
    this.#bytesMax = bytesMax;
    this.#beginEarly = beginEarly;
  }

  add(element: Reply): void {
    if (this.#early === undefined && this.#recording.bytes > this.#bytesMax) {
      this.#early = this.#beginEarly();
      this.#moveElementsTo(this.#early.digest);
    }
    if (this.#early === undefined) this.#recording.mixReply(element);
    else this.#early.add(element);
  }

  mixInto(digest: Digest): void {
    if (this.#early !== undefined) return this.#early.mixInto(digest);
    digest.beginArray(this.#length);
    this.#moveElementsTo(digest);
  }

  #moveElementsTo(digest: Digest): void {
    for (const element of this.#held) digest.mixReply(element);
    this.#recording.replay(digest);
    this.#held = [];
    this.#recording = new Recording();
  }
}

/** Keeps the words that it is given, instead of mixing them. */
class Recording extends Digest {
  bytes = 0;
  readonly #chunks: Uint8Array[] = [];

  override mix(word: number): void {
    let rest = word >>> 0;
    for (; rest >= CONTINUES; rest >>>= 7) this.#append(CONTINUES | rest);
    this.#append(rest);
  }

  replay(digest: Digest): void {
    let word = 0;
    let shift = 0;
    for (const [index, chunk] of this.#chunks.entries()) {
      for (const byte of chunk.subarray(0, this.bytes - index * CHUNK_BYTES)) {
        word |= (byte & ~CONTINUES) << shift;
        shift += 7;
        if (byte >= CONTINUES) continue;
        digest.mix(word);
        word = shift = 0;
      }
    }
  }

  #append(byte: number): void {
    const offset = this.bytes % CHUNK_BYTES;
    if (offset === 0) this.#chunks.push(new Uint8Array(CHUNK_BYTES));
    (this.#chunks.at(-1) as Uint8Array)[offset] = byte;
    this.bytes += 1;
  }
}
