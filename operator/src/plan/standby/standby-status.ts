/** `status.standby`, and the events of its changes. */
import { type ReplicationStatus, termText } from '../../../../node/lib/admin-api/replication.ts';
import { PROMOTE_ANNOTATION, SWITCHOVER_ANNOTATION } from '../../resource/annotations.ts';
import { ROLE_NAMES, type RoleRequest } from '../../resource/status/standby.ts';
import type { ClusterState } from '../cluster-state.ts';
import type { Condition, PlannedEvent } from '../decision.ts';
import { isSuspended } from '../hibernation.ts';
import type { Observed, ObservedStandby, RecordedStandby, RecordedStatus } from '../observed.ts';
import {
  interruptRequests,
  newPromotion,
  newSwitchover,
  newToken,
  parseRequest,
  promotionOutcome,
  switchoverOutcome,
} from './requests.ts';

const LAG_INTERVAL_MS = 30_000;
const NOTICEABLE_SHARE = 0.1;
/** A request must not wait until somebody resumes the cluster, which may be months later. */
const SUSPENDED = {
  phase: 'Failed',
  message: 'the cluster is paused or hibernated: resume it, and repeat the request',
} as const;

type Requests = Pick<RecordedStandby, 'token' | 'switchover' | 'promotion' | 'ignoredRequest'>;

/** Returns undefined for a cluster that has never had anything to do with a standby. */
export function standbyStatusOf(
  state: ClusterState,
  conditions: readonly Condition[],
): RecordedStandby | undefined {
  const { observed } = state;
  const status = reportedStatusOf(state, conditions);
  return status !== undefined && isSuspended(observed.spec) ? interruptRequests(status, observed) : status;
}

function reportedStatusOf(
  { observed, view }: ClusterState,
  conditions: readonly Condition[],
): RecordedStandby | undefined {
  const { standby, status } = observed;
  const { replication: own, completeThrough } = view?.leader.report ?? {};
  if (own === undefined || standby === undefined) {
    if (status.standby === undefined) return undefined;
    // The last lag would look better than the real one.
    const { lag: _, ...lasting } = status.standby;
    return isSuspended(observed.spec) ? refusingRequests(lasting, observed) : lasting;
  }
  if (!standby.isInSpec && own.role === 'primary' && status.standby === undefined) return undefined;
  return {
    role: ROLE_NAMES[own.role],
    lineage: own.lineage,
    ...(own.following && {
      primary: own.following.primary,
      lag: lagOf(own.following.lagMs, observed, conditions),
    }),
    ...requestsOf(observed, standby, own),
    ...(completeThrough !== undefined && { completeThrough }),
  };
}

/** Whether the cluster refuses every change of its data, including its users and settings. */
export function isNotPrimary({ standby }: RecordedStatus): boolean {
  return standby !== undefined && standby.role !== 'Primary';
}

function lagOf(
  lagMs: number,
  { status, nowMs }: Observed,
  conditions: readonly Condition[],
): NonNullable<RecordedStandby['lag']> {
  const now = { seconds: Math.max(0, Math.floor(lagMs / 1_000)), reportedMs: nowMs };
  const before = status.standby?.lag;
  if (before === undefined || standbyReason(conditions) !== standbyReason(status.conditions)) return now;
  const differs = Math.abs(now.seconds - before.seconds) > before.seconds * NOTICEABLE_SHARE;
  return differs && nowMs - before.reportedMs >= LAG_INTERVAL_MS ? now : before;
}

function standbyReason(conditions: readonly Condition[]): string | undefined {
  return conditions.find(({ type }) => type === 'StandbyReady')?.reason;
}

