import type { ClusterState } from '../cluster-state.ts';
import { type ClusterView, memberName } from '../cluster-view.ts';
import type { Condition } from '../decision.ts';
import type { Observed } from '../observed.ts';
import { type Crowd, crowdOf } from '../replacement/crowding.ts';
import { hasFailedMove } from '../replacement/moves.ts';
import { delaySeconds, manualRemedy, replaceCommand } from '../replacement/policy.ts';

/** Whether the quorum survives the loss of any one node or zone. */
export function membersSpread({ observed, view }: ClusterState): Condition {
  const type = 'MembersSpread';
  if (view === undefined) {
    const message = 'the members are unknown while there is no confirmed leader';
    return { type, status: 'Unknown', reason: 'NoLeader', message };
  }
  if (view.voters.length === 1)
    return {
      type,
      status: 'False',
      reason: 'SingleReplica',
      message: 'the only replica is a single point of failure: set spec.replicas to 3',
    };
  const crowd = crowdOf(observed, view);
  const last = observed.status.conditions.find(({ reason }) => reason === 'QuorumInOneZone');
  // The zones are unknown at the moment.
  if (crowd === undefined && observed.infrastructure === undefined && last !== undefined) return last;
  if (crowd === undefined)
    return {
      type,
      status: 'True',
      reason: 'NoQuorumOnOneNode',
      message: 'no node holds a quorum of the voters',
    };
  const names = crowd.voters.map((voter) => memberName(voter, observed.name)).toSorted();
  const pod = memberName(crowd.surplus, observed.name);
  const { scope, domain } = crowd;
  return {
    type,
    status: 'False',
    reason: scope === 'node' ? 'QuorumOnOneNode' : 'QuorumInOneZone',
    message: `the ${scope} ${domain} holds a quorum (${names.join(', ')}), so the cluster stops if that ${scope} fails. ${pod} needs another ${scope}. ${remedyOf(crowd, observed, view)}`,
  };
}

function remedyOf(crowd: Crowd, observed: Observed, view: ClusterView): string {
  const pod = memberName(crowd.surplus, observed.name);
  if (hasFailedMove(crowd.scope, observed, view))
    return (
      'Replacing a member did not improve the spread, so the operator does not try again. Check that the ' +
      `StorageClass (allowedTopologies, volumeBindingMode) and spec.scheduling allow another ${crowd.scope}, ` +
      `and that it has room for the pod and its volume. Then run "${replaceCommand(pod, observed)}"`
    );
  return (
    manualRemedy(pod, observed) ??
    `The operator moves it when a suitable node has been ready for ${delaySeconds(observed)} s`
  );
}
