/**
 * A cluster is bootstrapped only once, and never over existing data. No volume may have the annotation of a
 * cluster, and every pod of the spec and of an existing volume must report an unjoined replica in the same
 * observation. The status holds the cluster id and the seed before the operator contacts the seed, and
 * neither ever changes.
 */
import {
  type BootstrapIntent,
  type Observed,
  type ObservedPod,
  podName,
  type ReplicaReport,
} from '../observed.ts';
import type { Step } from '../decision.ts';
import { SERVED_VERSION } from '../upgrade-hold.ts';
import { refuseEmptyCluster } from './restore.ts';
import type { Reason } from '../../resource/status/reasons.ts';

/** The cluster that the status, the replicas and the volumes belong to. */
export type KnownCluster =
  | { readonly kind: 'none' }
  | { readonly kind: 'known'; readonly clusterId: string }
  /** There is data of several clusters. */
  | { readonly kind: 'conflict'; readonly clusterIds: readonly string[] };

/**
 * The cluster id in the status takes precedence. If there is none yet, the operator adopts the cluster that
 * the replicas report.
 */
export function knownCluster(observed: Observed): KnownCluster {
  const { clusterId, bootstrap, recovery } = observed.status;
  if (clusterId !== undefined) return { kind: 'known', clusterId };
  // The pods of a deleted PaxosCluster with this name still respond while they terminate, and their volumes
  // may be deleted with them.
  const staying = [...observed.reports].filter(
    ([name]) => !observed.pods.some((pod) => pod.name === name && pod.deleting),
  );
  const answered = new Set(
    staying.map(([, { cluster }]) => cluster).filter((cluster) => cluster !== undefined),
  );
  if (recovery !== undefined) answered.delete(recovery.fromCluster);
  const annotated = observed.volumes.filter(
    (volume) =>
      volume.replicaId !== undefined && (recovery === undefined || volume.clusterId !== recovery.fromCluster),
  );
  const claims = new Set([
    ...answered,
    ...annotated.map((volume) => volume.clusterId).filter((cluster) => cluster !== undefined),
    ...(bootstrap === undefined ? [] : [bootstrap.clusterId]),
  ]);
  const [first] = claims;
  if (first === undefined) return { kind: 'none' };
  if (claims.size > 1) return { kind: 'conflict', clusterIds: [...claims].toSorted() };
  return answered.size === 0 ? { kind: 'none' } : { kind: 'known', clusterId: first };
}

/** The next step of a cluster that no replica belongs to yet. */
export function proposeBootstrap(observed: Observed): Step | undefined {
  const kept = observed.volumes.find(({ clusterId }) => clusterId !== undefined);
  if (kept !== undefined) {
    if (!ordinalsOf(observed).some((ordinal) => mayHoldMember(ordinal, observed)))
      return lostMembers(observed);
    return wait(
      'WaitingForKeptVolumes',
      `${kept.name} holds data of cluster ${kept.clusterId}: waiting for its replicas to start`,
    );
  }
  if (observed.awaitRestore !== undefined) {
    return wait(
      'WaitingForRestore',
      'waiting for a replica that is restored from a backup. To bootstrap an empty cluster instead, remove the annotation paxoskv.dev/await-restore',
    );
  }
  const unjoined: InitialMember[] = [];
  for (const ordinal of ordinalsOf(observed)) {
    const name = podName(observed.name, ordinal);
    const pod = observed.pods.find((each) => each.name === name);
    const report = observed.reports.get(name);
    const isLeaving = observed.volumes.some((volume) => volume.ordinal === ordinal && volume.deleting);
    if (pod === undefined || pod.deleting || isLeaving || report === undefined || !isUnjoined(report)) {
      return wait(
        'WaitingForPods',
        observed.status.restore?.phase === 'Completed'
          ? 'waiting for the first replica to start with the restored data'
          : `waiting for ${name}: the operator bootstraps the cluster when all pods report an empty data directory`,
      );
    }
    if (ordinal < observed.spec.replicas) unjoined.push({ pod, report });
  }
  const [first] = unjoined;
  if (first === undefined || new Set(unjoined.map(({ report }) => report.id)).size < unjoined.length) {
    return wait('WaitingForPods', 'several pods report the same replica id');
  }
  const refusal = refuseEmptyCluster(observed);
  if (refusal !== undefined) return refusal;
  const intent = observed.status.bootstrap;
  if (intent !== undefined) return startSeed(intent, unjoined);
  const seed = first.report.id;
  return {
    reason: 'Founding',
    message: `${first.pod.name} is going to bootstrap cluster ${observed.newClusterId}`,
    actions: [{ kind: 'recordBootstrap', intent: { clusterId: observed.newClusterId, seed } }],
  };
}

