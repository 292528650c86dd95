/** How much data a volume can hold. */

const MIB = 1024 * 1024;

/**
 * Data in memory needs two snapshots and a log as long as one. Cold data needs its runs with their gaps, a
 * portable snapshot for a peer, and the log that this peer needs afterwards.
 */
const VOLUME_TO_DATA = 3;
/** The log takes this much more, however small the data is. */
const LOG_BYTES = 512 * MIB;
/** Some network file systems report exabytes, which no hello can state. */
const VOLUME_BYTES_MAX = 2 ** 48;

export function quotaOfVolume(volumeBytes: number): number {
  return (
    Math.max(0, Math.floor((Math.min(volumeBytes, VOLUME_BYTES_MAX) - LOG_BYTES) / VOLUME_TO_DATA / MIB)) *
    MIB
  );
}
