/** Lists the archives at a destination, and describes the times that each of them can restore. */
import { ArchiverClock } from './archiver-clock.ts';
import { type Catalog, windowsOf } from './catalog.ts';
import { ClusterArchive, clustersAt, type Warn } from './cluster-archive.ts';
import type { Destination } from './destination.ts';

export interface ListedArchive {
  readonly archive: ClusterArchive;
  readonly catalog: Catalog;
  readonly clock: ArchiverClock;
}

/** Lists the clusters that have a backup or a log, and whose ID begins with `cluster`. */
export async function listArchives(
  destination: Destination,
  warn: Warn,
  cluster = '',
): Promise<ListedArchive[]> {
  const listed: ListedArchive[] = [];
  for (const id of await clustersAt(destination)) {
    if (!id.startsWith(cluster)) continue;
    const archive = new ClusterArchive(destination, id, warn);
    const catalog = await archive.list();
    const clock = new ArchiverClock(archive, catalog.log);
    if (catalog.backups.length + catalog.log.length > 0) listed.push({ archive, catalog, clock });
  }
  return listed;
}

export function hasBackup({ catalog }: ListedArchive): boolean {
  return catalog.backups.length > 0;
}

export function windowsText({ archive, catalog }: ListedArchive): string {
  if (catalog.backups.length === 0) return `cluster ${archive.cluster} has a log but no backup`;
  return `cluster ${archive.cluster} can be restored ${windowsOf(catalog)
    .map(({ from, to }) => `from ${from} to ${to}`)
    .join(', and ')}`;
}
