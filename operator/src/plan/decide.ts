/**
 * Decides what to do next, without I/O. The rules are ordered by urgency. Each reconcile executes the step of
 * one rule, and the next reconcile observes its effect. Labels, annotations and startup orders are safe to
 * update at any time, so they are updated in every reconcile.
 */
import { conditionsOf } from './conditions/conditions.ts';
import { copyOrder } from './copies.ts';
import { type Action, type Decision, isIntent, type Step } from './decision.ts';
import { eventsOf } from './events.ts';
import { shouldHibernate } from './hibernation.ts';
import type { Observed } from './observed.ts';
import { type Plan, type ClusterState, clusterStateOf } from './cluster-state.ts';
import { replaceMember } from './replacement/replace-member.ts';
import { withShards } from './sharding/decide-shards.ts';
import { requestActions } from './standby/requests.ts';
import { statusOf } from './status.ts';
import { proposeBootstrap } from './steps/bootstrap.ts';
import { detachCopy } from './steps/detach-copy.ts';
import { finishUpgrade } from './steps/finish-upgrade.ts';
import { replaceLostVolume } from './steps/replace-lost-volume.ts';
import { isLeaderReachable, labelLeader } from './steps/leader-label.ts';
import { holdMemoryLimit } from './steps/memory-limit.ts';
import { moveVolumes } from './steps/move-volumes.ts';
import { refuseOldImage } from './steps/old-image.ts';
import { ordersOf, runningPods, setAside, volumeClaims } from './steps/orders.ts';
import { podCountOf } from './steps/pod-count.ts';
import { recover } from './steps/recovery.ts';
import { resizePods } from './steps/resize-pods.ts';
import { restore } from './steps/restore.ts';
import { roll } from './steps/rolling-update.ts';
import { removeTopMember } from './steps/scale-down.ts';
import { addLearner, promote } from './steps/scale-up.ts';
import { labelServing, servingPods } from './steps/serving-label.ts';
import { finishedRestorePod, restoreShard, stopsReplicas } from './steps/shard-restore.ts';
import { blockedTlsChange } from './steps/tls-change.ts';
import { annotateVolumes, completeAnnotations } from './steps/annotate-volumes.ts';
import { updateClaimTemplate } from './storage/claim-template.ts';
import { changeClaims } from './storage/claims.ts';
import { labelSpare, withSpare } from './storage/spare.ts';
import { postponeShrinking } from './storage/wanted-storage.ts';
import { explainHold, isLeftAlone } from './upgrade-hold.ts';
import { isHeldByVelero, podCountForVelero, withVeleroHold } from './velero-hold.ts';
import type { ClusterView } from './cluster-view.ts';

/** The requeue delay after an action, whose effect appears quickly. */
const BUSY_MS = 500;
/** While the operator waits for something. */
const WAITING_MS = 2_000;
/**
 * When the cluster matches its spec: often enough to report a lost quorum within 10 s. This polls the
 * replicas, not the API server.
 */
const RESTING_MS = 4_000;

export function decide(observed: Observed): Decision {
  return withShards(decideForReplicas(withSpare(observed)), observed);
}

function decideForReplicas(observed: Observed): Decision {
  const state = clusterStateOf(observed);
  const isReadOnly =
    observed.deleting || observed.spec.paused || observed.faults.length > 0 || isLeftAlone(observed);
  const takesNoStep = isReadOnly || shouldHibernate(observed);
  const plan = takesNoStep ? idlePlan(observed) : planOf(state);
  const status = statusOf(state, plan, conditionsOf(state, plan));
  // During hibernation, these actions remove what is left of the requests that it has ended.
  const requested = isReadOnly
    ? []
    : [
        ...requestActions(state, status.standby),
        ...finishedRestorePod(observed),
        ...completeAnnotations(state),
        ...changeClaims(observed, state.storage),
      ].filter((action) => !isHeldByVelero(observed, action));
  const actions = takesNoStep ? requested : actionsOf(state, plan, requested);
  const isRestoring =
    state.copy === undefined && (stopsReplicas(observed) || restore(observed, state.clusterId) !== undefined);
  const podCount = Math.max(isRestoring ? 0 : podCountOf(state), podCountForVelero(observed));
  const events = observed.deleting ? [] : eventsOf(observed, plan, status);
  const serving = servingPods(observed, state.excluded);
  return {
    podCount: isReadOnly ? undefined : podCount,
    orders: {
      ...(isReadOnly && observed.orders !== undefined ? observed.orders : ordersOf(observed, state.view)),
      // Also while the cluster is paused, which is when people restore volumes.
      ...copyOrder(observed, state.copy),
      volumeClaims: volumeClaims(observed),
      pods: runningPods(observed, isReadOnly ? observed.statefulSet?.replicas : podCount),
    },
    leaderKnown: isLeaderReachable(observed, serving, state.view),
    cutOff: state.cutOff,
    ...(state.copy !== undefined && { isCopy: true }),
    servingFollowers: serving.map(({ name }) => name).filter((name) => name !== state.view?.leaderPod),
    actions,
    status,
    events,
    actionEvent: events.find((event) => event === plan.step?.event),
    requeueAfterMs: pauseAfter(state, actions, plan),
  };
}

