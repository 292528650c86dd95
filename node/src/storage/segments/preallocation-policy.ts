/**
 * Decides when a new segment is *preallocated*: the file system reserves its blocks, which read as zeros
 * although they were never written.
 *
 * Writing the zeros doubles the disk traffic of the log. In return, the syncs in that segment change no
 * metadata, which pays only while writes are small.
 */

/** A write is large from this share of a segment, which is 32 KiB. Pipelines and long values exceed it. */
const LARGE_WRITE_SHARE = 1 / 1024;
/** The decision changes after writes have been above or below that size by this share in total. */
const EXCESS_SHARE_MAX = 1 / 4;
/** Writing a reserved block can need space for metadata, so a disk with less room (1 GiB) gets zeros. */
const AMPLE_SEGMENTS = 32;

export class PreallocationPolicy {
  readonly #segmentBytes: number;
  #excessBytes = 0;
  #areWritesLarge = false;

  constructor(segmentBytes: number) {
    this.#segmentBytes = segmentBytes;
  }

  get areWritesLarge(): boolean {
    return this.#areWritesLarge;
  }

  /** `spareBytes` is the disk space that the log could still take. */
  preallocates(spareBytes: number): boolean {
    return this.#areWritesLarge && spareBytes >= AMPLE_SEGMENTS * this.#segmentBytes;
  }

  noteWrite(bytes: number): void {
    const excessMax = this.#segmentBytes * EXCESS_SHARE_MAX;
    const excess = this.#excessBytes + bytes - this.#segmentBytes * LARGE_WRITE_SHARE;
    this.#excessBytes = Math.max(0, Math.min(excess, excessMax));
    this.#areWritesLarge = this.#areWritesLarge ? excess > 0 : excess >= excessMax;
  }
}
