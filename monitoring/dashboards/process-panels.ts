/** Panels about a Node.js process, for replicas and operators: CPU, event loop, memory. */
import type { Builder } from '@grafana/grafana-foundation-sdk/cog';
import type { Panel } from '@grafana/grafana-foundation-sdk/dashboard';
import { graph } from './panels/graph.ts';
import { PER_POD, type Select } from './panels/label-selectors.ts';
import { units } from './panels/panel.ts';
import { rate, sum } from './panels/promql.ts';
import { warnAbove } from './panels/thresholds.ts';

/** `limit`: the metric with the memory limit of a process. */
export function processPanels(select: Select, limit?: string): Builder<Panel>[] {
  return [...cpuPanels(select), ...memoryPanels(select, limit)];
}

function cpuPanels(select: Select): Builder<Panel>[] {
  return [
    graph({
      title: 'CPU',
      shows: 'CPU cores that each selected pod uses.',
      normal: 'Below 0.8. One thread does most of the work, and disk and network I/O add a little.',
      ifNot:
        "Near 1, the main thread is saturated and requests wait. Send fewer or cheaper commands, use a faster CPU, or split the data across two clusters. The container's CPU limit must not be below 1.",
      queries: [{ expression: rate(select('process_cpu_seconds_total')), legend: '{{pod}}' }],
      unit: units.count,
      thresholds: warnAbove(0.8, 1),
      width: 8,
    }),
    graph({
      title: 'Event loop delay',
      shows:
        "Delay of timers in each selected pod's event loop since the last scrape: the maximum and the 99th percentile.",
      normal: 'About 20 ms, which is the sampling interval. The maximum is below 100 ms.',
      ifNot:
        'The pod serves no requests during the delay. Typical causes are an expensive command (`KEYS`, a long transaction), a long garbage collection, or a node without free CPU time. Compare "CPU" and "Garbage collection". A leader is replaced if it makes no progress for 10 s, or gets no CPU time at all for 0.6 s.',
      queries: [
        { expression: select('nodejs_eventloop_lag_max_seconds'), legend: '{{pod}} max' },
        { expression: select('nodejs_eventloop_lag_p99_seconds'), legend: '{{pod}} p99' },
      ],
      unit: units.seconds,
      thresholds: warnAbove(0.1, 0.5),
      width: 8,
    }),
    graph({
      title: 'Garbage collection',
      shows: 'Percentage of time that each selected pod spends on garbage collection.',
      normal: 'Below 5%.',
      ifNot: 'This rises when the heap is nearly full. Check "Memory", and give the pod more memory.',
      queries: [
        { expression: sum(rate(select('nodejs_gc_duration_seconds_sum')), PER_POD), legend: '{{pod}}' },
      ],
      unit: units.share,
      thresholds: warnAbove(0.1, 0.3),
      width: 8,
    }),
  ];
}

function memoryPanels(select: Select, limit: string | undefined): Builder<Panel>[] {
  return [
    graph({
      title: 'Memory',
      shows: 'Memory of each selected pod: resident set, used heap, and buffers outside the heap.',
      normal: "The heap forms a sawtooth. A replica's data is stored outside the heap and counts as buffers.",
      ifNot:
        "If the low points rise without additional data, or the resident set approaches the container's limit, the kernel may kill the pod (OOMKilled). Raise the limit, or set a data quota.",
      queries: [
        { expression: select('process_resident_memory_bytes'), legend: '{{pod}} resident' },
        { expression: select('nodejs_heap_size_used_bytes'), legend: '{{pod}} heap' },
        { expression: select('nodejs_external_memory_bytes'), legend: '{{pod}} buffers' },
        ...(limit === undefined ? [] : [{ expression: select(limit), legend: '{{pod}} limit' }]),
      ],
      unit: units.bytes,
      width: 8,
    }),
    graph({
      title: 'Open file descriptors',
      shows: 'File descriptors that each selected pod uses, as a percentage of its limit.',
      normal: 'A few, plus one for each connection.',
      ifNot:
        'A steady rise means that connections are not being closed. At the limit, the pod accepts no more connections.',
      queries: [
        { expression: `${select('process_open_fds')} / ${select('process_max_fds')}`, legend: '{{pod}}' },
      ],
      unit: units.share,
      thresholds: warnAbove(0.7, 0.9),
      width: 8,
    }),
    graph({
      title: 'Uptime',
      shows: 'Time since the process of each selected pod started.',
      normal: 'It rises.',
      ifNot:
        'A drop is a restart. `kubectl logs --previous` shows how the previous process exited, and `kubectl describe pod` shows whether the kernel or the kubelet killed it.',
      queries: [{ expression: `time() - ${select('process_start_time_seconds')}`, legend: '{{pod}}' }],
      unit: units.seconds,
      width: 8,
    }),
  ];
}
