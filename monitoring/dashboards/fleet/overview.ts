/** The first row: how many clusters there are, and how many need attention. */
import type { PanelRow } from '../panels/dashboard-layout.ts';
import { ofClusters, NO_ARCHIVER } from '../panels/label-selectors.ts';
import { units } from '../panels/panel.ts';
import { orZero } from '../panels/promql.ts';
import { type Stat, stat } from '../panels/stat.ts';
import { CRITICAL, warnIfAny, WARNING } from '../panels/thresholds.ts';
import { condition, perCluster } from './operator-status.ts';

const WIDTH = 4;

function clusterCount(
  expression: string,
  about: Omit<Stat, 'query' | 'unit' | 'width'>,
): ReturnType<typeof stat> {
  const query = { expression: orZero(`count(${expression})`), legend: 'clusters' };
  return stat({ ...about, query, unit: units.count, width: WIDTH });
}

export const overview: PanelRow = {
  title: 'Overview',
  panels: [
    clusterCount(perCluster('replicas_ready'), {
      title: 'Clusters',
      shows: 'Clusters that the operator manages.',
      normal: 'All clusters that you have created.',
      ifNot:
        '0: no operator leads, or Prometheus does not scrape it; see the dashboard PaxosKV / Operator. Clusters work without the operator.',
    }),
    clusterCount(`${condition('Available')} == 0 unless ${condition('Hibernated')} == 1`, {
      title: 'Not available',
      shows: 'Clusters that do not serve clients, as the operator has confirmed.',
      normal: '0, except while clusters bootstrap.',
      ifNot:
        "The table below shows which; the name links to the cluster's dashboard. `kubectl describe pxc` shows the reason.",
      thresholds: warnIfAny(CRITICAL),
    }),
    clusterCount(`${condition('QuorumAvailable')} < 1 unless ${condition('Hibernated')} == 1`, {
      title: 'Quorum lost or unknown',
      shows:
        "Clusters in which no quorum of the voters follows a leader, or in which the operator can't tell.",
      normal: '0, except for the second of an election.',
      ifNot:
        'Unknown for longer: the operator can\'t reach the pods, which may still serve clients. Lost: bring the pods back; see docs/kubernetes/operator.md, "When the quorum is lost".',
      thresholds: warnIfAny(CRITICAL),
    }),
    clusterCount(`${condition('Degraded')} == 1`, {
      title: 'Degraded',
      shows: 'Clusters with a missing voter, or with a problem that you must solve.',
      normal: '0.',
      ifNot: '`kubectl describe pxc`: the condition Degraded names the pod or the problem.',
      thresholds: warnIfAny(WARNING),
    }),
    clusterCount(`${condition('Progressing')} == 1`, {
      title: 'Progressing',
      shows: 'Clusters that do not match their spec yet. The operator is changing them.',
      normal: '0, or more while pods restart or clusters grow.',
      ifNot:
        'The same cluster for an hour: it is stuck. The condition Progressing says what the operator waits for.',
    }),
    stat({
      title: 'Unreachable replicas',
      shows: "Replicas that Prometheus can't scrape.",
      normal: '0, or one at a time during a rolling restart.',
      ifNot: 'The table below shows the cluster. It serves clients as long as it has a quorum.',
      query: { expression: orZero(`count(${ofClusters('up', NO_ARCHIVER)} == 0)`), legend: 'replicas' },
      unit: units.count,
      thresholds: warnIfAny(WARNING),
      width: WIDTH,
    }),
  ],
};
