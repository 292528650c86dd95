/**
 * The operator's reader and writer in a simulated world. The cache of each kind may lag independently. The
 * operator may crash after any write, and its successor starts without state. Before each destructive action,
 * the safety rules are checked against the actual world.
 */
import assert from 'node:assert/strict';
import { surplusVolumesGo } from '../src/controller/read-objects.ts';
import { Refused } from '../src/controller/refusals.ts';
import {
  type ClusterReader,
  type ClusterWriter,
  reconcileCluster,
  type ReconcileResult,
} from '../src/controller/reconcile.ts';
import type { Action, Decision, PlannedEvent } from '../src/plan/decision.ts';
import type { Observed, ReplicaReport, RecordedStatus, RefusedChange } from '../src/plan/observed.ts';
import { quorumOf } from '../src/plan/cluster-view.ts';
import { ModelRefusal } from './membership-model.ts';
import { administer } from './model-admin.ts';
import { reportOf } from './model-status.ts';
import { DEFAULT_STORAGE, NAME, NAMESPACE, seenPod, seenVolume, type World, type WorldPod } from './world.ts';

/** Thrown to simulate a crash of the operator process. */
export class Died extends Error {
  override readonly name = 'Died';
}

export class Conflict extends Error {
  override readonly name = 'Conflict';
}

/** A snapshot of the API server's objects. */
type Picture = Pick<
  Observed,
  | 'generation'
  | 'spec'
  | 'recover'
  | 'replaceRequest'
  | 'status'
  | 'statefulSet'
  | 'pods'
  | 'volumes'
  | 'orders'
> & {
  readonly exists: boolean;
  readonly statusVersion: number;
  readonly statefulSetVersion: number;
};

export interface ReconcileOptions {
  /** The age of each cache in snapshots, for the resource, the StatefulSet, the pods and the volumes. */
  readonly ages: readonly [number, number, number, number];
  /** The operator crashes after this many writes. If undefined, it does not crash. */
  readonly diesAfter: number | undefined;
}

export const CALM: ReconcileOptions = { ages: [0, 0, 0, 0], diesAfter: undefined };
const PICTURES_MAX = 8;

export class SimulatedOperator implements ClusterReader, ClusterWriter {
  readonly #world: World;
  readonly #pictures: Picture[] = [];
  readonly events: PlannedEvent[] = [];
  writes = 0;
  watchedSinceMs = 0;
  #options: ReconcileOptions = CALM;
  #writesLeft = Number.POSITIVE_INFINITY;
  #seen: Picture | undefined;
  #transferFailures = 0;
  readonly #refusedChanges: RefusedChange[] = [];

  constructor(world: World) {
    this.#world = world;
  }