function requestsOf(
  { status, spec, newClusterId }: Observed,
  standby: ObservedStandby,
  own: ReplicationStatus,
): Requests {
  const before = status.standby;
  const isUnchanged =
    before?.role === ROLE_NAMES[own.role] && before.token.startsWith(`${termText(own.term)}-`);
  let token = isUnchanged ? before.token : undefined;
  let { switchover, promotion } = before ?? {};
  if (switchover?.phase === 'Running')
    switchover = { ...switchover, ...switchoverOutcome(switchover, own, standby) };
  if (promotion?.phase === 'Running')
    promotion = { ...promotion, ...promotionOutcome(promotion, own, standby) };

  const { switchoverRequest, promotionRequest } = standby;
  const isNew = (value: string): boolean => parseRequest(value).token === token;
  const refusal = isSuspended(spec) ? SUSPENDED : {};
  if (promotionRequest !== undefined && isNew(promotionRequest)) {
    promotion = { ...newPromotion(promotionRequest, own), ...refusal };
    token = undefined;
  } else if (switchoverRequest !== undefined && isNew(switchoverRequest)) {
    switchover = { ...newSwitchover(switchoverRequest, own, standby), ...refusal };
    token = undefined;
  }
  const ignoredRequest =
    whyIgnored(PROMOTE_ANNOTATION, promotionRequest, promotion) ??
    whyIgnored(SWITCHOVER_ANNOTATION, switchoverRequest, switchover);
  return {
    token: token ?? newToken(termText(own.term), newClusterId),
    ...(switchover && { switchover }),
    ...(promotion && { promotion }),
    ...(ignoredRequest !== undefined && { ignoredRequest }),
  };
}

/** A hibernated cluster has no leader, so this uses only the recorded status. */
function refusingRequests(before: RecordedStandby, { standby, newClusterId }: Observed): RecordedStandby {
  const request = [standby?.promotionRequest, standby?.switchoverRequest].find(
    (value) => value !== undefined && parseRequest(value).token === before.token,
  );
  if (request === undefined) return before;
  const token = newToken(parseRequest(request).term, newClusterId);
  return request === standby?.promotionRequest
    ? { ...before, token, promotion: { request, ...SUSPENDED } }
    : { ...before, token, switchover: { request, number: 0, ...SUSPENDED } };
}

function whyIgnored(
  annotation: string,
  value: string | undefined,
  last: RoleRequest | undefined,
): string | undefined {
  if (value === undefined || value === last?.request) return undefined;
  return `the annotation ${annotation} has no effect: it must consist of the status.clusterId of the standby, a slash and the current status.standby.token of this cluster, but is ${JSON.stringify(value.slice(0, 80))}`;
}

export function standbyEvents(
  before: RecordedStandby | undefined,
  now: RecordedStandby | undefined,
): PlannedEvent[] {
  if (now === undefined) return [];
  const events = [
    ...requestEvents('Switchover', before?.switchover, now.switchover),
    ...requestEvents('Promotion', before?.promotion, now.promotion),
  ];
  if (now.ignoredRequest !== undefined && now.ignoredRequest !== before?.ignoredRequest)
    events.push({ type: 'Warning', reason: 'RequestIgnored', message: now.ignoredRequest });
  if (before === undefined) return events;
  if (now.role !== before.role)
    events.push({
      type: 'Normal',
      reason: 'RoleChanged',
      message: `the role has changed from ${before.role} to ${now.role}`,
    });
  if (now.completeThrough !== undefined && now.completeThrough !== before.completeThrough) {
    const message = `this cluster was promoted by force. It has every write that was acknowledged before ${now.completeThrough}, and later writes may be lost`;
    events.push({ type: 'Warning', reason: 'PromotedByForce', message });
  }
  return events;
}

function requestEvents(
  kind: 'Switchover' | 'Promotion',
  before: RoleRequest | undefined,
  now: RoleRequest | undefined,
): PlannedEvent[] {
  if (now === undefined || (now.request === before?.request && now.phase === before.phase)) return [];
  const { phase, message } = now;
  return [
    {
      type: phase === 'Failed' ? 'Warning' : 'Normal',
      reason: `${kind}${phase === 'Running' ? 'Started' : phase}`,
      message,
    },
  ];
}
