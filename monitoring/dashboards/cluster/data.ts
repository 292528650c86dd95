/** The stored data, its quota and the members. */
import type { PanelRow } from '../panels/dashboard-layout.ts';
import { graph } from '../panels/graph.ts';
import { CLUSTER_LABEL, ofClusters, ofPods, PER_CLUSTER } from '../panels/label-selectors.ts';
import { units } from '../panels/panel.ts';
import { derivative, increase, max, orZero } from '../panels/promql.ts';
import { warnAbove } from '../panels/thresholds.ts';

export const data: PanelRow = {
  title: 'Data',
  panels: [
    graph({
      title: 'Keys',
      shows: 'Number of keys at each selected pod.',
      normal: 'The same on all pods.',
      ifNot: 'Different for long: check "Lag by replica". Different at the same slot: run `paxosctl verify`.',
      queries: [{ expression: ofPods('paxoskv_keys'), legend: '{{pod}}' }],
      unit: units.count,
      width: 6,
    }),
    graph({
      title: 'Data size',
      shows:
        "Size of each cluster's data, as its quota counts it, and the quota if there is one. All data is in memory.",
      normal: 'Well below the quota.',
      ifNot:
        'At the quota, writes that add data fail with OOM, or status 507 over HTTP. Delete keys, let them expire, or raise the quota and the memory.',
      queries: [
        { expression: max(ofClusters('paxoskv_data_bytes'), PER_CLUSTER), legend: `{{${CLUSTER_LABEL}}}` },
        {
          expression: orZero(`${max(ofClusters('paxoskv_data_quota_bytes'), PER_CLUSTER)} > 0`),
          legend: `quota {{${CLUSTER_LABEL}}}`,
        },
      ],
      unit: units.bytes,
      width: 6,
    }),
    graph({
      title: 'Used quota',
      shows: "Used share of each cluster's data quota; 0 without a quota.",
      normal: 'Below 80%.',
      ifNot: 'See "Data size".',
      queries: [
        {
          expression: orZero(
            max(
              `${ofClusters('paxoskv_data_bytes')} / (${ofClusters('paxoskv_data_quota_bytes')} > 0)`,
              PER_CLUSTER,
            ),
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
      shows: 'Revisions per second, open sessions and evicted sessions.',
      normal: 'One revision for each write that changes data.',
      ifNot:
        'Evicted sessions: clients use more sessions than the limit. If such a client retries a write, it gets an error instead of the original reply.',
      queries: [
        {
          expression: max(derivative(ofClusters('paxoskv_revision')), PER_CLUSTER),
          legend: `revisions {{${CLUSTER_LABEL}}}`,
        },
        { expression: max(ofPods('paxoskv_sessions')), legend: 'sessions' },
        { expression: max(increase(ofPods('paxoskv_sessions_evicted_total'))), legend: 'evicted sessions' },
      ],
      unit: units.count,
      width: 6,
    }),
    graph({
      title: 'Keys by database',
      shows: 'Number of keys in each numbered database of each cluster.',
      normal: 'Each application has keys only in the databases that it is configured for.',
      ifNot: 'Keys in an unexpected database: `paxosctl list --db N` shows their names.',
      queries: [
        {
          expression: max(ofClusters('paxoskv_database_keys'), `${PER_CLUSTER}, db`),
          legend: `db {{db}} {{${CLUSTER_LABEL}}}`,
        },
      ],
      unit: units.count,
      width: 12,
    }),
    graph({
      title: 'Data size by database',
      shows: 'Size of the keys and values in each numbered database of each cluster, as the quota counts it.',
      normal: 'Follows what the applications store.',
      ifNot: 'One database grows without end: `redis-cli -n N --bigkeys` finds its largest keys.',
      queries: [
        {
          expression: max(ofClusters('paxoskv_database_bytes'), `${PER_CLUSTER}, db`),
          legend: `db {{db}} {{${CLUSTER_LABEL}}}`,
        },
      ],
      unit: units.bytes,
      width: 12,
    }),
    graph({
      title: 'Keys by type',
      shows:
        'Number of keys of each type in each cluster. Bitmaps and HyperLogLogs are strings, geo indexes are sorted sets (zset).',
      normal: 'Follows what the applications store.',
      ifNot:
        'One type grows without end: its keys may lack a deadline. `redis-cli --bigkeys` finds the largest of each type.',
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
      ifNot: 'Watches often end as compacted: changes are large, so the history holds fewer of them.',
      queries: [{ expression: ofPods('paxoskv_watch_history_bytes'), legend: '{{pod}}' }],
      unit: units.bytes,
      width: 8,
    }),
    graph({
      title: 'Members',
      shows: 'Members of each cluster, by role.',
      normal: 'As many voters as `spec.replicas`, and no learners.',
      ifNot:
        'A learner is a new replica that copies the data before it may vote. If it remains a learner, check its lag; `kubectl describe pxc` shows what the operator waits for.',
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
