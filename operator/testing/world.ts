/**
 * A minimal model of Kubernetes: a StatefulSet controller, a kubelet and volumes, with a model of the
 * replicas in the pods. The world advances only when a test asks it to, so the test controls what happens
 * between two steps.
 */
import type {
  ObservedPod,
  ObservedVolume,
  Orders,
  PlannedSpec,
  RecordedStatus,
  ReplicaReport,
} from '../src/plan/observed.ts';
import type { RequestedStorage } from '../src/resource/spec/storage.ts';
import { type Directory, ModelCluster } from './membership-model.ts';
import { WorldNodes } from './world-nodes.ts';

export interface WorldPod {
  readonly name: string;
  readonly uid: string;
  readonly ordinal: number;
  readonly revision: string;
  readonly image: string;
  readonly createdMs: number;
  node?: string | undefined;
  /** The orders that the pod read at startup, if any. */
  readonly orders: Orders | undefined;
  deleting: boolean;
  /** The steps until the pod is gone, once its deletion has started. */
  stepsLeft: number;
  running: boolean;
  waitingReason: string | undefined;
  exitCode: number | undefined;
  labelledLeader: boolean;
  labelledServing: boolean;
  labelledSpare?: boolean;
  /**
   * The operator keeps receiving the report from when the pod froze, and the other replicas cannot reach it.
   */
  frozen: boolean;
  /** The operator's requests do not reach the pod. */
  hidden: boolean;
  /** The pod communicates, but its disk is stalled, so it accepts no writes. */
  stalled: boolean;
}

export interface WorldVolume {
  readonly name: string;
  readonly uid: string;
  readonly ordinal: number;
  readonly createdMs: number;
  /** A bound volume has the requested size. */
  requested: RequestedStorage;
  resourceVersion: number;
  deleting: boolean;
  clusterId: string | undefined;
  replicaId: string | undefined;
  removedReplicaId: string | undefined;
  directory: Directory | undefined;
  /** The node of its first pod. */
  node?: string | undefined;
  /** Directories that were set aside. */
  readonly aside: Directory[];
}

export interface WorldSpec {
  replicas: number;
  paused: boolean;
  hibernated?: boolean;
  replacement?: PlannedSpec['replacement'];
  /** An image whose name starts with `bad` cannot be pulled. */
  image: string;
  retainsWhenScaled: boolean;
  /** Only the class `elastic` allows expansion, and the class `missing` provides no volumes. */
  storage?: PlannedSpec['storage'];
}

export interface WorldStatefulSet {
  uid: string;
  resourceVersion: number;
  replicas: number;
  image: string;
  /** The image that the StatefulSet controller has observed. */
  observedImage: string;
  /** The operator has set `whenScaled: Retain`, whatever the spec says. */
  retains?: boolean;
  readonly claimTemplate?: RequestedStorage & { readonly createdMs: number };
}

export const NAME = 'demo';
export const NAMESPACE = 'shop';
export const DEFAULT_STORAGE = { size: '10Gi' };
export const NO_STATUS: RecordedStatus = {
  observedGeneration: undefined,
  clusterId: undefined,
  bootstrap: undefined,
  recovery: undefined,
  refusedRecovery: undefined,
  leader: undefined,
  members: [],
  replicas: 0,
  readyReplicas: 0,
  updatedReplicas: 0,
  conditions: [],
};
const STEP_MS = 1_000;
/** The number of slots that a replica catches up in one step. */
const CATCH_UP_SLOTS = 200;

export class World {
  nowMs = 1_000_000;
  generation = 1;
  /** Whether the PaxosCluster exists. */
  exists = true;
  spec: WorldSpec;
  status: RecordedStatus = NO_STATUS;
  statusVersion = 1;
  recover: string | undefined;
  replaceRequest: string | undefined;
  /** What the replicas report as their data size. */
  dataBytes = 10 * 1024 * 1024;
  readonly nodes = new WorldNodes();
  statefulSet: WorldStatefulSet | undefined;
  orders: Orders | undefined;
  readonly pods = new Map<string, WorldPod>();
  readonly volumes = new Map<string, WorldVolume>();
  readonly clusters = new Map<string, ModelCluster>();
  /** The last report of each frozen pod, keyed by uid. */
  readonly frozenReports = new Map<string, ReplicaReport>();
  /** Descriptions of violated safety rules. */
  readonly violations: string[] = [];
  #drawn = 0;

  constructor(spec: WorldSpec) {
    this.spec = spec;
  }

