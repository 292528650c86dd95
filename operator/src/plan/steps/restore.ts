/**
 * A cluster with `spec.bootstrap.recovery` is never bootstrapped empty, and is restored only once. Before any
 * replica runs, a dedicated pod fills the first volume. The status records its success before the replicas
 * start, and the source is never read again. A standby is seeded in the same way.
 *
 * Retained volumes start in place of a restore only if they descend from the same request.
 */
import type { RestoreStatus } from '../../resource/status/backup.ts';
import { MESSAGE_CHARACTERS_MAX, statusMessage } from '../../resource/status/message.ts';
import type { PlannedEvent, Step } from '../decision.ts';
import { hasData, type Observed, type ObservedVolume, type RestorePod } from '../observed.ts';
import { annotateAgain } from './restore-record.ts';
import { kubectlCommand } from '../../resource/kubectl-command.ts';

/** Each step costs a write of the status. */
const PERCENT_STEP = 10;

/** While there is such a step, no replica may run. */
export function restore(observed: Observed, clusterId: string | undefined): Step | undefined {
  const step = nextStep(observed, clusterId);
  if (step === undefined || observed.spec.seeds !== true) return step;
  return step.needsPerson === true ? { ...step, reason: 'SeedingFailed' } : { ...step, reason: 'Seeding' };
}

function nextStep(observed: Observed, clusterId: string | undefined): Step | undefined {
  const { restorePod: pod, volumes, pods, name } = observed;
  if (clusterId !== undefined) return undefined;
  if (otherData(observed).length > 0) return blockedRestore(observed);
  if (!isOpen(observed)) return pod === undefined ? undefined : remove(pod);
  const leaving = pods[0] ?? volumes.find(({ deleting }) => deleting);
  if (pod === undefined) {
    if (leaving !== undefined) return running(`waiting until ${leaving.name} is gone`);
    return { ...running(`starting the pod ${name}-restore`), actions: [{ kind: 'startRestore' }] };
  }
  if (pod.deleting || pod.obsolete || leaving !== undefined) return remove(pod);
  if (pod.result !== undefined) {
    const [first] = volumes;
    const { restoreRequest: restoredFrom } = observed.spec;
    if (first !== undefined && restoredFrom !== undefined && first.restoredFrom !== restoredFrom)
      return {
        ...running(`recording the restore on ${first.name}`),
        actions: [annotateAgain(first, { restoredFrom })],
      };
    // The result follows any warnings, and says which other shards must be restored.
    const message = statusMessage(pod.result.slice(-MESSAGE_CHARACTERS_MAX));
    return { ...running(message), restore: { phase: 'Completed', message } };
  }
  // Progress takes precedence over the failure of an earlier attempt.
  if (pod.percent !== undefined)
    return running(
      `${pod.name} has copied ${PERCENT_STEP * Math.floor(pod.percent / PERCENT_STEP)}% of the primary's data`,
    );
  const seeding = observed.spec.isShard === true ? 'seeding the shard' : 'seeding the standby';
  if (pod.trouble === undefined)
    return running(`${pod.name} is ${observed.spec.seeds === true ? seeding : 'restoring the archive'}`);
  const message = statusMessage(`${pod.name}: ${pod.trouble}`);
  return { ...failed(message), restore: { phase: 'Failed', message } };
}

/** A person must choose between the data on retained volumes and the data that the spec requests. */
export function blockedRestore(observed: Observed): Step | undefined {
  const { spec, status, name } = observed;
  if (spec.restoreRequest === undefined || !isOpen(observed) || status.clusterId !== undefined)
    return undefined;
  const kept = otherData(observed);
  if (kept.length === 0 || kept.some(({ restoredFrom }) => restoredFrom === spec.restoreRequest))
    return undefined;
  const earlier = kept.find(({ restoredFrom }) => restoredFrom !== undefined)?.restoredFrom;
  const message = statusMessage(
    `the claims ${kept.map((volume) => volume.name).join(', ')} may hold other data than spec.bootstrap.recovery requests, so nothing is restored or started. ` +
      `Restore into a PaxosCluster with a different name, or remove spec.bootstrap to start with their data, or delete the claims with the label paxoskv.dev/cluster=${name} to replace it. ` +
      (earlier === undefined ? 'They record no restore' : `They were restored from ${earlier}`),
  );
  return { ...failed(message), restore: { phase: 'Failed', message } };
}

