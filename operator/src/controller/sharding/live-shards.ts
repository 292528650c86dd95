/** Reads and changes the shards of one cluster, during a reconcile of shard 0. */
import { adminEndpoints } from '../../desired/archive/archive-pod.ts';
import { MANAGED_BY } from '../../desired/labels.ts';
import { podHost, podName, replicatorName } from '../../desired/names.ts';
import { GENERATION_ANNOTATION } from '../../desired/owned-object.ts';
import { possibleShardNames } from '../../desired/shard-labels.ts';
import { shardResource } from '../../desired/sharding/shard-resource.ts';
import { DEPLOYMENT, PERSISTENT_VOLUME_CLAIM } from '../../kube/builtin-kinds.ts';
import { isRefusal } from '../../kube/errors.ts';
import type { KubeApi } from '../../kube/kube-api.ts';
import type { KubeObject } from '../../kube/kube-object.ts';
import type { ServerSideApplier } from '../../kube/server-side-apply.ts';
import { certificatesIn } from '../../pki/certificates.ts';
import type { ShardAction } from '../../plan/decision.ts';
import type { ObservedShard, ObservedShards, ShardResource } from '../../plan/observed.ts';
import type { ReplicaClient, ReplicaEndpoint } from '../../replica-client/replica-client.ts';
import { parsePaxosCluster, type PaxosCluster } from '../../resource/paxos-cluster.ts';
import type { ShardOrigin } from '../../resource/spec/shards.ts';
import { isRestorePhase } from '../../resource/status/shard-restore.ts';
import { activePods, archivePodsOf, creationFailureOf, isRunning, troubleOf } from '../archive-pods.ts';
import {
  type CachedObjects,
  type ClusterObjects,
  type LooseObject,
  type ObjectSource,
  PAXOS_CLUSTER,
} from '../cluster-objects.ts';
import { readPodsAndVolumes } from '../read-objects.ts';
import { type ApplyRefusal, Refused } from '../refusals.ts';
import { replicaEndpoint } from '../replica-endpoint.ts';
import { unlessGone } from '../retained-objects.ts';
import type { ClusterCredentials } from '../shared-secrets.ts';
import { readStatus } from '../status-record.ts';

/** A pod on a dead node stays for as long as the Node exists. */
const TERMINATION_MS_MAX = 120_000;

interface ShardTools {
  readonly api: KubeApi;
  readonly applier: ServerSideApplier;
  readonly cached: CachedObjects;
  readonly replicas: ReplicaClient;
  readonly clockMs: () => number;
}

export class LiveShards {
  readonly #tools: ShardTools;
  readonly #cluster: PaxosCluster;
  readonly #credentials: ClusterCredentials;
  /** What `observe` has found, by the number of the shard. */
  readonly #found = new Map<number, { resource: LooseObject; leader: ReplicaEndpoint | undefined }>();

  constructor(tools: ShardTools, cluster: PaxosCluster, credentials: ClusterCredentials) {
    this.#tools = tools;
    this.#cluster = cluster;
    this.#credentials = credentials;
  }