  draw(digits: number): string {
    this.#drawn += 1;
    return String(this.#drawn).padStart(digits, 'a');
  }

  volumeOf(pod: Pick<WorldPod, 'ordinal'>): WorldVolume | undefined {
    return this.volumes.get(`data-${NAME}-${pod.ordinal}`);
  }

  /** Returns the data directory of a running pod. */
  directoryOf(pod: WorldPod): Directory | undefined {
    return pod.running ? this.volumeOf(pod)?.directory : undefined;
  }

  /** Directories of replicas that run and can talk to each other. */
  running(cluster: ModelCluster): Map<string, Directory> {
    const found = new Map<string, Directory>();
    for (const pod of this.pods.values()) {
      const directory = this.directoryOf(pod);
      if (directory !== undefined && directory.cluster === cluster.id && !pod.frozen)
        found.set(directory.replica, directory);
    }
    return found;
  }

  /** Directories of the running replicas whose disks accept writes. */
  accepting(cluster: ModelCluster): Map<string, Directory> {
    const found = this.running(cluster);
    for (const pod of this.pods.values()) {
      const directory = this.directoryOf(pod);
      if (pod.stalled && directory !== undefined) found.delete(directory.replica);
    }
    return found;
  }

  /**
   * Whether the cluster (the newest one, after a recovery) might never choose another slot without this
   * replica's disk.
   */
  needs(replica: string): boolean {
    return [...this.clusters.values()].at(-1)?.needs(replica) === true;
  }

  /** Advances all background activity by one step. */
  step(): void {
    this.nowMs += STEP_MS;
    this.#stepStatefulSet();
    for (const pod of this.pods.values()) this.#stepPod(pod);
    for (const volume of this.volumes.values()) this.#stepVolume(volume);
    for (const cluster of this.clusters.values()) this.#stepCluster(cluster);
  }

  write(count: number): void {
    for (const cluster of this.clusters.values()) cluster.write(count, this.accepting(cluster));
  }

  #stepStatefulSet(): void {
    const set = this.statefulSet;
    if (set === undefined) return;
    set.observedImage = set.image;
    for (let ordinal = 0; ordinal < set.replicas; ordinal += 1) {
      const name = `${NAME}-${ordinal}`;
      if (this.pods.has(name)) continue;
      const claim = `data-${name}`;
      if (this.volumes.get(claim)?.deleting === true) continue;
      if (!this.volumes.has(claim)) this.volumes.set(claim, this.#newVolume(claim, ordinal, set));
      this.pods.set(name, this.#newPod(name, ordinal, set.image));
    }
    for (const pod of this.pods.values()) {
      if (pod.ordinal < set.replicas) continue;
      pod.deleting = true;
      if (!this.spec.retainsWhenScaled && set.retains !== true) this.#condemn(pod.ordinal);
    }
  }

  /** The StatefulSet's retention policy deletes the volume together with the pod. */
  #condemn(ordinal: number): void {
    const volume = this.volumeOf({ ordinal });
    if (volume === undefined) return;
    const { directory } = volume;
    const cluster = directory?.cluster === undefined ? undefined : this.clusters.get(directory.cluster);
    if (directory !== undefined && cluster?.needs(directory.replica) === true) {
      this.violations.push(`the volume of ${NAME}-${ordinal} goes, and its replica is needed`);
    }
    volume.deleting = true;
  }

  #newVolume(name: string, ordinal: number, { claimTemplate }: WorldStatefulSet): WorldVolume {
    const { size, storageClassName = 'standard' }: RequestedStorage = claimTemplate ?? DEFAULT_STORAGE;
    return {
      name,
      uid: this.draw(6),
      ordinal,
      createdMs: this.nowMs,
      requested: { size, storageClassName },
      resourceVersion: 1,
      deleting: false,
      clusterId: undefined,
      replicaId: undefined,
      removedReplicaId: undefined,
      directory: undefined,
      aside: [],
    };
  }

