/**
 * Decides when a new segment is a sparse file, which reads as zeros although they were never written.
 *
 * Writing the zeros doubles the disk traffic of the log. In return, the syncs in that segment change no
 * metadata, and its space is reserved. Neither matters while writes are large and the disk has ample space.
 *
 * A sparse segment is slightly shorter than a normal one, so that it is recognized after a restart.
 */
import { roundUpToSector } from './sectors.ts';
import type { Segment } from './segment.ts';

/** Syncing metadata takes about as long as writing this share of a segment, which is 256 KiB. */
const LARGE_WRITE_SHARE = 1 / 128;
/** Writes count as large once sparse segments would have saved this share of a segment. */
const SAVED_SHARE_MAX = 1 / 2;
/** With room for this many more segments (4 GiB), the disk is unlikely to fill up during the next two. */
const AMPLE_SEGMENTS = 128;
/** The share by which a sparse segment is shorter. It leaves whole blocks for direct I/O. */
const SHORTER_SHARE = 1 / 1024;

export class SparsePolicy {
  readonly sparseBytes: number;
  readonly #segmentBytes: number;
  readonly #isAllowed: boolean;
  /** The zeros that recent writes would save in a sparse segment, less the cost of their metadata. */
  #savedBytes = 0;
  #areWritesLarge = false;

  constructor(segmentBytes: number, isAllowed: boolean) {
    this.sparseBytes = segmentBytes - roundUpToSector(segmentBytes * SHORTER_SHARE);
    this.#segmentBytes = segmentBytes;
    this.#isAllowed = isAllowed;
  }

  isSparse(segment: Segment): boolean {
    return segment.bytes === this.sparseBytes;
  }

  /** `spareBytes` is the disk space that the log could still take. */
  wantsSparse(spareBytes: number): boolean {
    return this.#isAllowed && this.#areWritesLarge && spareBytes >= AMPLE_SEGMENTS * this.#segmentBytes;
  }

  /** A write of no bytes is the probe of an idle log. */
  noteWrite(bytes: number): void {
    const savedMax = this.#segmentBytes * SAVED_SHARE_MAX;
    const saved = bytes === 0 ? 0 : this.#savedBytes + bytes - this.#segmentBytes * LARGE_WRITE_SHARE;
    this.#savedBytes = Math.max(0, Math.min(saved, savedMax));
    this.#areWritesLarge = this.#areWritesLarge ? saved > 0 : saved >= savedMax;
  }
}
