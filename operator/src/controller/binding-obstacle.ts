/** Finds out whether an application of an existing cluster could fail if its Secret led to the gateways. */
import { CLUSTER_LABEL } from '../desired/labels.ts';
import { gatewayName } from '../desired/names.ts';
import { SERVICE } from '../kube/builtin-kinds.ts';
import type { PaxosCluster } from '../resource/paxos-cluster.ts';
import type { CachedObjects, LooseObject } from './cluster-objects.ts';
import { isSelected } from './gateway-nodes.ts';
import type { Infrastructure } from './infrastructure.ts';

export interface BindingSources {
  readonly cached: CachedObjects;
  readonly infrastructure: Pick<Infrastructure, 'recentNodes' | 'isForbidden'>;
}

/** Returns undefined if it is enough that the gateways of the DaemonSet are ready. */
export async function bindingObstacle(
  { cached, infrastructure }: BindingSources,
  { metadata: { name, namespace }, spec, status }: PaxosCluster,
  daemonSet: LooseObject | undefined,
): Promise<string | undefined> {
  if (spec.paused) return 'the cluster is paused';
  const service = cached.find(SERVICE, { namespace, name: gatewayName(name) });
  if (daemonSet === undefined || service?.metadata.labels?.[CLUSTER_LABEL] !== name)
    return `the operator has not created the Service and the DaemonSet ${gatewayName(name)}`;
  if ((status.standby?.role ?? 'Primary') !== 'Primary')
    return 'the cluster is not a primary, and gateways do not serve the stale reads of a standby';
  if (infrastructure.isForbidden)
    return (spec.gateway?.nodeSelector ?? spec.gateway?.tolerations) === undefined
      ? undefined
      : 'spec.gateway.nodeSelector or spec.gateway.tolerations may exclude the nodes of applications';
  const nodes = await infrastructure.recentNodes();
  if (nodes === undefined) return 'the operator has not read the Nodes yet';
  const excluded = nodes.find((node) => !isSelected(daemonSet, node));
  return excluded && `the node ${excluded.name} cannot run a gateway`;
}
