/** Reads both clusters at the same time, so that the plan can compare their clocks. */
import type { ReplicationStatus } from '../../lib/admin-api/replication.ts';
import type { PeerObservation } from '../../src/replication/plan/readiness.ts';
import { attempt } from './attempt.ts';
import type { ReplicationClient, StatusWanted } from './replication-client.ts';

/** The interval of observations during a switchover, which adds to the pause of the writes. */
export const SWITCHOVER_POLL_MS = 20;

export interface Observed {
  readonly own: ReplicationStatus | Error;
  readonly peer: PeerObservation | Error;
}

/** Unless `countsVoters` is set, the peer is taken to lack a voter, which only prevents `give`. */
export async function observe(
  ownClient: ReplicationClient,
  peerClient: ReplicationClient,
  { countsVoters, ...wanted }: StatusWanted & { readonly countsVoters: boolean },
): Promise<Observed> {
  const beganMs = performance.now();
  const voters = countsVoters ? attempt(peerClient.hasAllVoters(wanted)) : Promise.resolve(false);
  const statuses = Promise.all([attempt(ownClient.status()), attempt(peerClient.status(wanted))]);
  const [[own, status], uncertaintyMs, hasAllVoters] = await Promise.all([
    statuses,
    statuses.then(() => performance.now() - beganMs),
    voters,
  ]);
  return {
    own,
    peer: status instanceof Error ? status : { status, hasAllVoters: hasAllVoters === true, uncertaintyMs },
  };
}
