import { counted } from '../../../../node/lib/counted.ts';
import { hasGatewaysByDefault } from '../../resource/default-gateways.ts';
import type { GatewayStatus } from '../../resource/status/gateway.ts';
import type { ClusterState } from '../cluster-state.ts';
import type { Condition } from '../decision.ts';
import type { Observed, ObservedGateways } from '../observed.ts';
import { kubectlCommand } from '../../resource/kubectl-command.ts';

type Finding = Omit<Condition, 'type'>;

const CANNOT_REFUSE =
  'Connections from a node without a ready gateway hang, because the operator may not watch Nodes and ' +
  'EndpointSlices: set rbac.refuseWithoutGateway=true in its chart';

/**
 * Whether every selected node that is up has a ready gateway with the current settings. This changes whenever
 * a node joins, so other conditions depend on it only while `awaitsGateways` holds.
 */
export function gatewaysReady({ observed }: ClusterState): Condition {
  const finding = findingOf(observed);
  const warning = observed.gateways?.mayRefuse === false ? `. ${CANNOT_REFUSE}` : '';
  return { type: 'GatewaysReady', ...finding, message: finding.message + warning };
}

/** Applications that are bound to the gateways cannot work before these have started. */
export function awaitsGateways({ gateways, status }: Observed): boolean {
  return gateways?.areBound === true && status.gateway?.started !== true;
}

/** Recording `bound` is what changes the Secrets of an existing cluster, in the next reconcile. */
export function gatewayStatusOf(observed: Observed, gateways: ObservedGateways): GatewayStatus {
  const { areBound, pendingBinding } = gateways;
  const areReady = rolloutFinding(observed, gateways).status === 'True';
  const bound =
    areBound === true || (areReady && pendingBinding !== undefined && pendingBinding.obstacle === undefined);
  const started = bound && observed.spec.hibernated !== true && (areReady || !awaitsGateways(observed));
  return { ...gateways.status, ...(bound && { bound }), ...(started && { started }) };
}

function causesOf({ status: { missing = [] }, rejection }: ObservedGateways): string | undefined {
  if (missing.length === 0) return rejection && `Kubernetes cannot create their pods: ${rejection}`;
  return missing
    .map(
      ({ node, reason, message }) => `The node ${node} has none (${reason}): ${message.replace(/\.$/, '')}`,
    )
    .join('. ');
}

function findingOf(observed: Observed): Finding {
  const { gateways } = observed;
  if (gateways === undefined) return { status: 'False', reason: 'NotAskedFor', message: whyAbsent(observed) };
  const finding = rolloutFinding(observed, gateways);
  if (finding.status !== 'True' || gateways.pendingBinding === undefined) return finding;
  const { obstacle } = gateways.pendingBinding;
  const message =
    obstacle === undefined
      ? 'every node has a ready gateway, and the Secrets are about to lead to them'
      : `the Secrets still lead to the replicas, because ${obstacle}. To decide yourself, set spec.gateway.bind`;
  return { status: 'False', reason: 'GatewaysNotBound', message };
}

function whyAbsent({ spec, status }: Observed): string {
  if (spec.isShard === true) return 'a shard has no gateways of its own';
  const remedy = hasGatewaysByDefault(status)
    ? 'spec.gateway.enabled is false'
    : 'unless spec.gateway.enabled is false, the cluster gets gateways with its next image';
  return `applications connect to the replicas, so a failure can lose a reply or repeat a write: ${remedy}`;
}

function rolloutFinding({ spec, name, namespace }: Observed, gateways: ObservedGateways): Finding {
  if (spec.hibernated)
    return { status: 'Unknown', reason: 'Hibernated', message: 'the gateways are stopped with the replicas' };
  if (gateways.obstacle !== undefined) return gateways.obstacle;
  const { nodes, readyNodes, updatedNodes, misscheduledNodes = 0 } = gateways.status;
  const advice = `If this lasts, run "${kubectlCommand({ namespace }, 'describe', 'daemonset,pods', '-l', `paxoskv.dev/gateway-of=${name}`)}"`;
  if (!gateways.isCurrent)
    return {
      status: 'False',
      reason: 'GatewaysUpdating',
      message: `the DaemonSet ${name}-gateway does not have the current settings yet`,
    };
  if (nodes + misscheduledNodes === 0)
    return {
      status: 'False',
      reason: 'NoGatewayNodes',
      message: 'no node can run a gateway: change spec.gateway.nodeSelector or spec.gateway.tolerations',
    };
  if (readyNodes < nodes)
    return {
      status: 'False',
      reason: 'GatewaysMissing',
      message: `${readyNodes} of ${nodes} nodes have a ready gateway. ${causesOf(gateways) ?? advice}`,
    };
  if (updatedNodes < nodes)
    return {
      status: 'False',
      reason: 'GatewaysUpdating',
      message: `${updatedNodes} of ${nodes} nodes have a gateway with the current settings. ${advice}`,
    };
  if (misscheduledNodes > 0)
    return {
      status: 'False',
      reason: 'GatewaysMisscheduled',
      message:
        `an update removes, and does not replace, the gateway on ${counted(misscheduledNodes, 'node')} ` +
        'with a taint that it does not tolerate: add the taint to spec.gateway.tolerations, or move the ' +
        'applications and then delete that gateway. If the node is down, repair or delete it',
    };
  const scope =
    gateways.areBound === true ? '' : `, but only the Secret ${name}-gateway-binding leads to them`;
  return { status: 'True', reason: 'Serving', message: `every selected node has a ready gateway${scope}` };
}
