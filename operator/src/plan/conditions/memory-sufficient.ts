import { roundedQuantity } from '../../resource/quantity.ts';
import type { ClusterState } from '../cluster-state.ts';
import { reportsOf } from '../cluster-view.ts';
import type { Condition } from '../decision.ts';
import { isRolledOut, type MemorySettings, type Observed, type ReplicaReport } from '../observed.ts';
import { failureSummary, OOM_KILLED, recentFailures } from '../pod-trouble.ts';
import { holdMemoryLimit, LIMIT_BELOW_DATA, safeQuotaOf } from '../steps/memory-limit.ts';

/** The same minimum as in the validation rule for newly set memory values. */
const REQUEST_BYTES_MIN = 1_000_000;

type Finding = Omit<Condition, 'type'>;

/** Whether the data, the quota and the memory limit fit together. It is a warning, and affects nothing. */
export function memorySufficient(state: ClusterState): Condition {
  return { type: 'MemorySufficient', ...findingOf(state) };
}

function findingOf({ observed, clusterId, view }: ClusterState): Finding {
  const killed = recentFailures(observed).find(({ reason }) => reason === OOM_KILLED);
  if (killed !== undefined) return { status: 'False', ...failureSummary(killed, observed) };
  const held = holdMemoryLimit(observed);
  if (held?.needsPerson === true) return { status: 'False', reason: held.reason, message: held.message };
  const { request = 0 } = observed.memory;
  if (request > 0 && request < REQUEST_BYTES_MIN) {
    const message = `spec.resources.requests.memory reserves only ${request} bytes. A plain number means bytes, and the suffix m means thousandths of a byte. For megabytes, write M or Mi`;
    return { status: 'False', reason: 'RequestTooSmall', message };
  }
  if (clusterId === undefined)
    return { status: 'Unknown', reason: 'NotFounded', message: 'the cluster is not bootstrapped yet' };
  const report = view?.leader.report ?? reportsOf(observed, clusterId)[0]?.[1];
  if (report === undefined)
    return { status: 'Unknown', reason: 'NoAnswer', message: 'no replica is responding to the operator' };
  const imposed = imposedLimit(observed);
  if (imposed === undefined) return quotaFinding(observed.memory, report);
  const finding =
    dataFinding(imposed, report) ?? quotaFinding({ ...observed.memory, limit: imposed }, report);
  const origin = `A LimitRange or another policy has set this limit on a pod, and spec.resources.limits.memory overrides the default of a LimitRange`;
  return { ...finding, message: `${finding.message}. ${origin}` };
}

/** The lowest limit of a pod, if it is below that of the spec although all pods are up to date. */
function imposedLimit(observed: Observed): number | undefined {
  const { limit = Infinity, readyLimit = Infinity } = observed.memory;
  return isRolledOut(observed) && readyLimit < limit ? readyLimit : undefined;
}

function dataFinding(limit: number, { usage }: ReplicaReport): Finding | undefined {
  if ((usage.neededBytes ?? usage.dataBytes) <= safeQuotaOf(limit)) return undefined;
  const message = `the cluster holds more than the ${roundedQuantity(safeQuotaOf(limit))} of data that the memory limit of ${roundedQuantity(limit)} allows`;
  return { status: 'False', reason: LIMIT_BELOW_DATA, message };
}

function quotaFinding({ limit, quota }: MemorySettings, { usage }: ReplicaReport): Finding {
  // Without a limit, replicas plan with the memory of their nodes. They report 0 for "none" and "unknown".
  const safe = limit === undefined ? usage.safeQuotaBytes || Infinity : safeQuotaOf(limit);
  const configured = quota ?? (usage.configuredQuotaBytes || undefined);
  const source =
    limit === undefined ? 'the memory of the smallest node' : `the memory limit of ${roundedQuantity(limit)}`;
  const allowed = (): string => `the ${roundedQuantity(safe)} of data that ${source} allows`;
  const isExempt = !usage.budgetEnforced && usage.safeQuotaBytes > 0;
  if (isExempt && (configured === undefined || configured > safe)) {
    const message = `no quota limits the data to the available memory, so writes can cause the pods to be OOM-killed. This cluster has older data, and is exempt from the memory budget. Set spec.engine.dataQuota to at most ${allowed()}, or run CONFIG SET enforce-memory-budget yes`;
    return { status: 'False', reason: 'QuotaNotEnforced', message };
  }
  const volumeBytes = usage.volumeQuotaBytes ?? 0;
  if (configured !== undefined && configured > Math.max(safe, volumeBytes)) {
    const field = quota === undefined ? 'maxmemory' : 'spec.engine.dataQuota';
    const limited =
      volumeBytes > safe
        ? `the ${roundedQuantity(volumeBytes)} of data that its volumes allow. Raise spec.storage.size`
        : `${allowed()}. Raise spec.resources.limits.memory`;
    const message = `${field} is ${roundedQuantity(configured)}, but the cluster can hold only ${limited}, or lower the quota`;
    return { status: 'False', reason: 'QuotaExceedsMemory', message };
  }
  return limit === undefined
    ? {
        status: 'False',
        reason: 'NoMemoryLimit',
        message:
          'each replica assumes that it can use all the memory of its node. Set spec.resources.limits.memory',
      }
    : { status: 'True', reason: 'QuotaFits', message: `the quota keeps the cluster within ${allowed()}` };
}
