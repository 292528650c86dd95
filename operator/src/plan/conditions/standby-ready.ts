import type { ProblemCause } from '../../../../node/lib/admin-api/replication.ts';
import { steadyMessage } from '../backup-status.ts';
import type { ClusterState } from '../cluster-state.ts';
import type { Condition } from '../decision.ts';
import type { Reason } from '../../resource/status/reasons.ts';

type Finding = Omit<Condition, 'type'>;

/** Well above the lag of a standby that follows an archive. */
const LAG_MS_MAX = 60_000;

const STOPS = {
  unreachable: { reason: 'SourceUnreachable' },
  credentials: { reason: 'CredentialsRefused' },
  cluster: { reason: 'WrongSource' },
  gap: { reason: 'LogGap' },
  version: { reason: 'StandbyNeedsUpgrade' },
  memory: { reason: 'StandbyMemoryLow' },
  disk: { reason: 'StandbyDiskFull' },
  digest: { reason: 'DigestMismatch' },
  history: { reason: 'HistoryDiverged' },
} satisfies Record<ProblemCause, { reason: Reason }>;

/**
 * Whether this cluster does its part in a pair. `Ready` must not depend on it: an outage of the other region
 * would make Flux and Helm roll back changes to this one.
 */
export function standbyReady(state: ClusterState): Condition {
  const type = 'StandbyReady';
  const finding = findingOf(state);
  const before = state.observed.status.conditions.find((each) => each.type === type);
  return { type, ...finding, message: steadyMessage(finding.message, before?.message) };
}

function findingOf({ observed: { standby, status, spec }, view }: ClusterState): Finding {
  const own = view?.leader.report?.replication;
  const isPrimary =
    own === undefined ? (status.standby?.role ?? 'Primary') === 'Primary' : own.role === 'primary';
  if (standby === undefined || (isPrimary && !standby.hasSource))
    return { status: 'False', reason: 'NotAskedFor', message: 'spec.standby.source is not set' };
  if (spec.hibernated)
    return {
      status: 'Unknown',
      reason: 'Hibernated',
      message: 'the replicator is stopped with the replicas',
    };
  if (own === undefined)
    return { status: 'Unknown', reason: 'WaitingForReplicas', message: 'no leader has reported the role' };
  if (own.role === 'fenced')
    return {
      status: 'False',
      reason: 'Fenced',
      message:
        'another cluster has replaced this one as the primary: save any data that you need, and seed this cluster again',
    };
  if (!standby.hasSource)
    return {
      status: 'False',
      reason: 'NoSource',
      message: 'the cluster is not a primary, and follows none: set spec.standby.source, or promote it',
    };
  if (standby.replicatorTrouble !== undefined)
    return {
      status: 'False',
      reason: 'ReplicatorFailing',
      message: `the replicator does not run: ${standby.replicatorTrouble}`,
    };
  if (own.problem !== null)
    return { status: 'False', ...STOPS[own.problem.cause], message: own.problem.detail };
  if (own.role === 'giving')
    return {
      status: 'False',
      reason: 'SwitchingOver',
      message:
        'writes are paused until the standby takes over or declines. If this lasts, check the replicators of both clusters',
    };
  const wasLagging = status.conditions.some(({ reason }) => reason === 'StandbyLagging');
  if ((own.following?.lagMs ?? 0) > (wasLagging ? LAG_MS_MAX / 2 : LAG_MS_MAX))
    return {
      status: 'False',
      reason: 'StandbyLagging',
      message: "the standby has fallen more than a minute behind: check the replicator's log",
    };
  if (!standby.isReplicatorReady)
    return { status: 'Unknown', reason: 'ReplicatorStarting', message: 'the replicator is not ready yet' };
  return isPrimary
    ? { status: 'True', reason: 'Primary', message: 'this cluster is the primary, and its replicator runs' }
    : { status: 'True', reason: 'Following', message: 'this cluster follows its primary' };
}
