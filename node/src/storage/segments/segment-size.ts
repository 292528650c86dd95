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

/**
 * A seed consists of the segments 1 and 2. The second is its spare, which a replica may have begun to extend.
 * `previousBytes` is the size of the preceding segment, unless that has been removed.
 */
export function isTruncated(
  number: number,
  bytes: number,
  previousBytes: number | undefined,
  sizes: SegmentSizes,
): boolean {
  const { segmentBytes, seedSegmentBytes = segmentBytes } = sizes;
  if (bytes >= segmentBytes) return false;
  if (number === 1) return bytes !== seedSegmentBytes;
  const mayBeSeedSpare = number === 2 && (previousBytes ?? seedSegmentBytes) === seedSegmentBytes;
  return !mayBeSeedSpare || bytes < seedSegmentBytes;
}
