/** The reasons for which a standby stops following. The replicator reports further ones. */
import type { ReplicationProblem } from '../../lib/admin-api/replication.ts';
import type { Slot } from '../paxos/ballot.ts';

const RESEED = 'The standby keeps its data. To follow again, seed a new standby';

/** A permanent problem lasts until the standby is promoted or seeded again. */
export function isPermanent(problem: ReplicationProblem | null): boolean {
  return problem?.cause === 'digest' || problem?.cause === 'history';
}

export function digestProblem(slot: Slot, own: string, primary: string): ReplicationProblem {
  const detail = `the data differs from the primary's: at the primary's slot ${slot}, the rolling digest is ${own} here and ${primary} there. ${RESEED}`;
  return { cause: 'digest', detail };
}

export function historyProblem(slot: Slot): ReplicationProblem {
  const detail = `the primary's entry at slot ${slot} differs from the one that the standby has replayed. ${RESEED}`;
  return { cause: 'history', detail };
}

export function versionProblem(slot: Slot, ownVersion: number): ReplicationProblem {
  const detail = `from its slot ${slot} on, the primary uses a newer cluster version than the standby's version ${ownVersion}. Upgrade all members of the standby, and remove --max-cluster-version if it is set`;
  return { cause: 'version', detail };
}

export function shardedProblem(slot: Slot): ReplicationProblem {
  const detail = `the primary has enabled sharding at its slot ${slot}, and a sharded cluster cannot have a standby. The standby keeps the data from before that step. To follow again, disable sharding and seed a new standby`;
  return { cause: 'history', detail };
}

export const RECOVERED_TARGET: ReplicationProblem = {
  cause: 'history',
  detail:
    'this target of a split was restored or recovered, so it no longer follows its source. Run paxosctl shards join',
};
