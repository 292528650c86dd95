/** The disk: a replica acknowledges a write only after it has synced it. */
import type { PanelRow } from '../panels/dashboard-layout.ts';
import { graph } from '../panels/graph.ts';
import { heatMap } from '../panels/heat-map.ts';
import { ofPods, PER_POD } from '../panels/label-selectors.ts';
import { units } from '../panels/panel.ts';
import { buckets, increase, quantile, rate, sum } from '../panels/promql.ts';
import { CRITICAL, OK, warnAbove, warnBelow } from '../panels/thresholds.ts';
import { timeline } from '../panels/timeline.ts';

export const disk: PanelRow = {
  title: 'Disk',
  panels: [
    heatMap({
      title: 'Log syncs',
      shows: 'Distribution of the time to write a batch to the log and sync it, on the selected pods.',
      normal: 'One narrow band: below 1 ms on a good local disk, 1 to 5 ms on most network volumes.',
      ifNot:
        'A second band at tens or hundreds of milliseconds means that a volume has reached its I/O limit, or that another process on the node is using the disk. Select one pod at a time to find the disk.',
      expression: buckets(ofPods, 'paxoskv_log_fsync_duration_seconds'),
      unit: units.seconds,
      width: 12,
    }),
    graph({
      title: 'Log sync latency, p99',
      shows:
        'The 99th percentile of the log sync latency of each selected pod. "in progress" is the time that the current write has taken so far.',
      normal: 'Below 25 ms, and similar on all pods.',
      ifNot:
        'If one pod is slow, move it to another node or give it another volume while the other replicas keep serving. If all pods are slow, use a faster storage class. If a write never completes, the disk is hanging. A leader whose disk stalls steps down.',
      queries: [
        {
          expression: quantile(0.99, ofPods, 'paxoskv_log_fsync_duration_seconds', PER_POD),
          legend: '{{pod}}',
        },
        { expression: ofPods('paxoskv_log_write_under_way_seconds'), legend: '{{pod}} in progress' },
      ],
      unit: units.seconds,
      thresholds: warnAbove(0.025, 0.25),
      width: 12,
    }),
    graph({
      title: 'Log writes',
      shows: 'Bytes per second that each selected pod writes to its log.',
      normal: "The same on all pods: the size of the clients' writes, plus a few dozen bytes per slot.",
      ifNot:
        "If this is close to the volume's throughput limit, use a faster volume. Snapshots periodically need additional throughput.",
      queries: [
        { expression: sum(rate(ofPods('paxoskv_log_written_bytes_total')), PER_POD), legend: '{{pod}}' },
      ],
      unit: units.bytesPerSecond,
      width: 8,
    }),
    graph({
      title: 'Free disk space by pod',
      shows: "Percentage of free space on the file system that holds each selected pod's data directory.",
      normal: 'A sawtooth: it falls while the log grows and rises after each snapshot. Never below 25%.',
      ifNot:
        'If the low points keep falling, the data is growing. Enlarge the volume (`spec.storage.size`) or set a data quota (`spec.engine.dataQuota`).',
      queries: [
        {
          expression: `${ofPods('paxoskv_disk_free_bytes')} / ${ofPods('paxoskv_disk_size_bytes')}`,
          legend: '{{pod}}',
        },
      ],
      unit: units.share,
      thresholds: warnBelow(0.1, 0.25),
      width: 8,
    }),
    timeline({
      title: 'Writes refused by a full disk',
      shows: "Whether each selected pod refuses writes that add data, because the leader's disk is full.",
      normal: 'Always no.',
      ifNot: 'Enlarge the volume, or delete keys, which still works. Writes resume within seconds.',
      query: { expression: ofPods('paxoskv_growth_stopped_by_disk'), legend: '{{pod}}' },
      valueTexts: [
        { value: 0, text: 'no', color: OK },
        { value: 1, text: 'disk full', color: CRITICAL },
      ],
      width: 8,
    }),
    graph({
      title: 'Log size',
      shows: "Size of each selected pod's log files, including preallocated space.",
      normal: 'It grows in files of 32 MiB and falls after each snapshot.',
      ifNot:
        'If the log never shrinks, the pod is not taking snapshots, a standby still needs the log, or a replica that is catching up is still reading an old snapshot.',
      queries: [{ expression: ofPods('paxoskv_log_size_bytes'), legend: '{{pod}}' }],
      unit: units.bytes,
      width: 12,
    }),
    graph({
      title: 'Snapshot size',
      shows: 'Bytes of the snapshots that each selected pod took of its own state per interval.',
      normal: 'About the size of the data in memory for each snapshot.',
      ifNot: 'It grows with the data. The volume needs space for two snapshots and the log.',
      queries: [
        {
          expression: sum(increase(ofPods('paxoskv_snapshots_taken_bytes_total')), PER_POD),
          legend: '{{pod}}',
        },
      ],
      unit: units.bytes,
      width: 12,
      form: 'bars',
    }),
  ],
};
