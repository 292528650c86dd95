/**
 * With `whenDeleted: Delete`, the claims of a shard belong to the whole cluster and not to their StatefulSet.
 * They therefore survive the deletion of the shard's own resource.
 */
import type { DesiredStateInput } from '../../desired/desired-state-input.ts';
import { claimName } from '../../desired/names.ts';
import { PERSISTENT_VOLUME_CLAIM } from '../../kube/builtin-kinds.ts';
import type { KubeApi } from '../../kube/kube-api.ts';
import type { OwnerReference } from '../../kube/kube-object.ts';
import { type LooseObject, PAXOS_CLUSTER } from '../cluster-objects.ts';
import { patchMetadata } from '../retained-objects.ts';

const isCluster = ({ kind }: OwnerReference): boolean => kind === PAXOS_CLUSTER.kind;

/** Returns the owners that the claim should have, or undefined if it has them. */
export function changedClaimOwners(
  { metadata, spec }: Pick<DesiredStateInput, 'metadata' | 'spec'>,
  shard: LooseObject,
  claim: LooseObject,
): OwnerReference[] | undefined {
  const root = shard.metadata.ownerReferences?.find(isCluster);
  if (spec.shardOf === undefined || root === undefined) return undefined;
  const { whenDeleted, whenScaled } = spec.storage.retentionPolicy;
  const needed = Array.from({ length: spec.replicas }, (_, ordinal) => claimName(metadata.name, ordinal));
  // A second owner would keep the StatefulSet from deleting the claim of a removed replica.
  const isOwned =
    whenDeleted === 'Delete' && (whenScaled === 'Retain' || needed.includes(claim.metadata.name));
  const { ownerReferences: owners = [] } = claim.metadata;
  if (isOwned === owners.some(isCluster)) return undefined;
  return isOwned ? [...owners, { ...root, controller: false }] : owners.filter((each) => !isCluster(each));
}

export async function setClaimOwners(
  api: KubeApi,
  claim: LooseObject,
  ownerReferences: readonly OwnerReference[],
): Promise<void> {
  const { namespace = '', resourceVersion } = claim.metadata;
  const root = ownerReferences.find(isCluster);
  if (root !== undefined) {
    // After `kubectl delete --cascade=orphan`, an owner from a stale cache would get the claim deleted.
    const live = await api.find<LooseObject>(PAXOS_CLUSTER, { namespace, name: root.name });
    if (live?.metadata.uid !== root.uid || live.metadata.deletionTimestamp !== undefined) return;
  }
  await patchMetadata(api, PERSISTENT_VOLUME_CLAIM, claim, { resourceVersion, ownerReferences });
}
