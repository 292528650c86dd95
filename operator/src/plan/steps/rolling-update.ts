/**
 * Restarts outdated pods. Pods that do not serve go first, so that a bad image can be replaced. The others
 * follow one at a time, each after the previous one is ready and caught up. The leader is last, and transfers
 * leadership before it stops.
 */
import type { Action, DeletionReason, Step } from '../decision.ts';
import type { Observed, ObservedPod } from '../observed.ts';
import type { QuorumFinding } from '../quorum.ts';
import { type ClusterView, type Member, mayRestart, memberName } from '../cluster-view.ts';
import { lastingReplicas } from '../storage/spare.ts';
import { isUnjoined } from './bootstrap.ts';
import { resizeObstacle } from './resize-pods.ts';
import { TRANSFERS_MAX } from './scale-down.ts';
import type { Reason } from '../../resource/status/reasons.ts';

/**
 * After this time without a leader, which is longer than an election takes, restarts cannot interrupt
 * clients.
 */
export const LEADERLESS_MS = 30_000;
/**
 * A crash-looping sidecar is briefly ready after each start. If it were rolled out to all pods, the Services
 * would have no endpoints.
 */
const SIDECAR_STEADY_MS = { first: 15_000, restarted: 60_000 };

export function roll(
  observed: Observed,
  view: ClusterView | undefined,
  found: QuorumFinding,
): Step | undefined {
  const { statefulSet } = observed;
  // Which pods are outdated is known only after the StatefulSet's controller has observed the current
  // template.
  if (statefulSet === undefined || !statefulSet.current) return undefined;
  const outdated = observed.pods.filter(
    ({ revision, deleting }) => revision !== statefulSet.updateRevision && !deleting,
  );
  if (outdated.length === 0) return undefined;
  const broken = outdated.find((pod) => isBroken(pod, observed, view));
  if (broken !== undefined)
    return restart(broken, 'Broken', `restarting ${broken.name}, which is outdated and not serving`);
  return view === undefined
    ? rollLeaderless(observed, found, outdated)
    : rollServing(observed, view, outdated);
}

/**
 * Whether there is evidence that the pod does not serve clients. A missing answer to the operator is not
 * enough: a NetworkPolicy may block only the operator.
 */
export function isBroken(pod: ObservedPod, observed: Observed, view: ClusterView | undefined): boolean {
  const report = observed.reports.get(pod.name);
  if (report !== undefined && (isUnjoined(report) || (report.halt ?? report.divergence) !== undefined))
    return true;
  const answers = report !== undefined || pod.ready;
  const member = view?.members.find(({ ordinal }) => ordinal === pod.ordinal);
  // The leader does not report previous members, whose votes may still be needed.
  if (view === undefined || (member === undefined && !view.settled)) return !pod.running && !answers;
  const connected = view.members.some(({ ordinal, connected: is }) => ordinal === pod.ordinal && is);
  return !connected && !answers;
}

