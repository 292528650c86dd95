/**
 * Computes the status of the `PaxosCluster`. Equal observations produce equal statuses, so the operator
 * writes the status only when something changes.
 */
import {
  PIPELINE_ORDER_FIELD,
  slowedGatewaysOf,
  slowedNote,
} from '../../../node/lib/sharding/slowed-gateways.ts';
import { hasGatewaysByDefault } from '../resource/default-gateways.ts';
import { isUnrequested } from '../resource/status/conditions.ts';
import { backupStatusOf } from './backup-status.ts';
import { gatewayStatusOf } from './conditions/gateways-ready.ts';
import { rollbackUntilMs } from './conditions/upgrade-finished.ts';
import { originOf } from './copies.ts';
import type { Condition } from './decision.ts';
import type { Observed, RecordedCondition, RecordedMember, RecordedStatus } from './observed.ts';
import { ordinalOf } from './observed.ts';
import type { Plan, ClusterState } from './cluster-state.ts';
import { podFailuresOf } from './pod-trouble.ts';
import { spreadAttemptsOf } from './replacement/moves.ts';
import { replacesByDefault } from './replacement/policy.ts';
import { hasDiverged, nodeOf, unreachableSinceMs } from './replacement/unreachable.ts';
import { standbyStatusOf } from './standby/standby-status.ts';
import { imageStatusOf } from './steps/old-image.ts';
import { refusalOf } from './steps/recovery-request.ts';
import { restoreStatusOf } from './steps/restore.ts';
import { isEarlierRelease } from './upgrade-hold.ts';
import { usageOf } from './usage.ts';
import type { ClusterView, Member } from './cluster-view.ts';

/** A smaller lag is normal while clients write, and would change the status all the time. */
const LAG_REPORTED_MIN = 1_024;
const MIB = 1024 * 1024;

export function statusOf(state: ClusterState, plan: Plan, conditions: readonly Condition[]): RecordedStatus {
  const { observed, view, clusterId, cutOff, shardRestore, storage } = state;
  const { statefulSet, pods, status, generation } = observed;
  if (observed.deleting) return status;
  const updated = pods.filter(
    ({ revision }) => statefulSet?.current === true && revision === statefulSet.updateRevision,
  );
  const dataQuota = view === undefined ? status.dataQuota : quantityOf(view.leader.report?.dataQuotaBytes);
  const images = imageStatusOf(observed, view);
  const untilMs = rollbackUntilMs(state);
  const usage = usageOf(state, conditions);
  const podFailures = podFailuresOf(observed);
  const copyOf = originOf(observed, state.copy);
  const backup = backupStatusOf(observed);
  const standby = standbyStatusOf(state, conditions);
  const restore = restoreStatusOf(observed, clusterId, plan.step ?? plan.waiting[0]);
  return {
    observedGeneration: generation,
    ...intentsOf(state, plan),
    ...images,
    ...((hasGatewaysByDefault(status) || images.workingImage !== status.workingImage) && {
      gatewaysByDefault: true,
    }),
    ...(untilMs !== undefined && { rollbackUntilMs: untilMs }),
    ...(copyOf === undefined ? {} : { copyOf }),
    ...replacementOf(state, plan),
    leader: view?.leaderPod,
    members:
      view === undefined
        ? remembered(observed, clusterId)
        : view.members.map((member) => recorded(member, state, view)).toSorted(byPlace(observed.name)),
    replicas: pods.length,
    readyReplicas: pods.filter(({ name, ready }) => ready && !cutOff.includes(name)).length,
    updatedReplicas: updated.length,
    ...(dataQuota === undefined ? {} : { dataQuota }),
    ...(usage === undefined ? {} : { usage }),
    storage: storage.status,
    ...(podFailures.length === 0 ? {} : { podFailures }),
    ...(status.settings === undefined ? {} : { settings: status.settings }),
    ...(status.users === undefined ? {} : { users: status.users }),
    ...(observed.tls?.status === undefined ? {} : { tls: observed.tls.status }),
    ...(observed.gateways === undefined ? {} : { gateway: gatewayStatusOf(observed, observed.gateways) }),
    ...(arePipelinesSlowed(state) && { slowedPipelines: slowedNote([], PIPELINE_ORDER_FIELD) }),
    ...(backup === undefined ? {} : { backup }),
    ...(restore === undefined ? {} : { restore }),
    ...(standby === undefined ? {} : { standby }),
    ...(shardRestore === undefined ? {} : { shardRestore }),
    conditions: conditions.map((condition) => dated(condition, observed)),
  };
}

/** Gateways usually report to the leader, so nothing changes while that does not answer. */
function arePipelinesSlowed({ observed: { reports, status, pods }, view }: ClusterState): boolean {
  if (slowedGatewaysOf([...reports.values()]).length > 0) return true;
  return view?.leader.report === undefined && pods.length > 0 && status.slowedPipelines !== undefined;
}

function quantityOf(bytes: number | undefined): string | undefined {
  if (bytes === undefined || bytes === 0) return undefined;
  return bytes % MIB === 0 ? `${bytes / MIB}Mi` : String(bytes);
}

