/**
 * Requests for a switchover or a forced promotion. An annotation counts only if it has the token that the
 * status shows. The status write that accepts a request also replaces the token, and the operator acts only
 * on requests that the stored status shows as running. So no annotation can act twice.
 */
import { type ReplicationStatus, termText } from '../../../../node/lib/admin-api/replication.ts';
import { statusMessage } from '../../resource/status/message.ts';
import type { RoleRequest, StandbyStatus } from '../../resource/status/standby.ts';
import type { ClusterState } from '../cluster-state.ts';
import type { Action } from '../decision.ts';
import type { Observed, ObservedStandby, RecordedStandby } from '../observed.ts';

type Switchover = NonNullable<StandbyStatus['switchover']>;
type Outcome = Omit<RoleRequest, 'request'>;

const TOKEN_DIGITS = 8;
const REQUEST = /^([\da-f]{32})\/((\d+\.\d+)-[\da-f]+)$/;

const running = (message: string): Outcome => ({ phase: 'Running', message: statusMessage(message) });
const failed = (message: string): Outcome => ({ phase: 'Failed', message: statusMessage(message) });
const requesting = (to: string): Outcome => running(`requesting a switchover to ${to}`);
const WITHDRAWN = 'the annotation was removed';
/** The operator cannot rule out that the request took effect after its last observation. */
const INTERRUPTED = failed(
  'the cluster was paused or hibernated before the outcome was known: resume it, check status.standby.role, and repeat the request if necessary',
);

/** The random part keeps old annotations invalid even if the status is lost. */
export function newToken(term: string, randomDigits: string): string {
  return `${term}-${randomDigits.slice(0, TOKEN_DIGITS)}`;
}

/** The parts are empty if the value is malformed. */
export function parseRequest(value: string): { standbyId: string; token: string; term: string } {
  const [, standbyId = '', token = '', term = ''] = REQUEST.exec(value) ?? [];
  return { standbyId, token, term };
}

export function newSwitchover(request: string, own: ReplicationStatus, standby: ObservedStandby): Switchover {
  const { standbyId } = parseRequest(request);
  const obstacle = switchoverObstacle(standbyId, own, standby);
  const outcome = obstacle === undefined ? requesting(standbyId) : failed(obstacle);
  return { request, number: (own.handover?.number ?? 0) + 1, ...outcome };
}

function switchoverObstacle(
  to: string,
  own: ReplicationStatus,
  { endpoints }: ObservedStandby,
): string | undefined {
  if (own.role !== 'primary')
    return `this cluster has the role ${own.role}: request the switchover on the primary`;
  if (to === own.cluster)
    return 'the annotation names this cluster: name the status.clusterId of the standby';
  if (own.handover?.phase === 'open') return `a switchover to ${own.handover.to} is already in progress`;
  if (endpoints.length === 0)
    return 'the primary must be able to reach the standby: set spec.standby.source.endpoints';
  return undefined;
}

export function switchoverOutcome(
  { request, number }: Switchover,
  { role, handover, term }: ReplicationStatus,
  standby: ObservedStandby,
): Outcome {
  const { standbyId: to, term: requestedIn } = parseRequest(request);
  if (role === 'fenced' || !requestedIn.startsWith(`${term.promotions}.`))
    return failed('a forced promotion has ended the switchover');
  if (handover === null || handover.number < number)
    return standby.switchoverRequest === undefined ? failed(WITHDRAWN) : requesting(to);
  if (handover.number > number || handover.to !== to)
    return failed('another switchover has superseded the request: see status.standby.role');
  switch (handover.phase) {
    case 'open':
      return running(
        standby.replicatorTrouble === undefined
          ? `waiting until the standby ${to} has caught up`
          : `the replicator does not run: ${standby.replicatorTrouble}`,
      );
    case 'given':
      return running(`writes are paused until the standby ${to} takes over or declines`);
    case 'completed':
      return {
        phase: 'Completed',
        message: `cluster ${to} has taken over, and this cluster has become its standby`,
      };
    case 'aborted':
    case 'reclaimed':
      return failed(`this cluster remains the primary: ${handover.reason}`);
  }
}

