/** Search indexes, and the searches in them. */
import type { PanelRow } from '../panels/dashboard-layout.ts';
import { POD_RESPONDS } from '../panels/evidence.ts';
import { graph } from '../panels/graph.ts';
import { CLUSTER_LABEL, ofClusters, ofPods, PER_CLUSTER, type Select } from '../panels/label-selectors.ts';
import { units } from '../panels/panel.ts';
import { max, orNone, orZero, quantile, rate, sum } from '../panels/promql.ts';

const ofSearches: Select = (metric) => ofPods(metric, 'command="ft.search"');

export const search: PanelRow = {
  title: 'Search',
  panels: [
    graph({
      title: 'Indexes',
      shows:
        'Search indexes of each cluster, by state. A new index is building until it has all existing keys.',
      normal: 'All indexes are ready, except shortly after `FT.CREATE`.',
      ifNot:
        'A paused build waits for space, and searches in its index fail. Delete keys, or raise the quota. `FT.INFO` shows the progress of a build.',
      queries: [
        {
          expression: max(ofClusters('paxoskv_search_indexes'), `${PER_CLUSTER}, state`),
          legend: `{{state}} {{${CLUSTER_LABEL}}}`,
        },
      ],
      unit: units.count,
      width: 8,
    }),
    graph({
      title: 'Indexed documents',
      shows: 'Documents in all indexes of each cluster, and documents that could not be indexed.',
      normal: 'No failed documents.',
      ifNot:
        'Searches do not find a failed document. Usually, one of its fields has another type than the schema declares. `FT.INFO` names the last such key and the reason.',
      queries: [
        {
          expression: max(ofClusters('paxoskv_search_documents'), PER_CLUSTER),
          legend: `indexed {{${CLUSTER_LABEL}}}`,
        },
        {
          expression: max(ofClusters('paxoskv_search_failed_documents'), PER_CLUSTER),
          legend: `failed {{${CLUSTER_LABEL}}}`,
        },
      ],
      unit: units.count,
      width: 8,
    }),
    graph({
      title: 'Index size',
      shows: 'Size of all indexes of each cluster, as the quota counts it.',
      normal: 'It grows in proportion to the indexed documents.',
      ifNot:
        'The console shows the size of each index. Drop unused indexes, and index only the fields that queries use.',
      queries: [
        {
          expression: max(ofClusters('paxoskv_search_index_bytes'), PER_CLUSTER),
          legend: `{{${CLUSTER_LABEL}}}`,
        },
      ],
      unit: units.bytes,
      width: 8,
    }),
    graph({
      title: 'Searches',
      shows: 'Searches per second on the selected pods, by outcome. Searches in scripts are not included.',
      normal: 'Nearly all are ok.',
      ifNot:
        'Errors come from invalid queries, from missing or unfinished indexes, and from searches that exceed a budget. The clients receive the reason.',
      queries: [
        {
          expression: orNone(
            sum(rate(ofSearches('paxoskv_commands_total')), 'outcome'),
            'outcome',
            POD_RESPONDS,
          ),
          legend: '{{outcome}}',
        },
      ],
      unit: units.perSecond,
      width: 12,
    }),
    graph({
      title: 'Search latency',
      shows: 'The median and the 99th percentile of the latency of `FT.SEARCH` on the selected pods.',
      normal: 'A few milliseconds if a tag or a range selects few documents.',
      ifNot:
        'A vector search compares every document that passes its filter, so add a filter. A search also waits while its index is building.',
      queries: [50, 99].map((percent) => ({
        expression: orZero(
          quantile(percent / 100, ofSearches, 'paxoskv_command_duration_seconds'),
          POD_RESPONDS,
        ),
        legend: `p${percent}`,
      })),
      unit: units.seconds,
      width: 12,
    }),
  ],
};
