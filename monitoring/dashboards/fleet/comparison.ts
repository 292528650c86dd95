/** The most important values over time, one line for each cluster. */
import type { PanelRow } from '../panels/dashboard-layout.ts';
import { CLUSTER_RESPONDS } from '../panels/evidence.ts';
import { graph } from '../panels/graph.ts';
import { CLUSTER_LABEL, ofClusters, PER_CLUSTER } from '../panels/label-selectors.ts';
import { units } from '../panels/panel.ts';
import { min, orNone, quantile, rate, sum } from '../panels/promql.ts';
import { CRITICAL, warnAbove, warnBelow, warnIfAny } from '../panels/thresholds.ts';
import { timeline } from '../panels/timeline.ts';
import { condition, shouldBeTrue } from './operator-status.ts';
import { leaderChangesPerStep } from '../cluster/shared-queries.ts';

const LEGEND = `{{namespace}}/{{${CLUSTER_LABEL}}}`;

export const comparison: PanelRow = {
  title: 'Over time',
  panels: [
    timeline({
      title: 'Available',
      shows: 'Whether each cluster served clients, as the operator reports it.',
      normal:
        'Always yes, without gaps. A gap means that the operator was down, so the cluster may still have been serving.',
      ifNot: 'Open the cluster in the dashboard PaxosKV / Cluster, and select the time of the outage.',
      query: { expression: condition('Available'), legend: LEGEND },
      valueTexts: shouldBeTrue(CRITICAL),
      width: 12,
    }),
    graph({
      title: 'Commands',
      shows: 'Commands per second of each cluster.',
      normal: 'The usual load of its clients at this time of day.',
      ifNot:
        'If all clusters drop together, check the network and the nodes that they share. If one cluster drops, open its dashboard.',
      queries: [
        {
          expression: orNone(
            sum(rate(ofClusters('paxoskv_commands_total')), PER_CLUSTER),
            CLUSTER_LABEL,
            CLUSTER_RESPONDS,
          ),
          legend: LEGEND,
        },
      ],
      unit: units.perSecond,
      width: 12,
    }),
    graph({
      title: 'Command latency, p99',
      shows: 'The 99th percentile of command latency in each cluster.',
      normal: 'A few milliseconds, and constant for each cluster.',
      ifNot:
        'If all clusters slow down together, check the storage and the nodes that they share. If one cluster slows down, open its dashboard.',
      queries: [
        {
          expression: quantile(0.99, ofClusters, 'paxoskv_command_duration_seconds', PER_CLUSTER),
          legend: LEGEND,
        },
      ],
      unit: units.seconds,
      thresholds: warnAbove(0.1, 1),
      width: 8,
    }),
    graph({
      title: 'Leader changes',
      shows: 'Leader changes of each cluster per interval.',
      normal: 'None, except for rolling restarts, node drains and crashes.',
      ifNot:
        'If many clusters change leaders at once, check for a failed node or a network problem between zones.',
      queries: [
        {
          expression: leaderChangesPerStep(),
          legend: LEGEND,
        },
      ],
      unit: units.count,
      thresholds: warnIfAny(),
      width: 8,
      form: 'bars',
    }),
    graph({
      title: 'Free disk space',
      shows: 'Percentage of free disk space on the fullest replica of each cluster.',
      normal: 'More than 25%.',
      ifNot: "Enlarge the cluster's volumes: `spec.storage.size`.",
      queries: [
        {
          expression: min(
            `${ofClusters('paxoskv_disk_free_bytes')} / ${ofClusters('paxoskv_disk_size_bytes')}`,
            PER_CLUSTER,
          ),
          legend: LEGEND,
        },
      ],
      unit: units.share,
      thresholds: warnBelow(0.1, 0.25),
      width: 8,
    }),
  ],
};
