/**
 * Predicts from labels and taints whether the scheduler may put a pod on a node. Resources are not
 * considered.
 */
import type { V1NodeSelectorRequirement, V1PodSpec, V1Taint, V1Toleration } from '@kubernetes/client-node';
import type { Manifest } from './manifest.ts';

export type SchedulablePod = Manifest<V1PodSpec>;

const SYSTEM_LABEL = 'kubernetes.io/os';

/** The images exist only for Linux, and a Windows node has no taint unless its administrator adds one. */
export function onLinux(nodeSelector: Readonly<Record<string, string>> = {}): Record<string, string> {
  return { [SYSTEM_LABEL]: 'linux', ...nodeSelector };
}

export interface SelectableNode {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  /** Kubernetes also taints a node that is cordoned or not ready. */
  readonly taints: readonly Manifest<V1Taint>[];
}

export function mayRunOn(
  { nodeSelector = {}, tolerations = [], affinity }: Partial<SchedulablePod>,
  { name, labels, taints }: SelectableNode,
): boolean {
  const terms = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  const hasAffinity = terms?.some(
    ({ matchExpressions = [], matchFields = [] }) =>
      matchExpressions.length + matchFields.length > 0 &&
      matchExpressions.every((requirement) => meets(labels[requirement.key], requirement)) &&
      matchFields.every((requirement) => meets(name, requirement)),
  );
  return (
    // The template of an earlier release does not select Linux, but its pods cannot start anywhere else.
    (labels[SYSTEM_LABEL] ?? 'linux') === 'linux' &&
    hasAffinity !== false &&
    Object.entries(nodeSelector).every(([key, value]) => labels[key] === value) &&
    // This includes PreferNoSchedule, which outweighs the preference for spreading.
    taints.every((taint) => tolerations.some((toleration) => tolerates(toleration, taint)))
  );
}

function meets(
  value: string | undefined,
  { operator, values = [] }: Manifest<V1NodeSelectorRequirement>,
): boolean {
  if (value === undefined) return operator === 'NotIn' || operator === 'DoesNotExist';
  switch (operator) {
    case 'In':
      return values.includes(value);
    case 'NotIn':
      return !values.includes(value);
    case 'Gt':
      return Number(value) > Number(values[0]);
    case 'Lt':
      return Number(value) < Number(values[0]);
    default:
      return operator === 'Exists';
  }
}

function tolerates(
  { key = '', operator, value = '', effect = '' }: Manifest<V1Toleration>,
  taint: Manifest<V1Taint>,
): boolean {
  return (
    (key === '' || key === taint.key) &&
    (effect === '' || effect === taint.effect) &&
    (operator === 'Exists' || value === (taint.value ?? ''))
  );
}
