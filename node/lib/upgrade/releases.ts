/** What each cluster version means for the person who upgrades. */

/** The first release that supports each cluster version. */
const FIRST_RELEASES: ReadonlyMap<number, string> = new Map([
  [1, '0.1.0'],
  [2, '0.1.0'],
  [3, '0.2.0'],
  [4, '0.3.0'],
  [5, '0.4.0'],
  [6, '0.5.0'],
  [7, '0.6.0'],
  [8, '0.7.0'],
]);

/** The fixes that take effect only at each cluster version. The changelog has the complete list. */
const FIXES: ReadonlyMap<number, string> = new Map([
  [
    8,
    'cursors no longer count as data or hold other clients, no script can write during a live migration, a divided MGET is atomic, and scripts and transactions refuse the negation of a field outside the schema',
  ],
]);

/** The oldest release that can run a cluster of this version. Undefined for a version of a later release. */
export function firstReleaseWith(version: number): string | undefined {
  return FIRST_RELEASES.get(version);
}

/** The newest cluster version of a release. Undefined for a release that this program does not know. */
export function versionOfRelease(release: string): number | undefined {
  return [...FIRST_RELEASES].findLast(([, first]) => first === release)?.[0];
}

/** Describes the fixes of the versions after `from`, up to and including `to`. */
export function fixesBetween(from: number, to: number): string[] {
  return [...FIXES].flatMap(([version, fixes]) => (version > from && version <= to ? [fixes] : []));
}