  /** Returns undefined unless the cluster has or wants shards. Its data can have them without the spec. */
  async observe(source: ObjectSource, hasShardedData = false): Promise<ObservedShards | undefined> {
    const { metadata, spec, status } = this.#cluster;
    const isConcerned = hasShardedData || spec.shards !== undefined || status.shards !== undefined;
    if (!isConcerned || spec.shardOf !== undefined) return undefined;
    const { namespace } = metadata;
    const resources = await source.list(PAXOS_CLUSTER, { namespace });
    const claims = await source.list(PERSISTENT_VOLUME_CLAIM, { namespace, labels: MANAGED_BY });
    const [certificate] = certificatesIn(this.#credentials.tls.certificate);
    const all = possibleShardNames(metadata.name).map(async (name, shard): Promise<ObservedShard> => {
      const live = resources.find((each) => each.metadata.name === name);
      const host = podHost(podName(name, 0), name, namespace);
      const isCovered = certificate === undefined || certificate.checkHost(host) !== undefined;
      return {
        shard,
        name,
        endpoints: adminEndpoints({ metadata: { ...metadata, name }, spec }).split(','),
        volumes: readPodsAndVolumes(name, { pods: [], claims }).volumes,
        isLeaving: false,
        certificateFault: isCovered ? undefined : `the cluster's certificate is not valid for ${host}`,
        ...(live && (await this.#observeShard(shard, live))),
      };
    });
    const time = new Date(this.#tools.clockMs()).toISOString();
    return { desired: spec.shards ?? 0, time, all: await Promise.all(all) };
  }

  async #observeShard(shard: number, live: LooseObject): Promise<Partial<ObservedShard>> {
    const { cached, replicas } = this.#tools;
    const { name: root, namespace, uid } = this.#cluster.metadata;
    const { name, deletionTimestamp, ownerReferences = [] } = live.metadata;
    const parsed = parsePaxosCluster(live);
    if (parsed.kind === 'faulty') return { fault: `the PaxosCluster ${name} is invalid: see its status` };
    const { spec, status } = parsed.cluster;
    if (shard > 0) {
      if (spec.shardOf?.name !== root || spec.shardOf.shard !== shard)
        return { fault: `shard ${shard} needs the name ${name}, which another PaxosCluster has` };
      // Kubernetes is about to delete the shards of an earlier cluster with this name.
      if (deletionTimestamp !== undefined || ownerReferences.some((owner) => owner.uid !== uid))
        return { isLeaving: true };
    }
    const objects = await cached.objects({ namespace, name });
    const leader = replicaEndpoint(
      { namespace, name },
      status.leader ?? '',
      objects?.pods ?? [],
      this.#credentials,
    );
    this.#found.set(shard, { resource: live, leader });
    const [replication, figures] =
      leader === undefined ? [] : await Promise.all([replicas.replication(leader), replicas.figures(leader)]);
    // A shard must not join while replicas of the cluster that it replaces may be running.
    const isChanging = status.recovery?.done === false || isRestorePhase(status, 'Restoring', 'Starting');
    // Another pod may have the leader's address by now.
    const isOwn = replication?.cluster === status.clusterId && !isChanging;
    return {
      resource: this.#resourceOf(parsed.cluster),
      ...(isOwn && { replication, figures }),
      replicatorTrouble: objects && this.#replicatorTroubleOf(objects),
    };
  }

  #resourceOf({ metadata, spec, status }: PaxosCluster): ShardResource {
    return {
      uid: metadata.uid,
      split: spec.shardOf?.split,
      restoreTime: spec.bootstrap?.recovery.time,
      status: readStatus(status),
      isCurrent:
        metadata.annotations[GENERATION_ANNOTATION] === String(this.#cluster.metadata.generation) &&
        status.observedGeneration === metadata.generation,
    };
  }

  #replicatorTroubleOf(objects: ClusterObjects): string | undefined {
    const { cached, clockMs } = this.#tools;
    const { name, namespace = '' } = objects.resource.metadata;
    const [seed] = archivePodsOf(objects, 'restore');
    if (clockMs() - Date.parse(seed?.metadata.deletionTimestamp ?? '') > TERMINATION_MS_MAX)
      return `${seed?.metadata.name} does not terminate: check its node`;
    const replicators = activePods(objects, 'replicator');
    if (replicators.some(isRunning)) return undefined;
    const trouble =
      creationFailureOf(cached.find(DEPLOYMENT, { namespace, name: replicatorName(name) })) ??
      (replicators[0] && troubleOf(replicators[0], clockMs()));
    return trouble && `no replicator runs: ${trouble}`;
  }

  /**
   * Copies the spec to the existing shards. `parent` has the image that the pods get. The uid keeps a stale
   * cache from reviving a deleted shard.
   */
  async apply(parent: PaxosCluster, origins: readonly ShardOrigin[]): Promise<ApplyRefusal[]> {
    const refusals: ApplyRefusal[] = [];
    for (const origin of origins) {
      const live = this.#found.get(origin.shard)?.resource;
      if (live === undefined) continue;
      const wanted = shardResource(parent, origin);
      const object: KubeObject = { ...wanted, metadata: { ...wanted.metadata, uid: live.metadata.uid } };
      try {
        await this.#tools.applier.apply(PAXOS_CLUSTER, object, live);
        // An apply does not remove a field that a restore of the namespace has written.
        if (wanted.spec.backup === undefined && 'backup' in (live['spec'] as object))
          await this.#tools.api.patch(PAXOS_CLUSTER, live.metadata, { spec: { backup: null } });
      } catch (error) {
        if (!isRefusal(error)) throw error;
        refusals.push({ kind: live.kind, name: live.metadata.name, message: error.message });
      }
    }
    return refusals;
  }

  /** @throws {Refused} also for the API server, because an error would delay the repair of shard 0. */
  async execute(parent: PaxosCluster, action: ShardAction): Promise<void> {
    try {
      await this.#perform(parent, action);
    } catch (error) {
      if (!isRefusal(error)) throw error;
      throw new Refused(action, error.message, { cause: error });
    }
  }

  async #perform(parent: PaxosCluster, action: ShardAction): Promise<void> {
    const { api, replicas } = this.#tools;
    const { namespace } = this.#cluster.metadata;
    switch (action.kind) {
      case 'createShard':
        // A later apply can remove only the fields that an apply has set.
        await api.apply(PAXOS_CLUSTER, shardResource(parent, action.origin));
        return;
      case 'discardShard':
        // The claims go first, because only the resource shows that they belong to an aborted split.
        for (const claim of action.claims)
          await unlessGone(api.delete(PERSISTENT_VOLUME_CLAIM, { ...claim, namespace }));
        return await unlessGone(api.delete(PAXOS_CLUSTER, { ...action.resource, namespace }));
      case 'logShardStep': {
        const leader = this.#found.get(action.shard)?.leader;
        if (leader === undefined) throw new Refused(action, `shard ${action.shard} has no leader`);
        return await replicas.logStep(leader, action.clusterId, action.step);
      }
    }
  }
}
