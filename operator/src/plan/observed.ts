/**
 * The observed state as plain values: objects of the API server, and the status that each replica has just
 * reported. A replica without a report did not answer the operator. It may still serve clients.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Loading } from '../../../node/lib/admin-api/loading.ts';
import type { LogReaderStatus } from '../../../node/lib/admin-api/log-readers.ts';
import type { Capacity } from '../../../node/lib/admin-api/capacity.ts';
import type { Divergence } from '../../../node/lib/admin-api/divergence.ts';
import type { Halt } from '../../../node/lib/admin-api/halt.ts';
import type { ArchiveStatus } from '../../../node/lib/admin-api/archive-status.ts';
import type { ReplicationStatus } from '../../../node/lib/admin-api/replication.ts';
import type { UpgradeProgress } from '../../../node/lib/admin-api/upgrade-progress.ts';
import type { PaxosClusterSpec } from '../resource/spec/spec.ts';
import type { RequestedStorage, TemplateStorage } from '../resource/spec/storage.ts';
import type { GatewayStatus } from '../resource/status/gateway.ts';
import type { ReplacementStatus, SpreadAttempt } from '../resource/status/replacement.ts';
import type { SettingsStatus } from '../resource/status/settings.ts';
import type { StandbyStatus } from '../resource/status/standby.ts';
import type { StorageStatus } from '../resource/status/storage.ts';
import type { TlsStatus } from '../resource/status/tls.ts';
import type { UserStatus } from '../resource/status/users.ts';
import type { Condition as ResourceCondition, ConditionType } from '../resource/status/conditions.ts';
import type { BackupStatus, RestoreStatus } from '../resource/status/backup.ts';
import type { ShardOrigin } from '../resource/spec/shards.ts';
import type { ShardRestoreStatus } from '../resource/status/shard-restore.ts';
import type { ShardsStatus } from '../resource/status/shards.ts';
import type { Reason } from '../resource/status/reasons.ts';

/** The part of a `PaxosCluster`'s spec that decisions depend on. */
export interface PlannedSpec {
  readonly replicas: number;
  readonly paused: boolean;
  readonly hibernated?: boolean | undefined;
  /** Whether the operator restarts outdated pods; false with `updateStrategy.type: OnDelete`. */
  readonly rolls: boolean;
  /** Whether a pod fills the first volume, for `bootstrap.recovery` or for a standby. */
  readonly restores?: boolean;
  /** What `bootstrap.recovery` asks for: see `resource/restore-request.ts`. */
  readonly restoreRequest?: string | undefined;
  /** Whether that pod seeds a standby. */
  readonly seeds?: boolean;
  /** Whether the cluster is a shard of another one, and so must never start empty. */
  readonly isShard?: boolean;
  /** Whether it has `spec.shards`, or is a shard of a cluster that has. */
  readonly asksForMonitor?: boolean;
  readonly isSharded?: boolean;
  readonly replacement?: PaxosClusterSpec['replacement'];
  readonly storage: Omit<PaxosClusterSpec['storage'], 'retentionPolicy'>;
  /** The size to which the volumes of a split's source have grown. Its target starts with that size. */
  readonly inheritedSize?: string | undefined;
  /** The fields that a copy has from its original: see `resource/copied-spec.ts`. */
  readonly ignoredFields?: readonly string[];
  /** The image of the pod template. */
  readonly image?: string;
  /** `spec.image`, if the pod template does not get it: see `resource/working-image.ts`. */
  readonly tooOldImage?: string | undefined;
  readonly clusterVersion?: number | undefined;
  readonly maxClusterVersion?: number | undefined;
}

/** Why all pods keep `image`: see `upgrade-hold.ts`. */
export type UpgradeHold = { readonly image: string; readonly wantedImage: string } & (
  | { readonly cause: 'release'; readonly release: string }
  | { readonly cause: 'version'; readonly version: number | undefined; readonly shard?: string }
  | { readonly cause: 'gateways'; readonly gateways: readonly string[] }
);

/** Names one incarnation of an object, as the precondition of a change. */
export interface ObjectIdentity {
  readonly name: string;
  readonly uid: string;
}

