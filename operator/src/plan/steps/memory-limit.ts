/**
 * A lower memory limit reaches the pod template only when the replicas can restart under it. Until then, the
 * template keeps its request and limit, and all other changes are rolled out.
 */
import { memoryBudget } from '../../../../node/src/memory/budget.ts';
import { roundedQuantity } from '../../resource/quantity.ts';
import type { Step } from '../decision.ts';
import type { Observed } from '../observed.ts';

/** The data size that a replica with this memory limit can hold. */
export function safeQuotaOf(limitBytes: number): number {
  return memoryBudget({ memoryBytes: limitBytes }).dataBytes;
}

/** Returns what must happen first, or undefined if the template may get the limit of the spec. */
export function holdMemoryLimit({
  memory: { limit, templateLimit },
  reports,
  status,
}: Pick<Observed, 'memory' | 'reports' | 'status'>): Step | undefined {
  if (limit === undefined || templateLimit === undefined || limit >= templateLimit) return undefined;
  const safeBytes = safeQuotaOf(limit);
  const usages = [...reports].flatMap(([pod, { usage, cluster }]) =>
    usage === undefined || cluster === undefined ? [] : [{ ...usage, pod }],
  );
  // A hibernated cluster has only the recorded size.
  const sizes = usages.length > 0 ? usages.map(({ dataBytes }) => dataBytes) : [status.usage?.dataBytes ?? 0];
  if (Math.max(...sizes) > safeBytes) {
    const kept =
      templateLimit === Infinity ? 'get no limit' : `keep their limit of ${roundedQuantity(templateLimit)}`;
    const message = `spec.resources.limits.memory is ${roundedQuantity(limit)}, which allows ${roundedQuantity(safeBytes)} of data, and the cluster has more (status.usage.data). The pods ${kept} until you raise it or delete data`;
    const reason = 'LimitBelowData';
    return { reason, message, actions: [], needsPerson: true, event: { type: 'Warning', reason, message } };
  }
  const stale = usages.find(({ peakDataBytes = Infinity }) => peakDataBytes > safeBytes);
  if (stale === undefined) return undefined;
  return {
    reason: 'TakingSnapshot',
    message: `${stale.pod} takes a snapshot, so that it need not load deleted data under the lower memory limit`,
    actions: [{ kind: 'takeSnapshot', pod: stale.pod }],
  };
}
