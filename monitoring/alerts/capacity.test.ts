import {
  type AlertCase,
  CLUSTER_LABELS,
  type Course,
  ofReplica,
  REPLICA_LABELS,
  testAlerts,
} from './testing/alert-case.ts';

const MIB = 1024 * 1024;
const leads = { series: ofReplica(0, 'paxoskv_is_leader'), well: 1 };
const quota = { series: ofReplica(0, 'paxoskv_data_quota_bytes'), well: 1_000 * MIB };

function diskCase(
  volume: Record<'sizeMib' | 'dataMib' | 'faultFreeMib' | 'belowFreeMib', number>,
): AlertCase {
  return {
    name: 'PaxosKVDiskNearlyFull',
    series: [
      { series: ofReplica(0, 'paxoskv_disk_size_bytes'), well: volume.sizeMib * MIB },
      { series: ofReplica(0, 'paxoskv_data_bytes'), well: volume.dataMib * MIB },
      {
        series: ofReplica(0, 'paxoskv_disk_free_bytes'),
        well: 0.7 * volume.sizeMib * MIB,
        fault: { is: volume.faultFreeMib * MIB },
        below: { is: volume.belowFreeMib * MIB },
      },
    ],
    labels: REPLICA_LABELS,
    summary: 'The disk of demo-0 of shop/demo-peers is nearly full',
    description:
      '14% of the disk is free beyond the space that snapshots need. At 0%, the cluster may refuse writes that add data. Reads and deletes still work.',
  };
}

/** While the safe quota is the one in effect, the same data does not raise this alert. */
function exemptCase(quotaBytes: number): AlertCase {
  return {
    name: 'PaxosKVSafeQuotaNearlyReached',
    series: [
      leads,
      { series: ofReplica(0, 'paxoskv_data_safe_quota_bytes'), well: 1_000 * MIB },
      { series: ofReplica(0, 'paxoskv_data_bytes'), well: 860 * MIB, below: { is: 850 * MIB } },
      { ...quota, fault: { is: quotaBytes }, below: { is: quotaBytes } },
    ],
    labels: CLUSTER_LABELS,
    summary: 'The data of shop/demo-peers is outgrowing the memory of its replicas',
    description:
      'The data uses 86% of the safe quota, which this cluster does not enforce. Above it, the kernel may kill the replicas (OOMKilled).',
  };
}

function fillingCase(below: Course): AlertCase {
  const fault = { is: { perMinute: MIB, from: 403 * MIB } };
  return {
    name: 'PaxosKVQuotaFills',
    series: [
      leads,
      quota,
      { series: ofReplica(0, 'paxoskv_data_bytes'), well: 400 * MIB, fault, below: { is: below } },
      { series: ofReplica(0, 'paxoskv_data_evictable_bytes'), well: 0 },
    ],
    labels: CLUSTER_LABELS,
    summary: 'The data of shop/demo-peers will reach its quota within hours',
    description:
      'At the present rate of growth, the data quota will be full in 9.2 hours. The cluster then refuses writes that add data.',
  };
}

