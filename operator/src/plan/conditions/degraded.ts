import { divergenceAdvice } from '../../../../node/lib/admin-api/divergence.ts';
import { haltAdvice } from '../../../../node/lib/admin-api/halt.ts';
import type { Condition } from '../decision.ts';
import type { Observed } from '../observed.ts';
import { podTrouble } from '../pod-trouble.ts';
import type { Plan, ClusterState } from '../cluster-state.ts';
import { memberName, reportsOf } from '../cluster-view.ts';
import { unreachableAdvice } from '../replacement/unreachable.ts';
import { LIMIT_BELOW_DATA } from '../steps/memory-limit.ts';
import { retiredClusters } from '../steps/orders.ts';
import { SIZE_BELOW_DATA } from '../storage/wanted-storage.ts';

/** Whether a voter is missing or a person must act. */
export function degradation(
  { observed, cluster, view }: ClusterState,
  { step, waiting }: Plan,
  quorum: Condition,
): Condition {
  const type = 'Degraded';
  // A postponed reduction does no harm, and must not hide a fault.
  const postponed = waiting.filter(({ reason }) => reason === LIMIT_BELOW_DATA || reason === SIZE_BELOW_DATA);
  const [held] = postponed;
  const stuck = [step, ...waiting].find((each) => each?.needsPerson === true && !postponed.includes(each));
  if (stuck !== undefined) return { type, status: 'True', reason: stuck.reason, message: stuck.message };
  if (cluster.kind === 'conflict') {
    const message = `the pods and volumes belong to different clusters: ${cluster.clusterIds.join(', ')}. Remove those that do not belong to this PaxosCluster`;
    return { type, status: 'True', reason: 'ClusterIdMismatch', message };
  }
  const { clusterId, recovery } = observed.status;
  // The seed of a recovery runs the new cluster before the status has its id.
  const expected = [clusterId, recovery?.toCluster, ...retiredClusters(observed)];
  const stray = [...observed.reports].find(
    ([, report]) =>
      clusterId !== undefined && report.cluster !== undefined && !expected.includes(report.cluster),
  );
  if (stray !== undefined) {
    return {
      type,
      status: 'True',
      reason: 'ClusterIdMismatch',
      message: `${stray[0]} belongs to another cluster, ${stray[1].cluster}`,
    };
  }
  const diverged = divergenceAdvice(
    reportsOf(observed, clusterId).map(([name, report]) => ({ ...report, name })),
  );
  if (diverged !== undefined) return { type, status: 'True', reason: 'ReplicaDiverged', message: diverged };
  const halt = haltMessage(observed);
  if (halt !== undefined) return { type, status: 'True', reason: 'ReplicaHalted', message: halt };
  // Links that are already up, and a single replica, work in spite of a faulty certificate.
  const lacksLinks = observed.pods.length > 1 && view?.members.every(({ connected }) => connected) !== true;
  const trouble = podTrouble(observed)?.message ?? (lacksLinks ? observed.tls?.fault : undefined);
  const cause = trouble === undefined ? '' : `. ${trouble}`;
  if (quorum.status === 'False' && quorum.reason !== 'NotFounded') {
    return { type, status: 'True', reason: quorum.reason, message: quorum.message + cause };
  }
  const behind = view?.voters.filter(({ caughtUp }) => !caughtUp) ?? [];
  if (view !== undefined && behind.length > 0) {
    const advice = unreachableAdvice(observed, view).map((text) => `. ${text}`);
    const names = behind.map((voter) => memberName(voter, observed.name));
    return {
      type,
      status: 'True',
      reason: 'VoterMissing',
      message: `voters that are unavailable or not caught up: ${names.join(', ')}${advice.join('')}${cause}`,
    };
  }
  if (trouble !== undefined) return { type, status: 'True', reason: 'PodFailing', message: trouble };
  if (held !== undefined) return { type, status: 'True', reason: held.reason, message: held.message };
  if (view === undefined) return { type, status: 'Unknown', reason: quorum.reason, message: quorum.message };
  return {
    type,
    status: 'False',
    reason: 'AllVotersThere',
    message: `all ${view.voters.length} voters are ready and caught up`,
  };
}

function haltMessage(observed: Observed): string | undefined {
  const reports = reportsOf(observed, observed.status.clusterId);
  const progress = reports.map(([name, { applied = 0, halt }]) => ({ name, applied, halt }));
  return haltAdvice(progress, observed.pods.filter(({ name }) => !observed.reports.has(name)).length);
}
