/** The stored data, its quota and the members. */
import type { PanelRow } from '../panels/dashboard-layout.ts';
import { CLUSTER_RESPONDS } from '../panels/evidence.ts';
import { graph } from '../panels/graph.ts';
import { CLUSTER_LABEL, ofClusters, ofPods, PER_CLUSTER } from '../panels/label-selectors.ts';
import { units } from '../panels/panel.ts';
import { derivative, increase, max, orZero, rate } from '../panels/promql.ts';
import { warnAbove } from '../panels/thresholds.ts';

export const data: PanelRow = {
  title: 'Data',
  panels: [
    graph({
      title: 'Keys',
      shows: 'Number of keys on each selected pod.',
      normal: 'The same on all pods.',
      ifNot:
        'If the numbers differ for a long time, check "Lag by replica". If they differ at the same slot, run `paxosctl verify`.',
      queries: [{ expression: ofPods('paxoskv_keys'), legend: '{{pod}}' }],
      unit: units.count,
      width: 6,
    }),
    graph({
      title: 'Data size',
      shows: "Size of each cluster's data, as its quota counts it, and the quota if there is one.",
      normal: 'Well below the quota.',
      ifNot:
        'At the quota, writes that add data fail with OOM, or status 507 over HTTP. Delete keys, let them expire, or raise the quota, the volumes or the memory.',
      queries: [
        { expression: max(ofClusters('paxoskv_data_bytes'), PER_CLUSTER), legend: `{{${CLUSTER_LABEL}}}` },
        {
          expression: orZero(
            `${max(ofClusters('paxoskv_data_quota_bytes'), PER_CLUSTER)} > 0`,
            CLUSTER_RESPONDS,
          ),
          legend: `quota {{${CLUSTER_LABEL}}}`,
        },
      ],
      unit: units.bytes,
      width: 6,
    }),
    graph({
      title: 'Used quota',
      shows: "Percentage of each cluster's data quota that is used, or 0 if there is no quota.",
      normal: 'Below 80%.',
      ifNot: 'See "Data size".',
      queries: [
        {
          expression: orZero(
            max(
              `${ofClusters('paxoskv_data_bytes')} / (${ofClusters('paxoskv_data_quota_bytes')} > 0)`,
              PER_CLUSTER,
            ),
            CLUSTER_RESPONDS,
          ),
          legend: `{{${CLUSTER_LABEL}}}`,
        },
      ],
      unit: units.share,
      thresholds: warnAbove(0.8, 0.95),
      width: 6,
    }),
    graph({
      title: 'Revisions and sessions',
      shows: 'Revisions per second, open sessions and evicted sessions per second.',
      normal: 'One revision for each write that changes data.',
      ifNot:
        'Sessions are evicted when clients use more of them than the limit allows. If such a client retries a write, it receives an error instead of the original reply.',
      queries: [
        {
          expression: max(derivative(ofClusters('paxoskv_revision')), PER_CLUSTER),
          legend: `revisions {{${CLUSTER_LABEL}}}`,
        },
        { expression: max(ofPods('paxoskv_sessions')), legend: 'sessions' },
        { expression: max(rate(ofPods('paxoskv_sessions_evicted_total'))), legend: 'evicted sessions' },
      ],
      unit: units.count,
      width: 6,
    }),
    graph({
      title: 'Data in memory and on disk',
      shows:
        'Memory that the data takes in each pod, and the size of the values that it keeps on disk instead.',
      normal: 'Nothing is on disk until the data exceeds the safe quota, as in a long queue.',
      ifNot: 'If values stay on disk although no queue is long, check "Waiting for values on disk".',
      queries: [
        { expression: max(ofPods('paxoskv_data_resident_bytes'), 'pod'), legend: 'memory {{pod}}' },
        { expression: max(ofPods('paxoskv_data_cold_bytes'), 'pod'), legend: 'disk {{pod}}' },
      ],
      unit: units.bytes,
      width: 12,
    }),
    graph({
      title: 'Waiting for values on disk',
      shows: 'Share of the time in which each pod serves nobody, because it reads a value from its disk.',
      normal: 'Below 10%, except while a long queue drains or a backup is made.',
      ifNot: 'The values that clients use do not fit in memory. Raise the memory limit.',
      queries: [
        { expression: max(rate(ofPods('paxoskv_data_cold_wait_seconds_total')), 'pod'), legend: '{{pod}}' },
      ],
      unit: units.share,
      width: 12,
    }),
    graph({
      title: 'Keys by database',
      shows: 'Number of keys in each numbered database of each cluster.',
      normal: 'Each application has keys only in the databases that it is configured for.',
      ifNot: 'If there are keys in an unexpected database, `paxosctl list --db N` shows their names.',
      queries: [
        {
          expression: max(ofClusters('paxoskv_database_keys'), `${PER_CLUSTER}, db`),
          legend: `db {{db}} {{${CLUSTER_LABEL}}}`,
        },
      ],
      unit: units.count,
      width: 8,
    }),
    graph({
      title: 'Data size by database',
      shows: 'Size of the keys and values in each numbered database of each cluster, as the quota counts it.',
      normal: 'Depends on what the applications store.',
      ifNot: 'If one database keeps growing, `redis-cli -n N --bigkeys` finds its largest keys.',
      queries: [
        {
          expression: max(ofClusters('paxoskv_database_bytes'), `${PER_CLUSTER}, db`),
          legend: `db {{db}} {{${CLUSTER_LABEL}}}`,
        },
      ],
      unit: units.bytes,
      width: 8,
    }),
    graph({
      title: 'Flushed keys',
      shows: 'Number of keys that FLUSHALL and FLUSHDB have deleted from each database of each cluster.',
      normal: 'Zero, except in the database of a cache that its application clears.',
      ifNot:
        'The event `database-flushed` in the logs of the replicas names the user, the client and the position of the flush.',
      queries: [
        {
          expression: max(increase(ofClusters('paxoskv_flushed_keys_total')), `${PER_CLUSTER}, db`),
          legend: `db {{db}} {{${CLUSTER_LABEL}}}`,
        },
      ],
      unit: units.count,
      width: 8,
    }),
    graph({
      title: 'Keys by type',
      shows:
        'Number of keys of each type in each cluster. Bitmaps and HyperLogLogs count as strings, and geospatial indexes as sorted sets (zset).',
      normal: 'Depends on what the applications store.',
      ifNot:
        'If one type keeps growing, its keys may lack a TTL. `redis-cli --bigkeys` finds the largest key of each type.',
      queries: [
        {
          expression: max(ofClusters('paxoskv_keys_by_type'), `${PER_CLUSTER}, type`),
          legend: `{{type}} {{${CLUSTER_LABEL}}}`,
        },
      ],
      unit: units.count,
      width: 8,
    }),
    graph({
      title: 'Watch history',
      shows: 'Size of the changes that each selected pod keeps, so that watches can resume.',
      normal: 'It grows to its limit and stays there.',
      ifNot:
        'If watches often fail with `compacted`, the changes are so large that the history holds too few of them.',
      queries: [{ expression: ofPods('paxoskv_watch_history_bytes'), legend: '{{pod}}' }],
      unit: units.bytes,
      width: 8,
    }),
    graph({
      title: 'Members',
      shows: 'Members of each cluster, by role.',
      normal: 'As many voters as `spec.replicas`, and no learners.',
      ifNot:
        'A learner is a new replica that must copy the data before it can vote. If it remains a learner, check its lag. `kubectl describe paxoscluster` shows what the operator is waiting for.',
      queries: [
        {
          expression: max(ofClusters('paxoskv_members'), `${PER_CLUSTER}, role`),
          legend: `{{${CLUSTER_LABEL}}} {{role}}`,
        },
      ],
      unit: units.count,
      width: 8,
    }),
  ],
};
