/** Disk space, data quota and memory. */
import { type Alert, AT_LEADER, CLUSTER, REPLICA } from './alert.ts';

/**
 * Between two snapshots the log grows by the size of the data or by this amount, whichever is larger. A
 * snapshot can leave the same amount untrimmed.
 */
const SNAPSHOT_BYTES_MIN = 64 * 1024 * 1024;
/** Upper bound of a trimmed log: twice the above, spare segments, and the writes during a snapshot. */
const LOG_BYTES = `2 * clamp_min(paxoskv_data_bytes, ${SNAPSHOT_BYTES_MIN}) + ${4 * SNAPSHOT_BYTES_MIN}`;

export const CAPACITY_ALERTS: readonly Alert[] = [
  {
    name: 'PaxosKVDiskNearlyFull',
    severity: 'warning',
    for: '5m',
    // The headroom falls as the log grows, dips while a snapshot is written, and then recovers. The quartile
    // follows the low part of that cycle without the dip, and a snapshot does not restart the timer.
    expr: 'quantile_over_time(0.25, paxoskv:disk_headroom:ratio[10m]) < 0.15',
    summary: `The disk of ${REPLICA} is nearly full`,
    description:
      '{{ $value | humanizePercentage }} of the disk is free beyond the space that snapshots need. At 0%, the cluster may refuse writes that add data. Reads and deletes still work.',
  },
  {
    name: 'PaxosKVWritesStoppedByDisk',
    severity: 'critical',
    for: '1m',
    // Followers may not know yet that there is space again.
    expr: `max by (namespace, job, paxoskv_dev_cluster) (paxoskv_growth_stopped_by_disk == 1 ${AT_LEADER})`,
    summary: `${CLUSTER} refuses writes: a disk is full`,
    description:
      'Either the leader or too many followers have no disk space for the log. Reads and deletes still work. Writes resume as soon as there is space.',
  },
  {
    name: 'PaxosKVQuotaFills',
    severity: 'warning',
    for: '15m',
    // The range is shorter than `for`, so that an import or a lower quota does not fire the alert. Below a
    // quarter of the quota, a growing queue is usually a batch of jobs that will drain.
    expr: '(1 - (paxoskv:data_quota:ratio > 0.25 < 1)) / (deriv(paxoskv:data_quota:ratio[10m]) > 0) / 3600 < 12',
    summary: `The data of ${CLUSTER} will reach its quota within hours`,
    description:
      'At the present rate of growth, the data quota will be full in {{ $value | printf "%.1f" }} hours. The cluster then refuses writes that add data.',
  },
  {
    name: 'PaxosKVQuotaNearlyReached',
    severity: 'warning',
    for: '10m',
    expr: 'paxoskv:data_quota:ratio > 0.85 and paxoskv:data_quota:ratio < 1',
    summary: `The data of ${CLUSTER} has nearly reached its quota`,
    description:
      '{{ $value | humanizePercentage }} of the data quota is used. At 100% the cluster refuses writes that add data.',
  },
  {
    name: 'PaxosKVQuotaReached',
    severity: 'critical',
    for: '1m',
    expr: 'paxoskv:data_quota:ratio >= 1',
    summary: `${CLUSTER} refuses writes: the data quota is used up`,
    description:
      '{{ $value | humanizePercentage }} of the data quota is used. Writes that add data fail with OOM. Reads and deletes still work.',
  },
  {
    name: 'PaxosKVSafeQuotaNearlyReached',
    severity: 'warning',
    for: '10m',
    // Only an exempt cluster has no quota, or one above the safe quota. It evicts nothing at the safe quota.
    expr: `max by (namespace, job, paxoskv_dev_cluster) ((paxoskv_data_bytes / (paxoskv_data_safe_quota_bytes > 0) > 0.85 unless (paxoskv_data_quota_bytes > 0) <= paxoskv_data_safe_quota_bytes unless paxoskv_data_volume_quota_bytes > 0) ${AT_LEADER})`,
    summary: `The data of ${CLUSTER} is outgrowing the memory of its replicas`,
    description:
      'The data uses {{ $value | humanizePercentage }} of the safe quota, which this cluster does not enforce. Above it, the kernel may kill the replicas (OOMKilled).',
  },
  {
    name: 'PaxosKVMemoryNearlyFull',
    severity: 'critical',
    for: '1m',
    // The second condition ignores garbage, which is collected within 15 minutes.
    expr: 'paxoskv:data_of_memory:ratio > 0.85 or min_over_time(paxoskv:heap_used:ratio[15m]) > 0.9',
    summary: `The memory of ${REPLICA} is nearly full`,
    description:
      '{{ $value | humanizePercentage }} is in use: either data is filling the memory limit, or clients and watches are filling the JavaScript heap. At 100%, the process exits. All replicas hold the same data, so the others are close to their limit as well.',
  },
  {
    name: 'PaxosKVMemoryFills',
    severity: 'warning',
    for: '5m',
    expr: 'paxoskv:data_of_memory:ratio > 0.7 and paxoskv:data_of_memory:ratio <= 0.85',
    summary: `The memory of ${REPLICA} is filling up`,
    description:
      'The data uses {{ $value | humanizePercentage }} of the memory limit, and all replicas hold the same data. When the memory is full, the kernel kills the processes.',
  },
  {
    name: 'PaxosKVContainerMemoryNearlyFull',
    severity: 'warning',
    for: '10m',
    expr: 'process_resident_memory_bytes / paxoskv_memory_limit_bytes > 0.95',
    summary: `${REPLICA} is close to its memory limit`,
    description:
      'The process uses {{ $value | humanizePercentage }} of the memory of its container or machine. Above the limit, the kernel kills it (OOMKilled).',
  },
  {
    name: 'PaxosKVLogGrows',
    severity: 'warning',
    for: '15m',
    // The log that is kept for a standby has its own limit.
    expr: `((paxoskv_log_size_bytes - paxoskv_log_retained_bytes) > ${LOG_BYTES})`,
    summary: `The log of ${REPLICA} is not trimmed`,
    description:
      'The log has grown to {{ $value | humanize1024 }}B. Either snapshots are failing, or a peer is still reading an old snapshot. A long log slows down restarts and fills the disk.',
  },
];