interface InitialMember {
  readonly pod: ObservedPod;
  readonly report: ReplicaReport;
}

function startSeed(intent: BootstrapIntent, unjoined: readonly InitialMember[]): Step {
  const seed = unjoined.find(({ report }) => report.id === intent.seed);
  if (seed === undefined) {
    return {
      reason: 'SeedLost',
      message: `replica ${intent.seed} lost its volume before it bootstrapped cluster ${intent.clusterId}: delete this PaxosCluster and create it again`,
      actions: [],
      needsPerson: true,
    };
  }
  const versions = unjoined.map(({ report: { supports, versionMax = supports } }) =>
    Math.min(supports, versionMax),
  );
  // Below this version, the replicas would serve no client.
  const version = Math.max(SERVED_VERSION, Math.min(...versions));
  return {
    reason: 'Founding',
    message: `${seed.pod.name} is bootstrapping cluster ${intent.clusterId}`,
    actions: [
      {
        kind: 'bootstrap',
        pod: seed.pod.name,
        clusterId: intent.clusterId,
        seed: intent.seed,
        initialMembers: unjoined.map(({ pod, report }) => ({ id: report.id, pod: pod.name })),
        version,
      },
    ],
    event: {
      type: 'Normal',
      reason: 'ClusterFounded',
      message: `${seed.pod.name} is bootstrapping cluster ${intent.clusterId} with ${unjoined.length} members`,
    },
  };
}

/**
 * Whether the volume may hold a member: its replica has not reported that it is unjoined, and was not removed
 * from the cluster.
 */
function mayHoldMember(ordinal: number, { name, reports, volumes }: Observed): boolean {
  const report = reports.get(podName(name, ordinal));
  if (report !== undefined && isUnjoined(report)) return false;
  const volume = volumes.find((each) => each.ordinal === ordinal);
  return volume?.removedReplicaId === undefined || volume.replicaId !== undefined;
}

/**
 * The remaining volumes cannot restore the cluster, but may be all that is left of it: a person must decide.
 */
function lostMembers({ name, volumes }: Observed): Step {
  const kept = volumes
    .filter(({ clusterId }) => clusterId !== undefined)
    .toSorted((left, right) => left.ordinal - right.ordinal);
  const claims = kept.map((volume) => volume.name).join(', ');
  const pods = kept.map(({ ordinal }) => podName(name, ordinal)).join(', ');
  const message = `the volumes belong to cluster ${kept[0]?.clusterId}, but none of them holds a current member, so the cluster cannot start. Restore the volume of a member or a backup. If you do not need the data, delete the claims ${claims} and the pods ${pods}: the operator then bootstraps an empty cluster`;
  return {
    reason: 'NoMemberLeft',
    message,
    actions: [],
    event: { type: 'Warning', reason: 'NoMemberLeft', message },
    needsPerson: true,
  };
}

/** Ordinals of the spec and of all volumes: a volume without annotations may hold a cluster, too. */
function ordinalsOf({ spec, volumes }: Observed): number[] {
  const ordinals = new Set(volumes.map(({ ordinal }) => ordinal));
  for (let ordinal = 0; ordinal < spec.replicas; ordinal += 1) ordinals.add(ordinal);
  return [...ordinals].toSorted((left, right) => left - right);
}

export function isUnjoined({ cluster, role }: ReplicaReport): boolean {
  return cluster === undefined && role === 'stranger';
}

function wait(reason: Reason, message: string): Step {
  return { reason, message, actions: [] };
}
