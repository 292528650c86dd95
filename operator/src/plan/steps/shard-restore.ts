/** What the operator does in each phase of the restore of one shard. It acts only on the stored phase. */
import {
  isRestorePhase,
  restoreTaskOf,
  type ShardRestoreStatus,
} from '../../resource/status/shard-restore.ts';
import type { Action, Step } from '../decision.ts';
import { EXIT_DAMAGED } from '../exit-codes.ts';
import type { ObjectIdentity, Observed, ObservedPod } from '../observed.ts';
import { ORDER_PATIENCE_MS } from './orders.ts';
import { firstVolumeOf, replacedPods } from './shard-restore-status.ts';

/** `next` is the status that this reconcile will store. Returns undefined unless a restore is running. */
export function restoreShard(observed: Observed, next: ShardRestoreStatus | undefined): Step | undefined {
  const stored = observed.status.shardRestore;
  const request = next?.request;
  if (request === undefined || request.phase === 'Completed' || request.phase === 'Failed') return undefined;
  const isStored = stored?.token === next?.token && stored?.request?.phase === request.phase;
  if (!isStored || request.phase === 'Joining') return restoring(request.message);
  return request.phase === 'Starting' ? start(observed, request.message) : runPod(observed, request.message);
}

/** The restore needs the first volume, and no replica may start again before the orders name its result. */
export function stopsReplicas({ status, orders }: Observed): boolean {
  if (isRestorePhase(status, 'Restoring')) return true;
  const toCluster = status.shardRestore?.result?.toCluster;
  return isRestorePhase(status, 'Starting') && orders?.restoredCluster !== toCluster;
}

/** The pod is the only record of its outcome until the stored status has that. */
export function finishedRestorePod({ restorePod: pod, status }: Observed): Action[] {
  const isFinished = pod?.task !== undefined && !pod.deleting && restoreTaskOf(status) === undefined;
  return isFinished ? [deletion(pod)] : [];
}

function runPod(observed: Observed, message: string): Step {
  const { restorePod: pod, status, pods, statefulSet } = observed;
  const needsVolume = isRestorePhase(status, 'Restoring');
  const volume = firstVolumeOf(observed);
  if (pod !== undefined) {
    const hasLostVolume = needsVolume && volume?.deleting !== false;
    if (pod.deleting || pod.obsolete || hasLostVolume || pod.task !== restoreTaskOf(status))
      return restoring(`waiting until the former ${pod.name} is gone`, pod.deleting ? [] : [deletion(pod)]);
    if (pod.trouble === undefined) return restoring(message);
    const stuck = `${pod.name} cannot restore the shard: ${pod.trouble}`;
    return { reason: 'ShardRestoreStuck', message: stuck, actions: [], needsPerson: true };
  }
  if (needsVolume && (pods.length > 0 || (statefulSet?.replicas ?? 0) > 0))
    return restoring(
      'waiting until the replicas have stopped. If a node is down, power it off and delete its pod with --force',
    );
  if (needsVolume && volume?.deleting === true) return restoring(`waiting until ${volume.name} is gone`);
  return restoring(message, [{ kind: 'startRestore' }]);
}

/** A pod may have got the orders from before the restore from its kubelet. */
function start(observed: Observed, message: string): Step {
  const replaced = replacedPods(observed);
  const missed = observed.pods.filter(
    (pod) => !pod.deleting && (replaced.includes(pod.name) || lacksRestoredData(pod, observed)),
  );
  if (missed.length === 0) return restoring(message);
  // The restored cluster has no archive yet.
  const fromCluster = observed.status.shardRestore?.result?.fromCluster;
  const source = fromCluster === undefined ? '' : `, with a time, a backup or cluster=${fromCluster}`;
  return restoring(
    `restarting ${missed.map(({ name }) => name).join(', ')}, which did not start as the restore requires. If the first volume was lost, request the restore again${source}`,
    missed.map(deletion),
  );
}

function lacksRestoredData(pod: ObservedPod, { reports, status, nowMs }: Observed): boolean {
  if (pod.ordinal > 0 || nowMs - pod.createdMs < ORDER_PATIENCE_MS) return false;
  const report = reports.get(pod.name);
  return report === undefined ? pod.exitCode === EXIT_DAMAGED : report.cluster !== status.clusterId;
}

function deletion({ name, uid }: ObjectIdentity): Action {
  return { kind: 'deletePod', pod: { name, uid }, why: 'Restore', evicts: false };
}

function restoring(message: string, actions: readonly Action[] = []): Step {
  return { reason: 'RestoringShard', message, actions };
}