export interface ContainerFailure {
  readonly container: string;
  /** `OOMKilled` or `Error`. */
  readonly reason: string;
  readonly exitCode: number;
  readonly endedMs: number;
}

export interface ObservedPod extends ObjectIdentity {
  readonly ordinal: number;
  /** Its label `controller-revision-hash`. During a resize, it has a suffix, and so matches no template. */
  readonly revision: string;
  /** It has a deletion timestamp. */
  readonly deleting: boolean;
  /** When the grace period of its deletion ends. */
  readonly deletionDeadlineMs?: number;
  /** Its container runs, but has not passed its startup probe. */
  readonly loading?: boolean;
  /** Absent until it is scheduled. */
  readonly node?: string;
  /** The namespace in the address of its replica. A pod that was restored elsewhere keeps it. */
  readonly announcedNamespace?: string;
  /** The image of its replica. */
  readonly image?: string;
  /** Its condition `Ready`. */
  readonly ready: boolean;
  /** Its container runs. */
  readonly running: boolean;
  /** Why its container does not run, such as `ImagePullBackOff`. */
  readonly waitingReason: string | undefined;
  /** None of its containers has ever run. */
  readonly neverStarted?: boolean;
  /** What the scheduler or the kubelet says about that reason. */
  readonly waitingMessage?: string | undefined;
  /** The exit code of the container's last run, or undefined if it has never terminated. */
  readonly exitCode: number | undefined;
  /** The last time that one of its containers ended with an error. */
  readonly lastFailure?: ContainerFailure | undefined;
  /** The running sidecars. */
  readonly sidecars?: readonly { readonly startedMs: number; readonly restarted: boolean }[];
  readonly createdMs: number;
  /** It has the label that the leader's Service selects. */
  readonly labelledLeader: boolean;
  /** The label that all Services for clients select. */
  readonly labelledServing: boolean;
  /** The label by which the scheduler ignores it when it places the other pods. */
  readonly labelledSpare?: boolean;
  /** Present while its replica runs. */
  readonly resources?: PodResources;
}

export type Resources = PaxosClusterSpec['resources'];

/** The resources of a replica's container. */
export interface PodResources {
  /** In the spec of the pod. */
  readonly asked: Resources;
  /** The memory limit in effect, in bytes, or Infinity without one. */
  readonly limit: number;
  /** The limit with which the pod was created. */
  readonly initialLimit: number;
  /** Why the kubelet does not apply `asked`. */
  readonly obstacle?: string | undefined;
}

/** A change of a pod or a claim that the API server has recently refused. */
export interface RefusedChange {
  readonly uid: string;
  readonly field: 'resources' | 'size' | 'volumeAttributesClassName';
  readonly value: unknown;
  readonly message: string;
}

export interface ArchiverReport extends ArchiveStatus {
  /** The end of the newest window; undefined without one. */
  readonly untilMs: number | undefined;
}

export interface ObservedArchiver {
  readonly report: ArchiverReport | undefined;
  /** `status.backup.restorableUntil`. */
  readonly recordedUntilMs?: number;
  /** Why its pod does not run. */
  readonly trouble: string | undefined;
  /** The report of the pod with the earlier settings, which runs until the new one works. */
  readonly predecessor?: ArchiverReport | undefined;
  /** Why `spec.backup.schedule` is invalid, and which schedule applies instead. */
  readonly scheduleFault?: string | undefined;
}

export interface ObservedGateways {
  readonly status: GatewayStatus;
  /** The DaemonSet has the settings of the spec, and its controller has observed them. */
  readonly isCurrent: boolean;
  /** Whether the operator has the permissions to make nodes without a gateway refuse connections. */
  readonly mayRefuse: boolean;
  /** Whether the Secrets lead to them. */
  readonly areBound?: boolean;
  /** Set while the Secrets wait for all gateways to be ready. `obstacle` is what else they wait for. */
  readonly pendingBinding?: { readonly obstacle: string | undefined } | undefined;
  /** Why Kubernetes cannot create their pods. */
  readonly rejection?: string | undefined;
  /** Why the DaemonSet is not created or changed. */
  readonly obstacle: Pick<RecordedCondition, 'status' | 'reason' | 'message'> | undefined;
}

