/** Observes one cluster, through the API server and the replicas. */
import { randomBytes } from 'node:crypto';
import { EarlierRelease } from '../../../node/lib/admin-api/replica-status.ts';
import { isSharded } from '../desired/shard-labels.ts';
import { statefulSet as desiredStatefulSet } from '../desired/stateful-set.ts';
import { STATEFUL_SET } from '../kube/builtin-kinds.ts';
import type { KubeObject } from '../kube/kube-object.ts';
import type { Observed, RecordedStatus, ReplicaReport, Resources } from '../plan/observed.ts';
import { holdMemoryLimit } from '../plan/steps/memory-limit.ts';
import { wantedStorage } from '../plan/storage/wanted-storage.ts';
import type { ReplicaEndpoint } from '../replica-client/replica-client.ts';
import {
  AWAIT_RESTORE_ANNOTATION,
  DETACH_COPY_ANNOTATION,
  RECOVER_ANNOTATION,
  REPLACE_MEMBER_ANNOTATION,
} from '../resource/annotations.ts';
import { effectiveCluster } from '../resource/copied-spec.ts';
import { withDefaultGateways } from '../resource/default-gateways.ts';
import { parsePaxosCluster, type PaxosCluster } from '../resource/paxos-cluster.ts';
import { restoreRequest } from '../resource/restore-request.ts';
import { withWorkingImage } from '../resource/working-image.ts';
import type { ClusterObjects, LooseObject, ObjectSource } from './cluster-objects.ts';
import { dropMisroutedReports } from './drop-misrouted-reports.ts';
import { LiveArchive } from './live-archive.ts';
import { observeGateways } from './live-gateways.ts';
import { observeStandby, seedingSplit, seedSource } from './live-standby.ts';
import { readMemorySettings } from './memory-settings.ts';
import { missingMonitor } from './optional-kinds.ts';
import { liveTemplate, templateSpec } from './pod-specs.ts';
import { templateStorage } from './read-claims.ts';
import { CONTAINER, readOrders, readPodsAndVolumes, replicaResources } from './read-objects.ts';
import { resizableRevisions } from './resizable-revisions.ts';
import type { ClusterCredentials } from './shared-secrets.ts';
import { readStatus } from './status-record.ts';
import type { ClusterReader } from './reconcile.ts';
import { replicaEndpoint } from './replica-endpoint.ts';
import { podsAwaitingVelero } from './velero-restores.ts';
import { LiveShards } from './sharding/live-shards.ts';
import { awaitsTurn, lowShardOf, shardBlockingUpgrade, sourceVolumeSize } from './sharding/siblings.ts';
import { hasShardedData } from '../plan/sharding/shard-survey.ts';
import { upgradeHoldOf } from '../plan/upgrade-hold.ts';
import { type ClusterDependencies, type Basis, type Observation, desiredInput } from './observation.ts';

const CLUSTER_ID_BYTES = 16;

export class LiveReader implements ClusterReader<Observation> {
  readonly #dependencies: ClusterDependencies;
  readonly #cached: PaxosCluster;
  readonly #transferFailures: number;

  constructor(dependencies: ClusterDependencies, cached: PaxosCluster, transferFailures: number) {
    this.#dependencies = dependencies;
    this.#cached = cached;
    this.#transferFailures = transferFailures;
  }

  async observe(): Promise<Observation | undefined> {
    return await this.#observe(this.#dependencies.cached);
  }

  async observeUncached(): Promise<Observation | undefined> {
    return await this.#observe(this.#dependencies.server);
  }

