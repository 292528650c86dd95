/**
 * The state of a cluster as `status` shows it. Health comes from the replicas, since the operator may be
 * gone.
 */
import type { ReplicationStatus } from '../../node/lib/admin-api/replication.ts';
import { CommandFailure } from '../../node/lib/cli/failure.ts';
import type { WritesRefused } from '../../node/lib/admin-api/capacity.ts';
import type { MemberStatus } from '../../node/lib/admin-api/replica-status.ts';
import { slowedGatewaysOf } from '../../node/lib/sharding/slowed-gateways.ts';
import { podName } from '../src/desired/names.ts';
import { quorumOf } from '../src/plan/cluster-view.ts';
import type { PaxosCluster } from '../src/resource/paxos-cluster.ts';
import type { PaxosClusterStatus } from '../src/resource/status/status.ts';
import { conditionOf, isObserved } from './cluster.ts';
import { containersOf, isReady, type Pod, whyNotRunning } from './pods.ts';
import { joined, leaderOf, podOf, type Replica } from './survey.ts';

export type Health =
  | 'Healthy'
  | 'Degraded'
  | 'NotWritable'
  | 'Hibernated'
  | 'NotBootstrapped'
  | 'NoLeader'
  | 'QuorumLost'
  | 'NotJoined'
  | 'HandingOver'
  | 'Missing'
  | 'Unknown';

type ReplicaRow = Readonly<
  { pod: string; ready: boolean; problem: string } & Record<
    'id' | 'role' | 'release' | 'node',
    string | null
  > &
    Record<
      | 'applied'
      | 'lagSlots'
      | 'keys'
      | 'restarts'
      | 'memoryBytes'
      | 'memoryLimitBytes'
      | 'diskUsedBytes'
      | 'diskTotalBytes',
      number | null
    >
>;

export interface Overview {
  readonly name: string;
  readonly namespace: string;
  readonly health: Health;
  readonly clusterId: string | null;
  readonly image: string;
  readonly leader: string | null;
  readonly voters: { readonly total: number; readonly reachable: number; readonly quorum: number };
  /** Null if no replica reports it. A quota of 0 means none. */
  readonly data: { readonly bytes: number; readonly quotaBytes: number } | null;
  /** Why writes that add data are refused, or null if no ready replica says that they are. */
  readonly writesRefused: WritesRefused | null;
  /** Present while a live migration from Redis keeps clients from writing. */
  readonly unfinishedMigration?: string | undefined;
  /** Null unless the cluster has a standby or is one. */
  readonly replication: ReplicationStatus | null;
  /** The gateways whose pipelines the order `connection` has recently slowed down. */
  readonly slowedGateways: readonly string[];
  readonly replicas: readonly ReplicaRow[];
  /** `running` is null for a user who may not see its pods. */
  readonly operator: { readonly running: boolean | null; readonly observedSpec: boolean };
  readonly backup: NonNullable<PaxosClusterStatus['backup']> | null;
  readonly conditions: NonNullable<PaxosClusterStatus['conditions']>;
}