export interface ObservedStandby {
  readonly isInSpec: boolean;
  readonly hasSource: boolean;
  /** The URLs of the other cluster's admin port. */
  readonly endpoints: readonly string[];
  readonly isReplicatorReady: boolean;
  readonly replicatorTrouble?: string | undefined;
  /** The annotation `paxoskv.dev/switchover`. */
  readonly switchoverRequest?: string | undefined;
  /** The annotation `paxoskv.dev/promote`. */
  readonly promotionRequest?: string | undefined;
  readonly promotionPod?: PromotionPod | undefined;
}

export interface ObservedShards {
  /** `spec.shards`, or 0 without it. */
  readonly desired: number;
  /** The present time, in the format of the archives. */
  readonly time: string;
  /** Every possible shard, indexed by its number. */
  readonly all: readonly ObservedShard[];
}

export interface ObservedShard {
  readonly shard: number;
  readonly name: string;
  /** The admin addresses that its replicas have or will have. */
  readonly endpoints: readonly string[];
  readonly volumes: readonly ObservedVolume[];
  readonly resource?: ShardResource | undefined;
  /** An earlier resource with its name is being deleted. */
  readonly isLeaving: boolean;
  /** Why the resource with its name cannot be used. */
  readonly fault?: string | undefined;
  readonly certificateFault?: string | undefined;
  /** The result of a linearizable read. */
  readonly replication?: ReplicationStatus | undefined;
  readonly figures?: Readonly<Record<'keys' | 'dataBytes' | 'revision', number>> | undefined;
  /** Why none of its replicators runs, or why its seed pod cannot be replaced. */
  readonly replicatorTrouble?: string | undefined;
}

export interface ShardResource extends Omit<ShardOrigin, 'shard'> {
  readonly uid: string;
  readonly status: RecordedStatus;
  /** Whether its status describes the current spec of the whole cluster. */
  readonly isCurrent: boolean;
}

export interface PromotionPod extends ObjectIdentity {
  /** The value of the annotation that it was created for. */
  readonly request: string;
  readonly deleting: boolean;
  /** It has not started, and was made for another spec. */
  readonly obsolete: boolean;
  /** Why it does not start. */
  readonly trouble?: string | undefined;
  /** Why it has ended without success. */
  readonly failure?: string | undefined;
}

/** The pod that restores an archive or seeds a standby. */
export interface RestorePod extends ObjectIdentity {
  readonly deleting: boolean;
  /** It was evicted, or made for another spec. */
  readonly obsolete: boolean;
  /** What it has restored, once it has succeeded. */
  readonly result: string | undefined;
  /** How much a running seed has copied. */
  readonly percent?: number | undefined;
  readonly trouble: string | undefined;
  /** Set if it restores one shard in place: see `restoreTaskOf`. Such a pod is never restarted. */
  readonly task?: string | undefined;
  /** Why it has ended without success. */
  readonly failure?: string | undefined;
}

/** A claim that was never bound to a volume. */
export interface PendingClaim {
  readonly createdMs: number;
  /** It was generated from the spec, and names no existing volume or snapshot. */
  readonly replaceable: boolean;
}

/** The PersistentVolumeClaim of a pod. */
export interface ObservedVolume extends ObjectIdentity {
  readonly ordinal: number;
  /** A precondition of changes to the annotations. */
  readonly resourceVersion: string;
  readonly deleting: boolean;
  readonly bound: boolean;
  /** The name of its PersistentVolume. */
  readonly volumeName?: string;
  /** The operator or the StatefulSet has created it from the spec. */
  readonly generated?: boolean;
  /** Its volume was created on demand. */
  readonly provisioned?: boolean;
  /** The node for which its volume is or was provisioned. */
  readonly selectedNode?: string;
  readonly pending?: PendingClaim | undefined;
  readonly requested: RequestedStorage;
  /** The size of its volume, once it is bound. */
  readonly capacity?: string | undefined;
  /** The last error of its expansion, or what that waits for. */
  readonly growthState?: string | undefined;
  /** Why the storage will never provide the requested size. */
  readonly infeasibility?: string | undefined;
  /** The state of an unfinished change of its VolumeAttributesClass, such as `InProgress` or `Infeasible`. */
  readonly modification?: string | undefined;
  /** Annotated when its replica joined the cluster. */
  readonly clusterId: string | undefined;
  readonly replicaId: string | undefined;
  /** Annotated instead of `replicaId` when that replica was removed from the cluster. */
  readonly removedReplicaId: string | undefined;
  /** The namespace in which it was annotated. Operators before 0.6.0 do not record it. */
  readonly namespace?: string | undefined;
  /** The request of the restore from which its cluster descends. Operators before 0.7.0 do not record it. */
  readonly restoredFrom?: string | undefined;
}

