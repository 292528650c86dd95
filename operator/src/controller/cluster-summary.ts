/** The state of a cluster for the operator's metrics. */
import { parsePaxosCluster } from '../resource/paxos-cluster.ts';
import {
  CONDITION_TYPES,
  type ConditionType,
  isShardReason,
  isUnrequested,
  normalStatus,
  NOT_PRIMARY,
} from '../resource/status/conditions.ts';
import type { MissingGateway } from '../resource/status/gateway.ts';
import type { PaxosClusterStatus } from '../resource/status/status.ts';
import type { LooseObject } from './cluster-objects.ts';

/** Reasons of the condition BackupsReady. */
const NO_ARCHIVER = new Set(['NotAskedFor', 'NotFounded', 'Hibernated']);
const SILENT_ARCHIVER = new Set(['NoAnswer', 'ArchiverFailing']);

export interface ClusterSummary {
  readonly namespace: string;
  readonly name: string;
  /** Undefined if the spec is invalid. */
  readonly replicasWanted: number | undefined;
  readonly replicasReady: number;
  /** Undefined if the spec is invalid. */
  readonly asksForMonitor: boolean | undefined;
  /** Whether the archiver answers the operator; absent if none should run. */
  readonly archiverUp?: boolean;
  /** Absent unless a node has had no ready gateway for a minute. */
  readonly missingGateways?: readonly MissingGateway[];
  /** Whether the operator knows the leader. */
  readonly hasLeader: boolean;
  /**
   * Has an entry for every type. The value is undefined if the condition is `Unknown` or not yet in the
   * status.
   */
  readonly conditions: Readonly<Record<ConditionType, boolean | undefined>>;
}

/** Uses the last written status, which may come from an earlier operator process. */
export function clusterSummary(resource: LooseObject): ClusterSummary {
  const parsed = parsePaxosCluster(resource);
  // The status is useful even if the spec is invalid.
  const status = (resource['status'] ?? {}) as PaxosClusterStatus;
  // No alert must fire because a standby refuses writes, or because the spec does without a protection.
  const applicable = (status.conditions ?? []).filter(
    (each) => each.reason !== NOT_PRIMARY && !isUnrequested(each),
  );
  // Each shard has its own series, so an alert fires once, and names the shard that has the problem.
  const statuses = new Map(
    applicable.map((each) => [each.type, isShardReason(each.reason) ? normalStatus(each.type) : each.status]),
  );
  const conditions = Object.fromEntries(
    CONDITION_TYPES.map((type) => {
      const text = statuses.get(type);
      return [type, text === 'True' ? true : text === 'False' ? false : undefined];
    }),
  );
  const backups = status.conditions?.find(({ type }) => type === 'BackupsReady')?.reason ?? 'NotAskedFor';
  return {
    namespace: resource.metadata.namespace ?? '',
    name: resource.metadata.name,
    replicasWanted: parsed.kind === 'parsed' ? parsed.cluster.spec.replicas : undefined,
    replicasReady: status.readyReplicas ?? 0,
    asksForMonitor: parsed.kind === 'parsed' ? parsed.cluster.spec.monitoring.monitor !== 'None' : undefined,
    ...(!NO_ARCHIVER.has(backups) && { archiverUp: !SILENT_ARCHIVER.has(backups) }),
    ...(status.gateway?.missing !== undefined && { missingGateways: status.gateway.missing }),
    hasLeader: status.leader !== undefined,
    conditions: conditions as ClusterSummary['conditions'],
  };
}
