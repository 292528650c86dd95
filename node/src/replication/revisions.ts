/**
 * Chooses the first revision of a cluster that may lack the last writes of its predecessor. Clients remember
 * revisions, for example as fencing tokens, so none of the lost ones may be issued again.
 */
import { InvalidInput } from '../../lib/errors.ts';

/**
 * The minimum gap, which matters if a clock is wrong. It is more changes than a cluster can make in half a
 * day.
 */
const GAP_MIN = 1_000_000_000;
/**
 * A cluster starts at revision 0 or at one derived from its creation time, and averages fewer changes per
 * millisecond than this over its life. A cluster that is created later therefore starts above it, even if one
 * backup is restored twice. At this rate 48 bits last until the year 2108.
 */
const PER_MILLISECOND = 64;
/** Snapshots store revisions in 48 bits, and about 10^12 of them must remain for the new cluster. */
const REVISION_MAX = 2 ** 48 - 2 ** 40;

/**
 * Returns the first revision of a cluster that is created at `nowMs` from a state at `revision`. Throws
 * `InvalidInput` if the revisions are exhausted.
 */
export function revisionAfter(revision: number, nowMs: number): number {
  const least = revision + GAP_MIN;
  const byTime = nowMs * PER_MILLISECOND;
  // A clock that is far ahead must not use up the revisions of all later clusters.
  const next = byTime > REVISION_MAX ? least : Math.max(least, byTime);
  if (!hasRevisionsAfter(revision)) {
    throw new InvalidInput(
      'revision',
      revision,
      `must leave room for another ${GAP_MIN} up to ${REVISION_MAX}`,
    );
  }
  return next;
}

/**
 * Returns the revision of a shard that reclaims a range, which the target of its split may have served for a
 * while. The gap is small enough for `revisionAfter` to cover nine such steps that a recovery has lost.
 */
export function revisionAfterReclaim(revision: number): number {
  return hasRevisionsAfter(revision) ? revision + GAP_MIN / 10 : revision;
}

export function hasRevisionsAfter(revision: number): boolean {
  return revision + GAP_MIN <= REVISION_MAX;
}