/**
 * Called instead of the bootstrap when all replicas are empty. Reports a failure if they should hold restored
 * data.
 */
export function refuseEmptyCluster({ spec, status, name, namespace, shards }: Observed): Step | undefined {
  const restoreShard = (...options: string[]): string =>
    kubectlCommand({ namespace }, 'paxoskv', 'shards', 'restore', name, ...options);
  const claims = `the claims with the label paxoskv.dev/cluster=${name}`;
  if (status.restore?.phase === 'Completed')
    return failed(
      `the restored volume was lost before its replica started: delete this PaxosCluster and ${claims}, and create it again`,
    );
  if (spec.restores !== true && spec.isShard === true) {
    const message = `the volumes of this shard are empty, and a shard never starts without its data: restore ${claims}, or restore the shard from the archive with "${restoreShard()}"`;
    return { ...failed(message), reason: 'ShardDataLost' };
  }
  const survivor = shards?.all.find((each) => each.shard > 0 && hasData(each));
  if (spec.restores !== true && survivor !== undefined) {
    const message = `the volumes of shard 0 are empty, but ${survivor.name} still has data: restore ${claims}, or restore the shard from the archive with "${restoreShard('--shard', '0')}". To start without any data, delete the other shards and their claims`;
    return { ...failed(message), reason: 'ShardDataLost' };
  }
  if (spec.restores !== true) return undefined;
  return failed(`existing volumes hold no cluster and are blocking the restore: delete ${claims}`);
}

export function restoreStatusOf(
  observed: Observed,
  clusterId: string | undefined,
  step: Step | undefined,
): RestoreStatus | undefined {
  const before = observed.status.restore;
  if (!isOpen(observed)) return isFinal(before) ? before : undefined;
  if (clusterId === undefined) return step?.restore ?? before;
  if (observed.spec.seeds === true) return undefined;
  return {
    phase: 'Skipped',
    message: `the volumes hold cluster ${clusterId}, which keeps its data: to restore the archive again, create a PaxosCluster with a different name`,
  };
}

const EVENTS = {
  Running: { type: 'Normal', reason: 'Restoring' },
  Failed: { type: 'Warning', reason: 'RestoreFailed' },
  Completed: { type: 'Normal', reason: 'Restored' },
  Skipped: { type: 'Warning', reason: 'RestoreSkipped' },
} as const;

export function restoreEvents(
  before: RestoreStatus | undefined,
  now: RestoreStatus | undefined,
): PlannedEvent[] {
  return now === undefined || now.phase === before?.phase
    ? []
    : [{ ...EVENTS[now.phase], message: now.message }];
}

function isFinal(status: RestoreStatus | undefined): boolean {
  return status?.phase === 'Completed' || status?.phase === 'Skipped';
}

function isOpen({ spec, status }: Observed): boolean {
  return spec.restores === true && !isFinal(status.restore);
}

/**
 * Such volumes may hold a cluster: their replicas must start and report. The pod of the restore checks the
 * first volume itself.
 */
function otherData({ volumes }: Observed): ObservedVolume[] {
  return volumes.filter(
    ({ deleting, clusterId, ordinal }) => !deleting && (clusterId !== undefined || ordinal > 0),
  );
}

function remove({ name, uid, deleting }: RestorePod): Step {
  return {
    ...running(`waiting until ${name} is gone`),
    actions: deleting ? [] : [{ kind: 'deletePod', pod: { name, uid }, why: 'Restore', evicts: false }],
  };
}

function running(message: string): Step {
  return { reason: 'Restoring', message, actions: [], restore: { phase: 'Running', message } };
}

function failed(message: string): Step {
  return { reason: 'RestoreFailed', message, actions: [], needsPerson: true };
}