export function overviewOf(
  cluster: PaxosCluster,
  replicas: readonly Replica[],
  operators: readonly Pod[] | CommandFailure,
): Overview {
  const {
    metadata: { name, namespace },
    spec,
    status,
  } = cluster;
  const leader = leaderOf(replicas);
  const best = (leader ?? joined(replicas)[0])?.status;
  const ids = (
    best?.members.filter(({ voter }) => voter) ??
    status.members?.filter(({ role }) => role !== 'Learner') ??
    []
  ).map(({ id }) => id);
  const reachable = joined(replicas).filter((each) => ids.includes(each.status.id)).length;
  const hibernates = spec.hibernated === true && conditionOf(cluster, 'Hibernated')?.reason !== 'Postponed';
  const wanted = Array.from({ length: hibernates ? 0 : spec.replicas }, (_, ordinal) =>
    podName(name, ordinal),
  );
  const pods = [...new Set([...wanted, ...replicas.map((each) => each.name)])].toSorted();
  const facts = {
    clusterId: best?.cluster ?? status.clusterId ?? null,
    image: spec.image,
    leader: leader?.name ?? null,
    voters: { total: ids.length, reachable, quorum: quorumOf(ids.length) },
    data: best === undefined ? null : { bytes: best.usage.dataBytes, quotaBytes: best.dataQuotaBytes },
    writesRefused:
      leader?.status.writesRefused ??
      joined(replicas).find((each) => each.status.ready && each.status.writesRefused !== undefined)?.status
        .writesRefused ??
      null,
    unfinishedMigration: leader?.status.unfinishedMigration,
    replicas: pods.map((pod) =>
      rowOf(
        pod,
        replicas.find((each) => each.name === pod),
        best?.members ?? [],
        leader?.name,
      ),
    ),
  };
  return {
    name,
    namespace,
    health:
      leader?.status.replication?.ownership?.needsJoin === true
        ? 'NotJoined'
        : healthOf(facts, replicas.filter(({ failure }) => failure !== undefined).length),
    ...facts,
    replication: (spec.standby ?? status.standby) === undefined ? null : (best?.replication ?? null),
    slowedGateways: slowedGatewaysOf(joined(replicas).map((each) => each.status)),
    operator: {
      running: operators instanceof CommandFailure ? null : operators.some(isReady),
      observedSpec: isObserved(cluster),
    },
    backup: spec.backup === undefined ? null : (status.backup ?? {}),
    conditions: status.conditions ?? [],
  };
}

/** `silent` replicas are running but are not reachable from here. They may still be serving clients. */
function healthOf(
  {
    clusterId,
    leader,
    voters,
    replicas,
    writesRefused,
  }: Pick<Overview, 'clusterId' | 'leader' | 'voters' | 'replicas' | 'writesRefused'>,
  silent: number,
): Health {
  if (replicas.length === 0) return 'Hibernated';
  if (leader !== null && writesRefused !== null) return 'NotWritable';
  if (leader !== null)
    return voters.reachable === voters.total && replicas.every(({ ready }) => ready) ? 'Healthy' : 'Degraded';
  if (clusterId === null) return 'NotBootstrapped';
  if (voters.reachable + silent < voters.quorum) return 'QuorumLost';
  return silent > 0 ? 'Unknown' : 'NoLeader';
}

function rowOf(
  pod: string,
  replica: Replica | undefined,
  members: readonly MemberStatus[],
  leader: string | undefined,
): ReplicaRow {
  const status = replica?.status;
  const member = members.find((each) => (status === undefined ? podOf(each) === pod : each.id === status.id));
  const names: Record<string, string> = {
    stranger: 'unjoined',
    leader: pod === leader ? 'leader' : 'unconfirmed',
  };
  const role = status === undefined ? null : (names[status.role] ?? status.role);
  return {
    pod,
    id: status?.id ?? member?.id ?? null,
    role: member?.voter === false ? 'learner' : role,
    ready: replica !== undefined && isReady(replica.pod) && status?.ready !== false,
    applied: status?.applied ?? null,
    lagSlots: member?.lagSlots ?? null,
    keys: status?.keys ?? null,
    memoryBytes: status?.usage.memoryBytes ?? null,
    memoryLimitBytes: status?.usage.memoryLimitBytes ?? null,
    diskUsedBytes: status?.usage.diskUsedBytes ?? null,
    diskTotalBytes: status?.usage.diskTotalBytes ?? null,
    release: status?.release ?? null,
    restarts:
      replica === undefined
        ? null
        : containersOf(replica.pod).reduce((sum, each) => sum + each.restartCount, 0),
    node: replica?.pod.spec.nodeName ?? null,
    problem: replica === undefined ? 'the pod does not exist' : problemOf(replica),
  };
}

function problemOf({ pod, status, failure }: Replica): string {
  if (pod.metadata.deletionTimestamp !== undefined) return 'the pod is being deleted';
  return whyNotRunning(pod) ?? failure?.message ?? status?.unreadyReasons.join('; ') ?? '';
}
