/**
 * Reads and changes one cluster during one reconcile, through the API server and the replicas. Changes apply
 * only to the observed versions and uids.
 */
import { randomBytes } from 'node:crypto';
import { firstClaim, restorePod, seedPod, shardSeedPod } from '../desired/restore-pod.ts';
import { IMAGE_USER } from '../desired/pod-user.ts';
import { isSharded } from '../desired/shard-labels.ts';
import { shardRestorePod } from '../desired/sharding/shard-restore-pod.ts';
import { keepsEarlierSpreading } from '../desired/spreading.ts';
import { promotionPod } from '../desired/standby/replicator.ts';
import { statefulSet as desiredStatefulSet } from '../desired/stateful-set.ts';
import { NO_TLS } from '../desired/tls-settings.ts';
import type {
  GatewayState,
  OperatorPods,
  ServedKinds,
  DesiredStateInput,
} from '../desired/desired-state-input.ts';
import type { ServerSideApplier } from '../kube/server-side-apply.ts';
import { orders as ordersConfigMap } from '../desired/orders.ts';
import { CONFIG_MAP, PERSISTENT_VOLUME_CLAIM, POD, STATEFUL_SET } from '../kube/builtin-kinds.ts';
import type { EventRecorder } from '../kube/event-recorder.ts';
import { AlreadyExists, isRefusal } from '../kube/errors.ts';
import type { KubeApi } from '../kube/kube-api.ts';
import type { KubeObject } from '../kube/kube-object.ts';
import { openRequest } from '../plan/backup-status.ts';
import type { Action, Decision, PlannedEvent } from '../plan/decision.ts';
import { isSuspended } from '../plan/hibernation.ts';
import type { MemorySettings, Observed, RecordedStatus, ReplicaReport } from '../plan/observed.ts';
import { isNotPrimary } from '../plan/standby/standby-status.ts';
import { holdMemoryLimit, isLimitLowered } from '../plan/steps/memory-limit.ts';
import { stopsReplicas } from '../plan/steps/shard-restore.ts';
import {
  type ReplicaClient,
  type ReplicaEndpoint,
  ReplicaFailure,
} from '../replica-client/replica-client.ts';
import {
  AWAIT_RESTORE_ANNOTATION,
  DETACH_COPY_ANNOTATION,
  REPLACE_MEMBER_ANNOTATION,
} from '../resource/annotations.ts';
import { type EffectiveCluster, effectiveCluster } from '../resource/copied-spec.ts';
import { parsePaxosCluster, type PaxosCluster } from '../resource/paxos-cluster.ts';
import { restoreRequest } from '../resource/restore-request.ts';
import { type WithWorkingImage, withWorkingImage } from '../resource/working-image.ts';
import {
  type ClusterObjects,
  type LooseObject,
  type ObjectSource,
  PAXOS_CLUSTER,
} from './cluster-objects.ts';
import { dropMisroutedReports } from './drop-misrouted-reports.ts';
import { executeAction } from './execute-action.ts';
import { isFollowerKnown } from './follower-labels.ts';
import type { Infrastructure } from './infrastructure.ts';
import { LiveArchive } from './live-archive.ts';
import { type GatewaySources, observeGateways } from './live-gateways.ts';
import { observeStandby, seedingSplit, seedSource } from './live-standby.ts';
import { applySettings } from './managed-settings.ts';
import { USERS_IN_STATUS_MAX } from '../resource/status/users.ts';
import { applyDefaultRules, applyUsers, isNamedUser, managesUsers } from './managed-users.ts';
import { readMemorySettings, withTemplateMemory } from './memory-settings.ts';
import { isOpenByDefault } from './open-replicas.ts';
import { missingMonitor } from './optional-kinds.ts';
import type { ObjectWriter } from './object-writer.ts';
import { liveTemplate } from './pod-specs.ts';
import type { PodUserResolver } from './pod-user-resolver.ts';
import { readOrders, readPodsAndVolumes, surplusVolumesGo, templateStorage } from './read-objects.ts';
import type { ApplyRefusal } from './refusals.ts';
import { isPlacingFirstPods } from './retained-objects.ts';
import { servingLabelUse } from './serving-label-adoption.ts';
import type { ClusterCredentials, SharedSecrets } from './shared-secrets.ts';
import { readStatus, writtenStatus } from './status-record.ts';
import type { ClusterReader, ClusterWriter } from './reconcile.ts';
import type { ClusterNetwork } from '../desired/cluster-network.ts';
import type { WatchPeriods } from './watch-periods.ts';
import { replicaEndpoint } from './replica-endpoint.ts';
import { runningShardRestore } from './sharding/live-shard-restore.ts';
import { LiveShards } from './sharding/live-shards.ts';
import { awaitsTurn, shardBlockingUpgrade } from './sharding/siblings.ts';
import { hasShardedData, isSplitTarget } from '../plan/sharding/shard-survey.ts';

