/** The input from which the objects of a cluster are generated. */
import type { PaxosCluster } from '../resource/paxos-cluster.ts';
import type { PaxosClusterSpec } from '../resource/spec/spec.ts';
import type { TemplateStorage } from '../resource/spec/storage.ts';
import type { PodUser } from './pod-user.ts';
import type { ClusterTls } from './tls-settings.ts';
import type { ClusterNetwork } from './cluster-network.ts';

export interface DesiredStateInput {
  readonly metadata: Pick<PaxosCluster['metadata'], 'name' | 'namespace' | 'uid'>;
  /** `gateway` is as `withDefaultGateways` returns it, and `storage.size` is that of new claims. */
  readonly spec: PaxosClusterSpec;
  /**
   * The current number of pods. It can differ from the spec, since members are added and removed one at a
   * time.
   */
  readonly podCount: number;
  /** Whether the other shards keep serving although `podCount` is 0, because only this one is restored. */
  readonly isRestoringShard?: boolean;
  /** Whether the volumes of surplus pods may be deleted: they belong to no member. */
  readonly surplusVolumesGo: boolean;
  /** 0 before the cluster is bootstrapped. */
  readonly voterCount: number;
  /** Voters that lost their volumes or are cut off, although their pods may be ready. */
  readonly lostVoterCount: number;
  /** Whether a ready pod has the leader label. */
  readonly leaderKnown: boolean;
  /** The same for the follower label. */
  readonly followerKnown: boolean;
  /** Undefined while a Secret is missing: the binding then stays as it is. */
  readonly binding?: Binding | undefined;
  /** By user name. The binding of a user without an entry stays as it is. */
  readonly userBindings?: ReadonlyMap<string, Binding>;
  /** By user name, for the users whose previous password stays valid. */
  readonly validPasswords?: ReadonlyMap<string, ValidPasswords>;
  /** Objects follow this instead of `spec.tls`, which the pods may not have reached yet. */
  readonly tls: ClusterTls;
  /** The startup orders, which become JSON. */
  readonly orders: object;
  /** The secret that the replicas share; undefined while it is missing. */
  readonly clusterSecret: string | undefined;
  /** The generated password; undefined if the spec needs none, or while it is missing. */
  readonly password: string | undefined;
  /** The passwords of the users in the spec, keyed by user name. */
  readonly userPasswords: ReadonlyMap<string, UserPassword>;
  /** What the immutable claim template of the existing StatefulSet requests. */
  readonly templateStorage: TemplateStorage | undefined;
  /** The StatefulSet is about to be replaced, because its claim template is outdated. */
  readonly replacesStatefulSet?: boolean;
  readonly network: ClusterNetwork;
  /** The image starts without a password although it is not told to: see `controller/open-replicas.ts`. */
  readonly isOpenByDefault?: boolean;
  /** The scheduler may still be placing the first pods, so nothing else should write to their claims. */
  readonly placingFirstPods?: boolean;
  readonly podUser: PodUser;
  /** The operator's pods, for the NetworkPolicy; undefined if it runs outside of Kubernetes. */
  readonly operator: OperatorPods | undefined;
  /** Which optional kinds exist. */
  readonly served: ServedKinds;
  readonly gateways?: GatewayState;
  /** False until a cluster of an earlier release has a new image. Its pod template must not change before. */
  readonly hasGatewaysByDefault?: boolean;
  /** The cluster still has the image that it had under release 0.6.0, so no replica or gateway may restart. */
  readonly keepsEarlierPods?: boolean;
  /** A standby needs a way to be promoted, even without `spec.standby`. */
  readonly isNotPrimary?: boolean;
  /** A copy from another namespace runs no gateway, archiver or replicator until it is detached. */
  readonly isCopy?: boolean;
}

export interface GatewayState {
  /** Whether their DaemonSet exists, even if it is being deleted. */
  readonly exist: boolean;
  /** Whether their NetworkPolicy exists. */
  readonly havePolicy?: boolean;
  /** Undefined while the gateways cannot get the settings of the spec. The DaemonSet then stays as it is. */
  readonly rollout?: GatewayRollout | undefined;
  /** The name of the existing Secret with their managed certificate. */
  readonly managedSecret?: string | undefined;
  /** The CA of the other cluster of a pair, once it is known. */
  readonly sourceAuthority?: string | undefined;
  /** During an update, the protocols that the old gateways are known to accept. */
  readonly outdated?: { readonly acceptsTls: boolean; readonly acceptsPlaintext: boolean } | undefined;
}

export interface GatewayRollout {
  /** The lineage, if the gateways know both clusters of a pair, or if the cluster is sharded. */
  readonly clusterId: string;
  /** The generation of the spec. */
  readonly generation: number;
  /** Undefined if all nodes are ordinary ones. */
  readonly nodeTraits?: NodeTraits | undefined;
}

/** What gateways that run on every node must know about the nodes: see `gateway/placement.ts`. */
export interface NodeTraits {
  /** The keys of the labels that mark virtual nodes. */
  readonly virtualNodeKeys: readonly string[];
  /** The keys of the taints with the effect NoExecute that gateways tolerate. Undefined means all. */
  readonly noExecuteKeys: readonly string[] | undefined;
}

/** The credentials that applications get. */
export interface Binding {
  /** Undefined if clients need none. */
  readonly password: string | undefined;
  /** When a newer password replaces this one, unless the replicas can tell whether they accept it. */
  readonly changesAt?: string;
}

export interface ValidPasswords {
  /** The current password comes first. */
  readonly passwords: readonly string[];
  /** When the previous one becomes invalid. It is undefined while the binding still has that one. */
  readonly expiresAt?: string | undefined;
}

/** The password in a user's Secret, or the reason why there is none. */
export interface UserPassword {
  readonly password?: string;
  readonly lacking?: string;
}

export interface OperatorPods {
  readonly namespace: string;
  readonly labels: Readonly<Record<string, string>>;
}

export interface ServedKinds {
  readonly serviceMonitor: boolean;
  readonly podMonitor: boolean;
  readonly certificate: boolean;
}
