/**
 * The result of `decide()`: actions, status and events. The controller executes it without further decisions.
 */
import type { Reason } from '../resource/status/reasons.ts';
import type { ReplicationStep } from '../../../node/lib/admin-api/replication.ts';
import type { RestoreStatus } from '../resource/status/backup.ts';
import type { ConditionType } from '../resource/status/conditions.ts';
import type {
  BootstrapIntent,
  ConditionStatus,
  ObjectIdentity,
  Orders,
  ReclaimableVolume,
  RecordedStatus,
  RecoveryIntent,
  RefusedRecovery,
  ReplacementIntent,
  Resources,
} from './observed.ts';
import type { ShardOrigin } from '../resource/spec/shards.ts';

export type ShardAction =
  | { readonly kind: 'createShard'; readonly origin: ShardOrigin }
  /** Deletes the target of an aborted split, with its volumes. */
  | {
      readonly kind: 'discardShard';
      readonly resource: ObjectIdentity;
      readonly claims: readonly ObjectIdentity[];
    }
  | {
      readonly kind: 'logShardStep';
      readonly shard: number;
      readonly clusterId: string;
      readonly step: ReplicationStep;
    };

export type Action =
  | ShardAction
  /** Intents: the reconcile writes them to the status and does nothing else. */
  | { readonly kind: 'recordBootstrap'; readonly intent: BootstrapIntent }
  | { readonly kind: 'recordRecovery'; readonly intent: RecoveryIntent }
  | { readonly kind: 'recordReplacement'; readonly intent: ReplacementIntent }
  /** Asks the unjoined replica `seed` to bootstrap the cluster with other unjoined replicas. Idempotent. */
  | {
      readonly kind: 'bootstrap';
      readonly pod: string;
      readonly clusterId: string;
      readonly seed: string;
      readonly initialMembers: readonly { readonly id: string; readonly pod: string }[];
      /** The first cluster version. */
      readonly version: number;
    }
  /** Creates the pod that restores an archive, and the first volume if the pod needs it. */
  | { readonly kind: 'startRestore' }
  /** Opens or aborts a switchover. The cluster ignores a step that is repeated or outdated. */
  | {
      readonly kind: 'logStep';
      readonly leaderPod: string;
      readonly clusterId: string;
      readonly step: ReplicationStep;
    }
  /** Creates the pod that promotes a standby by force. */
  | {
      readonly kind: 'startPromotion';
      readonly request: string;
      readonly clusterId: string;
      readonly term: string;
    }
  /** Requests to the leader in `leaderPod` about the replica `id`. */
  | { readonly kind: 'addLearner'; readonly leaderPod: string; readonly id: string; readonly pod: string }
  | { readonly kind: 'promote'; readonly leaderPod: string; readonly id: string }
  | { readonly kind: 'removeMember'; readonly leaderPod: string; readonly id: string }
  | { readonly kind: 'transfer'; readonly leaderPod: string; readonly to: string }
  | { readonly kind: 'raiseVersion'; readonly leaderPod: string; readonly version: number }
  | { readonly kind: 'disconnectClients'; readonly pod: string }
  | { readonly kind: 'takeSnapshot'; readonly pod: string }
  /** Removes annotations that are undefined. */
  | {
      readonly kind: 'annotateVolume';
      readonly volume: ObjectIdentity & { readonly resourceVersion: string };
      readonly clusterId: string | undefined;
      readonly replicaId: string | undefined;
      readonly removedReplicaId: string | undefined;
      /** If absent, the annotation stays as it is. */
      readonly restoredFrom?: string;
    }
  | {
      readonly kind: 'deletePod';
      readonly pod: ObjectIdentity;
      readonly why: DeletionReason;
      /** Evicts the pod instead of deleting it, which respects its PodDisruptionBudget. */
      readonly evicts: boolean;
      /** Does not wait for the kubelet. This is safe only if no other pod will get the volume. */
      readonly forces?: boolean;
    }
  /** Changes the resources of a replica while it runs. */
  | { readonly kind: 'resizePod'; readonly pod: ObjectIdentity; readonly resources: Resources }
  | {
      readonly kind: 'changeClaim';
      readonly claim: ObjectIdentity;
      readonly field: 'size' | 'volumeAttributesClassName';
      readonly value: string;
    }
  | { readonly kind: 'setReclaimPolicy'; readonly volume: ReclaimableVolume }
  | { readonly kind: 'deleteClaim'; readonly claim: ObjectIdentity }
  /** Leaves its pods and claims. The next reconcile creates it again. */
  | { readonly kind: 'deleteStatefulSet'; readonly statefulSet: ObjectIdentity }
  /** Deletes a claim that has no volume, and the pod that waits for it. */
  | {
      readonly kind: 'deletePendingClaim';
      readonly claim: ObjectIdentity & { readonly resourceVersion: string };
      readonly pod: ObjectIdentity | undefined;
    }
  | { readonly kind: 'labelServing'; readonly pod: ObjectIdentity; readonly serves: boolean }
  | { readonly kind: 'labelSpare'; readonly pod: ObjectIdentity; readonly isSpare: boolean }
  | { readonly kind: 'labelRevision'; readonly pod: ObjectIdentity; readonly revision: string }
  | { readonly kind: 'labelLeader'; readonly pod: ObjectIdentity; readonly leads: boolean };

