/**
 * The sizes that a segment can have. A segment gets its name only at its full size, and never shrinks, so a
 * shorter file has been truncated.
 */

export interface SegmentSizes {
  /** The size of a segment, a multiple of the sector size. Only a longer record gets a longer segment. */
  readonly segmentBytes: number;
  /** The size of the segments in a directory that a restore or a recovery has created. */
  readonly seedSegmentBytes?: number;
}

/** The sizes that all releases use. A segment holds a second or two of writes at full speed. */
export const SEGMENT_SIZES = {
  segmentBytes: 32 * 1024 * 1024,
  seedSegmentBytes: 1024 * 1024,
} as const satisfies SegmentSizes;

/** The spare of a seed. A replica may have begun to extend it, so it can have any larger size too. */
const SEED_SPARE = 2;

export function isTruncated(number: number, bytes: number, sizes: SegmentSizes): boolean {
  const { segmentBytes, seedSegmentBytes = segmentBytes } = sizes;
  if (bytes >= segmentBytes) return false;
  return number === SEED_SPARE ? bytes < seedSegmentBytes : bytes !== seedSegmentBytes;
}
