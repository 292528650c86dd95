/**
 * The operator recovers a lost quorum only when an administrator requests it, since this can lose acknowledged writes. A person names
 * the cluster and the pods whose volumes are left: `paxoskv.dev/recover: demo=demo-0,demo-2`. The operator
 * refuses the order while a quorum may exist, and if a volume is missing in the list.
 *
 * The operator records the order in the status, then restarts all pods so that they read it. The seed's
 * directory becomes the first replica of a new cluster, while the other survivors only let it read their
 * data. When the new cluster answers, the others join it with empty directories. Until then, another order
 * can replace this one, and the operator cancels it if the old quorum returns.
 */
import type { Action, Step } from '../decision.ts';
import { EXIT_DAMAGED } from '../exit-codes.ts';
import { type Observed, type ObservedPod, ordinalOf, type RecoveryIntent } from '../observed.ts';
import { type QuorumFinding, quorumRunbook } from '../quorum.ts';
import { reportsOf } from '../cluster-view.ts';
import { faultOf, parseRequest, refusal, refusalOf } from './recovery-request.ts';

/**
 * After this time, a pod that still runs as a member of the old cluster has missed the order, and restarts
 * again.
 */
const ORDER_PATIENCE_MS = 30_000;
/** A shorter loss may only be a restart. */
const LOST_BEFORE_MS = 10_000;
/** A new pod may need this long to respond to the operator. */
const FIRST_RESPONSE_MS = 30_000;
/** A healthy recovery takes less time than this. */
const STUCK_MS = 300_000;

/** Undefined without an order. */
export function recover(observed: Observed, quorum: QuorumFinding): Step | undefined {
  const { recovery } = observed.status;
  if (recovery !== undefined && !recovery.done) return continueRecovery(observed, recovery, quorum);
  const request = observed.recover;
  if (request === undefined) return undefined;
  const refused = refusalOf(observed);
  if (refused !== undefined)
    return { reason: 'RecoveryRefused', message: refused.message, actions: [], needsPerson: true };
  return request === recovery?.request ? undefined : begin(observed, request, quorum);
}

function begin(observed: Observed, request: string, quorum: QuorumFinding): Step {
  const { clusterId } = observed.status;
  if (clusterId === undefined)
    return refuse(request, 'the cluster was never bootstrapped, so there is nothing to recover');
  const survivors = parseRequest(request, observed.name);
  if (typeof survivors === 'string') return refuse(request, survivors);
  const starting = quorum.kind === 'held' ? undefined : startingPod(observed);
  if (starting !== undefined) {
    const message = `the recovery waits until ${starting.name}, which is starting, responds to the operator`;
    return { reason: 'Recovering', message, actions: [] };
  }
  if (quorum.kind !== 'lost') {
    return refuse(request, 'the quorum is not known to be lost: bring the missing pods back');
  }
  const fault = faultOf(survivors, observed, clusterId);
  if (fault !== undefined) return refuse(request, fault);
  if (!wasLostBefore(observed)) {
    const seconds = LOST_BEFORE_MS / 1_000;
    const message = `the quorum was lost only recently: the recovery starts if the quorum does not return within ${seconds} s`;
    return { reason: 'Recovering', message, actions: [] };
  }
  return startRecovery({
    request,
    fromCluster: clusterId,
    toCluster: observed.newClusterId,
    seedPod: bestOf(survivors, observed, clusterId),
    survivors,
    done: false,
    startedMs: observed.nowMs,
  });
}

/**
 * A pod that runs but has not responded yet. The pods that replace the lost ones start at about the time of
 * the request, and until they respond, the operator cannot tell whether they are voters.
 */
function startingPod({ pods, reports, nowMs }: Observed): ObservedPod | undefined {
  return pods.find(
    ({ name, running, loading, createdMs }) =>
      running && !reports.has(name) && (loading === true || nowMs - createdMs < FIRST_RESPONSE_MS),
  );
}

function wasLostBefore({ status, nowMs }: Observed): boolean {
  const said = status.conditions.find(({ type }) => type === 'QuorumAvailable');
  return said?.status === 'False' && said.reason === 'QuorumLost' && nowMs - said.sinceMs >= LOST_BEFORE_MS;
}

/**
 * The survivor with the most data. The recovery adds what only the others have accepted. If none responds, an
 * undamaged one is preferred, because a directory whose cluster id is unreadable cannot be the seed.
 */
function bestOf(survivors: readonly string[], observed: Observed, clusterId: string): string {
  const [best] = reportsOf(observed, clusterId).toSorted(([, left], [, right]) => right.chosen - left.chosen);
  const isDamaged = (name: string): boolean =>
    observed.pods.some((pod) => pod.name === name && pod.exitCode === EXIT_DAMAGED);
  return best?.[0] ?? survivors.find((name) => !isDamaged(name)) ?? survivors[0] ?? '';
}

export function startRecovery(intent: RecoveryIntent): Step {
  const message = `recovering cluster ${intent.fromCluster} as the new cluster ${intent.toCluster}, with the data of ${intent.survivors.join(', ')}`;
  return {
    reason: 'Recovering',
    message,
    actions: [{ kind: 'recordRecovery', intent }],
    event: { type: 'Warning', reason: 'RecoveryStarted', message },
  };
}