const CLUSTER_ID_BYTES = 16;
const RECOVER_ANNOTATION = 'paxoskv.dev/recover';

/** Shared by all reconciles of all clusters. */
export interface ClusterDependencies extends GatewaySources {
  readonly api: KubeApi;
  readonly applier: ServerSideApplier;
  readonly writer: ObjectWriter;
  readonly server: ObjectSource;
  readonly replicas: ReplicaClient;
  readonly secrets: SharedSecrets;
  readonly podUsers: PodUserResolver;
  readonly infrastructure: Infrastructure;
  readonly watchPeriods: WatchPeriods;
  readonly events: EventRecorder;
  readonly operator: OperatorPods | undefined;
  readonly optionalKinds: { readonly served: ServedKinds };
  /** The base URL of `docs/`. */
  readonly documentation: string;
  readonly network: ClusterNetwork;
}

type Credentials = ClusterCredentials & Pick<DesiredStateInput, 'podUser'>;

/** The last observation, and what is needed to act on it. */
interface Observation {
  readonly objects: ClusterObjects;
  readonly observed: Observed;
  readonly credentials: Credentials;
  readonly gateways: GatewayState;
  readonly shards: LiveShards;
}

export class LiveCluster implements ClusterReader, ClusterWriter {
  readonly #dependencies: ClusterDependencies;
  readonly #cluster: PaxosCluster;
  readonly #transferFailures: number;
  #observation: Observation | undefined;
  /** Whether, by the last observation, the pod template must not get the memory limit of the spec yet. */
  #holdsMemoryLimit = false;

  /** `cluster` comes from the cache. */
  constructor(dependencies: ClusterDependencies, cluster: PaxosCluster, transferFailures: number) {
    this.#dependencies = dependencies;
    this.#cluster = withWorkingImage(effectiveCluster(cluster));
    this.#transferFailures = transferFailures;
  }

  // --- ClusterReader -------------------------------------------------------------------------------------

  async observe(): Promise<Observed | undefined> {
    return await this.#observe(this.#dependencies.cached);
  }

  async observeUncached(): Promise<Observed | undefined> {
    return await this.#observe(this.#dependencies.server);
  }

