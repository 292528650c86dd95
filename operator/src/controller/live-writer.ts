/**
 * Changes one cluster on the basis of one observation, through the API server and the replicas. Changes apply
 * only to the observed versions and uids.
 */
import { firstClaim, restorePod, seedPod, shardSeedPod } from '../desired/restore-pod.ts';
import { shardRestorePod } from '../desired/sharding/shard-restore-pod.ts';
import { promotionPod } from '../desired/standby/replicator.ts';
import { statefulSet as desiredStatefulSet } from '../desired/stateful-set.ts';
import type { DesiredStateInput } from '../desired/desired-state-input.ts';
import { orders as ordersConfigMap } from '../desired/orders.ts';
import { CONFIG_MAP, PERSISTENT_VOLUME_CLAIM, POD, STATEFUL_SET } from '../kube/builtin-kinds.ts';
import { AlreadyExists, isRefusal } from '../kube/errors.ts';
import type { KubeObject } from '../kube/kube-object.ts';
import { openRequest } from '../plan/backup-status.ts';
import type { Action, Decision, PlannedEvent } from '../plan/decision.ts';
import { isSuspended } from '../plan/hibernation.ts';
import type { RecordedStatus } from '../plan/observed.ts';
import { isNotPrimary } from '../plan/standby/standby-status.ts';
import { stopsReplicas } from '../plan/steps/shard-restore.ts';
import { type ReplicaEndpoint, ReplicaFailure } from '../replica-client/replica-client.ts';
import { effectiveCluster } from '../resource/copied-spec.ts';
import type { PaxosCluster } from '../resource/paxos-cluster.ts';
import { PAXOS_CLUSTER } from './cluster-objects.ts';
import { executeAction } from './execute-action.ts';
import { isFollowerKnown } from './follower-labels.ts';
import { LiveArchive } from './live-archive.ts';
import { seedingSplit, seedSource } from './live-standby.ts';
import { applySettings } from './managed-settings.ts';
import { USERS_IN_STATUS_MAX } from '../resource/status/users.ts';
import { applyDefaultRules, applyUsers, isNamedUser, managesUsers } from './managed-users.ts';
import type { ApplyRefusal } from './refusals.ts';
import { writtenStatus } from './status-record.ts';
import type { ClusterWriter } from './reconcile.ts';
import { replicaEndpoint } from './replica-endpoint.ts';
import { runningShardRestore } from './sharding/live-shard-restore.ts';
import { isSplitTarget } from '../plan/sharding/shard-survey.ts';
import { isLeftAlone } from '../plan/upgrade-hold.ts';
import { type ClusterDependencies, type Observation, desiredInput } from './observation.ts';

export class LiveWriter implements ClusterWriter {
  readonly #dependencies: ClusterDependencies;
  readonly #observed: Observation;

  constructor(dependencies: ClusterDependencies, observed: Observation) {
    this.#dependencies = dependencies;
    this.#observed = observed;
  }

