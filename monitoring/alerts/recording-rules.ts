/** Recording rules for expressions that several alerts use. Their names are level:metric:operation. */
import { AT_LEADER, type RecordingRule } from './alert.ts';

const VOTERS = 'paxoskv_members{role="voter"}';

/** One log segment, and the margin that a replica adds to the size of a snapshot. */
const DISK_MARGIN_BYTES = (32 + 2) * 1024 * 1024;

function p99(record: string, metric: string): RecordingRule {
  return {
    record,
    expr: `histogram_quantile(0.99, sum by (namespace, job, paxoskv_dev_cluster, pod, instance, le) (rate(${metric}_bucket[5m])))`,
  };
}

export const RECORDING_RULES: readonly RecordingRule[] = [
  {
    // Keeps the last known number while no replica responds, as long as the cluster has scrape targets.
    record: 'paxoskv:voters:count',
    expr: `max by (namespace, job, paxoskv_dev_cluster) (${VOTERS}) or max by (namespace, job, paxoskv_dev_cluster) (last_over_time(paxoskv:voters:count[10m]) and on (namespace, job, paxoskv_dev_cluster) up)`,
  },
  {
    record: 'paxoskv:voters_answering:count',
    expr: 'sum by (namespace, job, paxoskv_dev_cluster) (paxoskv_is_voter) or 0 * paxoskv:voters:count',
  },
  p99('paxoskv:log_fsync_seconds:p99_5m', 'paxoskv_log_fsync_duration_seconds'),
  p99('paxoskv:round_seconds:p99_5m', 'paxoskv_round_duration_seconds'),
  {
    // A replica refuses writes rather than let its log take the space for one snapshot, and keeps that
    // reserve while it writes another. So writes can stop when this reaches 0, however much is free.
    record: 'paxoskv:disk_headroom:ratio',
    expr: `clamp_min(paxoskv_disk_free_bytes - 2 * paxoskv_data_bytes - ${DISK_MARGIN_BYTES}, 0) / paxoskv_disk_size_bytes`,
  },
  {
    record: 'paxoskv:data_quota:ratio',
    // A cache is meant to be full.
    expr: `max by (namespace, job, paxoskv_dev_cluster) ((paxoskv_data_bytes - paxoskv_data_evictable_bytes) / (paxoskv_data_quota_bytes > 0) ${AT_LEADER})`,
  },
  {
    record: 'paxoskv:data_of_memory:ratio',
    // A replica with values on disk holds only a part of its data in memory.
    expr: '((paxoskv_data_resident_bytes and paxoskv_data_cold_bytes > 0) or paxoskv_data_bytes) / paxoskv_memory_limit_bytes',
  },
  { record: 'paxoskv:heap_used:ratio', expr: 'nodejs_heap_size_used_bytes / paxoskv_heap_limit_bytes' },
  {
    // Each clock is compared with Prometheus' own clock, which cancels out.
    record: 'paxoskv:clock_spread:seconds',
    expr: 'max by (namespace, job, paxoskv_dev_cluster) (paxoskv_clock_seconds - timestamp(paxoskv_clock_seconds)) - min by (namespace, job, paxoskv_dev_cluster) (paxoskv_clock_seconds - timestamp(paxoskv_clock_seconds))',
  },
  {
    // The slot at which the digests differ. Digests of different slots cannot be compared.
    record: 'paxoskv:digests_differ:slot',
    expr:
      'max by (namespace, job, paxoskv_dev_cluster, interval) (paxoskv_digest_checkpoint_slot) == min by (namespace, job, paxoskv_dev_cluster, interval) (paxoskv_digest_checkpoint_slot)' +
      ' and (max by (namespace, job, paxoskv_dev_cluster, interval) (paxoskv_digest_checkpoint) != min by (namespace, job, paxoskv_dev_cluster, interval) (paxoskv_digest_checkpoint))',
  },
];