  async #observe(source: ObjectSource): Promise<Observed | undefined> {
    const objects = await source.objects(this.#cluster.metadata);
    // Another cluster may have this name by now. It gets its own reconcile.
    if (objects === undefined || objects.resource.metadata.uid !== this.#cluster.metadata.uid)
      return undefined;
    const { name } = this.#cluster.metadata;
    const cluster = this.#clusterOf(objects);
    const { spec, metadata } = cluster;
    const credentials = {
      ...(await this.#dependencies.secrets.credentialsOf(cluster, objects)),
      podUser: await this.#dependencies.podUsers.userOf(metadata, objects),
    };
    const status = readStatus(cluster.status);
    const replaceRequest = metadata.annotations[REPLACE_MEMBER_ANNOTATION];
    const infrastructure = await this.#infrastructureOf(objects, status, replaceRequest);
    const shards = new LiveShards(this.#dependencies, cluster, credentials);
    const podsAndVolumes = readPodsAndVolumes(name, objects, spec.storage.size);
    // If a dead node ran both the archiver and a replica, their timeouts must not add up.
    const [archive, reports, progress, knownShards] = await Promise.all([
      new LiveArchive(this.#dependencies, cluster, objects).observe(),
      this.#reportsOf(objects, credentials),
      this.#progressOf(podsAndVolumes.pods, objects, credentials),
      shards.observe(source),
    ]);
    const memory = await this.#memoryOf(cluster, objects, credentials, reports);
    this.#holdsMemoryLimit = holdMemoryLimit({ memory, reports, status }) !== undefined;
    const gateways = await observeGateways(this.#dependencies, cluster, reports, credentials.ofGateways);
    const observed: Observed = {
      name,
      namespace: metadata.namespace,
      resourceVersion: metadata.resourceVersion,
      generation: metadata.generation,
      deleting: metadata.deletionTimestamp !== undefined,
      faults: [],
      spec: plannedSpec(cluster),
      recover: metadata.annotations[RECOVER_ANNOTATION],
      awaitRestore: metadata.annotations[AWAIT_RESTORE_ANNOTATION],
      detachRequest: metadata.annotations[DETACH_COPY_ANNOTATION],
      replaceRequest,
      infrastructure,
      earlierSpreading: keepsEarlierSpreading(spec, liveTemplate(objects)),
      watchedSinceMs: this.#dependencies.watchPeriods.extend(metadata, this.#dependencies.clockMs()),
      memory,
      status,
      statefulSet: this.#statefulSet(cluster, objects, credentials),
      ...podsAndVolumes,
      podRejection: await this.#podRejection(objects, status),
      ...archive,
      gateways: gateways.observed,
      standby: await observeStandby(this.#dependencies, cluster, objects),
      shards: knownShards ?? (await shards.observe(source, hasShardedData(reports))),
      awaitsTurn: awaitsTurn(this.#dependencies.cached, cluster),
      shardBlockingUpgrade: shardBlockingUpgrade(this.#dependencies.cached, cluster),
      reports,
      progress,
      orders: readOrders(objects.orders),
      missingSecrets: credentials.missing,
      tls: credentials.tls,
      missingMonitoring: missingMonitor(cluster, this.#dependencies.optionalKinds.served),
      documentation: this.#dependencies.documentation,
      transferFailures: this.#transferFailures,
      // Times in Kubernetes objects have whole seconds.
      nowMs: Math.floor(this.#dependencies.clockMs() / 1_000) * 1_000,
      newClusterId: randomBytes(CLUSTER_ID_BYTES).toString('hex'),
    };
    this.#observation = { objects, observed, credentials, gateways: gateways.state, shards };
    return observed;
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
  #clusterOf({ resource }: ClusterObjects, copyOf?: string): WithWorkingImage<EffectiveCluster> {
    const parsed = parsePaxosCluster(resource);
    return parsed.kind === 'parsed'
      ? withWorkingImage(effectiveCluster(parsed.cluster, copyOf))
      : this.#cluster;
  }

  #statefulSet(
    cluster: PaxosCluster,
    objects: ClusterObjects,
    credentials: Credentials,
  ): Observed['statefulSet'] {
    const live = objects.statefulSet;
    if (live === undefined) return undefined;
    const status = (live['status'] ?? {}) as { observedGeneration?: number; updateRevision?: string };
    const { replicas, desired } = this.#desiredStatefulSet(live, cluster, objects, credentials);
    const isInForce = this.#dependencies.applier.isInForce(STATEFUL_SET, desired, live);
    const storage = templateStorage(live);
    return {
      name: live.metadata.name,
      uid: live.metadata.uid,
      replicas,
      updateRevision: status.updateRevision ?? '',
      current: isInForce && (status.observedGeneration ?? 0) >= (live.metadata.generation ?? 0),
      claimTemplate: storage && { ...storage, createdMs: Date.parse(live.metadata.creationTimestamp ?? '') },
    };
  }

  /** The desired StatefulSet with its current number of replicas. */
  #desiredStatefulSet(
    live: LooseObject,
    cluster: PaxosCluster,
    objects: ClusterObjects,
    credentials: Credentials,
  ): { readonly replicas: number; readonly desired: KubeObject } {
    const { replicas = 0 } = live['spec'] as { replicas?: number };
    const input = this.#input(cluster, objects, { ...NOTHING_DECIDED, ...credentials, podCount: replicas });
    return { replicas, desired: desiredStatefulSet(input) };
  }

  async #reportsOf(
    objects: ClusterObjects,
    credentials: ClusterCredentials,
  ): Promise<Map<string, ReplicaReport>> {
    const reports = new Map<string, ReplicaReport>();
    await Promise.all(
      objects.pods.map(async (pod) => {
        const endpoint = this.#endpoint(pod.metadata.name, objects, credentials);
        const report =
          endpoint === undefined ? undefined : await this.#dependencies.replicas.status(endpoint);
        if (report !== undefined) reports.set(pod.metadata.name, report);
      }),
    );
    return dropMisroutedReports(reports);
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

  async #memoryOf(
    { spec }: PaxosCluster,
    objects: ClusterObjects,
    credentials: ClusterCredentials,
    reports: Observed['reports'],
  ): Promise<MemorySettings> {
    const memory = readMemorySettings(spec, objects);
    if (!isLimitLowered(memory)) return memory;
    const sizes = await Promise.all(
      [...reports].map(async ([pod, { usage }]) => {
        const endpoint = usage === undefined ? this.#endpoint(pod, objects, credentials) : undefined;
        return endpoint === undefined ? 0 : await this.#dependencies.replicas.dataBytes(endpoint);
      }),
    );
    return { ...memory, olderDataBytes: Math.max(0, ...sizes) };
  }

  #endpoint(
    podName: string,
    { pods }: ClusterObjects,
    credentials: ClusterCredentials,
  ): ReplicaEndpoint | undefined {
    return replicaEndpoint(this.#cluster.metadata, podName, pods, credentials);
  }

  // --- ClusterWriter ------------------------------------------------------------------------------------

  /**
   * Applies the StatefulSet with its current number of replicas, after which this process can tell whether
   * its template is up to date.
   */
  async adoptStatefulSet(): Promise<void> {
    const { objects, credentials } = await this.#lastObservation();
    const live = objects.statefulSet;
    if (live === undefined) return;
    const { desired } = this.#desiredStatefulSet(live, this.#cluster, objects, credentials);
    try {
      await this.#dependencies.applier.apply(STATEFUL_SET, desired, live, { exactly: true });
    } catch (error) {
      // The following reconcile applies it again and reports the refusal.
      if (!isRefusal(error)) throw error;
    }
  }

  async applyObjects(decision: Decision & { readonly podCount: number }): Promise<readonly ApplyRefusal[]> {
    const { objects, credentials, observed, gateways } = await this.#lastObservation();
    const { podCount, orders, leaderKnown, status } = decision;
    const voters = status.members.filter(({ role }) => role !== 'Learner');
    const lost = voters.filter(({ id, pod }) => {
      if (pod === undefined) return false;
      const answer = observed.reports.get(pod);
      return decision.cutOff.includes(pod) || (answer !== undefined && answer.id !== id);
    });
    // The first reconcile of a copy has not recorded it in the status yet.
    const input = this.#input(this.#clusterOf(objects, status.copyOf), objects, {
      ...credentials,
      podCount,
      isRestoringShard: stopsReplicas(observed),
      orders,
      leaderKnown,
      followerKnown: isFollowerKnown(objects.pods, decision.servingFollowers),
      voterCount: voters.length,
      lostVoterCount: lost.length,
      gateways,
      isNotPrimary: isNotPrimary(status),
      isCopy: decision.isCopy === true,
    });
    const { refusals, volumes } = await this.#dependencies.writer.write(input, objects);
    for (const message of volumes)
      this.recordEvent({ type: 'Warning', reason: 'VolumeGrowthRefused', message });
    for (const { isNew, kind, name, message } of refusals)
      if (isNew)
        this.recordEvent({ type: 'Warning', reason: 'ApplyRefused', message: `${kind} ${name}: ${message}` });
    return refusals.map(({ kind, name, message }) => ({ kind, name, message }));
  }

  async applyShards(decision: Decision): Promise<readonly ApplyRefusal[]> {
    const { shards } = await this.#lastObservation();
    return await shards.apply(decision.shards ?? []);
  }

  async reportVolumeClaims(orders: Decision['orders']): Promise<void> {
    const { objects, observed } = await this.#lastObservation();
    const reported = observed.orders?.volumeClaims;
    const isOutdated =
      objects.orders === undefined
        ? objects.statefulSet !== undefined
        : reported !== undefined && JSON.stringify(reported) !== JSON.stringify(orders.volumeClaims);
    if (!isOutdated) return;
    const desired: KubeObject = ordersConfigMap({ ...this.#clusterOf(objects), orders });
    await this.#dependencies.applier.apply(CONFIG_MAP, desired, objects.orders);
  }

  async applyUsers(status: RecordedStatus): Promise<RecordedStatus> {
    const { objects, credentials, observed } = await this.#lastObservation();
    const cluster = this.#clusterOf(objects);
    const { users: before = [], ...rest } = status;
    if (isNotPrimary(status) || isSplitTarget(observed.reports)) return rest;
    if (isSuspended(cluster.spec) || observed.deleting) return status;
    const leader = this.#endpoint(status.leader ?? '', objects, credentials);
    const { replicas } = this.#dependencies;
    const requireLeader = (): ReplicaEndpoint => {
      if (leader === undefined) throw new ReplicaFailure('not-leader', 'the cluster has no leader');
      return leader;
    };
    const named = managesUsers(cluster.spec, status)
      ? await applyUsers(
          { ...cluster, ...credentials },
          before.filter(isNamedUser),
          async (wanted) => await replicas.setUsers(requireLeader(), wanted),
        )
      : [];
    const own = await applyDefaultRules(
      cluster,
      before,
      async (rules) => await replicas.setDefaultRules(requireLeader(), rules),
    );
    const users = [...own, ...named].slice(0, USERS_IN_STATUS_MAX);
    for (const { name, message } of users) {
      const isNews =
        leader !== undefined && !before.some((user) => user.name === name && user.message === message);
      if (message !== undefined && isNews)
        this.recordEvent({ type: 'Warning', reason: 'UserNotReady', message: `${name}: ${message}` });
    }
    return users.length === 0 ? rest : { ...rest, users };
  }

  async applySettings(status: RecordedStatus): Promise<RecordedStatus> {
    const { objects, credentials, observed } = await this.#lastObservation();
    const { spec } = this.#clusterOf(objects);
    const report = observed.reports.get(status.leader ?? '');
    if (report === undefined || isSuspended(spec) || observed.deleting) return status;
    const { settings: before, ...rest } = status;
    if (isNotPrimary(status) || isSplitTarget(observed.reports)) return rest;
    const settings = await applySettings(spec, report, async (wanted) => {
      const leader = this.#endpoint(status.leader ?? '', objects, credentials);
      if (leader === undefined) throw new ReplicaFailure('not-leader', 'the cluster has no leader');
      await this.#dependencies.replicas.setSettings(leader, wanted);
    });
    if (settings?.message !== undefined && settings.message !== before?.message)
      this.recordEvent({ type: 'Warning', reason: 'SettingsNotReady', message: settings.message });
    return settings === undefined ? rest : { ...rest, settings };
  }

  async requestBackup(status: RecordedStatus): Promise<void> {
    const { objects, observed } = await this.#lastObservation();
    const id = openRequest(observed, status);
    if (id === undefined || observed.archiver?.report === undefined || observed.spec.paused) return;
    const message = await new LiveArchive(
      this.#dependencies,
      this.#clusterOf(objects),
      objects,
    ).requestBackup(id);
    if (message !== undefined) this.recordEvent({ type: 'Warning', reason: 'BackupRequestRefused', message });
  }

  async writeStatus(status: RecordedStatus, resourceVersion: string): Promise<void> {
    const { objects } = await this.#lastObservation();
    const { name, namespace, uid } = this.#cluster.metadata;
    const { apiVersion, kind } = PAXOS_CLUSTER;
    const metadata = { name, namespace, uid, resourceVersion };
    const written = { apiVersion, kind, metadata, status: writtenStatus(status, this.#clusterOf(objects)) };
    await this.#dependencies.api.applyStatus(PAXOS_CLUSTER, written);
  }

  recordEvent({ type, reason, message }: PlannedEvent): void {
    const regarding = this.#observation?.objects.resource;
    if (regarding === undefined) return;
    this.#dependencies.events.record({ regarding, type, reason, action: reason, note: message });
  }

  async execute(action: Action): Promise<void> {
    const { objects, credentials, shards } = await this.#lastObservation();
    await executeAction(action, {
      ...this.#dependencies,
      cluster: this.#cluster.metadata,
      endpointOf: (pod) => this.#endpoint(pod, objects, credentials),
      changeShards: async (change) => await shards.execute(change),
      startRestore: async () => await this.#startRestore(),
      startPromotion: async (promotion) => {
        const cluster = this.#clusterOf(objects);
        const input = this.#input(cluster, objects, { ...NOTHING_DECIDED, ...credentials });
        await this.#dependencies.api.create(POD, promotionPod(input, promotion, cluster.metadata.generation));
      },
    });
  }

  async #startRestore(): Promise<void> {
    const { api, cached } = this.#dependencies;
    const { objects, credentials } = await this.#lastObservation();
    const cluster = this.#clusterOf(objects);
    const input = this.#input(cluster, objects, { ...NOTHING_DECIDED, ...credentials });
    const ofShard = runningShardRestore(cached, cluster);
    const pod =
      ofShard === undefined
        ? firstDataPod(cluster, input)
        : shardRestorePod(input, ofShard, cluster.metadata.generation);
    if (pod === undefined) return;
    try {
      if (ofShard?.isDryRun !== true) await api.create(PERSISTENT_VOLUME_CLAIM, firstClaim(input));
    } catch (error) {
      // An earlier attempt or the user has already created it.
      if (!(error instanceof AlreadyExists)) throw error;
    }
    await api.create(POD, pod);
  }

  async #lastObservation(): Promise<Observation> {
    if (this.#observation === undefined) await this.observe();
    if (this.#observation === undefined) throw new Error('the cluster no longer exists');
    return this.#observation;
  }

  #input(cluster: PaxosCluster, objects: ClusterObjects, decided: Decided): DesiredStateInput {
    const { metadata, spec } = cluster;
    const { pods, volumes } = readPodsAndVolumes(metadata.name, objects, spec.storage.size);
    return {
      metadata,
      spec: this.#holdsMemoryLimit ? withTemplateMemory(spec, objects.statefulSet) : spec,
      surplusVolumesGo: surplusVolumesGo(decided.podCount, { pods, volumes }),
      servingLabel: servingLabelUse(objects.statefulSet, pods),
      earlierSpreading: keepsEarlierSpreading(spec, liveTemplate(objects)),
      isOpenByDefault: isOpenByDefault(spec.image, objects, pods),
      placingFirstPods: isPlacingFirstPods(objects, this.#dependencies.clockMs()),
      templateStorage: templateStorage(objects.statefulSet),
      operator: this.#dependencies.operator,
      network: this.#dependencies.network,
      served: this.#dependencies.optionalKinds.served,
      ...decided,
    };
  }
}

function firstDataPod(cluster: PaxosCluster, input: DesiredStateInput): KubeObject | undefined {
  const { bootstrap } = cluster.spec;
  const { generation } = cluster.metadata;
  const split = seedingSplit(cluster);
  if (split !== undefined) return shardSeedPod(input, split, generation);
  const source = seedSource(cluster);
  if (source !== undefined) return seedPod(input, source, generation);
  return bootstrap && restorePod(input, bootstrap.recovery, generation);
}

function plannedSpec(cluster: WithWorkingImage<EffectiveCluster>): Observed['spec'] {
  const { spec } = cluster;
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
    storageClassName: spec.storage.storageClassName,
    ignoredFields: cluster.ignoredFields ?? [],
    image: spec.image,
    tooOldImage: cluster.tooOldImage,
    clusterVersion: spec.clusterVersion,
  };
}

type Decided = Pick<
  DesiredStateInput,
  | 'podCount'
  | 'isRestoringShard'
  | 'voterCount'
  | 'lostVoterCount'
  | 'leaderKnown'
  | 'followerKnown'
  | 'orders'
  | 'clusterSecret'
  | 'password'
  | 'binding'
  | 'tls'
  | 'userPasswords'
  | 'podUser'
  | 'gateways'
  | 'isNotPrimary'
  | 'isCopy'
  | 'userBindings'
  | 'validPasswords'
>;

/** Placeholder values for generating objects that do not depend on any of these fields. */
const NOTHING_DECIDED: Decided = {
  podCount: 0,
  voterCount: 0,
  lostVoterCount: 0,
  leaderKnown: false,
  followerKnown: false,
  orders: {},
  clusterSecret: undefined,
  password: undefined,
  tls: NO_TLS,
  userPasswords: new Map(),
  podUser: IMAGE_USER,
};
