/** Reads the replicator of one cluster, and the requests to change the cluster's role. */
import { replicatorName } from '../desired/names.ts';
import { GENERATION_ANNOTATION } from '../desired/owned-object.ts';
import { sourceSecrets, sourceUrls } from '../desired/standby/source.ts';
import { DEPLOYMENT } from '../kube/builtin-kinds.ts';
import type { ObservedStandby } from '../plan/observed.ts';
import {
  AWAIT_RESTORE_ANNOTATION,
  PROMOTE_ANNOTATION,
  SWITCHOVER_ANNOTATION,
} from '../resource/annotations.ts';
import type { PaxosCluster } from '../resource/paxos-cluster.ts';
import type { SplitSpec } from '../resource/spec/shards.ts';
import type { StandbySource } from '../resource/spec/standby.ts';
import { activePods, archivePodsOf, creationFailureOf, exitCodeOf, troubleOf } from './archive-pods.ts';
import type { CachedObjects, ClusterObjects } from './cluster-objects.ts';
import { isReady, statusOf } from './read-objects.ts';
import type { SharedSecrets } from './shared-secrets.ts';

interface StandbyTools {
  readonly cached: CachedObjects;
  readonly secrets: SharedSecrets;
  readonly clockMs: () => number;
}

/** Where the cluster gets its first data. Returns undefined if it has data, or gets it in another way. */
export function seedSource({ metadata, spec, status }: PaxosCluster): StandbySource | undefined {
  const other =
    status.clusterId ?? status.bootstrap ?? spec.bootstrap ?? metadata.annotations[AWAIT_RESTORE_ANNOTATION];
  return other !== undefined || spec.standby?.seed === false ? undefined : spec.standby?.source;
}

/** The split from which a new shard gets its first data. Its source does not run during hibernation. */
export function seedingSplit({ spec, status }: PaxosCluster): SplitSpec | undefined {
  return status.clusterId === undefined && spec.hibernated !== true ? spec.shardOf?.split : undefined;
}

export async function observeStandby(
  { cached, secrets, clockMs }: StandbyTools,
  { metadata, spec }: PaxosCluster,
  objects: ClusterObjects,
): Promise<ObservedStandby | undefined> {
  if (spec.shardOf !== undefined) return undefined;
  const { name, namespace, annotations } = metadata;
  const source = spec.standby?.source;
  const [pod] = activePods(objects, 'replicator');
  const isReplicatorReady = pod !== undefined && isReady(pod);
  const lacking = await secrets.lackingOf(namespace, sourceSecrets(source));
  return {
    isInSpec: spec.standby !== undefined,
    hasSource: source !== undefined,
    endpoints: sourceUrls(source),
    isReplicatorReady,
    replicatorTrouble:
      creationFailureOf(cached.find(DEPLOYMENT, { name: replicatorName(name), namespace })) ??
      (isReplicatorReady ? undefined : (lacking ?? (pod && troubleOf(pod, clockMs())))),
    switchoverRequest: annotations[SWITCHOVER_ANNOTATION],
    promotionRequest: annotations[PROMOTE_ANNOTATION],
    promotionPod: readPromotionPod(objects, lacking, clockMs()),
  };
}

function readPromotionPod(
  objects: ClusterObjects,
  lacking: string | undefined,
  nowMs: number,
): ObservedStandby['promotionPod'] {
  const [pod] = archivePodsOf(objects, 'promote');
  if (pod === undefined) return undefined;
  const { name, uid, deletionTimestamp, annotations = {} } = pod.metadata;
  const { phase = 'Pending' } = statusOf(pod);
  const trouble = troubleOf(pod, nowMs);
  return {
    name,
    uid,
    request: annotations[PROMOTE_ANNOTATION] ?? '',
    deleting: deletionTimestamp !== undefined,
    obsolete:
      phase === 'Pending' &&
      annotations[GENERATION_ANNOTATION] !== String(objects.resource.metadata.generation),
    trouble: lacking ?? trouble,
    failure: phase === 'Failed' || exitCodeOf(pod) > 0 ? (trouble ?? `${name} was evicted`) : undefined,
  };
}
