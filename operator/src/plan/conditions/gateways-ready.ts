import type { ClusterState } from '../cluster-state.ts';
import type { Condition } from '../decision.ts';
import type { Observed } from '../observed.ts';

/**
 * Whether every selected node has a ready gateway with the current settings. It affects no other condition,
 * because it changes whenever a node joins.
 */
export function gatewaysReady({ observed }: ClusterState): Condition {
  return { type: 'GatewaysReady', ...findingOf(observed) };
}

function findingOf({ gateways, spec, name }: Observed): Omit<Condition, 'type'> {
  if (gateways === undefined)
    return { status: 'True', reason: 'NotAskedFor', message: 'gateways are not configured' };
  if (spec.hibernated)
    return { status: 'Unknown', reason: 'Hibernated', message: 'the gateways are stopped with the replicas' };
  if (gateways.obstacle !== undefined) return gateways.obstacle;
  const { nodes, readyNodes, updatedNodes } = gateways.status;
  const advice = `If this lasts, run "kubectl describe daemonset,pods -l paxoskv.dev/gateway-of=${name}"`;
  if (!gateways.isCurrent)
    return {
      status: 'False',
      reason: 'GatewaysUpdating',
      message: `the DaemonSet ${name}-gateway does not have the current settings yet`,
    };
  if (nodes === 0)
    return {
      status: 'False',
      reason: 'NoGatewayNodes',
      message: 'no node can run a gateway: change spec.gateway.nodeSelector or spec.gateway.tolerations',
    };
  if (readyNodes < nodes)
    return {
      status: 'False',
      reason: 'GatewaysMissing',
      message: `${readyNodes} of ${nodes} nodes have a ready gateway. ${advice}`,
    };
  if (updatedNodes < nodes)
    return {
      status: 'False',
      reason: 'GatewaysUpdating',
      message: `${updatedNodes} of ${nodes} nodes have a gateway with the current settings. ${advice}`,
    };
  return { status: 'True', reason: 'Serving', message: 'every selected node has a ready gateway' };
}
