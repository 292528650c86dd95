/** Decides the form of a replica's next snapshot, and estimates what snapshots take on its disk. */
import { NOTHING_COLD } from '../../kv/heap/cold/cold-tier.ts';
import { SINCE } from '../../paxos/cluster-version.ts';
import type { SnapshotParts } from './parts.ts';

/** The references to cold values take less than this share of their size. */
const REFERENCES_SHARE = 1 / 64;

type Parts = Pick<SnapshotParts, 'applier' | 'core' | 'snapshots'>;

function coldFiguresOf({ applier }: Parts): Readonly<typeof NOTHING_COLD> {
  return applier.store.mover?.tier.figures ?? NOTHING_COLD;
}

/** The size of the values that a local snapshot would leave out. If it is 0, the next snapshot is portable. */
export function referredBytes(parts: Parts): number {
  const { liveBytes } = coldFiguresOf(parts);
  return liveBytes > 0 && parts.core.configurations.version >= SINCE.localSnapshots ? liveBytes : 0;
}

/** A size that the next snapshot hardly exceeds, unless a peer needs a portable one. */
export function nextSnapshotBytes(parts: Parts): number {
  const { usedBytes } = parts.applier.store.quota;
  return Math.ceil(
    Math.max(REFERENCES_SHARE * usedBytes, usedBytes - (1 - REFERENCES_SHARE) * referredBytes(parts)),
  );
}

/**
 * The space that the next snapshot would free: runs that no key needs, or a second copy of the cold values.
 * `copiedBytes` were cold when the newest snapshot was taken or loaded, and may have been deleted since.
 */
export function obsoleteBytes(parts: Parts, copiedBytes: number): number {
  const { newest } = parts.snapshots;
  if (newest === undefined) return 0;
  return newest.runs === undefined
    ? Math.min(newest.bytes, Math.max(copiedBytes, referredBytes(parts)))
    : coldFiguresOf(parts).obsoleteBytes;
}