testAlerts('capacity', [
  diskCase({ sizeMib: 100_000, dataMib: 0, faultFreeMib: 14_034, belowFreeMib: 15_100 }),
  // Writes stop on these volumes while 17% and 23% are still free.
  diskCase({ sizeMib: 300, dataMib: 17, faultFreeMib: 110, belowFreeMib: 114 }),
  diskCase({ sizeMib: 10_000, dataMib: 2_283, faultFreeMib: 6_000, belowFreeMib: 6_110 }),
  {
    name: 'PaxosKVWritesStoppedByDisk',
    series: [
      leads,
      { series: ofReplica(0, 'paxoskv_growth_stopped_by_disk'), well: 0, fault: { is: 1 } },
      // A follower that does not know yet that there is space again.
      { series: ofReplica(1, 'paxoskv_is_leader'), well: 0 },
      { series: ofReplica(1, 'paxoskv_growth_stopped_by_disk'), well: 1 },
    ],
    labels: CLUSTER_LABELS,
    summary: 'shop/demo-peers refuses writes: a disk is full',
    description:
      'Either the leader or too many followers have no disk space for the log. Reads and deletes still work. Writes resume as soon as there is space.',
  },
  fillingCase({ perMinute: 0.75 * MIB, from: 400 * MIB }),
  // The same growth does not fire the alert while little of the quota is used.
  fillingCase({ perMinute: 2 * MIB, from: 100 * MIB }),
  {
    name: 'PaxosKVQuotaNearlyReached',
    series: [
      leads,
      quota,
      {
        series: ofReplica(0, 'paxoskv_data_bytes'),
        well: 500 * MIB,
        fault: { is: 960 * MIB },
        below: { is: 950 * MIB },
      },
      { series: ofReplica(0, 'paxoskv_data_evictable_bytes'), well: 100 * MIB },
    ],
    labels: CLUSTER_LABELS,
    summary: 'The data of shop/demo-peers has nearly reached its quota',
    description: '86% of the data quota is used. At 100% the cluster refuses writes that add data.',
  },
  {
    name: 'PaxosKVQuotaReached',
    series: [
      leads,
      quota,
      {
        series: ofReplica(0, 'paxoskv_data_bytes'),
        well: 500 * MIB,
        fault: { is: 1_001 * MIB },
        below: { is: 999 * MIB },
      },
      { series: ofReplica(0, 'paxoskv_data_evictable_bytes'), well: 0 },
      // No quota.
      { series: ofReplica(1, 'paxoskv_data_quota_bytes'), well: 0 },
      { series: ofReplica(1, 'paxoskv_data_bytes'), well: 990 * MIB },
    ],
    labels: CLUSTER_LABELS,
    summary: 'shop/demo-peers refuses writes: the data quota is used up',
    description:
      '100.1% of the data quota is used. Writes that add data fail with OOM. Reads and deletes still work.',
  },
  exemptCase(0),
  exemptCase(2_000 * MIB),
  {
    name: 'PaxosKVMemoryNearlyFull',
    series: [
      { series: ofReplica(0, 'paxoskv_heap_limit_bytes'), well: 1_000 },
      {
        series: ofReplica(0, 'nodejs_heap_size_used_bytes'),
        well: 300,
        fault: { is: 910 },
        below: { is: 900 },
      },
    ],
    labels: REPLICA_LABELS,
    summary: 'The memory of demo-0 of shop/demo-peers is nearly full',
    description:
      '91% is in use: either data is filling the memory limit, or clients and watches are filling the JavaScript heap. At 100%, the process exits. All replicas hold the same data, so the others are close to their limit as well.',
  },
  {
    name: 'PaxosKVMemoryNearlyFull',
    series: [
      { series: ofReplica(0, 'paxoskv_memory_limit_bytes'), well: 1_000 },
      { series: ofReplica(0, 'paxoskv_data_bytes'), well: 300, fault: { is: 860 }, below: { is: 850 } },
    ],
    labels: REPLICA_LABELS,
    summary: 'The memory of demo-0 of shop/demo-peers is nearly full',
    description:
      '86% is in use: either data is filling the memory limit, or clients and watches are filling the JavaScript heap. At 100%, the process exits. All replicas hold the same data, so the others are close to their limit as well.',
  },
  {
    name: 'PaxosKVMemoryFills',
    series: [
      { series: ofReplica(0, 'paxoskv_memory_limit_bytes'), well: 1_000 },
      { series: ofReplica(0, 'paxoskv_data_bytes'), well: 300, fault: { is: 720 }, below: { is: 700 } },
    ],
    labels: REPLICA_LABELS,
    summary: 'The memory of demo-0 of shop/demo-peers is filling up',
    description:
      'The data uses 72% of the memory limit, and all replicas hold the same data. When the memory is full, the kernel kills the processes.',
  },
  {
    name: 'PaxosKVContainerMemoryNearlyFull',
    series: [
      { series: ofReplica(0, 'paxoskv_memory_limit_bytes'), well: 1_000 },
      {
        series: ofReplica(0, 'process_resident_memory_bytes'),
        well: 700,
        fault: { is: 970 },
        below: { is: 950 },
      },
    ],
    labels: REPLICA_LABELS,
    summary: 'demo-0 of shop/demo-peers is close to its memory limit',
    description:
      'The process uses 97% of the memory of its container or machine. Above the limit, the kernel kills it (OOMKilled).',
  },
  {
    name: 'PaxosKVLogGrows',
    series: [
      { series: ofReplica(0, 'paxoskv_data_bytes'), well: 100 * MIB },
      {
        series: ofReplica(0, 'paxoskv_log_size_bytes'),
        well: 200 * MIB,
        fault: { is: 512 * MIB },
        below: { is: 456 * MIB },
      },
      { series: ofReplica(0, 'paxoskv_log_retained_bytes'), well: 0 },
    ],
    labels: REPLICA_LABELS,
    summary: 'The log of demo-0 of shop/demo-peers is not trimmed',
    description:
      'The log has grown to 512MiB. Either snapshots are failing, or a peer is still reading an old snapshot. A long log slows down restarts and fills the disk.',
  },
  {
    name: 'PaxosKVLogGrows',
    series: [
      { series: ofReplica(0, 'paxoskv_data_bytes'), well: 100 * MIB },
      { series: ofReplica(0, 'paxoskv_log_size_bytes'), well: 512 * MIB },
      { series: ofReplica(0, 'paxoskv_log_retained_bytes'), well: 56 * MIB, fault: { is: 0 } },
    ],
    labels: REPLICA_LABELS,
    summary: 'The log of demo-0 of shop/demo-peers is not trimmed',
    description:
      'The log has grown to 512MiB. Either snapshots are failing, or a peer is still reading an old snapshot. A long log slows down restarts and fills the disk.',
  },
]);
