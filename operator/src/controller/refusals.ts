/**
 * Handles objects that the API server rejects, for example because of a quota, an admission policy or an
 * immutable field. Work that does not depend on the object continues, and the status quotes the server's
 * message.
 */
import { type Action, isShardAction } from '../plan/decision.ts';
import { type Observed, ordinalOf, type RecordedCondition, type RecordedStatus } from '../plan/observed.ts';
import { isShardReason } from '../resource/status/conditions.ts';

/**
 * A replica refused an action or did not answer in time, or a PodDisruptionBudget does not allow an eviction.
 * The next reconcile decides again.
 */
export class Refused extends Error {
  override readonly name = 'Refused';
  readonly action: Action;
  readonly reason: string;

  constructor(action: Action, reason: string, options?: ErrorOptions) {
    super(`${action.kind}: ${reason}`, options);
    this.action = action;
    this.reason = reason;
  }
}

export interface ApplyRefusal {
  readonly kind: string;
  readonly name: string;
  /** From the API server. */
  readonly message: string;
}

/** The limit for one refusal, so that all refusals fit into a condition's message. */
const REFUSAL_CHARACTERS_MAX = 1_024;

/** Whether an action depends on a refused object. */
export function isHeldBack(
  action: Action,
  refusals: readonly ApplyRefusal[],
  { name, spec }: Observed,
  { members }: RecordedStatus,
): boolean {
  const isRefused = (kind: string): boolean => refusals.some((refusal) => refusal.kind === kind);
  if (action.kind === 'deletePod') {
    // The pod would restart with the old template, or not at all.
    if (action.why === 'Outdated' || action.why === 'Broken') return isRefused('StatefulSet');
    // The pod could not read its orders.
    return isRefused('ConfigMap');
  }
  // Its successor would be refused too, and the pods would have no controller.
  if (action.kind === 'deleteStatefulSet') return isRefused('StatefulSet');
  // The StatefulSet could not remove its pod afterwards.
  if (action.kind === 'disconnectClients') return isRefused('StatefulSet');
  const pod = action.kind === 'removeMember' && members.find(({ id }) => id === action.id)?.pod;
  const ordinal = typeof pod === 'string' ? ordinalOf(name, pod) : undefined;
  return ordinal !== undefined && ordinal >= spec.replicas && isRefused('StatefulSet');
}

/**
 * Adds refusals to the conditions Progressing and Degraded, unless the cluster's own replicas are degraded
 * for another reason.
 */
export function withRefusals(
  status: RecordedStatus,
  refusals: readonly ApplyRefusal[],
  observed: Observed,
): RecordedStatus {
  if (refusals.length === 0) return status;
  const message = refusals.map(textOf).join('; ');
  const conditions = status.conditions.map((condition): RecordedCondition => {
    const hasOwnReason = condition.status === 'True' && !isShardReason(condition.reason);
    const isAffected = condition.type === 'Progressing' || (condition.type === 'Degraded' && !hasOwnReason);
    if (!isAffected) return condition;
    const last = observed.status.conditions.find(({ type }) => type === condition.type);
    const sinceMs = last?.status === 'True' ? last.sinceMs : observed.nowMs;
    return { ...condition, status: 'True', reason: 'ApplyRefused', message, sinceMs };
  });
  return { ...status, conditions };
}

/** Reports that a PodDisruptionBudget does not allow an eviction yet. */
export function withBudget(status: RecordedStatus, refused: Refused | undefined): RecordedStatus {
  if (refused?.action.kind !== 'deletePod') return status;
  const message = `waiting for the PodDisruptionBudget to allow the restart of ${refused.action.pod.name}: ${refused.reason}`;
  const conditions = status.conditions.map((condition): RecordedCondition => {
    return condition.type === 'Progressing'
      ? { ...condition, reason: 'WaitingForBudget', message: cutText(message) }
      : condition;
  });
  return { ...status, conditions };
}

/** Reports why a shard or the API server has refused the next step of the shards. */
export function withShardRefusal(status: RecordedStatus, refused: Refused | undefined): RecordedStatus {
  if (refused === undefined || !isShardAction(refused.action)) return status;
  const conditions = status.conditions.map((condition): RecordedCondition =>
    condition.type === 'ShardsReady'
      ? {
          ...condition,
          reason: 'ShardStepRefused',
          message: cutText(`${condition.message}: ${refused.reason}`),
        }
      : condition,
  );
  return { ...status, conditions };
}

function textOf({ kind, name, message }: ApplyRefusal): string {
  return cutText(`${kind} ${name}: ${message}`);
}

/**
 * Truncates at a character boundary. The API server would replace a partial character, and the stored status
 * would then never equal the desired one.
 */
function cutText(text: string): string {
  return text.slice(0, REFUSAL_CHARACTERS_MAX).toWellFormed();
}
