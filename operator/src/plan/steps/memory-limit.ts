/**
 * A lower memory limit reaches the pod template only when the replicas can restart under it. Until then, the
 * template keeps its request and limit, and all other changes are rolled out.
 */
import { memoryBudget } from '../../../../node/lib/memory/budget.ts';
import { roundedQuantity } from '../../resource/quantity.ts';
import type { Step } from '../decision.ts';
import { isHibernationReason } from '../hibernation.ts';
import type { MemorySettings, Observed } from '../observed.ts';

export const LIMIT_BELOW_DATA = 'LimitBelowData';

/** The data size that a replica with this memory limit can hold. */
export function safeQuotaOf(limitBytes: number): number {
  return memoryBudget({ memoryBytes: limitBytes }).dataBytes;
}

/**
 * Returning to the limit that a ready replica still runs with, after a higher limit has failed, does not
 * count as lowering it.
 */
export function isLimitLowered({ limit, templateLimit, readyLimit = Infinity }: MemorySettings): boolean {
  return limit !== undefined && templateLimit !== undefined && limit < Math.min(templateLimit, readyLimit);
}

/** Returns what must happen first, or undefined if the template may get the limit of the spec. */
export function holdMemoryLimit({
  memory,
  reports,
  status,
}: Pick<Observed, 'memory' | 'reports' | 'status'>): Step | undefined {
  const { limit, templateLimit = Infinity } = memory;
  if (limit === undefined || !isLimitLowered(memory)) return undefined;
  const usages = [...reports].flatMap(([pod, { usage, cluster }]) =>
    cluster === undefined ? [] : [{ ...usage, pod }],
  );
  const recorded = reports.size === 0 ? status.usage : undefined;
  if (recorded !== undefined && recorded.memoryLimitBytes <= limit) return undefined;
  const safeBytes = safeQuotaOf(limit);
  if (
    Math.max(
      recorded?.dataBytes ?? 0,
      ...usages.map(({ dataBytes, neededBytes = dataBytes }) => neededBytes),
    ) > safeBytes
  ) {
    const kept =
      templateLimit === Infinity ? 'get no limit' : `keep their limit of ${roundedQuantity(templateLimit)}`;
    const message = `spec.resources.limits.memory is ${roundedQuantity(limit)}, which allows ${roundedQuantity(safeBytes)} of data, but the cluster holds more. The pods ${kept} until you raise the limit or delete data`;
    const reason = LIMIT_BELOW_DATA;
    return { reason, message, actions: [], needsPerson: true, event: { type: 'Warning', reason, message } };
  }
  // The status does not tell how much deleted data the replicas would load.
  if (reports.size === 0 && status.conditions.some(({ reason }) => isHibernationReason(reason)))
    return {
      reason: 'WaitingForPods',
      message:
        'the pods are starting with their previous memory limit, so that they can report their data size first',
      actions: [],
    };
  const stale = usages.find(({ peakDataBytes = Infinity }) => peakDataBytes > safeBytes);
  if (stale === undefined) return undefined;
  return {
    reason: 'TakingSnapshot',
    message: `${stale.pod} is taking a snapshot, so that it does not have to load deleted data under the lower memory limit`,
    actions: [{ kind: 'takeSnapshot', pod: stale.pod }],
  };
}
