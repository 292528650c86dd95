/**
 * The nodes of the gateways. A bound application may run on any node, and has no other way to the cluster, so
 * by default they run wherever they can work. No one rule says that on all platforms:
 *
 * - Virtual nodes cannot run the pods of a DaemonSet, but GKE Autopilot refuses an affinity that names their
 *   labels. A label is therefore named only if some node has it.
 * - A pod that tolerates Cilium's taint can get its network from another plugin, so that policies neither
 *   recognize nor protect it. Tolerations cannot leave out one key, so the other keys are listed.
 *
 * A new template replaces all gateways, so a key stays in it after its last node has gone.
 */
import type { V1Affinity, V1Toleration } from '@kubernetes/client-node';
import type { GatewaySpec } from '../../resource/spec/gateway.ts';
import type { NodeTraits } from '../desired-state-input.ts';
import type { Manifest } from '../manifest.ts';
import { onLinux, type SchedulablePod, type SelectableNode } from '../node-selection.ts';

/** The labels of the nodes of Fargate and of virtual kubelets. */
const VIRTUAL_NODES = [
  { key: 'eks.amazonaws.com/compute-type', value: 'fargate' },
  { key: 'type', value: 'virtual-kubelet' },
];
const CILIUM_TAINT = 'node.cilium.io/agent-not-ready';
/** Taints that a node has only while it starts, fails or leaves. Applications wait for their removal too. */
const TEMPORARY_TAINT =
  /^(node\.kubernetes\.io|(ignore|startup)-taint\.cluster-autoscaler\.kubernetes\.io)\/|agent-not-ready$|^karpenter\.sh\/unregistered$/;

const ORDINARY_NODES: NodeTraits = { virtualNodeKeys: [], noExecuteKeys: undefined };

interface Placement {
  readonly nodeSelector: Readonly<Record<string, string>>;
  readonly tolerations: readonly Manifest<V1Toleration>[];
  readonly affinity?: Manifest<V1Affinity>;
}

export interface NetworkedNode extends SelectableNode {
  /** Whether Cilium has set up its network. */
  readonly hasCilium?: boolean;
}

function runsEverywhere({ bind, tolerations }: GatewaySpec): boolean {
  return bind !== false && tolerations === undefined;
}

export function gatewayPlacement(
  gateway: GatewaySpec,
  { virtualNodeKeys, noExecuteKeys }: NodeTraits = ORDINARY_NODES,
): Placement {
  const nodeSelector = onLinux(gateway.nodeSelector);
  if (!runsEverywhere(gateway)) return { nodeSelector, tolerations: gateway.tolerations ?? [] };
  const matchExpressions = VIRTUAL_NODES.filter(({ key }) => virtualNodeKeys.includes(key)).map(
    ({ key, value }) => ({ key, operator: 'NotIn', values: [value] }),
  );
  const requiredDuringSchedulingIgnoredDuringExecution = { nodeSelectorTerms: [{ matchExpressions }] };
  return {
    nodeSelector,
    tolerations:
      noExecuteKeys === undefined
        ? [{ operator: 'Exists' }]
        : [
            { operator: 'Exists', effect: 'NoSchedule' },
            { operator: 'Exists', effect: 'PreferNoSchedule' },
            ...noExecuteKeys.map((key) => ({ key, operator: 'Exists', effect: 'NoExecute' })),
          ],
    ...(matchExpressions.length > 0 && {
      affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution } },
    }),
  };
}

/** The inverse of `gatewayPlacement`. Returns undefined for gateways that do not run everywhere. */
export function traitsInTemplate({
  tolerations = [],
  affinity,
}: Partial<SchedulablePod>): NodeTraits | undefined {
  const general = tolerations.filter(({ key }) => key === undefined);
  const toleratesAll = general.some(({ effect }) => effect === undefined);
  if (!toleratesAll && !general.some(({ effect }) => effect === 'PreferNoSchedule')) return undefined;
  const terms = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  return {
    virtualNodeKeys: (terms?.[0]?.matchExpressions ?? []).map(({ key }) => key),
    noExecuteKeys: toleratesAll
      ? undefined
      : tolerations.flatMap(({ key, effect }) => (effect === 'NoExecute' && key !== undefined ? key : [])),
  };
}

/** Adds what the nodes show to what is already known. */
export function traitsOfNodes(
  nodes: readonly NetworkedNode[],
  known: NodeTraits = ORDINARY_NODES,
): NodeTraits {
  const taints = nodes.flatMap((node) => node.taints);
  const usesCilium =
    known.noExecuteKeys !== undefined ||
    nodes.some(({ hasCilium }) => hasCilium === true) ||
    taints.some(({ key }) => key === CILIUM_TAINT);
  const lasting = taints.filter(({ key, effect }) => effect === 'NoExecute' && !TEMPORARY_TAINT.test(key));
  const keys = new Set([...(known.noExecuteKeys ?? []), ...lasting.map(({ key }) => key)]);
  return {
    virtualNodeKeys: VIRTUAL_NODES.filter(
      ({ key, value }) =>
        known.virtualNodeKeys.includes(key) || nodes.some(({ labels }) => labels[key] === value),
    ).map(({ key }) => key),
    noExecuteKeys: usesCilium ? [...keys].toSorted() : undefined,
  };
}

/** For an operator that cannot see the nodes. */
export function assumedTraits(isAutopilot: boolean): NodeTraits {
  return { ...ORDINARY_NODES, virtualNodeKeys: isAutopilot ? [] : VIRTUAL_NODES.map(({ key }) => key) };
}