function continueRecovery(observed: Observed, intent: RecoveryIntent, quorum: QuorumFinding): Step {
  const recovered = reportsOf(observed, intent.toCluster)[0];
  if (recovered !== undefined) {
    const message = `${recovered[0]} runs the new cluster ${intent.toCluster}, which replaces ${intent.fromCluster}. The other pods join it with empty directories`;
    return {
      reason: 'Recovering',
      message,
      actions: [{ kind: 'recordRecovery', intent: { ...intent, done: true } }],
      event: { type: 'Warning', reason: 'Recovered', message },
    };
  }
  if (quorum.kind === 'held') return cancel(observed, intent);
  const request = observed.recover;
  if (request === undefined || request === intent.request) return proceed(observed, intent);
  const refused = refusalOf(observed);
  if (refused !== undefined) {
    const step = proceed(observed, intent);
    return {
      ...step,
      message: `${step.message}. The operator rejects the new request: ${refused.message}`,
      needsPerson: true,
    };
  }
  const survivors = parseRequest(request, observed.name);
  const fault = typeof survivors === 'string' ? survivors : faultOf(survivors, observed, intent.fromCluster);
  if (typeof survivors === 'string' || fault !== undefined) {
    return { ...refuse(request, fault ?? ''), actions: deletions(observed, intent) };
  }
  return startRecovery(replaced(observed, intent, request, survivors));
}

/**
 * If the seed is unchanged, the new cluster keeps its id, which the seed's directory may already contain. A
 * different seed gets a new id.
 */
function replaced(
  observed: Observed,
  intent: RecoveryIntent,
  request: string,
  survivors: readonly string[],
): RecoveryIntent {
  const next = { ...intent, request, survivors, startedMs: observed.nowMs };
  if (survivors.includes(intent.seedPod)) return next;
  const seedPod = bestOf(survivors, observed, intent.fromCluster);
  return { ...next, seedPod, toCluster: observed.newClusterId };
}

/**
 * Cancels a recovery by retiring the new cluster instead of the old one. If the seed has already converted
 * its directory, it then restarts with an empty one.
 */
function cancel(observed: Observed, intent: RecoveryIntent): Step {
  const why = `a quorum of cluster ${intent.fromCluster} is back, so the operator cancels the recovery`;
  const { fromCluster, toCluster } = intent;
  const given = { ...intent, fromCluster: toCluster, toCluster: fromCluster, done: true };
  return {
    ...refuse(observed.recover ?? intent.request, why),
    actions: [{ kind: 'recordRecovery', intent: given }],
  };
}

function proceed(observed: Observed, intent: RecoveryIntent): Step {
  const actions = deletions(observed, intent);
  if (observed.nowMs - intent.startedMs < STUCK_MS) {
    const message = `${intent.seedPod} is becoming the first replica of the new cluster ${intent.toCluster}`;
    return { reason: 'Recovering', message, actions };
  }
  const missing = intent.survivors
    .map((name) => troubleOf(name, observed, intent))
    .filter((trouble) => trouble !== undefined);
  const what =
    missing.length > 0
      ? missing.join('; ')
      : `${intent.seedPod} is not running as the first replica of the new cluster (see the log of its "prepare" container)`;
  const message = `the recovery has made no progress for ${STUCK_MS / 60_000} minutes: ${what}. Fix this without deleting a readable volume, or request the recovery with other survivors: see ${quorumRunbook(observed)}`;
  return {
    reason: 'RecoveryStuck',
    message,
    actions,
    event: { type: 'Warning', reason: 'RecoveryStuck', message },
    needsPerson: true,
  };
}

/** Restarts all pods at once: without a quorum none of them serves, and each must read the order. */
function deletions(observed: Observed, intent: RecoveryIntent): Action[] {
  return observed.pods
    .filter((pod) => hasMissedOrder(pod, observed, intent))
    .map(({ name, uid }) => ({ kind: 'deletePod', pod: { name, uid }, why: 'Recovery', evicts: false }));
}

function hasMissedOrder(
  { name, createdMs, deleting, revision }: ObservedPod,
  observed: Observed,
  intent: RecoveryIntent,
): boolean {
  if (deleting) return false;
  if (createdMs < intent.startedMs) return true;
  // A copy may need a newer image to be detached.
  const { statefulSet, status } = observed;
  if (status.copyOf !== undefined && statefulSet?.current === true && revision !== statefulSet.updateRevision)
    return true;
  const isSettled = observed.nowMs - createdMs >= ORDER_PATIENCE_MS;
  return isSettled && observed.reports.get(name)?.cluster === intent.fromCluster;
}

/** What is wrong with a survivor; undefined if there is no evidence of a problem. */
function troubleOf(name: string, observed: Observed, { fromCluster }: RecoveryIntent): string | undefined {
  const volume = observed.volumes.find(({ ordinal }) => ordinal === ordinalOf(observed.name, name));
  const isKept = volume?.deleting === false && volume.clusterId === fromCluster;
  const report = observed.reports.get(name);
  if (!isKept || (report !== undefined && report.cluster !== fromCluster))
    return `${name} has lost its volume`;
  const pod = observed.pods.find((each) => each.name === name);
  if (pod === undefined) return `${name} does not exist`;
  // Survivors stay in their init container during a recovery.
  if (pod.running || pod.waitingReason === 'PodInitializing') return undefined;
  return `${name} is not running${pod.waitingReason === undefined ? '' : ` (${pod.waitingReason})`}`;
}

function refuse(request: string, why: string): Step {
  const refused = refusal(request, why);
  const { message } = refused;
  return {
    reason: 'RecoveryRefused',
    message,
    actions: [],
    event: { type: 'Warning', reason: 'RecoveryRefused', message },
    needsPerson: true,
    refusal: refused,
  };
}
