/**
 * Decides whether a cluster may rise to a version. A request is refused for the obstacles that cannot be forced.
 * The others need the reports of all replicas, because the log may be read from any of them.
 */
import type { LogReaderStatus } from '../admin-api/log-readers.ts';
import { isInProgress, type ReplicationStatus } from '../admin-api/replication.ts';

/**
 * Archivers and replicators read the log several times a second. One that has been silent for this long while
 * another has taken its place was replaced.
 */
const REPLACED_AFTER_MS = 3_000;

export interface UpgradeObstacle {
  /** Says what is in the way, and how to remove it. */
  readonly text: string;
  /** True if the cluster itself would keep working, and only a reader of its log might stop. */
  readonly canBeForced: boolean;
}

/** A member, as the leader sees it. */
export interface UpgradingMember {
  readonly id: string;
  readonly connected: boolean;
  readonly supports?: number | undefined;
  readonly versionMax?: number | undefined;
}

/** The part of a replica's status that concerns upgrades. */
export interface UpgradingReplica {
  readonly id: string;
  readonly members: readonly UpgradingMember[];
  readonly replication?: Pick<ReplicationStatus, 'role' | 'handover' | 'standbys'> | undefined;
  readonly logReaders?: readonly LogReaderStatus[] | undefined;
}

/** `replicas` are all that respond, including the leader. */
export function upgradeObstacles(
  version: number,
  leader: UpgradingReplica,
  replicas: readonly UpgradingReplica[],
): UpgradeObstacle[] {
  const readers = replicas.flatMap(({ logReaders = [] }) => logReaders);
  const forcible = [
    ...(leader.replication?.role === 'standby' ? [FOLLOWS_PRIMARY] : []),
    ...(leader.replication?.standbys ?? []).flatMap(
      (standby) => standbyObstacle(version, standby, readers) ?? [],
    ),
    ...archiverObstacles(version, readers),
    ...leader.members
      .filter(({ id, connected }) => connected && !replicas.some((each) => each.id === id))
      .map(
        ({ id }) => `the admin port of replica ${id} does not respond, so it is unknown who reads its log`,
      ),
  ];
  return [
    ...leaderObstacles(version, leader).map((text) => ({ text, canBeForced: false })),
    ...forcible.map((text) => ({ text, canBeForced: true })),
  ];
}

/** The obstacles that the leader knows of by itself. */
export function leaderObstacles(version: number, leader: Omit<UpgradingReplica, 'id'>): string[] {
  const { role, handover = null } = leader.replication ?? {};
  // A standby, and the target of a split, must be able to reach the version of their source at any time.
  const isHandingOver = role !== 'standby' && isInProgress(handover);
  const operation = (handover?.split ?? null) === null ? 'switchover' : 'split';
  return [
    ...leader.members.flatMap((member) => memberObstacle(version, member) ?? []),
    ...(isHandingOver ? [`a ${operation} is in progress: wait until it has ended`] : []),
  ];
}

/** The highest version to which a cluster could rise without stopping a member or archiver, or 0 if unknown. */
export function followableVersion(leader: UpgradingReplica, replicas: readonly UpgradingReplica[]): number {
  const readers = replicas.flatMap(({ logReaders = [] }) => logReaders);
  return Math.min(
    ...leader.members.map(({ connected, supports = 0, versionMax = supports }) =>
      connected ? Math.min(supports, versionMax) : 0,
    ),
    ...currentReaders(readers, undefined).map(({ supports }) => supports),
  );
}

export const FOLLOWS_PRIMARY =
  'this cluster is a standby, which takes the version of its primary by itself: finish the upgrade of the primary';

function memberObstacle(version: number, member: UpgradingMember): string | undefined {
  const { id, connected, supports = 0, versionMax = version } = member;
  // It may have been stopped in order to return to the previous release.
  if (!connected)
    return `replica ${id} is not connected to the leader: start it, or remove it from the cluster`;
  if (supports < version) return `replica ${id} does not support cluster version ${version}: upgrade it`;
  if (versionMax >= version) return undefined;
  return `replica ${id} holds the cluster at version ${versionMax}: remove --max-cluster-version (spec.engine.maxClusterVersion on Kubernetes)`;
}

function standbyObstacle(
  version: number,
  standby: string,
  readers: readonly LogReaderStatus[],
): string | undefined {
  const reports = currentReaders(readers, standby);
  if (reports.length === 0)
    return `standby ${standby} has not read the log recently, so its release is unknown: start its replicator`;
  if (reports.every(({ supports }) => supports >= version)) return undefined;
  return `standby ${standby} has not reported that it supports cluster version ${version}: upgrade and start all of its replicas, its replicator and its archiver`;
}

function archiverObstacles(version: number, readers: readonly LogReaderStatus[]): string[] {
  const older = currentReaders(readers, undefined).filter(({ supports }) => supports < version);
  return [...new Set(older.map(({ address }) => address))].map(
    (address) => `the archiver at ${address} does not support cluster version ${version}: upgrade it`,
  );
}

/** The replicators of one standby, or the archivers, without those that have been replaced. */
function currentReaders(readers: readonly LogReaderStatus[], standby: string | undefined): LogReaderStatus[] {
  const own = readers.filter((reader) => reader.standby === standby);
  const newestMs = Math.min(...own.map(({ ageMs }) => ageMs));
  return own.filter(({ ageMs }) => ageMs < newestMs + REPLACED_AFTER_MS);
}