  /** To be called whenever the world has changed. */
  takePicture(): void {
    const world = this.#world;
    const { statefulSet } = world;
    this.#pictures.unshift({
      exists: world.exists,
      generation: world.generation,
      spec: {
        replicas: world.spec.replicas,
        paused: world.spec.paused,
        hibernated: world.spec.hibernated,
        rolls: true,
        storage: world.spec.storage ?? DEFAULT_STORAGE,
        replacement: world.spec.replacement,
      },
      recover: world.recover,
      replaceRequest: world.replaceRequest,
      status: world.status,
      statusVersion: world.statusVersion,
      statefulSetVersion: statefulSet?.resourceVersion ?? 0,
      statefulSet:
        statefulSet === undefined
          ? undefined
          : {
              name: NAME,
              uid: statefulSet.uid,
              replicas: statefulSet.replicas,
              updateRevision: `revision-of-${statefulSet.observedImage}`,
              current:
                statefulSet.image === world.spec.image && statefulSet.observedImage === statefulSet.image,
              claimTemplate: statefulSet.claimTemplate && {
                ...statefulSet.claimTemplate,
                asked: statefulSet.claimTemplate,
              },
            },
      pods: [...world.pods.values()].map((pod) => seenPod(pod, reportOf(world, pod)?.ready === true)),
      volumes: [...world.volumes.values()].map((volume) => ({
        ...seenVolume(volume),
        provisioned: world.nodes.provisions,
      })),
      orders: world.orders,
    });
    this.#pictures.splice(PICTURES_MAX);
  }

  /** May throw `Died` or `Conflict`. Any other error is a bug in the operator. */
  async reconcile(options: ReconcileOptions): Promise<ReconcileResult> {
    this.#options = options;
    this.#writesLeft = options.diesAfter ?? Number.POSITIVE_INFINITY;
    const result = await reconcileCluster(this, () => this);
    const failed = result.refused?.action.kind === 'transfer';
    this.#transferFailures = failed ? this.#transferFailures + 1 : 0;
    return result;
  }

  // --- ClusterReader -------------------------------------------------------------------------------------

  observe(): Promise<Observed | undefined> {
    const [resource, set, pods, volumes] = this.#options.ages.map((age) => this.#picture(age)) as [
      Picture,
      Picture,
      Picture,
      Picture,
    ];
    return Promise.resolve(
      this.#observe({
        ...resource,
        statefulSet: set.statefulSet,
        statefulSetVersion: set.statefulSetVersion,
        pods: pods.pods,
        volumes: volumes.volumes,
      }),
    );
  }

  observeUncached(): Promise<Observed | undefined> {
    this.takePicture();
    return Promise.resolve(this.#observe(this.#picture(0)));
  }

  #picture(age: number): Picture {
    const picture = this.#pictures[Math.min(age, this.#pictures.length - 1)];
    if (picture === undefined) throw new Error('the operator looks before there is a world');
    return picture;
  }

  #observe(picture: Picture): Observed | undefined {
    this.#seen = picture;
    const { exists, statusVersion, statefulSetVersion: _set, ...rest } = picture;
    if (!exists) return undefined;
    const reports = new Map<string, ReplicaReport>();
    for (const pod of this.#world.pods.values()) {
      const report = pod.hidden ? undefined : reportOf(this.#world, pod);
      if (report !== undefined) reports.set(pod.name, report);
    }
    return {
      ...rest,
      name: NAME,
      namespace: NAMESPACE,
      resourceVersion: String(statusVersion),
      deleting: false,
      faults: [],
      memory: {},
      awaitRestore: undefined,
      infrastructure: this.#world.nodes.observe(picture.status.replacement?.volume),
      watchedSinceMs: this.watchedSinceMs,
      reports,
      refusedChanges: [...this.#refusedChanges],
      missingSecrets: [],
      missingMonitoring: undefined,
      documentation: 'docs',
      transferFailures: this.#transferFailures,
      nowMs: this.#world.nowMs,
      newClusterId: this.#world.draw(32),
    };
  }

  // --- ClusterWriter ------------------------------------------------------------------------------------

  applyUsers(status: RecordedStatus): Promise<RecordedStatus> {
    return Promise.resolve(status);
  }

  applyObjects({
    podCount,
    orders,
    status,
  }: Decision & { readonly podCount: number }): Promise<readonly never[]> {
    const world = this.#world;
    for (const id of orders.removedReplicas)
      if (world.needs(id))
        world.violations.push(`directories of ${id} are to be set aside, and it is needed`);
    if (JSON.stringify(orders) !== JSON.stringify(world.orders)) {
      world.orders = orders;
      this.#wrote();
    }
    const set = world.statefulSet;
    if (set === undefined) {
      const { image } = world.spec;
      const { size, storageClassName } = status.storage ?? assert.fail('the status has the storage');
      world.statefulSet = {
        uid: world.draw(6),
        resourceVersion: 1,
        replicas: podCount,
        image,
        observedImage: 'none',
        retains: podCount === 0,
        claimTemplate: { size, storageClassName, createdMs: world.nowMs },
      };
      this.#wrote();
    } else if (set.replicas !== podCount || set.image !== world.spec.image) {
      if (this.#seen?.statefulSetVersion !== set.resourceVersion)
        throw new Conflict('the stateful set is another');
      // Other size changes must be safe even if volumes are deleted with their pods.
      set.retains = (podCount === 0 || set.replicas === 0) && !surplusVolumesGo(podCount, this.#seen);
      set.replicas = podCount;
      set.image = world.spec.image;
      set.resourceVersion += 1;
      this.#wrote();
    }
    return Promise.resolve([]);
  }

  writeStatus(status: Observed['status'], resourceVersion: string): Promise<void> {
    if (resourceVersion !== String(this.#world.statusVersion)) throw new Conflict('the status is another');
    this.#world.status = status;
    this.#world.statusVersion += 1;
    this.#wrote();
    return Promise.resolve();
  }

  recordEvent(event: PlannedEvent): void {
    this.events.push(event);
  }

  execute(action: Action): Promise<void> {
    try {
      this.#perform(action);
    } catch (error) {
      if (error instanceof ModelRefusal) throw new Refused(action, error.message);
      throw error;
    }
    this.#wrote();
    return Promise.resolve();
  }

  #wrote(): void {
    this.writes += 1;
    this.takePicture();
    this.#writesLeft -= 1;
    if (this.#writesLeft <= 0) throw new Died();
  }

  #perform(action: Action): void {
    const world = this.#world;
    switch (action.kind) {
      case 'recordBootstrap':
      case 'recordRecovery':
      case 'recordReplacement':
        throw new Error('an intent is a matter of the status');
      case 'startRestore':
        throw new Error('the simulated world has no archive');
      case 'logStep':
      case 'startPromotion':
        throw new Error('the simulated world has no standby');
      case 'createShard':
      case 'discardShard':
      case 'logShardStep':
        throw new Error('the simulated world has no shards');
      case 'takeSnapshot':
      case 'resizePod':
      case 'labelRevision':
        throw new Error('the simulated world has no memory limits');
      case 'deleteStatefulSet':
        world.statefulSet = undefined;
        return;
      case 'deletePendingClaim':
        this.#deleteClaim(action);
        if (action.pod !== undefined) world.pods.delete(action.pod.name);
        return;
      case 'changeClaim':
        return this.#changeClaim(action);
      case 'setReclaimPolicy':
        return this.#setReclaimPolicy(action);
      case 'deleteClaim':
        return this.#deleteClaim(action);
      case 'deletePod':
        return this.#deletePod(action);
      case 'disconnectClients':
        // The simulated replicas have no clients.
        return;
      case 'labelServing':
      case 'labelSpare':
      case 'labelLeader': {
        const pod = world.pods.get(action.pod.name);
        if (pod?.uid !== action.pod.uid) throw new Conflict('another pod');
        if (action.kind === 'labelLeader') pod.labelledLeader = action.leads;
        else if (action.kind === 'labelSpare') pod.labelledSpare = action.isSpare;
        else pod.labelledServing = action.serves;
        return;
      }
      case 'annotateVolume': {
        const volume = world.volumes.get(action.volume.name);
        if (
          volume?.uid !== action.volume.uid ||
          String(volume.resourceVersion) !== action.volume.resourceVersion
        ) {
          throw new Conflict('another volume');
        }
        const { clusterId, replicaId, removedReplicaId } = action;
        if (removedReplicaId !== undefined && world.needs(removedReplicaId))
          world.violations.push(`${volume.name} is marked as of one that was removed, and that is needed`);
        Object.assign(volume, {
          clusterId,
          replicaId,
          removedReplicaId,
          resourceVersion: volume.resourceVersion + 1,
        });
        return;
      }
      default:
        administer(world, action);
    }
  }

  #setReclaimPolicy({ volume }: Extract<Action, { kind: 'setReclaimPolicy' }>): void {
    const { nodes, volumes, clusters, spec, status, violations } = this.#world;
    nodes.setVolume(volume);
    const isClaimed = [...volumes.values()].some(({ uid, deleting }) => uid === volume.name && !deleting);
    if (volume.policy === 'Retain' || isClaimed) return;
    const { pod = '', replicaId = '' } = status.replacement ?? {};
    const ordinal = Number(pod.slice(NAME.length + 1));
    const hasVoter =
      [...clusters.values()].at(-1)?.voters.some((voter) => voter.ordinal === ordinal) === true;
    if (this.#world.needs(replicaId) || (ordinal < spec.replicas && !hasVoter))
      violations.push(`the old volume of ${pod} is released before its successor votes`);
  }

  #changeClaim({ claim: { name, uid }, field, value }: Extract<Action, { kind: 'changeClaim' }>): void {
    const volume = this.#world.volumes.get(name);
    if (volume?.uid !== uid) throw new Conflict('another volume');
    const message =
      'only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize';
    if (volume.requested.storageClassName === 'elastic')
      volume.requested = { ...volume.requested, [field]: value };
    else this.#refusedChanges.push({ uid, field, value, message });
  }

  #deleteClaim({
    claim: { name, uid },
  }: Extract<Action, { kind: 'deleteClaim' | 'deletePendingClaim' }>): void {
    const { nodes, volumes, clusters, violations } = this.#world;
    const volume = volumes.get(name);
    if (volume?.uid !== uid) throw new Conflict('another volume');
    const voters = [...clusters.values()].at(-1)?.electorates.flat() ?? [];
    if (voters.some(({ id }) => id === volume.directory?.replica) && !nodes.retained.includes(uid))
      violations.push(`${name} belongs to a voter, and is deleted without retaining its volume`);
    volume.deleting = true;
  }

  #deletePod({ pod: { name, uid }, why, forces }: Extract<Action, { kind: 'deletePod' }>): void {
    const world = this.#world;
    const pod = world.pods.get(name);
    if (pod?.uid !== uid) throw new Conflict('another pod');
    const fault = faultOfDeletion(world, pod);
    if (fault !== undefined && why !== 'Recovery') world.violations.push(fault);
    pod.deleting = true;
    if (forces !== true) return;
    if (world.volumeOf(pod)?.deleting === false)
      world.violations.push(`${name} is deleted by force, and its volume will be reused`);
    world.pods.delete(name);
  }
}

/** Checks against the true state of the cluster that a quorum has caught up without the voter. */
function faultOfDeletion(world: World, pod: WorldPod): string | undefined {
  const directory = pod.frozen ? undefined : world.directoryOf(pod);
  const cluster = directory?.cluster === undefined ? undefined : world.clusters.get(directory.cluster);
  if (directory === undefined || cluster === undefined || cluster.leader === undefined) return undefined;
  if (world.spec.replicas === 1 && cluster.electorates.every(({ length }) => length === 1)) return undefined;
  const running = world.running(cluster);
  for (const other of world.pods.values()) {
    const its = world.directoryOf(other);
    if (its !== undefined && (other.deleting || other === pod)) running.delete(its.replica);
  }
  for (const voters of cluster.electorates) {
    if (!voters.some(({ id }) => id === directory.replica)) continue;
    const left = voters.filter(({ id }) => cluster.isLevel(id, running)).length;
    if (left < quorumOf(voters.length))
      return `${pod.name} is deleted, which leaves ${left} of ${voters.length} voters`;
  }
  return undefined;
}