/** A person who has paused or stopped a cluster of an earlier release needs no advice. */
function idlePlan(observed: Observed): Plan {
  const hold = observed.spec.paused || shouldHibernate(observed) ? undefined : explainHold(observed);
  return { step: undefined, waiting: hold === undefined ? [] : [hold] };
}

/**
 * All rules run, so that the status can report what each is waiting for. Only the first step that has actions
 * is executed.
 */
function planOf(state: ClusterState): Plan {
  const { observed, shardRestore } = state;
  const proposals = stopsReplicas(observed) ? NO_PROPOSALS : proposalsOf(state);
  const proposed = [restoreShard(observed, shardRestore), proposals.recovery, ...proposals.others];
  const [restoring, recovery, ...others] = proposed.map((step) => withVeleroHold(observed, step));
  const steps = [restoring, recovery, ...others, explainHold(observed)].filter((step) => step !== undefined);
  // A recovery holds up every step except those of a restore, which may be waiting for it or may end it.
  const allowed = observed.status.recovery?.done === false ? [recovery, restoring] : steps;
  return {
    step: allowed.find((step) => step !== undefined && step.actions.length > 0),
    waiting: steps.filter(({ actions }) => actions.length === 0),
  };
}

interface Proposals {
  readonly recovery?: Step | undefined;
  /** In the order of their urgency. */
  readonly others: readonly (Step | undefined)[];
}

const NO_PROPOSALS: Proposals = { others: [] };

function proposalsOf(state: ClusterState): Proposals {
  const { observed, cluster, view, copy, storage } = state;
  if (copy !== undefined) {
    const isDetaching = observed.status.recovery?.done === false;
    return {
      recovery: isDetaching ? recover(observed, state.quorum) : detachCopy(observed, copy),
      others: [],
    };
  }
  if (cluster.kind === 'conflict') return NO_PROPOSALS;
  if (cluster.kind === 'none') {
    const founding =
      updateClaimTemplate(observed, storage) ?? restore(observed, undefined) ?? proposeBootstrap(observed);
    return { others: [founding, ...updatesOf(state)] };
  }
  const resizing = resizePods(observed);
  return {
    recovery: recover(observed, state.quorum),
    others: [
      resizing,
      // This comes before the changes of members, which may create claims.
      updateClaimTemplate(observed, storage),
      ...(view === undefined ? [] : changesOf(state, view)),
      ...(resizing === undefined ? updatesOf(state) : []),
      postponeShrinking(storage),
      refuseOldImage(observed),
      finishUpgrade(observed, view),
      // Last, since a snapshot that keeps failing must not hold up other steps.
      holdMemoryLimit(observed),
    ],
  };
}

/** Changes the members one at a time: the previous members are needed until a change is complete. */
function changesOf({ observed, storage }: ClusterState, view: ClusterView): (Step | undefined)[] {
  if (!view.settled) return [CHANGE_IN_PROGRESS];
  return [
    replaceMember(observed, view),
    moveVolumes(observed, view, storage),
    setAside(observed, view),
    replaceLostVolume(observed, view),
    removeTopMember(observed, view),
    promote(observed, view),
    addLearner(observed, view),
  ];
}

const CHANGE_IN_PROGRESS: Step = {
  reason: 'ChangingMembers',
  message: 'waiting for the current membership change to complete',
  actions: [],
};

function updatesOf({ observed, view, quorum }: ClusterState): (Step | undefined)[] {
  return [observed.spec.rolls ? roll(observed, view, quorum) : undefined, blockedTlsChange(observed, quorum)];
}

function actionsOf(
  { observed, view, excluded }: ClusterState,
  { step }: Plan,
  requested: readonly Action[],
): Action[] {
  const actions = step?.actions ?? [];
  // The status must hold the intent before the operator acts on it.
  if (actions.some(isIntent)) return [...actions];
  const routing = [...labelServing(observed, excluded), ...labelSpare(observed)];
  if (view === undefined) return [...routing, ...requested, ...actions];
  return [
    ...routing,
    ...annotateVolumes(observed, view),
    ...labelLeader(observed, view),
    ...requested,
    ...actions,
  ];
}

function pauseAfter(
  { observed, view, excluded, storage }: ClusterState,
  actions: readonly Action[],
  { step, waiting }: Plan,
): number {
  if (actions.length > 0 || observed.status.standby?.switchover?.phase === 'Running') return BUSY_MS;
  // The next step waits for this status.
  if (!observed.deleting && !storage.isRecorded) return BUSY_MS;
  // If the node of a silent pod has died, a quorum is about to report it.
  const isSilent = servingPods(observed, excluded).some(({ name }) => !observed.reports.has(name));
  if (view !== undefined && isSilent) return BUSY_MS;
  return view === undefined || step !== undefined || waiting.length > 0 ? WAITING_MS : RESTING_MS;
}
