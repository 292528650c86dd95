/** Queries that several panels use. */
import { ofClusters, ofPods, PER_CLUSTER } from '../panels/label-selectors.ts';
import { atPreviousStep, increase, max, sum } from '../panels/promql.ts';

export const VOTERS: string = max(ofClusters('paxoskv_members', 'role="voter"'), PER_CLUSTER);
export const READY_VOTERS: string = sum(
  `${ofClusters('paxoskv_is_ready')} * (1 - ${ofClusters('paxoskv_is_learner')})`,
  PER_CLUSTER,
);

/**
 * For each cluster, how many more voters it can lose before it loses its quorum; negative: the quorum is
 * lost. No value for a cluster of which no replica responds.
 */
export function spareVoters(): string {
  return `${READY_VOTERS} - floor(${VOTERS} / 2) - 1`;
}

/**
 * The leader changes of each cluster in one step. All replicas count the same change, but their scrapes can
 * fall into different steps. It therefore counts only in the step in which the new ballot first appears.
 */
export function leaderChangesPerStep(): string {
  const [round, hasLeader] = [ofClusters('paxoskv_ballot_round'), ofClusters('paxoskv_has_leader')];
  const current = max(`${round} and ${hasLeader} == 1`, PER_CLUSTER);
  const previous = max(`${atPreviousStep(round)} and ${atPreviousStep(hasLeader)} == 1`, PER_CLUSTER);
  const seen = max(increase(ofClusters('paxoskv_leader_changes_total')), PER_CLUSTER);
  return `(${current} - ${previous} == 0 or ${seen})`;
}

/**
 * Adds the peer's address, which in Kubernetes begins with the pod's name, to series that identify a peer
 * only by its id.
 */
export const WITH_ADDRESS = `* on (${PER_CLUSTER}, peer) group_left (address) ${max(ofClusters('paxoskv_member_info'), `${PER_CLUSTER}, peer, address`)}`;

/** Exact, since the leader measures all peers at the same moment; without a leader there is no value. */
export const LAG_BY_LEADER = ofClusters('paxoskv_peer_lag_slots');

/**
 * Slots behind the most advanced replica. Works without a leader, but is inexact: Prometheus scrapes the
 * replicas one after the other.
 */
export const LAG_BY_POSITION = `${max(ofClusters('paxoskv_applied_slot'), PER_CLUSTER)} - on (${PER_CLUSTER}) group_right () ${ofPods('paxoskv_applied_slot')}`;