/** Fields that the operator records once and then relies on. */
type Intents = Pick<RecordedStatus, 'clusterId' | 'bootstrap' | 'recovery' | 'refusedRecovery'>;

function intentsOf({ observed, clusterId, shardRestore }: ClusterState, { step, waiting }: Plan): Intents {
  let { bootstrap, recovery } = observed.status;
  const refusal = step?.refusal ?? waiting.find((each) => each.refusal !== undefined)?.refusal;
  const refusedRecovery = refusal ?? refusalOf(observed);
  const toCluster = shardRestore?.result?.toCluster;
  if (toCluster !== undefined && toCluster !== observed.status.shardRestore?.result?.toCluster) {
    // This ends an unfinished recovery, whose seed may hold its new cluster already.
    if (recovery?.done === false)
      recovery = { ...recovery, fromCluster: recovery.toCluster, toCluster, done: true };
    return { clusterId: toCluster, bootstrap, recovery, refusedRecovery };
  }
  for (const action of step?.actions ?? []) {
    if (action.kind === 'recordBootstrap') bootstrap = action.intent;
    if (action.kind !== 'recordRecovery') continue;
    recovery = action.intent;
    if (recovery.done) return { clusterId: recovery.toCluster, bootstrap, recovery, refusedRecovery };
  }
  // Once the annotation is removed, the same order may be given again.
  if (recovery?.done === true && observed.recover === undefined) recovery = { ...recovery, request: '' };
  return { clusterId, bootstrap, recovery, refusedRecovery };
}

function replacementOf(
  { observed, view }: ClusterState,
  { step }: Plan,
): Pick<RecordedStatus, 'replacement' | 'spreadAttempts' | 'replacesByDefault'> {
  const recording = step?.actions.find((action) => action.kind === 'recordReplacement');
  const replacement = recording?.intent ?? observed.status.replacement;
  const spreadAttempts = spreadAttemptsOf(observed, view, replacement);
  return {
    ...(replacement === undefined ? {} : { replacement }),
    ...(spreadAttempts === undefined ? {} : { spreadAttempts }),
    ...(replacesByDefault(observed) ? { replacesByDefault: true } : {}),
  };
}

function recorded(member: Member, { observed, cutOff }: ClusterState, view: ClusterView): RecordedMember {
  const node = nodeOf(member, observed);
  const sinceMs = unreachableSinceMs(member, observed, view);
  const lag = member.lagSlots;
  return {
    id: member.id,
    pod: member.ordinal === undefined ? undefined : member.pod?.name,
    ...(node === undefined ? {} : { node }),
    ...(sinceMs === undefined ? {} : { unreachableSinceMs: sinceMs }),
    ...(hasDiverged(member, observed) && { diverged: true }),
    role: member.leads ? 'Leader' : member.voter ? 'Voter' : 'Learner',
    ready: member.report?.ready === true && member.pod?.ready === true && !cutOff.includes(member.pod.name),
    // Rounded to powers of two: otherwise the status changes all the time while a replica catches up.
    lag: lag === undefined ? undefined : lag < LAG_REPORTED_MIN ? 0 : 2 ** Math.floor(Math.log2(lag)),
    version: member.report?.version,
  };
}

/** Without a leader, the members are those of the last status, with the current state of their pods. */
function remembered(observed: Observed, clusterId: string | undefined): RecordedMember[] {
  const { status, reports, pods, earlierReleases, statefulSet } = observed;
  return status.members.map(({ id, pod: name, node, diverged, role, version }) => {
    const pod = pods.find((each) => each.name === name);
    const answer = name === undefined ? undefined : reports.get(name);
    const report = answer?.id === id && answer.cluster === clusterId ? answer : undefined;
    // A cluster may wake with any image, and must not be taken for one of an earlier release then.
    const isOutdated = statefulSet?.replicas === 0 && isEarlierRelease(version);
    return {
      id,
      pod: name,
      ...(node === undefined ? {} : { node }),
      ...((diverged === true || report?.divergence !== undefined) && { diverged: true }),
      role: role === 'Leader' ? 'Voter' : role,
      ready: report?.ready === true && pod?.ready === true,
      lag: undefined,
      version: report?.version ?? earlierReleases?.get(name ?? '') ?? (isOutdated ? undefined : version),
    };
  });
}

function byPlace(cluster: string): (left: RecordedMember, right: RecordedMember) => number {
  const place = ({ pod }: RecordedMember): number =>
    pod === undefined ? Number.MAX_SAFE_INTEGER : (ordinalOf(cluster, pod) ?? 0);
  return (left, right) => place(left) - place(right) || (left.id < right.id ? -1 : 1);
}

export function dated(condition: Condition, { status, generation, nowMs }: Observed): RecordedCondition {
  const last = status.conditions.find(({ type }) => type === condition.type);
  // The age of a fault must not include the time before its protection was requested.
  const isSame = last?.status === condition.status && isUnrequested(last) === isUnrequested(condition);
  const sinceMs = isSame ? last.sinceMs : nowMs;
  return { ...condition, observedGeneration: generation, sinceMs };
}
