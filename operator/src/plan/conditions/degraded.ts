import { haltAdvice } from '../../../../node/src/admin-api/halt.ts';
import type { Condition } from '../decision.ts';
import type { Observed, ObservedPod } from '../observed.ts';
import type { Plan, ClusterState } from '../cluster-state.ts';
import { memberName, reportsOf } from '../cluster-view.ts';
import { retiredClusters } from '../steps/orders.ts';

/** Exit codes of a replica: see `node/src/main.ts`. */
const EXIT_MEANINGS: Readonly<Record<number, string>> = {
  1: 'the disk failed or cannot be used',
  2: 'the replica rejects its settings',
  3: 'the data directory is damaged or in use',
  4: 'the replica was removed from the cluster',
  5: 'the disk holds older data than before, or a newer process has the same replica id',
  6: 'the release is too old for the version that the cluster has agreed on',
};

/** Whether a voter is missing or a person must act. */
export function degradation(
  { observed, cluster, view }: ClusterState,
  { step, waiting }: Plan,
  quorum: Condition,
): Condition {
  const type = 'Degraded';
  const stuck = [step, ...waiting].find((each) => each?.needsPerson === true);
  if (stuck !== undefined) return { type, status: 'True', reason: stuck.reason, message: stuck.message };
  if (cluster.kind === 'conflict') {
    const message = `the pods and volumes belong to different clusters: ${cluster.clusterIds.join(', ')}. Remove those that do not belong to this PaxosCluster`;
    return { type, status: 'True', reason: 'ClusterIdMismatch', message };
  }
  const { clusterId } = observed.status;
  const stray = [...observed.reports].find(
    ([, report]) =>
      clusterId !== undefined &&
      report.cluster !== undefined &&
      report.cluster !== clusterId &&
      !retiredClusters(observed).includes(report.cluster),
  );
  if (stray !== undefined) {
    return {
      type,
      status: 'True',
      reason: 'ClusterIdMismatch',
      message: `${stray[0]} belongs to another cluster, ${stray[1].cluster}`,
    };
  }
  const halt = haltMessage(observed);
  if (halt !== undefined) return { type, status: 'True', reason: 'ReplicaHalted', message: halt };
  if (quorum.status === 'False' && quorum.reason !== 'NotFounded') {
    return { type, status: 'True', reason: quorum.reason, message: quorum.message };
  }
  if (view === undefined) {
    const troubled = observed.pods.find((pod) => troubleOf(pod) !== undefined);
    return troubled === undefined
      ? { type, status: 'Unknown', reason: quorum.reason, message: quorum.message }
      : { type, status: 'True', reason: 'PodFailing', message: `${troubled.name}: ${troubleOf(troubled)}` };
  }
  const behind = view.voters.filter(({ caughtUp }) => !caughtUp);
  const troubled = observed.pods.find((pod) => troubleOf(pod) !== undefined);
  if (behind.length > 0) {
    const names = behind.map((voter) => memberName(voter, observed.name));
    const why = troubled === undefined ? '' : `. ${troubled.name}: ${troubleOf(troubled)}`;
    return {
      type,
      status: 'True',
      reason: 'VoterMissing',
      message: `voters that are unavailable or not caught up: ${names.join(', ')}${why}`,
    };
  }
  if (troubled !== undefined) {
    return {
      type,
      status: 'True',
      reason: 'PodFailing',
      message: `${troubled.name}: ${troubleOf(troubled)}`,
    };
  }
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

/** Why a pod does not run; undefined if it is ready or still starting. */
function troubleOf(pod: ObservedPod): string | undefined {
  if (pod.ready || pod.deleting || pod.waitingReason === undefined) return undefined;
  if (pod.waitingReason === 'ContainerCreating' || pod.waitingReason === 'PodInitializing') return undefined;
  const meaning = pod.exitCode === undefined ? undefined : EXIT_MEANINGS[pod.exitCode];
  return meaning === undefined
    ? pod.waitingReason
    : `${pod.waitingReason}, exit code ${pod.exitCode}: ${meaning}`;
}