  async #observe(source: ObjectSource): Promise<Observation | undefined> {
    const dependencies = this.#dependencies;
    const objects = await source.objects(this.#cached.metadata);
    // Another cluster may have this name by now. It gets its own reconcile.
    if (objects === undefined || objects.resource.metadata.uid !== this.#cached.metadata.uid)
      return undefined;
    const asked = this.#clusterOf(objects);
    const { spec, metadata } = asked;
    const credentials = {
      ...(await dependencies.secrets.credentialsOf(asked, objects)),
      podUser: await dependencies.podUsers.userOf(metadata, objects),
    };
    const status = readStatus(asked.status);
    const requests = requestsOf(asked);
    const infrastructure = await this.#infrastructureOf(objects, status, requests.replaceRequest);
    const liveShards = new LiveShards(dependencies, asked, credentials);
    const { pods, volumes } = readPodsAndVolumes(metadata.name, objects);
    // If a dead node ran both the archiver and a replica, their timeouts must not add up.
    const [archive, answers, progress, knownShards] = await Promise.all([
      new LiveArchive(dependencies, asked, objects).observe(),
      this.#answersOf(objects, credentials),
      this.#progressOf(pods, objects, credentials),
      liveShards.observe(source),
    ]);
    const { reports } = answers;
    const upgradeHold = upgradeHoldOf({
      ...answers,
      status,
      pods,
      wantedImage: spec.image,
      gatewayImage: spec.gateway?.image,
      template: objects.statefulSet && templateOf(objects.statefulSet),
      lowShard: lowShardOf(dependencies.cached, asked),
    });
    const cluster = { ...asked, spec: { ...spec, image: upgradeHold?.image ?? spec.image } };
    const memory = readMemorySettings(spec, objects);
    const holdsMemoryLimit = holdMemoryLimit({ memory, reports, status }) !== undefined;
    const planned = plannedSpec(cluster, sourceVolumeSize(dependencies.cached, cluster));
    const statefulSet = { claimTemplate: templateStorage(objects.statefulSet) };
    const { claim } = wantedStorage({ spec: planned, status, volumes, reports, statefulSet });
    const basis = { cluster, objects, credentials, holdsMemoryLimit, claimSize: claim.size };
    const gateways = await observeGateways(dependencies, cluster, reports, credentials.ofGateways);
    return {
      ...this.#contextOf(basis),
      ...requests,
      ...answers,
      ...archive,
      spec: planned,
      infrastructure,
      memory,
      status,
      upgradeHold,
      statefulSet: await this.#statefulSetOf(basis, pods),
      pods,
      volumes,
      refusedChanges: dependencies.refusedChanges.of([...pods, ...volumes]),
      progress,
      podRejection: await this.#podRejection(objects, status),
      gateways: gateways.observed,
      standby: await observeStandby(dependencies, cluster, objects),
      shards: knownShards ?? (await liveShards.observe(source, hasShardedData(reports))),
      basis,
      gatewayState: gateways.state,
      liveShards,
    };
  }

  /** The part of an observation that needs no request. */
  #contextOf({ cluster, objects, credentials }: Basis) {
    const { cached, clockMs, documentation, optionalKinds, watchPeriods } = this.#dependencies;
    const { metadata } = cluster;
    return {
      name: metadata.name,
      namespace: metadata.namespace,
      resourceVersion: metadata.resourceVersion,
      generation: metadata.generation,
      deleting: metadata.deletionTimestamp !== undefined,
      faults: [],
      watchedSinceMs: watchPeriods.extend(metadata, clockMs()),
      awaitsTurn: awaitsTurn(cached, cluster),
      shardBlockingUpgrade: shardBlockingUpgrade(cached, cluster),
      orders: readOrders(objects.orders),
      podsAwaitingVelero: podsAwaitingVelero(objects),
      missingSecrets: credentials.missing,
      tls: credentials.tls,
      missingMonitoring: missingMonitor(cluster, optionalKinds.served),
      documentation,
      transferFailures: this.#transferFailures,
      // Times in Kubernetes objects have whole seconds.
      nowMs: Math.floor(clockMs() / 1_000) * 1_000,
      newClusterId: randomBytes(CLUSTER_ID_BYTES).toString('hex'),
    } satisfies Partial<Observed>;
  }

