/** The fields of a hello that links only pass on. */
import { BALLOT_NONE } from '../../paxos/ballot.ts';
import { VERSION } from '../../paxos/cluster-version.ts';

export const PASSED_FIELDS = {
  supports: VERSION,
  scriptMemory: 2 ** 25,
  dataMemory: 2 ** 28,
  history: { applied: 0, epoch: BALLOT_NONE, configuredFrom: 0, isMember: false, forkPoints: [] },
};