/** A PersistentVolume and its reclaim policy. */
export interface ReclaimableVolume extends ObjectIdentity {
  readonly policy: string;
  /** The policy to restore, if the operator has changed it. */
  readonly originalPolicy: string | undefined;
}

export interface ObservedNode {
  readonly name: string;
  readonly zone?: string | undefined;
  /** Undefined if it is not ready. */
  readonly readySinceMs: number | undefined;
  /** The pod template spreads the pods, and allows them on this node. */
  readonly eligible: boolean;
}

/** The objects without a namespace that the replacement of members depends on. */
export type ObservedInfrastructure =
  | { readonly forbidden: true }
  | {
      readonly forbidden: false;
      readonly nodes: readonly ObservedNode[];
      /** The old volume of the running replacement, if it exists. */
      readonly volume: ReclaimableVolume | undefined;
    };

export interface ObservedStatefulSet extends ObjectIdentity {
  readonly replicas: number;
  readonly updateRevision: string;
  /**
   * It has the pod template of the current spec, and its controller has observed it: `updateRevision` is up
   * to date.
   */
  readonly current: boolean;
  /** The resources that the replica of a new pod gets. */
  readonly resources?: Resources;
  /** Older revisions whose pods need nothing but these resources to be up to date. */
  readonly resizableRevisions?: readonly string[];
  /** Its claim template, which cannot change after the StatefulSet is created. */
  readonly claimTemplate?: (TemplateStorage & { readonly createdMs: number }) | undefined;
}

/** A member of the cluster, as reported by another one. */
export interface ReportedMember {
  /** Twelve hexadecimal digits. */
  readonly id: string;
  readonly voter: boolean;
  readonly host: string;
  readonly connected: boolean;
  /** How far it is behind the leader; only the leader reports this. */
  readonly lagSlots: number | undefined;
  /** Whether it responds and its disk keeps up; only the leader reports this. */
  readonly caughtUp?: boolean;
  /** As in its own report. */
  readonly supports?: number;
  readonly versionMax?: number;
}

/** The answer of a replica to `GET /v1/status`. */
export interface ReplicaReport extends Capacity {
  readonly id: string;
  /** Undefined before it joins one. */
  readonly cluster: string | undefined;
  readonly role: 'stranger' | 'follower' | 'candidate' | 'leader';
  readonly leader: string | undefined;
  /** The ballot of its leader: `round.replica`. */
  readonly ballot: string;
  /** The highest ballot that it has promised. */
  readonly promised: string;
  /** In the newest configuration that it knows. */
  readonly members: readonly ReportedMember[];
  /** Ids of removed replicas, which never return. */
  readonly removed: readonly string[];
  /** The previous members are still needed. Only the leader reports this. */
  readonly changeUnderWay: boolean | undefined;
  readonly chosen: number;
  readonly applied?: number;
  /** The data quota in effect, or 0 if there is none. */
  readonly dataQuotaBytes?: number;
  /** By name. */
  readonly managedSettings?: Readonly<Record<string, string>>;
  /** The gateways that have recently reported slowed pipelines. */
  readonly slowedGateways?: readonly string[];
  /** Set if the replica has stopped because it cannot apply an entry of the log. */
  readonly halt?: Halt;
  /** Set if the replica has stopped because a quorum has other data. */
  readonly divergence?: Divergence;
  /** A sentence for each peer with other data or another history, which contains the id of that peer. */
  readonly differences?: readonly string[];
  readonly ready: boolean;
  readonly unreadyReasons: readonly string[];
  readonly version: string;
  readonly clusterVersion?: number | undefined;
  /** The highest cluster version that it supports, and the one that it allows. */
  readonly supports: number;
  readonly versionMax?: number;
  readonly logReaders?: readonly LogReaderStatus[];
  /** Gateways that this release would refuse. Only a replica of the previous release serves them. */
  readonly earlierGateways?: readonly string[];
  /** Only a leader reports this, until the upgrade is finished. */
  readonly upgrade?: UpgradeProgress | undefined;
  /** Undefined before it joins a cluster. */
  readonly replication?: ReplicationStatus | undefined;
  /** The `completeThroughMs` of its last forced promotion, as a timestamp. */
  readonly completeThrough?: string;
}