function rollServing(
  observed: Observed,
  view: ClusterView,
  outdated: readonly ObservedPod[],
): Step | undefined {
  if (observed.awaitsTurn === true)
    return wait('WaitingForTurn', 'shards restart their pods one shard at a time, and not during a split');
  if (view.changeUnderWay)
    return wait(
      'ChangingMembers',
      'waiting for the current membership change to complete before the next restart',
    );
  const isOutdated = (member: Member): boolean => outdated.some(({ name }) => name === member.pod?.name);
  const absent = view.voters.find(
    (voter) => !isServing(voter) && voter.ordinal !== undefined && !isOutdated(voter),
  );
  if (absent !== undefined) {
    return wait(
      'WaitingForMember',
      `waiting for ${observed.name}-${absent.ordinal} to be ready and caught up before the next restart`,
    );
  }
  const unsteady = observed.pods.find((pod) => !outdated.includes(pod) && !isSteady(pod, observed.nowMs));
  if (unsteady !== undefined)
    return wait(
      'WaitingForMember',
      `waiting for the sidecars of ${unsteady.name} to keep running before the next restart`,
    );
  const candidates = outdated
    .map((pod) => ({
      pod,
      member: view.members.find(({ pod: own, volumeLost }) => own?.name === pod.name && !volumeLost),
    }))
    .toSorted(
      (left, right) => rank(left.member) - rank(right.member) || right.pod.ordinal - left.pod.ordinal,
    );
  const [next] = candidates;
  if (next === undefined) return undefined;
  const { pod, member } = next;
  const obstacle = resizeObstacle(pod, observed);
  const message = `restarting ${pod.name}, which is outdated${obstacle === undefined ? '' : ` and cannot be resized in place: ${obstacle}`}`;
  if (member === undefined || !member.voter) return restart(pod, 'Outdated', message);
  if (view.voters.length === 1 && lastingReplicas(observed) === 1) {
    const warning = `restarting ${pod.name}, the only replica: the cluster is unavailable until it is ready`;
    return {
      ...restart(pod, 'Outdated', message),
      event: { type: 'Warning', reason: 'RollIsOutage', message: warning },
    };
  }
  if (!mayRestart(view, member.id)) {
    return wait(
      'WaitingForQuorum',
      `waiting for a quorum of the other voters to catch up before restarting ${pod.name}`,
    );
  }
  if (member.leads && observed.transferFailures < TRANSFERS_MAX) {
    const target = view.voters.find((voter) => !voter.leads && voter.caughtUp);
    if (target === undefined)
      return wait(
        'WaitingForHeir',
        `waiting for a voter to catch up before transferring leadership from ${pod.name}`,
      );
    return {
      reason: 'TransferringLead',
      message: `transferring leadership from ${pod.name} to ${memberName(target, observed.name)}`,
      actions: [{ kind: 'transfer', leaderPod: view.leaderPod, to: target.id }],
    };
  }
  return restart(pod, 'Outdated', message, { evicts: isServing(member) });
}

function isSteady({ sidecars = [] }: ObservedPod, nowMs: number): boolean {
  return sidecars.every(
    ({ startedMs, restarted }) => nowMs - startedMs >= SIDECAR_STEADY_MS[restarted ? 'restarted' : 'first'],
  );
}

/** Pods that contribute least to the cluster restart first, and the leader restarts last. */
function rank(member: Member | undefined): number {
  if (member === undefined || !member.voter) return 0;
  if (member.leads && member.caughtUp) return 3;
  return isServing(member) ? 2 : 1;
}

/** Caught up and ready: the Services send clients only to ready pods. */
function isServing({ caughtUp, pod }: Member): boolean {
  return caughtUp && pod?.ready === true;
}

/** Without a leader no pod serves, and the new template may be what repairs the cluster. */
function rollLeaderless(
  observed: Observed,
  found: QuorumFinding,
  outdated: readonly ObservedPod[],
): Step | undefined {
  const quorum = observed.status.conditions.find(({ type }) => type === 'QuorumAvailable');
  // If too few voters answer the operator, there may still be a leader.
  const isCertain = found.kind === 'lost' || found.kind === 'leaderless';
  const isLong = isCertain && quorum?.status === 'False' && observed.nowMs - quorum.sinceMs >= LEADERLESS_MS;
  if (!isLong)
    return wait(
      'WaitingForQuorum',
      `waiting for a leader before restarting ${outdated.length} outdated pods`,
    );
  const count = observed.statefulSet?.replicas ?? 0;
  const starting = observed.pods.find((pod) => pod.deleting || (!outdated.includes(pod) && !pod.running));
  if (observed.pods.length < count || starting !== undefined) {
    return wait('WaitingForMember', 'waiting for a pod to start before the next restart');
  }
  const [pod] = outdated.toSorted((left, right) => right.ordinal - left.ordinal);
  if (pod === undefined) return undefined;
  return restart(pod, 'Outdated', `restarting ${pod.name}, which is outdated, while there is no leader`);
}

/**
 * Only a serving voter is evicted, which respects the PodDisruptionBudget. Other pods are deleted directly,
 * because the new template may be what repairs the cluster, and a single replica is unavailable in any case.
 */
function restart(
  pod: ObservedPod,
  why: Extract<DeletionReason, 'Broken' | 'Outdated'>,
  message: string,
  { evicts }: { readonly evicts: boolean } = { evicts: false },
): Step {
  const action: Action = { kind: 'deletePod', pod: { name: pod.name, uid: pod.uid }, why, evicts };
  return {
    reason: 'RollingUpdate',
    message,
    actions: [action],
    event: { type: 'Normal', reason: `${why}PodDeleted`, message },
  };
}

function wait(reason: Reason, message: string): Step {
  return { reason, message, actions: [] };
}
