/**
 * The phases of the restore of one shard in place. An annotation counts only if it has the token that the
 * status shows, and the status write that accepts it replaces the token, so it never acts twice.
 *
 * The restored data is written beside the old data. The write that records `Starting` also changes the
 * cluster id, and only from then on do pods prefer it. A request that ends earlier therefore loses nothing.
 */
import { parseRestoredCluster } from '../../../../node/lib/sharding/restored-shards.ts';
import { RESTORE_SHARD_ANNOTATION } from '../../resource/annotations.ts';
import {
  parseShardRestore,
  SHARD_RESTORE_CHARACTERS_MAX,
  tokenOf,
} from '../../resource/shard-restore-request.ts';
import { statusMessage } from '../../resource/status/message.ts';
import {
  restoreTaskOf,
  type ShardRestoreRequest,
  type ShardRestoreStatus,
} from '../../resource/status/shard-restore.ts';
import { quorumOf, reportsOf } from '../cluster-view.ts';
import type { PlannedEvent } from '../decision.ts';
import type { Observed, ObservedVolume } from '../observed.ts';
import type { QuorumFinding } from '../quorum.ts';
import { ORDER_PATIENCE_MS } from './orders.ts';

const TOKEN_DIGITS = 12;

type Result = NonNullable<ShardRestoreStatus['result']>;
type Progress = Omit<ShardRestoreRequest, 'annotation'> & { readonly result?: Result };

const VERIFYING: Progress = {
  phase: 'Verifying',
  message: 'checking that the archive can restore the shard, which keeps running',
};
const RESTORING: Progress = {
  phase: 'Restoring',
  message: 'stopping the replicas, and restoring the archive beside their data',
};

export function shardRestoreOf(observed: Observed, quorum: QuorumFinding): ShardRestoreStatus | undefined {
  const { shardRestoreRequest: value, spec, status, newClusterId } = observed;
  if (spec.isSharded !== true && value === undefined && status.shardRestore?.result === undefined)
    return undefined;
  const newToken = newClusterId.slice(0, TOKEN_DIGITS);
  const { token = newToken, request: last, result: earlier } = status.shardRestore ?? {};
  const annotation = value?.slice(0, SHARD_RESTORE_CHARACTERS_MAX).toWellFormed();
  if (value !== undefined && annotation !== undefined && tokenOf(value) === status.shardRestore?.token) {
    const request = { annotation, ...begin(value, observed, quorum) };
    // An earlier restore must still keep its shard from joining while the old cluster may run.
    const next =
      request.phase === 'Failed' && last?.phase === 'Starting'
        ? { request: last, ignoredRequest: request.message }
        : { request };
    return { token: newToken, ...next, ...(earlier && { result: earlier }) };
  }
  const { result = earlier, ...progress } = (last && advance(last, observed)) ?? {};
  const isIgnored = annotation !== undefined && annotation !== last?.annotation;
  return {
    token,
    ...(last && { request: { ...last, ...progress } }),
    ...(result && { result }),
    ...(isIgnored && {
      ignoredRequest: `the annotation ${RESTORE_SHARD_ANNOTATION} has no effect, because it does not begin with status.shardRestore.token`,
    }),
  };
}

/** A shard without a quorum has nothing to lose by being stopped, and must not wait for a second replay. */
function begin(value: string, observed: Observed, quorum: QuorumFinding): Progress {
  const options = parseShardRestore(value);
  const obstacle = typeof options === 'string' ? options : obstacleOf(observed);
  if (obstacle !== undefined) return failed(obstacle);
  return quorum.kind === 'lost' || quorum.kind === 'notBootstrapped' ? RESTORING : VERIFYING;
}

function obstacleOf({ spec, status, archiver }: Observed): string | undefined {
  if (spec.isSharded !== true) return 'the cluster has no shards: restore it into a new PaxosCluster';
  if (archiver === undefined) return 'the cluster has no spec.backup, whose destination is the archive';
  if (spec.paused || spec.hibernated === true) return 'the cluster is paused or hibernated';
  const isFilling =
    spec.restores === true && status.clusterId === undefined && status.restore?.phase !== 'Completed';
  return isFilling ? 'the shard is still getting its first data' : undefined;
}