export type ConditionStatus = ResourceCondition['status'];

/** A condition in the status. */
export interface RecordedCondition {
  readonly type: ConditionType;
  readonly status: ConditionStatus;
  readonly reason: Reason;
  readonly message: string;
  readonly observedGeneration: number;
  /** When `status` last changed. */
  readonly sinceMs: number;
}

/** The intent to bootstrap a cluster: recorded before the operator acts, and never changed. */
export interface BootstrapIntent {
  readonly clusterId: string;
  /** The id of the replica that bootstraps it. */
  readonly seed: string;
}

/** The intent to recover a cluster that lost its quorum. */
export interface RecoveryIntent {
  /** The annotation that requested it. Each request is executed once. */
  readonly request: string;
  readonly fromCluster: string;
  readonly toCluster: string;
  /** The pod whose directory becomes the first replica of the new cluster. */
  readonly seedPod: string;
  /** Pods whose volumes are left, including `seedPod`. */
  readonly survivors: readonly string[];
  /** The new cluster has answered. */
  readonly done: boolean;
  /** Pods that are older than this have not read the order. */
  readonly startedMs: number;
}

/** The intent to replace a member. */
export interface ReplacementIntent extends Omit<ReplacementStatus, 'startedAt'> {
  readonly startedMs: number;
}

/** A refused order. The same annotation has no effect later, when the situation may have changed. */
export interface RefusedRecovery {
  /** The annotation, or its beginning: see `rememberedText`. */
  readonly request: string;
  /** The human-readable reason. */
  readonly message: string;
}

export interface RecordedMember {
  readonly id: string;
  /** Undefined if its address is not a pod of this cluster. */
  readonly pod: string | undefined;
  readonly node?: string;
  readonly unreachableSinceMs?: number;
  readonly diverged?: boolean;
  readonly role: 'Leader' | 'Voter' | 'Learner';
  readonly ready: boolean;
  readonly lag: number | undefined;
  readonly version: string | undefined;
}

/** See `resource/status/usage.ts`. */
export interface RecordedUsage {
  readonly dataBytes: number;
  readonly residentBytes: number;
  readonly coldBytes: number;
  readonly coldWaitSeconds: number;
  readonly memoryBytes: number;
  readonly memoryLimitBytes: number;
  readonly diskBytes: number;
  readonly diskSizeBytes: number;
  readonly reportedMs: number;
}

export interface RecordedStandby extends Omit<StandbyStatus, 'lag'> {
  readonly lag?: { readonly seconds: number; readonly reportedMs: number };
}

export interface RecordedShards extends Omit<ShardsStatus, 'countedAt'> {
  readonly countedMs: number;
}

export interface PodFailure extends ContainerFailure {
  readonly pod: string;
}

/** The column REASON, and its explanation. */
export interface Summary {
  readonly reason: string;
  readonly message: string;
}