export function newPromotion(request: string, { role, cluster }: ReplicationStatus): RoleRequest {
  const { standbyId } = parseRequest(request);
  if (role === 'primary') return { request, ...failed('this cluster is a primary already') };
  if (standbyId !== cluster)
    return {
      request,
      ...failed(`the annotation names cluster ${standbyId}, but this is cluster ${cluster}`),
    };
  return { request, ...running('starting the forced promotion') };
}

export function promotionOutcome(
  { request }: RoleRequest,
  own: ReplicationStatus,
  standby: ObservedStandby,
): Outcome {
  const { standbyId, term } = parseRequest(request);
  if (own.role === 'primary' && own.term.promotions > Number.parseInt(term, 10))
    return { phase: 'Completed', message: 'this cluster has been promoted' };
  if (own.role === 'primary' || termText(own.term) !== term || own.cluster !== standbyId)
    return failed('the roles have changed since the request: see status.standby.role');
  const pod = standby.promotionPod?.request === request ? standby.promotionPod : undefined;
  if (pod?.failure !== undefined && !pod.deleting) return failed(pod.failure);
  if (standby.promotionRequest === undefined) return failed(WITHDRAWN);
  if (pod === undefined) return running('starting the forced promotion');
  return running(
    pod.trouble === undefined
      ? `${pod.name} is checking that the primary is stopped`
      : `${pod.name}: ${pod.trouble}`,
  );
}

/**
 * Ends the requests of a paused or hibernated cluster that the operator would carry out when it is resumed.
 * A switchover that is in the log is left to the replicators, which abort it if it is old and still open, and
 * must finish it once writes are paused. The pod of a promotion cannot be deleted during a pause.
 */
export function interruptRequests(status: RecordedStandby, { spec, standby }: Observed): RecordedStandby {
  const { switchover, promotion } = status;
  const endsSwitchover =
    switchover !== undefined &&
    switchover.message === requesting(parseRequest(switchover.request).standbyId).message;
  const endsPromotion =
    promotion?.phase === 'Running' && !(spec.paused && standby?.promotionPod?.request === promotion.request);
  return {
    ...status,
    ...(endsSwitchover && { switchover: { ...switchover, ...INTERRUPTED } }),
    ...(endsPromotion && { promotion: { ...promotion, ...INTERRUPTED } }),
  };
}

/** These actions do not wait for other steps: a promotion must work during a rolling update, too. */
export function requestActions(state: ClusterState, next: RecordedStandby | undefined): Action[] {
  return [...switchoverActions(state, next?.switchover), ...promotionActions(state, next?.promotion)];
}

function isRecordedAndRunning(
  recorded: RoleRequest | undefined,
  next: RoleRequest | undefined,
): next is RoleRequest {
  return recorded?.phase === 'Running' && next?.phase === 'Running' && recorded.request === next.request;
}

function switchoverActions({ observed, view }: ClusterState, next: Switchover | undefined): Action[] {
  const { standby, status } = observed;
  if (view === undefined || standby === undefined || !isRecordedAndRunning(status.standby?.switchover, next))
    return [];
  const { number, request } = next;
  const handover = view.leader.report?.replication?.handover;
  const action = { kind: 'logStep', leaderPod: view.leaderPod, clusterId: view.clusterId } as const;
  if (handover?.number !== number)
    return [
      {
        ...action,
        step: { step: 'open', number, to: parseRequest(request).standbyId, endpoints: standby.endpoints },
      },
    ];
  const isWithdrawn = handover.phase === 'open' && standby.switchoverRequest === undefined;
  return isWithdrawn ? [{ ...action, step: { step: 'abort', number, reason: WITHDRAWN } }] : [];
}

function promotionActions({ observed, view }: ClusterState, next: RoleRequest | undefined): Action[] {
  const recorded = observed.status.standby?.promotion;
  const pod = observed.standby?.promotionPod;
  if (pod === undefined) {
    if (view === undefined || !isRecordedAndRunning(recorded, next)) return [];
    const { standbyId: clusterId, term } = parseRequest(next.request);
    return [{ kind: 'startPromotion', request: next.request, clusterId, term }];
  }
  // The pod is the only record of its failure until the stored status has it.
  const isNeeded = recorded?.phase === 'Running' && recorded.request === pod.request && !pod.obsolete;
  if (isNeeded || pod.deleting) return [];
  return [{ kind: 'deletePod', pod: { name: pod.name, uid: pod.uid }, why: 'Promotion', evicts: false }];
}