export type DeletionReason =
  | 'Broken'
  | 'Outdated'
  | 'Promotion'
  | 'RemovedReplica'
  | 'RetiredCluster'
  | 'Recovery'
  | 'Replacement'
  | 'Restore';

/** A Kubernetes event about the PaxosCluster. */
export interface PlannedEvent {
  readonly type: 'Normal' | 'Warning';
  readonly reason: Reason;
  readonly message: string;
}

export interface Condition {
  readonly type: ConditionType;
  readonly status: ConditionStatus;
  /** A machine-readable reason in CamelCase. */
  readonly reason: Reason;
  /** A human-readable message. */
  readonly message: string;
}

export interface Decision {
  /** The replica count of the StatefulSet. If undefined, the operator applies no objects. */
  readonly podCount: number | undefined;
  /** The content of the orders that pods read at startup. */
  readonly orders: Orders;
  /** Whether the leader's Service selects the pod with the leader label. If false, it selects all pods. */
  readonly leaderKnown: boolean;
  /** The ready pods that a quorum cannot reach. */
  readonly cutOff: readonly string[];
  /** The pods that the Service for reads can rely on while the labels change. */
  readonly servingFollowers: readonly string[];
  /** The existing shards, which get the spec even while the cluster is paused. */
  readonly shards?: readonly ShardOrigin[];
  /** Whether the cluster is a copy from another namespace that has not been detached. */
  readonly isCopy?: boolean;
  /** Executed in this order. */
  readonly actions: readonly Action[];
  /** Written if it differs from the observed one. */
  readonly status: RecordedStatus;
  readonly events: readonly PlannedEvent[];
  /** The event that reports the actions, if there is one. */
  readonly actionEvent: PlannedEvent | undefined;
  /** When to reconcile again if no object changes. */
  readonly requeueAfterMs: number;
}

/** What a rule proposes. A step without actions is waiting, and its message says what it is waiting for. */
export interface Step {
  readonly reason: Reason;
  readonly message: string;
  readonly actions: readonly Action[];
  readonly event?: PlannedEvent;
  /** A person must act before the step can continue. */
  readonly needsPerson?: boolean;
  /** Recorded in the status, so that the same recovery order has no effect later. */
  readonly refusal?: RefusedRecovery;
  /** Recorded in the status. */
  readonly restore?: RestoreStatus;
}

export function isShardAction(action: Action): action is ShardAction {
  return action.kind === 'createShard' || action.kind === 'discardShard' || action.kind === 'logShardStep';
}

export function isIntent({ kind }: Action): boolean {
  return kind === 'recordBootstrap' || kind === 'recordRecovery' || kind === 'recordReplacement';
}

/**
 * Actions that stop pods, change the membership or transfer leadership must not be based on a stale cache.
 */
export function needsUncachedRead(action: Action): boolean {
  return !changesOnlyMetadata(action) && action.kind !== 'takeSnapshot';
}

export function changesOnlyMetadata({ kind }: Action): boolean {
  return ['annotateVolume', 'labelLeader', 'labelServing', 'labelSpare'].includes(kind);
}
