/**
 * Startup orders for pods, in a ConfigMap: which replicas were removed, and which clusters were replaced by a
 * recovery. A pod whose volume holds the directory of one of these renames it (`removed-<id>`) and starts
 * with an empty one. Since ids are never reused, any pod may read an order at any time.
 */
import type { Step } from '../decision.ts';
import { type Observed, type ObservedPod, type Orders, podName } from '../observed.ts';
import type { ClusterView } from '../cluster-view.ts';
import { EXIT_REMOVED } from '../exit-codes.ts';

/** A pod younger than this may have received the previous content of the ConfigMap from the kubelet. */
export const ORDER_PATIENCE_MS = 20_000;
/** Each recovery adds one entry. At this limit, the entries take about 4 KiB. */
const RETIRED_CLUSTERS_MAX = 100;

/** Keeps earlier orders. Adds a removed replica only when no change of members needs it any more. */
export function ordersOf(observed: Observed, view: ClusterView | undefined): Orders {
  const { recovery, shardRestore } = observed.status;
  return {
    ...(shardRestore?.result && { restoredCluster: shardRestore.result.toCluster }),
    removedReplicas:
      view === undefined || !view.settled
        ? (observed.orders?.removedReplicas ?? [])
        : [...view.removed].toSorted(),
    retiredClusters: retiredClusters(observed),
    recovery:
      recovery === undefined || recovery.done
        ? undefined
        : {
            fromCluster: recovery.fromCluster,
            toCluster: recovery.toCluster,
            seedPod: recovery.seedPod,
            survivors: recovery.survivors,
          },
  };
}

/**
 * See `Orders.volumeClaims`. A claim that is being deleted is left out, so that the pod of its successor does
 * not see its UID.
 */
export function volumeClaims({ name, volumes }: Observed): Record<string, string> {
  const sorted = volumes
    .filter(({ deleting }) => !deleting)
    .toSorted((left, right) => left.ordinal - right.ordinal);
  return Object.fromEntries(sorted.map(({ ordinal, uid }) => [`${name}-${ordinal}`, uid]));
}

/**
 * See `Orders.pods`. While all pods are stopped, it names those that will start, because they may read this
 * version of the orders.
 */
export function runningPods({ name, spec }: Observed, podCount = 0): string[] {
  return Array.from({ length: podCount > 0 ? podCount : spec.replicas }, (_, ordinal) =>
    podName(name, ordinal),
  );
}

/**
 * Former clusters that a recovery or the restore of a shard replaced, the newest last. A pod that did not run
 * meanwhile may still belong to any of them. The status has the last ones, the stored orders have the others.
 */
export function retiredClusters({ status, orders }: Observed): string[] {
  const { clusterId, recovery, shardRestore } = status;
  const ordered = orders?.retiredClusters ?? [];
  const retired = new Set(recovery?.done === true ? [...ordered, recovery.fromCluster] : ordered);
  if (shardRestore?.result?.fromCluster !== undefined) retired.add(shardRestore.result.fromCluster);
  return [...retired]
    .filter(
      (cluster) => cluster !== clusterId && (recovery?.done !== false || cluster !== recovery.toCluster),
    )
    .slice(-RETIRED_CLUSTERS_MAX);
}

/** Restarts a pod with an obsolete directory, so that it reads its orders. */
export function setAside(observed: Observed, view: ClusterView): Step | undefined {
  const retired = retiredClusters(observed);
  for (const pod of observed.pods) {
    const isSettled = observed.nowMs - pod.createdMs >= ORDER_PATIENCE_MS;
    if (pod.deleting || pod.ordinal >= observed.spec.replicas || !isSettled) continue;
    const report = observed.reports.get(pod.name);
    if (report === undefined ? !pod.ready && pod.exitCode === EXIT_REMOVED : view.removed.has(report.id)) {
      return restart(
        pod,
        'RemovedReplica',
        `restarting ${pod.name} with an empty directory: its volume holds a removed replica`,
      );
    }
    if (report?.cluster !== undefined && retired.includes(report.cluster)) {
      return restart(
        pod,
        'RetiredCluster',
        `restarting ${pod.name} with an empty directory: its volume holds the former cluster ${report.cluster}`,
      );
    }
  }
  return undefined;
}

function restart(pod: ObservedPod, why: 'RemovedReplica' | 'RetiredCluster', message: string): Step {
  return {
    reason: 'SettingAside',
    message,
    actions: [{ kind: 'deletePod', pod: { name: pod.name, uid: pod.uid }, why, evicts: false }],
    event: { type: 'Normal', reason: 'DirectorySetAside', message },
  };
}
