import type { ClusterState } from '../cluster-state.ts';
import { memberName } from '../cluster-view.ts';
import type { Condition } from '../decision.ts';
import { crowdOf, isMovable } from '../replacement/crowding.ts';
import { delaySeconds, manualRemedy, replaceCommand } from '../replacement/policy.ts';

/** Whether the quorum survives the loss of any one node. */
export function membersSpread({ observed, view }: ClusterState): Condition {
  const type = 'MembersSpread';
  if (view === undefined) {
    const message = 'the members are unknown while there is no confirmed leader';
    return { type, status: 'Unknown', reason: 'NoLeader', message };
  }
  if (view.voters.length === 1)
    return { type, status: 'True', reason: 'SingleReplica', message: 'a single replica cannot be spread' };
  const crowd = crowdOf(observed, view);
  if (crowd === undefined)
    return {
      type,
      status: 'True',
      reason: 'NoQuorumOnOneNode',
      message: 'no node holds a quorum of the voters',
    };
  const names = crowd.voters.map((voter) => memberName(voter, observed.name)).toSorted();
  const pod = memberName(crowd.surplus, observed.name);
  const remedy =
    manualRemedy(pod, observed) ??
    (isMovable(crowd, observed)
      ? `The operator moves it when a suitable node has been ready for ${delaySeconds(observed)} s`
      : `Create a volume there, then run "${replaceCommand(pod, observed)}"`);
  return {
    type,
    status: 'False',
    reason: 'QuorumOnOneNode',
    message: `the node ${crowd.node} holds a quorum (${names.join(', ')}), so the cluster stops if that node fails. ${pod} needs another node. ${remedy}`,
  };
}
