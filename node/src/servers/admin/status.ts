/** Converts a replica's status to JSON, with ids and ballots in their usual text form. */
import type { Capacity } from '../../../lib/admin-api/capacity.ts';
import type { LogReaderStatus } from '../../../lib/admin-api/log-readers.ts';
import type { UpgradeProgress } from '../../../lib/admin-api/upgrade-progress.ts';
import { ballotText, replicaText } from '../../paxos/ballot.ts';
import { VERSION } from '../../paxos/cluster-version.ts';
import type { PeerStatus, ReplicaStatus } from '../../replica/replica-api.ts';

/** The operator and the console read the status of every replica all the time, so it must stay small. */
const LISTED_INDEXES_MAX = 32;

export interface ProbeAnswer {
  /** The HTTP status code. */
  readonly code: number;
  readonly body: Record<string, unknown>;
}

/** The id lets clients check the replica before they send a secret. */
export function livenessAnswer({ id }: ReplicaStatus): ProbeAnswer {
  return { code: 200, body: { live: true, id: replicaText(id) } };
}

export function readinessAnswer({ ready, unreadyReasons }: ReplicaStatus): ProbeAnswer {
  return { code: ready ? 200 : 503, body: { ready, reasons: unreadyReasons } };
}

/** What the status needs from the process around the replica. */
export interface ProcessFacts {
  /** The release of this program. */
  readonly release: string;
  readonly capacityOf: (status: ReplicaStatus) => Capacity;
  readonly upgradeOf?: ((status: ReplicaStatus) => UpgradeProgress | undefined) | undefined;
  /** The names of the gateways that have recently reported slowed pipelines. By default there are none. */
  readonly slowedGateways?: (() => readonly string[]) | undefined;
  readonly logReaders?: (() => readonly LogReaderStatus[]) | undefined;
}

/** A field that does not apply is null. Only `writesRefused` is omitted instead. */
export function statusRecord(
  status: ReplicaStatus,
  { release, capacityOf, upgradeOf, slowedGateways, logReaders }: ProcessFacts,
): Record<string, unknown> {
  return {
    release,
    version: status.version ?? null,
    supports: VERSION,
    versionMax: status.versionMax ?? null,
    upgrade: upgradeOf?.(status) ?? null,
    id: replicaText(status.id),
    cluster: status.cluster ?? null,
    role: status.role,
    leader: status.leader === undefined ? null : replicaText(status.leader),
    ballot: ballotText(status.ballot),
    promised: ballotText(status.promised),
    chosen: status.chosen,
    applied: status.applied,
    durable: status.durable,
    revision: status.revision,
    keys: status.keys,
    databases: status.databases.map(({ index, keys, bytes }) => ({ db: index, keys, bytes })),
    search: {
      defaultDialect: status.data.searchDialect,
      count: status.searchIndexes.length,
      indexes: status.searchIndexes.slice(0, LISTED_INDEXES_MAX),
    },
    libraries: status.data.libraries,
    dataBytes: status.data.bytes,
    dataQuotaBytes: status.data.quotaBytes,
    ...capacityOf(status),
    managedSettings: Array.from(status.data.managedSettings, ([name, value]) => ({ name, value })),
    gateways: status.gateways,
    slowedGateways: slowedGateways?.() ?? [],
    logReaders: (logReaders?.() ?? []).map((reader) => ({ ...reader, standby: reader.standby ?? null })),
    digest: status.digest,
    quarantined: status.quarantined === true,
    contents:
      status.contents === undefined ? null : { slot: status.contents.slot, value: status.contents.digest },
    halt: status.halt ?? null,
    divergence: status.divergence ?? null,
    differences: status.differences ?? [],
    replication: status.replication ?? null,
    ready: status.ready,
    unreadyReasons: status.unreadyReasons,
    uptimeMs: status.uptimeMs,
    members: status.members.map(memberRecord),
    removed: status.removed.map(replicaText),
    changeUnderWay: status.changeUnderWay ?? null,
  };
}

function memberRecord(member: PeerStatus): Record<string, unknown> {
  return {
    id: replicaText(member.id),
    voter: member.voter,
    addresses: member.addresses,
    connected: member.connected,
    lagSlots: member.lagSlots ?? null,
    caughtUp: member.caughtUp ?? null,
    roundTripMs: member.roundTripMs ?? null,
    supports: member.supports ?? null,
    versionMax: member.versionMax ?? null,
  };
}
