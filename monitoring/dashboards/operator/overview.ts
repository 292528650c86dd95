/** The first row: whether the operator works. */
import type { PanelRow } from '../panels/dashboard-layout.ts';
import { OPERATOR_LEADS } from '../panels/evidence.ts';
import { ofOperator } from '../panels/label-selectors.ts';
import { units } from '../panels/panel.ts';
import { onlyWhile, orZero, quantile, rate, sum } from '../panels/promql.ts';
import { stat } from '../panels/stat.ts';
import { CRITICAL, OK, warnAbove, warnIfAny, WARNING } from '../panels/thresholds.ts';
import { FAILED, ofController, ofQueue } from './controller-series.ts';

const WIDTH = 4;

/** A pod on standby has no errors and an empty queue, although nothing manages the clusters. */
function whileLeading(expression: string): string {
  return orZero(onlyWhile(expression, OPERATOR_LEADS), OPERATOR_LEADS);
}

export const overview: PanelRow = {
  title: 'Overview',
  panels: [
    stat({
      title: 'Leader',
      shows:
        'How many of the selected pods hold the lease. Only the leader manages clusters, and the other pods are on standby.',
      normal: '1.',
      ifNot:
        "If this is 0 for more than half a minute, the clusters keep serving but are not managed. Run `kubectl get lease`, read the operator's log, and check that it can reach the API server. If it is 2, two Helm releases may be managing the same namespaces. Give them the same `leaderElection.leaseName`.",
      query: {
        expression: `${sum(ofOperator('leader_election_master_status'))} or on() vector(0)`,
        legend: 'leaders',
      },
      unit: units.count,
      thresholds: [
        { value: null, color: CRITICAL },
        { value: 1, color: OK },
        { value: 2, color: WARNING },
      ],
      width: WIDTH,
    }),
    stat({
      title: 'Reconciles',
      shows: 'Reconciles per second.',
      normal: 'A few for each cluster every ten seconds, more during changes.',
      ifNot:
        'If this is 0 although clusters exist, the operator is not the leader or is not receiving updates. See "Last update from the API server".',
      query: { expression: whileLeading(sum(rate(ofController('reconcile_total')))), legend: 'reconciles' },
      unit: units.perSecond,
      width: WIDTH,
    }),
    stat({
      title: 'Failed reconciles',
      shows: 'Failed reconciles per second. The operator retries them with increasing delays.',
      normal: '0, or one from time to time while the API server restarts.',
      ifNot:
        "The operator's log has the cause of each failure. If it concerns one cluster, `kubectl describe paxoscluster` has it as well.",
      query: {
        expression: whileLeading(sum(rate(ofController('reconcile_errors_total')))),
        legend: 'errors',
      },
      unit: units.perSecond,
      thresholds: warnIfAny(),
      width: WIDTH,
    }),
    stat({
      title: 'Queue length',
      shows: 'Clusters that are waiting for a worker.',
      normal: '0.',
      ifNot:
        'If the queue stays long for minutes, all workers are waiting for replicas or for the API server. See "Reconcile duration" and "Requests".',
      query: { expression: whileLeading(sum(ofQueue('depth'))), legend: 'clusters' },
      unit: units.count,
      thresholds: warnAbove(10, 50),
      width: WIDTH,
    }),
    stat({
      title: 'Reconcile duration, p99',
      shows: 'The 99th percentile of reconcile duration. There is no data without reconciles.',
      normal: 'Below 1 s.',
      ifNot: 'The operator waits for replicas that do not respond, or for the API server.',
      query: {
        expression: onlyWhile(quantile(0.99, ofController, 'reconcile_time_seconds'), OPERATOR_LEADS),
        legend: 'p99',
      },
      unit: units.seconds,
      thresholds: warnAbove(5, 30),
      width: WIDTH,
    }),
    stat({
      title: 'Failed requests',
      shows:
        'Failed requests per second to the API server. Conflicts and missing objects do not count, since they are part of normal work.',
      normal: '0.',
      ifNot:
        'Status 401 or 403 means that the operator lacks permissions, so upgrade the chart together with the operator. Status 422 means that the PaxosCluster CRD is older than the operator. For 429, 5xx or <error>, check the API server.',
      query: {
        expression: orZero(
          `${sum(rate(ofOperator('rest_client_requests_total', FAILED)))} > 0`,
          OPERATOR_LEADS,
        ),
        legend: 'requests',
      },
      unit: units.perSecond,
      thresholds: warnIfAny(),
      width: WIDTH,
    }),
  ],
};
