/**
 * Chooses the archives from which all shards of a cluster are restored to one time. The steps of a split are
 * ordered in log time, so no hash slot is lost between them (invariant SplitIsOrderedInTime).
 */
import { refused } from '../../../lib/cli/failure.ts';
import { backupsFor, type Catalog, windowsOf } from '../catalog.ts';
import { timeText } from '../../../lib/cli/output.ts';
import type { ShardRecord } from './shard-record.ts';

/** A shard has several archives after a failed split or a forced recovery. */
export interface ShardArchive {
  readonly cluster: string;
  readonly catalog: Catalog;
  readonly record: ShardRecord;
}

/** Returns the newest archive of each shard that may own hash slots. `first` is that of shard 0. */
export function currentArchives<Archive extends ShardArchive>(
  first: Archive,
  others: readonly Archive[],
): Archive[] {
  const current = new Map([[0, first]]);
  for (const { record } of current.values()) {
    for (const { shard } of record.shards) {
      const [newest] = archivesOf(shard, others);
      if (newest !== undefined && !current.has(shard)) current.set(shard, newest);
    }
    const target = others.find(({ cluster }) => cluster === record.givenTo?.cluster);
    if (target !== undefined && !current.has(target.record.shard)) current.set(target.record.shard, target);
  }
  return [...current.values()];
}

/**
 * Returns an archive for each shard that existed at that time, by number. `timeIn` returns the same moment in
 * the log time of an archive. Throws `CommandFailure`.
 */
export function archivesAt(
  first: ShardArchive,
  others: readonly ShardArchive[],
  timeMs: number,
  timeIn: (archive: ShardArchive) => number = () => timeMs,
): ShardArchive[] {
  const ownersOf = (shard: number): ShardArchive[] =>
    shard === 0
      ? [first]
      : archivesOf(shard, others).filter((archive) => ownerSinceMs(archive) <= timeIn(archive));
  const shards = currentArchives(first, others).map(({ record }) => record.shard);
  const highest = Math.max(...shards.filter((shard) => ownersOf(shard).length > 0));
  return Array.from({ length: highest + 1 }, (_, shard) => {
    const archive = ownersOf(shard).find((each) => backupsFor(each.catalog, timeIn(each)).length > 0);
    if (archive !== undefined) return archive;
    throw missingFromArchive(shard, timeText(timeMs));
  });
}

export function missingFromArchive(shard: number, time: string): Error {
  return refused(
    `shard ${shard} existed at ${time}, but the archive cannot restore it to that time`,
    'choose a --time that all shards cover: paxosctl archive list shows their time ranges',
  );
}

/** Owners come first, and the newest of them before the others. */
function archivesOf<Archive extends ShardArchive>(shard: number, all: readonly Archive[]): Archive[] {
  return all
    .filter(({ record }) => record.shard === shard)
    .toSorted(
      (a, b) =>
        Number(b.record.isOwner) - Number(a.record.isOwner) || leadOf(b, a) || reachMs(b) - reachMs(a),
    );
}

/** Whether `other` has taken the place of `archive`, by a restore or a forced recovery of that one shard. */
export function isReplacedBy(archive: ShardArchive, other: ShardArchive): boolean {
  const [own, { lineage, shard, isOwner }] = [archive.record, other.record];
  return lineage === own.lineage && shard === own.shard && isOwner && leadOf(other, archive) > 0;
}

/**
 * The revisions of a group begin above those of the one that it replaces, which may still be archived later.
 * Returns 0 unless both have a backup.
 */
function leadOf(one: ShardArchive, other: ShardArchive): number {
  const [ours, theirs] = [one, other].map(({ catalog }) => catalog.backups.at(-1)?.revision);
  return ours === undefined || theirs === undefined ? 0 : ours - theirs;
}

/** A target that was promoted after a forced recovery has no `take`. */
function ownerSinceMs({ record, catalog }: ShardArchive): number {
  if (!record.isOwner) return Infinity;
  return record.takenAtMs ?? Date.parse(catalog.backups[0]?.time ?? '');
}

/** An archive without a backup counts as far as its log goes, so that a restore reports what it lacks. */
export function reachMs({ catalog }: ShardArchive): number {
  const end = windowsOf(catalog).at(-1)?.to;
  return end === undefined ? (catalog.log.at(-1)?.timeMs ?? 0) : Date.parse(end);
}
