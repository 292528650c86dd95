/** What an observation says about the cluster: the input of every rule and condition. */
import type { ShardRestoreStatus } from '../resource/status/shard-restore.ts';
import { type Copy, copyOf } from './copies.ts';
import type { Step } from './decision.ts';
import type { Observed } from './observed.ts';
import { findQuorum, type QuorumFinding } from './quorum.ts';
import { type KnownCluster, knownCluster } from './steps/bootstrap.ts';
import { leavingOrdinals } from './steps/move-volumes.ts';
import { blockedRestore } from './steps/restore.ts';
import { cutOffPods, excludedPods } from './steps/serving-label.ts';
import { shardRestoreOf } from './steps/shard-restore-status.ts';
import type { Storage } from './storage/claims.ts';
import { storageOf } from './storage/spare.ts';
import { type ClusterView, viewOf } from './cluster-view.ts';

export interface ClusterState {
  readonly observed: Observed;
  readonly cluster: KnownCluster;
  /** Undefined before the cluster is bootstrapped. */
  readonly clusterId: string | undefined;
  /** Set if the volumes were restored from another namespace. */
  readonly copy: Copy | undefined;
  /** Undefined without a confirmed leader. */
  readonly view: ClusterView | undefined;
  readonly quorum: QuorumFinding;
  /** The names of the ready pods that a quorum cannot reach. */
  readonly cutOff: readonly string[];
  /** The names of the ready pods that must get no clients. */
  readonly excluded: readonly string[];
  readonly storage: Storage;
  /** The next `status.shardRestore`. */
  readonly shardRestore: ShardRestoreStatus | undefined;
}

/** What the operator does next. */
export interface Plan {
  /** The step to execute, or undefined if there is none. */
  readonly step: Step | undefined;
  /** Steps that wait for something. */
  readonly waiting: readonly Step[];
}

export function clusterStateOf(observed: Observed): ClusterState {
  const copy = copyOf(observed);
  // Replicas that still run on such volumes must not be adopted.
  const isBlocked = copy === undefined && blockedRestore(observed) !== undefined;
  const cluster: KnownCluster = isBlocked ? { kind: 'none' } : knownCluster(observed);
  const clusterId = cluster.kind === 'known' ? cluster.clusterId : undefined;
  const view = viewOf(observed, clusterId);
  const cutOff = cutOffPods(observed, clusterId);
  const quorum = findQuorum(observed, clusterId, view);
  const storage = storageOf(observed, view);
  return {
    observed,
    cluster,
    clusterId,
    copy,
    view,
    quorum,
    cutOff,
    excluded: excludedPods(observed, view, cutOff, leavingOrdinals(observed, view, storage)),
    storage,
    shardRestore: shardRestoreOf(observed, quorum),
  };
}
