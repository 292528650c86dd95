/** An index in database 0 prevents sharding for as long as it exists, whether or not a client uses it. */
import { type ReplicaFindings, SEARCH_INDEX_REASON } from '../../../lib/admin-api/sharding-findings.ts';
import type { ReplicaStatus } from '../../replica/replica-api.ts';
import { NO_SENDER } from './finding-table.ts';

export function withIndexFinding(
  report: ReplicaFindings,
  { searchIndexes }: ReplicaStatus,
  nowMs: number,
): ReplicaFindings {
  const count = searchIndexes.filter(({ db }) => db === 0).length;
  if (count === 0) return report;
  const finding = {
    reason: SEARCH_INDEX_REASON,
    command: 'ft.create',
    script: '',
    call: '',
    ...NO_SENDER,
    remedy:
      'Sharding cannot be enabled while database 0 has a search index. Remove it with FT.DROPINDEX, or use a database other than 0.',
    isOverflow: false,
    count,
    firstAtMs: nowMs,
    lastAtMs: nowMs,
  };
  return { ...report, findings: [...report.findings, finding] };
}
