/** The first row: how many clusters there are, and how many need attention. */
import type { PanelRow } from '../panels/dashboard-layout.ts';
import { ofClusters, ONLY_REPLICAS } from '../panels/label-selectors.ts';
import { units } from '../panels/panel.ts';
import { orZero } from '../panels/promql.ts';
import { type Stat, stat } from '../panels/stat.ts';
import { CRITICAL, warnIfAny, WARNING } from '../panels/thresholds.ts';
import { condition, perCluster } from './operator-status.ts';

const WIDTH = 4;

/**
 * Counts the clusters whose condition passes the comparison. The count is 0 only if none of them is unknown.
 */
function withCondition(type: string, comparison: string): string {
  const awake = `(${condition(type)} unless ${condition('Hibernated')} == 1)`;
  return orZero(`count(${awake} ${comparison})`, `min${awake} >= 0`);
}

function clusterCount(
  expression: string,
  about: Omit<Stat, 'query' | 'unit' | 'width'>,
): ReturnType<typeof stat> {
  const query = { expression, legend: 'clusters' };
  return stat({ ...about, query, unit: units.count, width: WIDTH });
}

export const overview: PanelRow = {
  title: 'Overview',
  panels: [
    clusterCount(`count(${perCluster('replicas_ready')})`, {
      title: 'Clusters',
      shows: 'Clusters that the operator manages.',
      normal: 'All clusters that you have created.',
      ifNot:
        'If there is no data although clusters exist, the operator has no leader, or Prometheus is not scraping it. See the dashboard PaxosKV / Operator. Clusters keep serving without the operator.',
    }),
    clusterCount(withCondition('Available', '== 0'), {
      title: 'Not available',
      shows: 'Clusters that the operator has confirmed are not serving clients.',
      normal: '0, except while clusters bootstrap.',
      ifNot:
        'Find the cluster in the table below, and follow the link to its dashboard. `kubectl describe paxoscluster` shows the reason.',
      thresholds: warnIfAny(CRITICAL),
    }),
    clusterCount(withCondition('QuorumAvailable', '< 1'), {
      title: 'Quorum lost or unknown',
      shows: 'Clusters in which no quorum follows a leader, or whose state the operator cannot determine.',
      normal: '0, except briefly during an election.',
      ifNot:
        'If the state stays unknown, the operator cannot reach the pods, although they may still be serving. If the quorum is lost, bring the pods back. See docs/kubernetes/operator.md, "When the quorum is lost".',
      thresholds: warnIfAny(CRITICAL),
    }),
    clusterCount(withCondition('Degraded', '== 1'), {
      title: 'Degraded',
      shows: 'Clusters with a missing voter, or with a problem that you must solve.',
      normal: '0.',
      ifNot: 'Run `kubectl describe paxoscluster`. The Degraded condition names the pod or the problem.',
      thresholds: warnIfAny(WARNING),
    }),
    clusterCount(withCondition('Progressing', '== 1'), {
      title: 'Progressing',
      shows: 'Clusters that do not match their spec yet. The operator is changing them.',
      normal: '0, or more while pods restart or clusters grow.',
      ifNot:
        'A cluster that stays in this state for an hour is stuck. The Progressing condition shows what the operator is waiting for.',
    }),
    stat({
      title: 'Unreachable replicas',
      shows: 'Replicas that Prometheus cannot scrape.',
      normal: '0, or one at a time during a rolling restart.',
      ifNot: 'The table below shows the cluster. It serves clients as long as it has a quorum.',
      query: {
        expression: orZero(`count(${ofClusters('up', ONLY_REPLICAS)} == 0)`, ofClusters('up', ONLY_REPLICAS)),
        legend: 'replicas',
      },
      unit: units.count,
      thresholds: warnIfAny(WARNING),
      width: WIDTH,
    }),
  ],
};
