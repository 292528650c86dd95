import type { Condition } from '../decision.ts';
import { podTrouble } from '../pod-trouble.ts';
import { quorumRunbook } from '../quorum.ts';
import type { ClusterState } from '../cluster-state.ts';

/** An election takes a second or two. If there is no leader for longer, something prevents the election. */
const ELECTION_MS = 5_000;

/** Whether a quorum of the voters follows a leader. */
export function quorumAvailable({ observed, view, quorum }: ClusterState): Condition {
  const type = 'QuorumAvailable';
  switch (quorum.kind) {
    case 'held':
      return {
        type,
        status: 'True',
        reason: 'QuorumFollowsLeader',
        message:
          view === undefined
            ? 'a quorum of the voters follows a leader'
            : `a quorum of ${view.voters.length} voters follows the leader ${view.leaderPod}`,
      };
    case 'notBootstrapped':
      return { type, status: 'False', reason: 'NotFounded', message: 'the cluster is not bootstrapped yet' };
    case 'lost': {
      const gone = quorum.gone.join('; ');
      const message = `${quorum.gone.length} of ${quorum.voters} voters are gone: ${gone}. The cluster serves no writes and no linearizable reads until a quorum is back. The operator starts a recovery only if you request it: see ${quorumRunbook(observed)}`;
      return { type, status: 'False', reason: 'QuorumLost', message };
    }
    case 'leaderless': {
      const last = observed.status.conditions.find((condition) => condition.type === type);
      const isLong =
        last?.reason === 'NoLeader' ||
        (last?.reason === 'Electing' && observed.nowMs - last.sinceMs >= ELECTION_MS);
      return isLong
        ? {
            type,
            status: 'False',
            reason: 'NoLeader',
            message: `a quorum of the voters responds to the operator, but has not elected a leader. Check that the pods can reach each other on port 7379: see ${quorumRunbook(observed)}`,
          }
        : {
            type,
            status: 'Unknown',
            reason: 'Electing',
            message: 'the voters are electing a leader',
          };
    }
    case 'unknown': {
      const silent = quorum.silent.length === 0 ? '' : `: no response from ${quorum.silent.join(', ')}`;
      const cause =
        observed.missingSecrets[0] ??
        podTrouble(observed)?.message ??
        'If the pods are ready, check the network between them and the operator';
      return {
        type,
        status: 'Unknown',
        reason: 'NoAnswer',
        message: `too few voters respond to the operator${silent}. ${cause}`,
      };
    }
  }
}