/** The status subresource. */
export interface RecordedStatus {
  readonly observedGeneration: number | undefined;
  /** Recorded when the cluster first answers. */
  readonly clusterId: string | undefined;
  /** These two are those of the last confirmed leader. */
  readonly clusterVersion?: number;
  readonly workingImage?: string;
  readonly refusedImage?: string;
  readonly rollbackUntilMs?: number;
  readonly bootstrap: BootstrapIntent | undefined;
  readonly recovery: RecoveryIntent | undefined;
  readonly refusedRecovery: RefusedRecovery | undefined;
  /** The namespace of the original. It stays after the detachment, until the annotation is removed. */
  readonly copyOf?: string;
  readonly replacement?: ReplacementIntent;
  readonly spreadAttempts?: readonly SpreadAttempt[];
  readonly replacesByDefault?: boolean;
  readonly gatewaysByDefault?: boolean;
  readonly leader: string | undefined;
  readonly members: readonly RecordedMember[];
  readonly replicas: number;
  readonly readyReplicas: number;
  readonly updatedReplicas: number;
  /** The data quota in effect, as a quantity. Absent without one. */
  readonly dataQuota?: string;
  readonly usage?: RecordedUsage;
  readonly storage?: StorageStatus;
  /** Absent without any. */
  readonly podFailures?: readonly PodFailure[];
  readonly conditions: readonly RecordedCondition[];
  /** Derived from the conditions when they are final. */
  readonly summary?: Summary;
  /** Absent if there are no users. The controller sets this field, not the plan. */
  readonly users?: readonly UserStatus[];
  /** The plan leaves this to the controller, too. */
  readonly settings?: SettingsStatus;
  readonly tls?: TlsStatus;
  readonly gateway?: GatewayStatus;
  readonly slowedPipelines?: string;
  readonly backup?: BackupStatus;
  readonly restore?: RestoreStatus;
  readonly standby?: RecordedStandby;
  readonly shards?: RecordedShards;
  readonly shardRestore?: ShardRestoreStatus;
}

/** In bytes. A field is undefined if it is not set. */
export interface MemorySettings {
  /** `spec.resources.requests.memory`. */
  readonly request?: number | undefined;
  /** `spec.resources.limits.memory`. */
  readonly limit?: number | undefined;
  /** `spec.engine.dataQuota`. */
  readonly quota?: number | undefined;
  /** The limit in the pod template of the existing StatefulSet, or Infinity if that has none. */
  readonly templateLimit?: number | undefined;
  /** The lowest limit of a ready pod, or Infinity if none has one. */
  readonly readyLimit?: number | undefined;
}

export interface Observed {
  readonly name: string;
  readonly namespace: string;
  /** Of the `PaxosCluster`: a precondition of writing its status. */
  readonly resourceVersion: string;
  readonly generation: number;
  /** The `PaxosCluster` has a deletion timestamp. */
  readonly deleting: boolean;
  /** Errors in the spec. */
  readonly faults: readonly string[];
  readonly spec: PlannedSpec;
  readonly memory: MemorySettings;
  /** The annotation `paxoskv.dev/recover`. */
  readonly recover: string | undefined;
  /**
   * The annotation `paxoskv.dev/await-restore`: a person restores a backup, so the operator bootstraps no
   * cluster.
   */
  readonly awaitRestore: string | undefined;
  /** The annotation `paxoskv.dev/backup`. */
  readonly backupRequest?: string | undefined;
  /** The annotation `paxoskv.dev/restore-shard`. */
  readonly shardRestoreRequest?: string | undefined;
  /** The annotation `paxoskv.dev/detach-copy`. */
  readonly detachRequest?: string | undefined;
  /** The annotation `paxoskv.dev/replace-member`. */
  readonly replaceRequest?: string | undefined;
  /** Undefined before the cluster has members, and if the API server did not answer in time. */
  readonly infrastructure?: ObservedInfrastructure | undefined;
  /** Since when this process has observed the cluster without interruption. */
  readonly watchedSinceMs?: number;
  /** Undefined without `spec.backup`. */
  readonly archiver?: ObservedArchiver | undefined;
  /** Undefined if the cluster has no gateways. */
  readonly gateways?: ObservedGateways | undefined;
  /** Undefined for a shard of another cluster, which is a standby only during its split. */
  readonly standby?: ObservedStandby | undefined;
  /** Undefined unless this is shard 0, or is to become it. */
  readonly shards?: ObservedShards | undefined;
  /** Another shard is being updated, or a split is in progress. */
  readonly awaitsTurn?: boolean;
  /** Another shard that cannot rise to `spec.clusterVersion` yet. */
  readonly shardBlockingUpgrade?: string | undefined;
  readonly status: RecordedStatus;
  readonly statefulSet: ObservedStatefulSet | undefined;
  readonly pods: readonly ObservedPod[];
  /** Why Kubernetes cannot create the missing pods. */
  readonly podRejection?: string | undefined;
  readonly restorePod?: RestorePod | undefined;
  /** The names of the pods, of any kind, whose volumes Velero is still filling. */
  readonly podsAwaitingVelero?: readonly string[];
  readonly volumes: readonly ObservedVolume[];
  readonly refusedChanges?: readonly RefusedChange[];
  /** The reports of the replicas that responded, keyed by pod name. */
  readonly reports: ReadonlyMap<string, ReplicaReport>;
  /** The releases of the replicas that are too old for a report, keyed by pod name. */
  readonly earlierReleases?: ReadonlyMap<string, string>;
  readonly upgradeHold?: UpgradeHold | undefined;
  /** The progress of the replicas that are still reading their data, keyed by pod name. */
  readonly progress?: ReadonlyMap<string, Loading>;
  /** The orders that are stored now. */
  readonly orders: Orders | undefined;
  /** A message for each missing or incomplete Secret that the spec names. */
  readonly missingSecrets: readonly string[];
  readonly tls?: {
    readonly status?: TlsStatus;
    /** Why the pod template does not get the TLS settings of the spec. */
    readonly obstacle?: { readonly message: string; readonly needsPerson: boolean } | undefined;
    /** Why replicas cannot connect to each other with the certificate that new pods get. */
    readonly fault?: string | undefined;
    /** What to do if pods with an earlier Secret, which is gone or unusable, do not answer. */
    readonly unverifiable?: string | undefined;
  };
  /** A message if the API server does not know the monitor of the spec. */
  readonly missingMonitoring: string | undefined;
  /** The base URL of `docs/`, without a slash at the end. */
  readonly documentation: string;
  /** Consecutive failures to transfer leadership, since this process started. */
  readonly transferFailures: number;
  readonly nowMs: number;
  /** 32 random hexadecimal digits: the id of the cluster if one is bootstrapped now. */
  readonly newClusterId: string;
}

