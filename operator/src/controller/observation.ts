/** What the reader of a cluster hands to its writer. */
import type {
  GatewayState,
  OperatorPods,
  ServedKinds,
  DesiredStateInput,
} from '../desired/desired-state-input.ts';
import type { ServerSideApplier } from '../kube/server-side-apply.ts';
import type { EventRecorder } from '../kube/event-recorder.ts';
import type { KubeApi } from '../kube/kube-api.ts';
import type { Observed } from '../plan/observed.ts';
import { isTemplateOutdated } from '../plan/storage/claim-template.ts';
import type { ReplicaClient } from '../replica-client/replica-client.ts';
import type { EffectiveCluster } from '../resource/copied-spec.ts';
import { hasGatewaysByDefault, keepsEarlierPods } from '../resource/default-gateways.ts';
import type { WithWorkingImage } from '../resource/working-image.ts';
import type { ClusterObjects, ObjectSource } from './cluster-objects.ts';
import type { Infrastructure } from './infrastructure.ts';
import type { GatewaySources } from './live-gateways.ts';
import { withTemplateMemory } from './memory-settings.ts';
import { isOpenByDefault } from './open-replicas.ts';
import type { ObjectWriter } from './object-writer.ts';
import type { PodUserResolver } from './pod-user-resolver.ts';
import { templateStorage } from './read-claims.ts';
import { readPodsAndVolumes, surplusVolumesGo } from './read-objects.ts';
import type { RefusedChanges } from './refused-changes.ts';
import { isPlacingFirstPods } from './retained-objects.ts';
import type { ClusterCredentials, SharedSecrets } from './shared-secrets.ts';
import type { ClusterNetwork } from '../desired/cluster-network.ts';
import type { WatchPeriods } from './watch-periods.ts';
import { LiveShards } from './sharding/live-shards.ts';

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
  readonly refusedChanges: RefusedChanges;
  readonly watchPeriods: WatchPeriods;
  readonly events: EventRecorder;
  readonly operator: OperatorPods | undefined;
  readonly optionalKinds: { readonly served: ServedKinds };
  /** The base URL of `docs/`. */
  readonly documentation: string;
  readonly network: ClusterNetwork;
}

export type Credentials = ClusterCredentials & Pick<DesiredStateInput, 'podUser'>;

/** What the desired objects are derived from, apart from a decision. */
export interface Basis {
  /** Its spec has the image that the pods get, which need not be the one that the user has set. */
  readonly cluster: WithWorkingImage<EffectiveCluster>;
  readonly objects: ClusterObjects;
  readonly credentials: Credentials;
  /** The pod template must not get the memory limit of the spec yet. */
  readonly holdsMemoryLimit: boolean;
  /** The size of new claims, which may differ from that of the spec. */
  readonly claimSize: string;
}

/** The observed state, and what is needed to act on it. */
export interface Observation extends Observed {
  readonly basis: Basis;
  readonly gatewayState: GatewayState;
  readonly liveShards: LiveShards;
}

/** The fields that `decided` lacks get placeholders, which suits objects that do not depend on them. */
export function desiredInput(
  dependencies: ClusterDependencies,
  { cluster: { metadata, spec, status }, objects, credentials, holdsMemoryLimit, claimSize }: Basis,
  decided: Partial<DesiredStateInput> = {},
): DesiredStateInput {
  const { pods, volumes } = readPodsAndVolumes(metadata.name, objects);
  const storage = { ...spec.storage, size: claimSize };
  const template = templateStorage(objects.statefulSet);
  const { podCount = 0 } = decided;
  return {
    metadata,
    spec: { ...(holdsMemoryLimit ? withTemplateMemory(spec, objects) : spec), storage },
    surplusVolumesGo: surplusVolumesGo(podCount, { pods, volumes }),
    isOpenByDefault: isOpenByDefault(spec.image, objects, pods),
    hasGatewaysByDefault: hasGatewaysByDefault(status),
    keepsEarlierPods: keepsEarlierPods({ spec, status }),
    placingFirstPods: isPlacingFirstPods(objects, dependencies.clockMs()),
    templateStorage: template,
    replacesStatefulSet: isTemplateOutdated(template, storage),
    operator: dependencies.operator,
    network: dependencies.network,
    served: dependencies.optionalKinds.served,
    podCount,
    voterCount: 0,
    lostVoterCount: 0,
    leaderKnown: false,
    followerKnown: false,
    orders: {},
    ...credentials,
    ...decided,
  };
}