  async #infrastructureOf(
    objects: ClusterObjects,
    status: RecordedStatus,
    replaceRequest: string | undefined,
  ): Promise<Observed['infrastructure']> {
    return await this.#dependencies.infrastructure.observe(
      status,
      replaceRequest,
      liveTemplate(objects),
      (note) =>
        this.#dependencies.events.record({
          regarding: objects.resource,
          type: 'Warning',
          reason: 'InfrastructureUnreadable',
          action: 'Read',
          note,
        }),
    );
  }

  /** A pod that restarts is missing too, but rarely in two reconciles. */
  async #podRejection(
    { statefulSet, pods }: ClusterObjects,
    status: RecordedStatus,
  ): Promise<string | undefined> {
    const { replicas = 0 } = (statefulSet?.['spec'] ?? {}) as { replicas?: number };
    if (statefulSet === undefined || Math.max(pods.length, status.replicas) >= replicas) return undefined;
    return await this.#dependencies.podRejections.latest(statefulSet, pods);
  }

  /** Returns the latest version if its spec is valid. Otherwise, the next reconcile reports the errors. */
  #clusterOf({ resource }: ClusterObjects): Basis['cluster'] {
    const parsed = parsePaxosCluster(resource);
    const cluster = parsed.kind === 'parsed' ? parsed.cluster : this.#cached;
    return withWorkingImage(withDefaultGateways(effectiveCluster(cluster)));
  }

  async #statefulSetOf(basis: Basis, pods: Observed['pods']): Promise<Observed['statefulSet']> {
    const live = basis.objects.statefulSet;
    if (live === undefined) return undefined;
    const status = (live['status'] ?? {}) as { observedGeneration?: number; updateRevision?: string };
    const replicas = templateOf(live).podCount;
    const desired: KubeObject = desiredStatefulSet(
      desiredInput(this.#dependencies, basis, { podCount: replicas }),
    );
    const isInForce = this.#dependencies.applier.isInForce(STATEFUL_SET, desired, live);
    const storage = templateStorage(live);
    const statefulSet = {
      name: live.metadata.name,
      uid: live.metadata.uid,
      replicas,
      updateRevision: status.updateRevision ?? '',
      current: isInForce && (status.observedGeneration ?? 0) >= (live.metadata.generation ?? 0),
      resources: withDefaultRequests(replicaResources(templateSpec(live))),
      claimTemplate: storage && { ...storage, createdMs: Date.parse(live.metadata.creationTimestamp ?? '') },
    };
    const { api } = this.#dependencies;
    const { namespace } = basis.cluster.metadata;
    return {
      ...statefulSet,
      resizableRevisions: await resizableRevisions(api, namespace, statefulSet, pods),
    };
  }

  async #answersOf(
    objects: ClusterObjects,
    credentials: ClusterCredentials,
  ): Promise<Pick<Observed, 'reports' | 'earlierReleases'>> {
    const reports = new Map<string, ReplicaReport>();
    const earlier: [pod: string, release: string][] = [];
    await Promise.all(
      objects.pods.map(async ({ metadata: { name } }) => {
        const endpoint = this.#endpoint(name, objects, credentials);
        try {
          const report = endpoint && (await this.#dependencies.replicas.status(endpoint));
          if (report !== undefined) reports.set(name, report);
        } catch (error) {
          if (!(error instanceof EarlierRelease)) throw error;
          earlier.push([name, error.release]);
        }
      }),
    );
    // The status names one of these, and must not depend on the order of the answers.
    const earlierReleases = new Map(earlier.toSorted(([left], [right]) => left.localeCompare(right)));
    return { reports: dropMisroutedReports(reports), earlierReleases };
  }

  async #progressOf(
    pods: Observed['pods'],
    objects: ClusterObjects,
    credentials: ClusterCredentials,
  ): Promise<NonNullable<Observed['progress']>> {
    const entries = await Promise.all(
      pods.map(async ({ name, loading }) => {
        const endpoint = loading === true ? this.#endpoint(name, objects, credentials) : undefined;
        const progress = endpoint && (await this.#dependencies.replicas.loading(endpoint));
        return progress === undefined ? [] : [[name, progress] as const];
      }),
    );
    return new Map(entries.flat());
  }

  #endpoint(
    podName: string,
    { pods }: ClusterObjects,
    credentials: ClusterCredentials,
  ): ReplicaEndpoint | undefined {
    return replicaEndpoint(this.#cached.metadata, podName, pods, credentials);
  }
}

function templateOf(statefulSet: LooseObject): {
  readonly image: string | undefined;
  readonly podCount: number;
} {
  const { replicas = 0 } = statefulSet['spec'] as { replicas?: number };
  const container = templateSpec(statefulSet).containers?.find(({ name }) => name === CONTAINER);
  return { image: container?.image, podCount: replicas };
}

/** Kubernetes fills in these requests when it creates a pod, but not when it resizes one. */
function withDefaultRequests({ requests, limits = {} }: Resources): Resources {
  return { requests: { ...limits, ...requests }, limits };
}

function requestsOf({
  metadata: { annotations },
}: PaxosCluster): Pick<Observed, 'recover' | 'awaitRestore' | 'detachRequest' | 'replaceRequest'> {
  return {
    recover: annotations[RECOVER_ANNOTATION],
    awaitRestore: annotations[AWAIT_RESTORE_ANNOTATION],
    detachRequest: annotations[DETACH_COPY_ANNOTATION],
    replaceRequest: annotations[REPLACE_MEMBER_ANNOTATION],
  };
}

function plannedSpec(cluster: Basis['cluster'], inheritedSize: string | undefined): Observed['spec'] {
  const { spec } = cluster;
  const { retentionPolicy: _, ...storage } = spec.storage;
  const seeds = (seedSource(cluster) ?? seedingSplit(cluster)) !== undefined;
  return {
    replicas: spec.replicas,
    paused: spec.paused,
    hibernated: spec.hibernated,
    rolls: spec.updateStrategy.type === 'LeaderLast',
    replacement: spec.replacement,
    restores: spec.bootstrap !== undefined || seeds,
    restoreRequest: spec.bootstrap && restoreRequest(spec.bootstrap.recovery),
    seeds,
    isShard: spec.shardOf !== undefined,
    isSharded: isSharded(cluster),
    asksForMonitor: spec.monitoring.monitor !== 'None',
    storage,
    inheritedSize,
    ignoredFields: cluster.ignoredFields ?? [],
    image: spec.image,
    tooOldImage: cluster.tooOldImage,
    clusterVersion: spec.clusterVersion,
    maxClusterVersion: spec.engine.maxClusterVersion,
  };
}
