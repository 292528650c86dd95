/** Finds out which nodes the gateways must avoid: see `desired/gateway/placement.ts`. */
import type { NodeTraits } from '../desired/desired-state-input.ts';
import { assumedTraits, traitsInTemplate, traitsOfNodes } from '../desired/gateway/placement.ts';
import { keepsEarlierPods } from '../resource/default-gateways.ts';
import type { PaxosCluster } from '../resource/paxos-cluster.ts';
import type { LooseObject } from './cluster-objects.ts';
import type { KnownNode } from './infrastructure.ts';
import { templateSpec } from './pod-specs.ts';

/** The constraint that GKE Autopilot names when it refuses an affinity. */
const AUTOPILOT_CONSTRAINT = 'autogke-node-affinity-selector-limitation';

/** `nodes` is undefined if the operator may not read them, or has not read them yet. */
export function nodeTraits(
  cluster: Pick<PaxosCluster, 'spec' | 'status'>,
  daemonSet: LooseObject | undefined,
  nodes: readonly KnownNode[] | undefined,
): NodeTraits {
  const known = daemonSet && traitsInTemplate(templateSpec(daemonSet));
  if (nodes === undefined) {
    const { conditions = [] } = cluster.status;
    return known ?? assumedTraits(conditions.some(({ message }) => message.includes(AUTOPILOT_CONSTRAINT)));
  }
  // The gateways of release 0.6.0 tolerate all taints, and the operator's upgrade must not replace them.
  const isEarlier = known !== undefined && known.noExecuteKeys === undefined && keepsEarlierPods(cluster);
  return { ...traitsOfNodes(nodes, known), ...(isEarlier && { noExecuteKeys: undefined }) };
}