  #newPod(name: string, ordinal: number, image: string): WorldPod {
    return {
      name,
      uid: this.draw(6),
      ordinal,
      image,
      revision: `revision-of-${image}`,
      createdMs: this.nowMs,
      orders: this.orders,
      deleting: false,
      stepsLeft: 3,
      running: false,
      waitingReason: 'ContainerCreating',
      exitCode: undefined,
      labelledLeader: false,
      labelledServing: true,
      frozen: false,
      hidden: false,
      stalled: false,
    };
  }

  #stepPod(pod: WorldPod): void {
    if (this.nodes.isDown(pod.node)) return;
    if (pod.deleting) {
      // A terminating pod keeps running for a while, and still looks healthy.
      pod.stepsLeft -= 1;
      if (pod.stepsLeft <= 0) this.pods.delete(pod.name);
      return;
    }
    const volume = this.volumeOf(pod);
    if (pod.running || volume === undefined || volume.deleting || !isBound(volume)) return;
    if (!this.#schedule(pod, volume)) return;
    if (pod.image.startsWith('bad')) {
      pod.waitingReason = 'ImagePullBackOff';
      return;
    }
    if (!this.#obey(pod, volume)) return;
    volume.directory ??= { replica: this.draw(12), cluster: undefined, applied: 0 };
    const { replica, cluster } = volume.directory;
    const known = cluster === undefined ? undefined : this.clusters.get(cluster);
    if (known?.removed.has(replica) === true && !known.needs(replica)) {
      pod.waitingReason = 'CrashLoopBackOff';
      pod.exitCode = 4;
      return;
    }
    pod.running = true;
    pod.waitingReason = undefined;
  }

  /** Returns whether the pod already has a node. Finding one takes a step. */
  #schedule(pod: WorldPod, volume: WorldVolume): boolean {
    if (this.nodes.byName.size === 0 || pod.node !== undefined) return true;
    pod.node = this.nodes.schedule(
      volume.node,
      [...this.pods.values()].filter(({ labelledSpare }) => labelledSpare !== true).map(({ node }) => node),
    );
    volume.node ??= pod.node;
    pod.waitingReason = pod.node === undefined ? 'Unschedulable' : 'ContainerCreating';
    return false;
  }

  /** Simulates the init container executing the orders. Returns false while the init container is waiting. */
  #obey(pod: WorldPod, volume: WorldVolume): boolean {
    const { directory } = volume;
    // A pod that is still waiting sees updates to the orders file.
    const orders = pod.orders?.recovery === undefined ? pod.orders : this.orders;
    if (directory === undefined || orders === undefined) return true;
    const { removedReplicas, retiredClusters, recovery } = orders;
    const isRetired = directory.cluster !== undefined && retiredClusters.includes(directory.cluster);
    if (removedReplicas.includes(directory.replica) || isRetired) {
      if (this.needs(directory.replica))
        this.violations.push(`the directory of ${pod.name} is set aside, and its replica is needed`);
      volume.aside.push(directory);
      volume.directory = undefined;
      return true;
    }
    if (recovery === undefined || directory.cluster !== recovery.fromCluster) return true;
    if (pod.name !== recovery.seedPod) {
      pod.waitingReason = 'PodInitializing';
      return false;
    }
    volume.aside.push(directory);
    const replica = this.draw(12);
    volume.directory = { replica, cluster: recovery.toCluster, applied: directory.applied };
    const cluster = new ModelCluster(recovery.toCluster, [{ id: replica, ordinal: pod.ordinal }], replica);
    cluster.committed = directory.applied;
    this.clusters.set(cluster.id, cluster);
    return true;
  }

  #stepVolume(volume: WorldVolume): void {
    if (volume.deleting && !this.pods.has(`${NAME}-${volume.ordinal}`)) this.volumes.delete(volume.name);
  }

  #stepCluster(cluster: ModelCluster): void {
    // Members connect to the other replicas in their configuration, which then learn their cluster id.
    const isTold = this.running(cluster).size > 0;
    for (const { id, ordinal } of cluster.members) {
      const directory = this.volumeOf({ ordinal })?.directory;
      const pod = this.pods.get(`${NAME}-${ordinal}`);
      if (pod?.running === true && isTold && directory?.replica === id) directory.cluster ??= cluster.id;
    }
    const running = this.running(cluster);
    cluster.elect(running);
    if (cluster.leader === undefined) return;
    const accepting = this.accepting(cluster);
    cluster.settle(accepting);
    for (const { id } of cluster.everybody) {
      const directory = accepting.get(id);
      if (directory !== undefined)
        directory.applied = Math.min(cluster.committed, directory.applied + CATCH_UP_SLOTS);
    }
    // A removed replica learns of its removal and exits.
    for (const pod of this.pods.values()) {
      const directory = this.directoryOf(pod);
      if (directory?.cluster !== cluster.id || !cluster.removed.has(directory.replica)) continue;
      if (cluster.needs(directory.replica)) continue;
      pod.running = false;
      pod.waitingReason = 'CrashLoopBackOff';
      pod.exitCode = 4;
    }
  }
}

function isBound({ requested }: WorldVolume): boolean {
  return requested.storageClassName !== 'missing';
}

export function seenPod(pod: WorldPod, ready: boolean): ObservedPod {
  const {
    name,
    uid,
    ordinal,
    revision,
    deleting,
    running,
    waitingReason,
    exitCode,
    createdMs,
    labelledLeader,
  } = pod;
  return {
    name,
    uid,
    ordinal,
    revision,
    deleting,
    running,
    ready,
    ...(pod.node === undefined ? {} : { node: pod.node }),
    waitingReason,
    exitCode,
    createdMs,
    labelledLeader,
    labelledServing: pod.labelledServing,
    ...(pod.labelledSpare === true && { labelledSpare: true }),
  };
}

export function seenVolume(volume: WorldVolume): ObservedVolume {
  const { name, uid, ordinal, createdMs, requested, deleting, clusterId, replicaId, removedReplicaId } =
    volume;
  const resourceVersion = String(volume.resourceVersion);
  return {
    name,
    uid,
    ordinal,
    resourceVersion,
    deleting,
    requested,
    generated: true,
    // The PersistentVolume is named after the UID of its claim.
    ...(isBound(volume)
      ? { bound: true, volumeName: uid, capacity: requested.size }
      : { bound: false, pending: { createdMs, replaceable: true } }),
    clusterId,
    replicaId,
    namespace: NAMESPACE,
    removedReplicaId,
  };
}