/** What pods read from a ConfigMap before their replica starts: see `steps/orders.ts`. */
export interface Orders {
  /** The pod renames the directory of such a replica and starts with an empty one. */
  readonly removedReplicas: readonly string[];
  /** The same for directories of these clusters. */
  readonly retiredClusters: readonly string[];
  /** A pod whose volume has a restored directory of this cluster starts with that one. */
  readonly restoredCluster?: string | undefined;
  /**
   * The UID of each pod's volume claim, by the name of the pod. A volume that gets another claim was restored
   * or cloned.
   */
  readonly volumeClaims?: Readonly<Record<string, string>> | undefined;
  /** The names of the pods that run. Restored volumes from before the cluster grew wait for them. */
  readonly pods?: readonly string[] | undefined;
  /** Without a seed, it only keeps the replicas of `fromCluster` from starting. */
  readonly recovery:
    | {
        readonly fromCluster: string;
        readonly toCluster: string;
        readonly seedPod: string;
        readonly survivors: readonly string[];
        /** The seed of a copy. */
        readonly detachingPod?: string;
      }
    | undefined;
}

/** 3 for `demo-3`; undefined if this is not a pod of the cluster. */
export function ordinalOf(cluster: string, pod: string): number | undefined {
  const digits = pod.startsWith(`${cluster}-`) ? pod.slice(cluster.length + 1) : '';
  return /^(?:0|[1-9]\d{0,3})$/.test(digits) ? Number(digits) : undefined;
}

export function podName(cluster: string, ordinal: number): string {
  return `${cluster}-${ordinal}`;
}

export function hasData({ resource, volumes }: ObservedShard): boolean {
  return (
    resource?.status.clusterId !== undefined ||
    volumes.some(({ clusterId, deleting }) => clusterId !== undefined && !deleting)
  );
}

/** The message with which the API server has recently refused this change. */
export function refusalOfChange(
  { refusedChanges = [] }: Pick<Observed, 'refusedChanges'>,
  change: Omit<RefusedChange, 'message'>,
): string | undefined {
  return refusedChanges.find(({ uid, field, value }) => isDeepStrictEqual({ uid, field, value }, change))
    ?.message;
}

/** Whether every pod has the template of the current spec. */
export function isRolledOut({ statefulSet, pods }: Observed): boolean {
  return (
    statefulSet?.current === true && pods.every(({ revision }) => revision === statefulSet.updateRevision)
  );
}
