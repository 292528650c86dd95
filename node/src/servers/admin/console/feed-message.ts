/**
 * The message that the page receives every second. It contains only what the page shows, which keeps it below
 * 128 KiB even for the largest cluster.
 */
import type { DatabaseSize } from '../../../../lib/admin-api/replica-status.ts';
import type { ClusterView } from './cluster-view.ts';
import type { ReplicaView } from './replica-view.ts';
import type { ConsoleStatus } from './console-status.ts';
import type { Finding } from './finding.ts';
import { findingsOf } from './findings.ts';
import type { KeyTerms } from './key-access.ts';
import type { RecentEvent } from './recent-events.ts';
import { ownShard } from './shard-findings.ts';

/** The limit for all replicas together. */
const EVENTS_SHOWN_MAX = 60;
const DATABASES_SHOWN_MAX = 64;

export interface ShownEvent extends RecentEvent {
  /** The id of the replica that the event happened at. */
  readonly by: string;
}

/** A status without the fields that the page does not show. */
export type ShownStatus = Omit<
  ConsoleStatus,
  | 'members'
  | 'removed'
  | 'recentEvents'
  | 'databases'
  | 'search'
  | 'upgrade'
  | 'writesRefused'
  | 'slowedGateways'
  | 'logReaders'
>;

export type ShownReplica = Omit<ReplicaView, 'status'> & {
  readonly report: ShownStatus | undefined;
  /** The round-trip time between the replica that serves the page and this replica. */
  readonly roundTripMs: number | undefined;
};

/** A page may stay open during an upgrade, so its fields keep their names. */
export interface FeedMessage extends Pick<ClusterView, 'votersAnswering' | 'voters' | 'quorum' | 'shards'> {
  /** By the clock of the replica that serves the page. */
  readonly atMs: number;
  readonly findings: readonly Finding[];
  readonly here: ShownStatus;
  /** The shard of `here`. Absent unless the cluster is sharded. */
  readonly shard?: number;
  readonly replicas: readonly ShownReplica[];
  readonly leader: string | null;
  /** Newest first. */
  readonly happenings: readonly ShownEvent[];
  readonly keys: KeyTerms;
  /** The first databases that have keys at the replica that serves the page. */
  readonly databases?: readonly DatabaseSize[];
  readonly search?: ConsoleStatus['search'];
}

export function feedMessageOf(view: ClusterView, keys: KeyTerms, atMs: number): FeedMessage {
  const { here, replicas, leader, votersAnswering, voters, quorum } = view;
  const statuses = [here, ...replicas.flatMap(({ status, isHere }) => (status && !isHere ? [status] : []))];
  const shard = ownShard(view);
  return {
    atMs,
    ...(shard !== undefined && { shard, shards: view.shards ?? [] }),
    findings: findingsOf(view),
    here: shown(here),
    replicas: replicas.map(({ status, ...replica }) => ({
      ...replica,
      report: status && shown(status),
      roundTripMs: here.members.find(({ id }) => id === replica.id)?.roundTripMs,
    })),
    leader: leader?.id ?? null,
    votersAnswering,
    voters,
    quorum,
    happenings: statuses
      .flatMap(({ id, recentEvents }) => recentEvents.map((event) => ({ ...event, by: id })))
      .toSorted((a, b) => b.atMs - a.atMs)
      .slice(0, EVENTS_SHOWN_MAX),
    keys,
    databases: here.databases.slice(0, DATABASES_SHOWN_MAX),
    search: here.search,
  };
}

function shown({
  members: _members,
  removed: _removed,
  recentEvents: _events,
  databases: _databases,
  search: _search,
  upgrade: _upgrade,
  writesRefused: _refused,
  slowedGateways: _slowed,
  logReaders: _readers,
  ...status
}: ConsoleStatus): ShownStatus {
  return status;
}
