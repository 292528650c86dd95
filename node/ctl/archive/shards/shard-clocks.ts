/**
 * Finds one moment in the log times of several shards. These normally agree, and using the same log time then
 * keeps the steps of a split in order. After the clocks of one shard were wrong, only the archivers' agree.
 */
import { type ArchiverClock, isNotable } from '../archiver-clock.ts';
import { reachMs, type ShardArchive } from './common-time.ts';

export interface ClockedArchive extends ShardArchive {
  readonly clock: ArchiverClock;
}

/**
 * Returns the log time of each archive that differed when `first` had `timeMs`. Throws `CommandFailure` if
 * one of them cannot be determined.
 */
export async function shiftedTimes(
  first: ClockedArchive,
  others: readonly ClockedArchive[],
  timeMs: number,
): Promise<Map<ShardArchive, number>> {
  const shifted = new Map<ShardArchive, number>();
  const leadMs = await first.clock.leadAtLogTime(timeMs);
  if (leadMs === undefined) return shifted;
  for (const other of others.filter(({ record }) => record.isOwner)) {
    const ownMs = (await other.clock.logTimeAt(timeMs - leadMs)) ?? timeMs;
    if (!isNotable(ownMs - timeMs)) continue;
    // The leads are not exact, so the end of an archive may be missed narrowly.
    const endMs = reachMs(other);
    shifted.set(other, isNotable(ownMs - endMs) ? ownMs : Math.min(ownMs, endMs));
  }
  return shifted;
}

/** Returns the log time that `first` had at the end of the archive. */
export async function endInTimeOf(first: ClockedArchive, archive: ClockedArchive): Promise<number> {
  const endMs = reachMs(archive);
  const leadMs = archive === first ? undefined : await archive.clock.leadAtLogTime(endMs);
  if (leadMs === undefined) return endMs;
  // If the clock of `first` jumped at that moment, the earlier time is the one that both have reached.
  const leads = await first.clock.leadsAround(endMs - leadMs);
  const differenceMs = leads.length === 0 ? 0 : Math.min(...leads) - leadMs;
  return isNotable(differenceMs) ? endMs + differenceMs : endMs;
}
