/**
 * Whether the cluster has a quorum, as far as the operator can tell. It is lost only if there is evidence
 * that too many voters are gone: a voter that does not answer the operator may still serve clients.
 */
import type { Observed, RecordedMember } from './observed.ts';
import { ordinalOf } from './observed.ts';
import { type ClusterView, quorumOf, reportsOf } from './cluster-view.ts';

export type QuorumFinding =
  | { readonly kind: 'notBootstrapped' }
  /** A quorum of the voters follows a leader. */
  | { readonly kind: 'held' }
  /** `gone`: a reason for each lost voter. */
  | { readonly kind: 'lost'; readonly voters: number; readonly gone: readonly string[] }
  /** A quorum of the voters answers, but there is no leader. */
  | { readonly kind: 'leaderless' }
  | { readonly kind: 'unknown'; readonly silent: readonly string[] };

/** The manual's section about a lost quorum, for messages. */
export function quorumRunbook({ documentation }: Pick<Observed, 'documentation'>): string {
  return `${documentation}/kubernetes/operator.md#when-the-quorum-is-lost`;
}

export function findQuorum(
  observed: Observed,
  clusterId: string | undefined,
  view: ClusterView | undefined,
): QuorumFinding {
  if (view !== undefined) return { kind: 'held' };
  if (clusterId === undefined) return { kind: 'notBootstrapped' };
  const voters = lastKnownVoters(observed, clusterId);
  if (voters.length === 0) return { kind: 'unknown', silent: [] };
  const gone: string[] = [];
  const silent: string[] = [];
  const leaders = new Map<string, number>();
  for (const voter of voters) {
    const found = stateOfVoter(voter, observed, clusterId);
    if (found.kind === 'gone') gone.push(found.why);
    else if (found.kind === 'silent') silent.push(found.place);
    else if (found.leader !== undefined) leaders.set(found.leader, (leaders.get(found.leader) ?? 0) + 1);
  }
  const quorum = quorumOf(voters.length);
  const followers = Math.max(0, ...leaders.values());
  if (followers >= quorum) return { kind: 'held' };
  if (voters.length - gone.length < quorum) return { kind: 'lost', voters: voters.length, gone };
  // The voters that do not answer may follow this leader, too.
  const mayBeLed = followers > 0 && followers + silent.length >= quorum;
  if (!mayBeLed && voters.length - gone.length - silent.length >= quorum) return { kind: 'leaderless' };
  return { kind: 'unknown', silent };
}

interface Voter {
  readonly id: string;
  readonly pod: string | undefined;
}

/** From the newest configuration that a replica reports, else from the status, else from the volumes. */
function lastKnownVoters(observed: Observed, clusterId: string): Voter[] {
  const [newest] = reportsOf(observed, clusterId)
    .map(([, report]) => report)
    .filter(({ members }) => members.length > 0)
    .toSorted((left, right) => right.chosen - left.chosen);
  if (newest !== undefined) {
    return newest.members
      .filter(({ voter }) => voter)
      .map(({ id, host }) => ({ id, pod: placeOf(host, observed) }));
  }
  const recorded = observed.status.members.filter(({ role }: RecordedMember) => role !== 'Learner');
  if (recorded.length > 0) return recorded.map(({ id, pod }) => ({ id, pod }));
  return observed.volumes
    .filter((volume) => volume.clusterId === clusterId)
    .flatMap(({ replicaId, ordinal }) =>
      replicaId === undefined ? [] : [{ id: replicaId, pod: `${observed.name}-${ordinal}` }],
    );
}

function placeOf(host: string, observed: Observed): string | undefined {
  const name = host.split('.')[0] ?? '';
  return ordinalOf(observed.name, name) === undefined ? undefined : name;
}

type VoterState =
  | { readonly kind: 'answers'; readonly leader: string | undefined }
  | { readonly kind: 'gone'; readonly why: string }
  | { readonly kind: 'silent'; readonly place: string };

function stateOfVoter({ id, pod: name }: Voter, observed: Observed, clusterId: string): VoterState {
  // Its address is not a pod of this cluster, so the operator cannot ask it.
  if (name === undefined) return { kind: 'silent', place: `replica ${id}` };
  const report = observed.reports.get(name);
  if (report !== undefined) {
    // An initial member reports no cluster until the seed has contacted it.
    const isOurs = report.cluster === clusterId || report.cluster === undefined;
    if (report.id === id && isOurs) return { kind: 'answers', leader: report.leader };
    return { kind: 'gone', why: `${name} has lost its volume` };
  }
  const pod = observed.pods.find((each) => each.name === name);
  if (pod === undefined) return { kind: 'gone', why: `${name} does not exist` };
  if (pod.running) return { kind: 'silent', place: name };
  return {
    kind: 'gone',
    why: `${name} is not running${pod.waitingReason === undefined ? '' : ` (${pod.waitingReason})`}`,
  };
}