  /**
   * Applies the StatefulSet with its current number of replicas, after which this process can tell whether
   * its template is up to date.
   */
  async adoptStatefulSet(): Promise<void> {
    const { basis, statefulSet, upgradeHold } = this.#observed;
    // The template of an earlier release may change only together with the decision to stop all its pods.
    if (statefulSet === undefined || upgradeHold?.cause === 'release') return;
    const input = desiredInput(this.#dependencies, basis, { podCount: statefulSet.replicas });
    const desired: KubeObject = desiredStatefulSet(input);
    try {
      await this.#dependencies.applier.apply(STATEFUL_SET, desired, basis.objects.statefulSet, {
        exactly: true,
      });
    } catch (error) {
      // The following reconcile applies it again and reports the refusal.
      if (!isRefusal(error)) throw error;
    }
  }

  async applyObjects(decision: Decision & { readonly podCount: number }): Promise<readonly ApplyRefusal[]> {
    const observed = this.#observed;
    const { basis } = observed;
    const { objects } = basis;
    const { podCount, orders, leaderKnown, status } = decision;
    const voters = status.members.filter(({ role }) => role !== 'Learner');
    const lost = voters.filter(({ id, pod }) => {
      if (pod === undefined) return false;
      const answer = observed.reports.get(pod);
      return decision.cutOff.includes(pod) || (answer !== undefined && answer.id !== id);
    });
    // The first reconcile of a copy has not recorded it in the status yet.
    const cluster = effectiveCluster(basis.cluster, status.copyOf);
    const input = desiredInput(
      this.#dependencies,
      { ...basis, cluster },
      {
        podCount,
        isRestoringShard: stopsReplicas(observed),
        orders,
        leaderKnown,
        followerKnown: isFollowerKnown(objects.pods, decision.servingFollowers),
        voterCount: voters.length,
        lostVoterCount: lost.length,
        gateways: observed.gatewayState,
        isNotPrimary: isNotPrimary(status),
        isCopy: decision.isCopy === true,
      },
    );
    const refusals = await this.#dependencies.writer.write(input, objects);
    for (const { isNew, kind, name, message } of refusals)
      if (isNew)
        this.recordEvent({ type: 'Warning', reason: 'ApplyRefused', message: `${kind} ${name}: ${message}` });
    return refusals.map(({ kind, name, message }) => ({ kind, name, message }));
  }

  async applyShards(decision: Decision): Promise<readonly ApplyRefusal[]> {
    return await this.#observed.liveShards.apply(this.#observed.basis.cluster, decision.shards ?? []);
  }

  async reportVolumeClaims(orders: Decision['orders']): Promise<void> {
    const { cluster, objects } = this.#observed.basis;
    const reported = this.#observed.orders?.volumeClaims;
    const isOutdated =
      objects.orders === undefined
        ? objects.statefulSet !== undefined
        : reported !== undefined && JSON.stringify(reported) !== JSON.stringify(orders.volumeClaims);
    if (!isOutdated) return;
    const desired: KubeObject = ordersConfigMap({ ...cluster, orders });
    await this.#dependencies.applier.apply(CONFIG_MAP, desired, objects.orders);
  }

  async applyUsers(status: RecordedStatus): Promise<RecordedStatus> {
    const observed = this.#observed;
    const { cluster, credentials } = observed.basis;
    const { users: before = [], ...rest } = status;
    if (isNotPrimary(status) || isSplitTarget(observed.reports)) return rest;
    if (isSuspended(cluster.spec) || observed.deleting || isLeftAlone(observed)) return status;
    const leader = this.#endpoint(status.leader ?? '');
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
    const observed = this.#observed;
    const { spec } = observed.basis.cluster;
    const report = observed.reports.get(status.leader ?? '');
    if (report === undefined || isSuspended(spec) || observed.deleting || isLeftAlone(observed))
      return status;
    const { settings: before, ...rest } = status;
    if (isNotPrimary(status) || isSplitTarget(observed.reports)) return rest;
    const settings = await applySettings(spec, report, async (wanted) => {
      const leader = this.#endpoint(status.leader ?? '');
      if (leader === undefined) throw new ReplicaFailure('not-leader', 'the cluster has no leader');
      await this.#dependencies.replicas.setSettings(leader, wanted);
    });
    if (settings?.message !== undefined && settings.message !== before?.message)
      this.recordEvent({ type: 'Warning', reason: 'SettingsNotReady', message: settings.message });
    return settings === undefined ? rest : { ...rest, settings };
  }

  async requestBackup(status: RecordedStatus): Promise<void> {
    const observed = this.#observed;
    const { cluster, objects } = observed.basis;
    const id = openRequest(observed, status);
    if (id === undefined || observed.archiver?.report === undefined || observed.spec.paused) return;
    const message = await new LiveArchive(this.#dependencies, cluster, objects).requestBackup(id);
    if (message !== undefined) this.recordEvent({ type: 'Warning', reason: 'BackupRequestRefused', message });
  }

  async writeStatus(status: RecordedStatus, resourceVersion: string): Promise<void> {
    const { cluster } = this.#observed.basis;
    const { name, namespace, uid } = cluster.metadata;
    const { apiVersion, kind } = PAXOS_CLUSTER;
    const metadata = { name, namespace, uid, resourceVersion };
    const written = { apiVersion, kind, metadata, status: writtenStatus(status, cluster) };
    await this.#dependencies.api.applyStatus(PAXOS_CLUSTER, written);
  }

  recordEvent({ type, reason, message }: PlannedEvent): void {
    const regarding = this.#observed.basis.objects.resource;
    this.#dependencies.events.record({ regarding, type, reason, action: reason, note: message });
  }

  async execute(action: Action): Promise<void> {
    const { basis, liveShards } = this.#observed;
    const { cluster } = basis;
    await executeAction(action, {
      ...this.#dependencies,
      cluster: cluster.metadata,
      recordEvent: (event) => this.recordEvent(event),
      endpointOf: (pod) => this.#endpoint(pod),
      changeShards: async (change) => await liveShards.execute(cluster, change),
      startRestore: async () => await this.#startRestore(),
      startPromotion: async (promotion) => {
        const input = desiredInput(this.#dependencies, basis);
        await this.#dependencies.api.create(POD, promotionPod(input, promotion, cluster.metadata.generation));
      },
    });
  }

  async #startRestore(): Promise<void> {
    const { api, cached } = this.#dependencies;
    const { basis } = this.#observed;
    const { cluster } = basis;
    const input = desiredInput(this.#dependencies, basis);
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

  #endpoint(podName: string): ReplicaEndpoint | undefined {
    const { cluster, objects, credentials } = this.#observed.basis;
    return replicaEndpoint(cluster.metadata, podName, objects.pods, credentials);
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
