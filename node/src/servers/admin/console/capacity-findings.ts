/** Findings about refused writes, and about data that approaches a limit. */
import { REFUSAL_ADVICE, type RefusalCause, type WritesRefused } from '../../../../lib/admin-api/capacity.ts';
import type { ClusterView } from './cluster-view.ts';
import type { ConsoleStatus } from './console-status.ts';
import type { Finding } from './finding.ts';

/** Above this share of the quota, there is little time left to act. */
const QUOTA_SHARE_NOTABLE = 0.9;

const REFUSALS: Readonly<Record<RefusalCause, Pick<Finding, 'code' | 'document'>>> = {
  disk: { code: 'disk-full', document: 'runbooks/PaxosKVWritesStoppedByDisk.md' },
  quota: { code: 'quota-used-up', document: 'operate/memory.md#the-data-quota' },
  memory: { code: 'memory-low', document: 'operate/memory.md#near-the-limit' },
};

/**
 * A full disk or quota stops writes in the whole cluster, so the leader's status is used for these causes. A
 * lack of memory stops writes only on the affected replica.
 */
export function refusedWrites(view: ClusterView): Finding[] {
  const shared = leadingStatus(view).writesRefused;
  const ofCluster = shared === undefined || shared.cause === 'memory' ? [] : [refusalFinding(shared)];
  const ofReplicas = view.replicas.flatMap(({ id, status }) =>
    status?.writesRefused?.cause === 'memory'
      ? [{ ...refusalFinding(status.writesRefused), subject: id }]
      : [],
  );
  return [...ofCluster, ...ofReplicas];
}

function refusalFinding({ cause, message }: WritesRefused): Finding {
  const advice = `Reads and deletes still work. ${REFUSAL_ADVICE[cause]}`;
  return { ...REFUSALS[cause], level: 'critical', sentence: message, advice };
}

export function quotaNearlyReached(view: ClusterView): Finding[] {
  const status = leadingStatus(view);
  const { bytes, evictableBytes, quotaBytes } = status.data;
  // A cache is meant to be full.
  const share = quotaBytes === 0 ? 0 : (bytes - evictableBytes) / quotaBytes;
  if (share < QUOTA_SHARE_NOTABLE || (share > 1 && status.writesRefused?.cause === 'quota')) return [];
  return [
    {
      code: 'quota-nearly-used-up',
      level: 'warning',
      sentence: `${percent(share)} of the data quota is used.`,
      advice: REFUSAL_ADVICE.quota,
      document: 'operate/memory.md#the-data-quota',
    },
  ];
}

/** In an exempt cluster without a lower quota of its own, nothing stops the data at the safe quota. */
export function safeQuotaNearlyReached(view: ClusterView): Finding[] {
  const { usage, data } = leadingStatus(view);
  const safeBytes = usage.safeQuotaBytes;
  const isProtected = usage.budgetEnforced || (data.quotaBytes > 0 && data.quotaBytes <= safeBytes);
  if (safeBytes === 0 || isProtected || data.bytes < safeBytes * QUOTA_SHARE_NOTABLE) return [];
  return [
    {
      code: 'safe-quota-not-enforced',
      level: 'warning',
      sentence: `The data takes ${percent(data.bytes / safeBytes)} of what the smallest member can safely hold, and no quota enforces that limit.`,
      advice:
        'Raise the memory limit of all replicas or delete keys, before the replicas run out of memory. Then run CONFIG SET enforce-memory-budget yes',
      document: 'reference/memory.md#upgraded-clusters',
    },
  ];
}

function leadingStatus({ leader, here }: ClusterView): ConsoleStatus {
  return leader?.status ?? here;
}

function percent(share: number): string {
  return `${Math.floor(share * 100)} %`;
}
