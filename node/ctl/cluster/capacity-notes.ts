/** The lines of `paxosctl status` about how full the cluster is, and about refused writes. */
import { MIGRATION_ADVICE, REFUSAL_ADVICE, type Usage } from '../../lib/admin-api/capacity.ts';
import type { ReplicaStatus } from '../../lib/admin-api/replica-status.ts';
import { bytesText } from '../../lib/cli/output.ts';

type Status = Pick<
  ReplicaStatus,
  'id' | 'usage' | 'writesRefused' | 'unfinishedMigration' | 'dataQuotaBytes'
>;

/** Pass the leader first, whose figures are the most recent. */
export function capacityNotes(statuses: readonly Status[]): string[] {
  const migration = statuses[0]?.unfinishedMigration;
  return [
    ...dataNotes(statuses),
    ...fullestNotes('Memory', statuses, (usage) => [usage.memoryBytes, usage.memoryLimitBytes]),
    ...fullestNotes('Disk', statuses, (usage) => [usage.diskUsedBytes, usage.diskTotalBytes]),
    ...refusalNotes(statuses),
    ...(migration === undefined ? [] : [`${migration} ${MIGRATION_ADVICE}`]),
  ];
}

function dataNotes([first]: readonly Status[]): string[] {
  if (first === undefined) return [];
  const { usage, dataQuotaBytes } = first;
  const { dataBytes, safeQuotaBytes, budgetEnforced } = usage;
  const quota = dataQuotaBytes === 0 ? ', no quota' : ` of a quota of ${bytesText(dataQuotaBytes)}`;
  const exemption =
    budgetEnforced || safeQuotaBytes === 0
      ? ''
      : `; the safe quota of ${bytesText(safeQuotaBytes)} is not enforced`;
  return [`Data: ${bytesText(dataBytes)}${quota}${exemption}`];
}

function fullestNotes(
  resource: string,
  statuses: readonly Status[],
  figuresOf: (usage: Usage) => readonly [used: number, total: number],
): string[] {
  return statuses
    .flatMap(({ id, usage }) => {
      const [used, total] = figuresOf(usage);
      return total === 0 ? [] : [{ id, used, total }];
    })
    .toSorted((a, b) => b.used / b.total - a.used / a.total)
    .slice(0, 1)
    .map(
      ({ id, used, total }) =>
        `${resource}: ${bytesText(used)} of ${bytesText(total)} at the fullest replica, ${id}`,
    );
}

/** All replicas report a full disk or quota, but each reports only its own lack of memory. */
function refusalNotes(statuses: readonly Status[]): string[] {
  const refusals = statuses.flatMap(({ writesRefused }) => writesRefused ?? []);
  return [...Map.groupBy(refusals, ({ cause }) => cause)].map(([cause, all]) => {
    const messages = (cause === 'memory' ? all : all.slice(0, 1)).map(({ message }) => message);
    return [...messages, REFUSAL_ADVICE[cause]].join(' ');
  });
}
