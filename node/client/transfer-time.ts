/** A time limit that suits small requests would end every attempt to transfer a large value. */

/** A cluster under load still receives, replicates and stores this much in a second. */
const BYTES_PER_SECOND_MIN = 4 * 1024 * 1024;

/** The time to add to a limit for a request or response of this size. It is 0 for small ones. */
export function transferMs(bytes: number): number {
  return 1_000 * Math.floor(bytes / BYTES_PER_SECOND_MIN);
}
