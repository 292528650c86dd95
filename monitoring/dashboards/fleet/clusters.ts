/** A table of all clusters, with the most important columns first. */
import { CLUSTER_UID } from '../cluster/cluster.ts';
import { LAG_BY_LEADER, spareVoters } from '../cluster/shared-queries.ts';
import { STATUS, STATUS_TEXTS } from '../cluster/status.ts';
import type { PanelRow } from '../panels/dashboard-layout.ts';
import { LEADER_IS_KNOWN } from '../panels/evidence.ts';
import { CLUSTER_LABEL, ofClusters, PER_CLUSTER } from '../panels/label-selectors.ts';
import { units } from '../panels/panel.ts';
import { max, min, onlyWhile, quantile, rate, sum, totalIncrease } from '../panels/promql.ts';
import { table } from '../panels/table.ts';
import { CRITICAL, NEUTRAL, OK, warnAbove, warnBelow, warnIfAny, WARNING } from '../panels/thresholds.ts';
import { condition, perCluster, shouldBeFalse, shouldBeTrue } from './operator-status.ts';

const LINK =
  `/d/${CLUSTER_UID}?var-datasource=\${datasource}&var-namespace=\${__data.fields.Namespace}` +
  '&var-cluster=${__data.fields.Cluster}&${__url_time_range}';

export const clusters: PanelRow = {
  title: 'Clusters by status',
  panels: [
    table({
      title: 'All clusters',
      shows:
        "One row per cluster. The columns from Available to Wanted come from the operator, and the others from the replicas. The name links to the cluster's dashboard.",
      normal:
        'All cells are green, and all desired replicas are ready. Clusters of three or more replicas have at least one spare voter.',
      ifNot:
        'Look at red cells first, which mean that a cluster is unavailable or has no quorum. If the columns of the replicas have no data, no replica responds, or Prometheus is not scraping them (check `spec.monitoring.monitor` and the network policies). If those of the operator have none, Prometheus is not scraping the operator, or the operator has no leader.',
      keys: [
        { label: 'namespace', title: 'Namespace' },
        { label: CLUSTER_LABEL, title: 'Cluster' },
      ],
      columns: [
        { title: 'Status', expression: STATUS, unit: units.count, valueTexts: STATUS_TEXTS },
        {
          title: 'Available',
          expression: condition('Available'),
          unit: units.count,
          valueTexts: shouldBeTrue(CRITICAL),
        },
        {
          title: 'Quorum',
          expression: condition('QuorumAvailable'),
          unit: units.count,
          valueTexts: shouldBeTrue(CRITICAL),
        },
        {
          title: 'Degraded',
          expression: condition('Degraded'),
          unit: units.count,
          valueTexts: shouldBeFalse(WARNING),
        },
        {
          title: 'Progressing',
          expression: condition('Progressing'),
          unit: units.count,
          valueTexts: shouldBeFalse(NEUTRAL),
        },
        {
          title: 'Hibernated',
          expression: condition('Hibernated'),
          unit: units.count,
          valueTexts: shouldBeFalse(NEUTRAL),
        },
        {
          title: 'Leader',
          expression: perCluster('has_leader'),
          unit: units.count,
          valueTexts: [
            { value: 0, text: 'no', color: CRITICAL },
            { value: 1, text: 'yes', color: OK },
          ],
        },
        { title: 'Ready', expression: perCluster('replicas_ready'), unit: units.count },
        { title: 'Wanted', expression: perCluster('replicas_wanted'), unit: units.count },
        {
          title: 'Spare voters',
          expression: spareVoters(),
          unit: units.count,
          thresholds: warnBelow(0, 1),
        },
        {
          title: 'Leader changes',
          expression: onlyWhile(
            max(totalIncrease(ofClusters('paxoskv_leader_changes_total')), PER_CLUSTER),
            LEADER_IS_KNOWN,
            PER_CLUSTER,
          ),
          unit: units.count,
          thresholds: warnIfAny(),
        },
        {
          title: 'Commands',
          expression: sum(rate(ofClusters('paxoskv_commands_total')), PER_CLUSTER),
          unit: units.perSecond,
        },
        {
          title: 'Latency, p99',
          expression: onlyWhile(
            quantile(0.99, ofClusters, 'paxoskv_command_duration_seconds', PER_CLUSTER),
            LEADER_IS_KNOWN,
            PER_CLUSTER,
          ),
          unit: units.seconds,
          thresholds: warnAbove(0.1, 1),
        },
        {
          title: 'Replica lag',
          expression: max(LAG_BY_LEADER, PER_CLUSTER),
          unit: units.count,
          thresholds: warnAbove(1_000, 10_000),
        },
        {
          title: 'Free disk',
          expression: min(
            `${ofClusters('paxoskv_disk_free_bytes')} / ${ofClusters('paxoskv_disk_size_bytes')}`,
            PER_CLUSTER,
          ),
          unit: units.share,
          thresholds: warnBelow(0.1, 0.25),
        },
      ],
      link: { title: 'Open this cluster', url: LINK },
      width: 24,
      height: 12,
    }),
  ],
};
