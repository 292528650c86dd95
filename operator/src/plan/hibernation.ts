/**
 * A hibernated cluster has volumes but no pods. All pods stop at once, as in a power failure, which replicas
 * can survive at any time. Hibernation therefore needs neither a membership change nor a quorum.
 */
import type { ConditionType } from '../resource/status/conditions.ts';
import type { Condition } from './decision.ts';
import { type Observed, podName } from './observed.ts';
import { restore } from './steps/restore.ts';

/**
 * Time to find nodes, attach volumes and read data. Voters that are still missing then are reported as a
 * fault.
 */
export const WAKING_MS_MAX = 300_000;

const MESSAGES = {
  Hibernating: 'spec.hibernated is true: the pods are stopping, and their volumes are kept',
  Hibernated: 'spec.hibernated is true: no pods are running, and the volumes are kept',
  Waking: 'the pods are starting from their volumes after hibernation',
} as const;

type Phase = keyof typeof MESSAGES;

/** Conditions that cannot hold without pods. */
const NEED_PODS: readonly ConditionType[] = [
  'Available',
  'QuorumAvailable',
  'MembersReady',
  'MembersUpdated',
  'Writable',
];
/** Reasons that pods cause while they start. */
const EXPECTED_WHILE_WAKING = new Set(['QuorumLost', 'NoLeader', 'VoterMissing']);

export function isHibernationReason(reason: string): boolean {
  return Object.hasOwn(MESSAGES, reason);
}

/** Whether the spec tells the operator to begin no new work. */
export function isSuspended({
  paused,
  hibernated,
}: Pick<Observed['spec'], 'paused' | 'hibernated'>): boolean {
  return paused || hibernated === true;
}

/**
 * A recovery must finish first, because it relies on the age and absence of pods. A restore must also finish
 * first, because no volume has the data until then.
 */
export function shouldHibernate(observed: Observed): boolean {
  const { spec, status } = observed;
  return (
    spec.hibernated === true &&
    status.recovery?.done !== false &&
    restore(observed, status.clusterId) === undefined
  );
}

/**
 * Adds the condition `Hibernated`, and names hibernation as the reason where pods are missing because of it.
 */
export function withHibernation(observed: Observed, conditions: readonly Condition[]): Condition[] {
  const phase = phaseOf(observed, conditions);
  if (phase === undefined) return [...conditions, awake(observed)];
  const because = (type: ConditionType, holds: boolean): Condition => ({
    type,
    status: holds ? 'True' : 'False',
    reason: phase,
    message: MESSAGES[phase],
  });
  const explained = conditions.map((condition) => {
    const { type, status, reason } = condition;
    if (type === 'Progressing') return because(type, phase !== 'Hibernated');
    if (type === 'Degraded' && phase === 'Hibernated') return lostVolumes(observed) ?? because(type, false);
    const isExpected =
      phase === 'Waking'
        ? EXPECTED_WHILE_WAKING.has(reason)
        : type === 'Degraded' || (NEED_PODS.includes(type) && status !== 'True');
    return isExpected ? because(type, false) : condition;
  });
  return [...explained, because('Hibernated', phase === 'Hibernated')];
}

/** During hibernation, no pod protects the claims from deletion, and no replica can replace a lost copy. */
function lostVolumes({ name, status, volumes }: Observed): Condition | undefined {
  const kept = new Set(
    volumes.filter(({ deleting }) => !deleting).map(({ ordinal }) => podName(name, ordinal)),
  );
  const lost = status.members.flatMap(({ pod, role }) =>
    role === 'Learner' || pod === undefined || kept.has(pod) ? [] : [pod],
  );
  if (lost.length === 0) return undefined;
  const message = `voters whose volume is gone: ${lost.join(', ')}. Remove spec.hibernated, so that the operator can replace them`;
  return { type: 'Degraded', status: 'True', reason: 'VoterMissing', message };
}

function awake({ spec }: Observed): Condition {
  const common = { type: 'Hibernated', status: 'False' } as const;
  if (spec.hibernated !== true)
    return { ...common, reason: 'NotAskedFor', message: 'spec.hibernated is not set' };
  const message = `hibernation is postponed while ${spec.paused ? 'spec.paused is true' : 'a restore or a recovery is in progress'}`;
  return { ...common, reason: 'Postponed', message };
}

function phaseOf(observed: Observed, conditions: readonly Condition[]): Phase | undefined {
  const { spec, status, statefulSet, pods, nowMs } = observed;
  const last = status.conditions.find(({ type }) => type === 'Hibernated')?.reason ?? '';
  const isScaledToZero = (statefulSet?.replicas ?? 0) === 0;
  if (spec.paused ? isScaledToZero && isHibernationReason(last) : shouldHibernate(observed))
    return isScaledToZero && pods.length === 0 ? 'Hibernated' : 'Hibernating';
  if (spec.paused || !isHibernationReason(last) || status.recovery?.done === false) return undefined;
  if (last !== 'Waking') return 'Waking';
  const sinceMs = status.conditions.find(({ type }) => type === 'Progressing')?.sinceMs ?? 0;
  const areVotersBack = conditions.some((each) => each.type === 'Degraded' && each.status === 'False');
  return areVotersBack || nowMs - sinceMs >= WAKING_MS_MAX ? undefined : 'Waking';
}