/** Returns undefined if the phase stays. */
function advance({ annotation, phase }: ShardRestoreRequest, observed: Observed): Progress | undefined {
  if (phase === 'Verifying' || phase === 'Restoring') {
    if (observed.shardRestoreRequest !== annotation) return failed('the annotation was removed or changed');
    const obstacle = obstacleOf(observed);
    return obstacle === undefined ? afterPod(phase, observed) : failed(obstacle);
  }
  const result = observed.status.shardRestore?.result;
  if (result === undefined) return undefined;
  // A forced recovery of the restored cluster changes its id again.
  const restored = reportsOf(observed, observed.status.clusterId);
  if (phase === 'Starting' && restored.length > 0 && !mayOldClusterRun(observed))
    return { phase: 'Joining', message: 'waiting until the operator has joined the shard to the others' };
  const hasJoined = restored.some(([, { replication }]) => replication?.ownership?.needsJoin === false);
  return phase === 'Joining' && hasJoined
    ? { phase: 'Completed', message: statusMessage(`the shard serves again, with ${result.content}`) }
    : undefined;
}

/** A pod that has not reported yet may have got the orders from before the restore. */
function mayOldClusterRun(observed: Observed): boolean {
  const { pods, reports, status, nowMs } = observed;
  const doubtful = pods.filter(({ name, running, createdMs }) => {
    const report = reports.get(name);
    if (report === undefined) return running || nowMs - createdMs < ORDER_PATIENCE_MS;
    return report.cluster !== undefined && report.cluster !== status.clusterId;
  });
  return replacedPods(observed).length > 0 || doubtful.length >= quorumOf(pods.length);
}

function afterPod(phase: 'Verifying' | 'Restoring', observed: Observed): Progress | undefined {
  const { restorePod: pod, status, volumes } = observed;
  if (pod === undefined || pod.deleting || pod.task !== restoreTaskOf(status)) return undefined;
  if (pod.failure !== undefined) return failed(`${pod.name} failed: ${pod.failure}`);
  if (pod.result === undefined) return undefined;
  if (phase === 'Verifying') return RESTORING;
  if (firstVolumeOf(observed)?.deleting !== false) return undefined;
  const restored = parseRestoredCluster(pod.result);
  if (restored === undefined) return failed(`${pod.name} has not reported the id of the restored cluster`);
  const fromCluster = status.clusterId ?? volumes.find(({ clusterId }) => clusterId !== undefined)?.clusterId;
  const result = { toCluster: restored.cluster, content: statusMessage(restored.content) };
  return {
    phase: 'Starting',
    message: `starting the restored cluster ${restored.cluster}`,
    result: fromCluster === undefined ? result : { ...result, fromCluster },
  };
}

function failed(why: string): Progress {
  return { phase: 'Failed', message: statusMessage(`no data was replaced, because ${why}`) };
}

export function firstVolumeOf({ volumes }: Observed): ObservedVolume | undefined {
  return volumes.find(({ ordinal }) => ordinal === 0);
}

/** The names of the pods that still run a replica of the replaced cluster. */
export function replacedPods(observed: Observed): string[] {
  const fromCluster = observed.status.shardRestore?.result?.fromCluster;
  return fromCluster === undefined ? [] : reportsOf(observed, fromCluster).map(([name]) => name);
}

const EVENTS: Readonly<Record<ShardRestoreRequest['phase'], Omit<PlannedEvent, 'message'> | undefined>> = {
  Verifying: { type: 'Normal', reason: 'ShardRestoreVerifying' },
  Restoring: { type: 'Warning', reason: 'ShardRestoreStarted' },
  Starting: { type: 'Warning', reason: 'ShardDataReplaced' },
  Joining: undefined,
  Completed: { type: 'Normal', reason: 'ShardRestored' },
  Failed: { type: 'Warning', reason: 'ShardRestoreFailed' },
};

export function shardRestoreEvents(
  before: ShardRestoreStatus | undefined,
  now: ShardRestoreStatus | undefined,
): PlannedEvent[] {
  const { request, ignoredRequest } = now ?? {};
  const events: PlannedEvent[] = [];
  const isNews =
    request?.phase !== before?.request?.phase || request?.annotation !== before?.request?.annotation;
  const event = request && isNews ? EVENTS[request.phase] : undefined;
  if (request !== undefined && event !== undefined) events.push({ ...event, message: request.message });
  if (ignoredRequest !== undefined && before?.ignoredRequest === undefined)
    events.push({ type: 'Warning', reason: 'RequestIgnored', message: ignoredRequest });
  return events;
}
