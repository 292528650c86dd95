/** Requests to the API server, and the informers' watches. */
import type { PanelRow } from '../panels/dashboard-layout.ts';
import { OPERATOR_RESPONDS } from '../panels/evidence.ts';
import { graph } from '../panels/graph.ts';
import { ofOperator } from '../panels/label-selectors.ts';
import { units } from '../panels/panel.ts';
import { increase, max, orNone, rate, sum } from '../panels/promql.ts';
import { warnAbove, warnIfAny } from '../panels/thresholds.ts';
import { FAILED } from './controller-series.ts';

export const apiRequests: PanelRow = {
  title: 'API server',
  panels: [
    graph({
      title: 'Requests',
      shows: 'Requests per second to the API server, by method and status code.',
      normal:
        'An idle operator sends little more than a lease renewal every two seconds. PATCH requests occur only when something changes.',
      ifNot:
        'Constant PATCH requests from an idle operator mean that another program is reverting its changes. `kubectl get --show-managed-fields` shows which program.',
      queries: [
        {
          expression: orNone(
            sum(rate(ofOperator('rest_client_requests_total')), 'method, code'),
            'method',
            OPERATOR_RESPONDS,
          ),
          legend: '{{method}} {{code}}',
        },
      ],
      unit: units.perSecond,
      width: 8,
      form: 'stacked',
    }),
    graph({
      title: 'Failed requests over time',
      shows: 'Failed requests per second, excluding conflicts and missing objects.',
      normal: 'None.',
      ifNot:
        'Status 401 or 403 means that the operator lacks permissions. Status 422 means that the PaxosCluster CRD is older than the operator. For 429, 5xx or <error>, check the API server.',
      queries: [
        {
          expression: orNone(
            `${sum(rate(ofOperator('rest_client_requests_total', FAILED)), 'method, code')} > 0`,
            'method',
            OPERATOR_RESPONDS,
          ),
          legend: '{{method}} {{code}}',
        },
      ],
      unit: units.perSecond,
      thresholds: warnIfAny(),
      width: 8,
    }),
    graph({
      title: 'Last update from the API server',
      shows: 'Time since each informer last received data from the API server.',
      normal: 'Less than a few minutes, because informers reopen idle watches.',
      ifNot:
        'After ten minutes, the operator reports that it is not ready, because its information may be stale. Its log explains why the watches fail.',
      queries: [
        {
          expression: max(ofOperator('paxoskv_operator_informer_age_seconds'), 'pod, resource'),
          legend: '{{pod}} {{resource}}',
        },
      ],
      unit: units.seconds,
      thresholds: warnAbove(300, 600),
      width: 8,
    }),
    graph({
      title: 'Failed lists and watches',
      shows: 'Lists and watches that failed per interval, by kind. The operator retries them.',
      normal: 'None, or one for each kind when the API server restarts.',
      ifNot:
        'If one kind fails, its CRD or the permission to watch it is missing. If all kinds fail, check the API server and the network.',
      queries: [
        {
          expression: orNone(
            sum(increase(ofOperator('paxoskv_operator_informer_failures_total')), 'resource'),
            'resource',
            OPERATOR_RESPONDS,
          ),
          legend: '{{resource}}',
        },
      ],
      unit: units.count,
      thresholds: warnIfAny(),
      width: 8,
      form: 'bars',
    }),
    graph({
      title: 'Full lists',
      shows: 'How often informers list all objects of a kind, by reason per interval.',
      normal: 'One list per kind at startup, and then occasional `periodic` lists.',
      ifNot: 'Repeated `recovery` lists mean that watches are breaking. See "Failed lists and watches".',
      queries: [
        {
          expression: orNone(
            sum(increase(ofOperator('paxoskv_operator_lists_total')), 'why'),
            'why',
            OPERATOR_RESPONDS,
          ),
          legend: '{{why}}',
        },
      ],
      unit: units.count,
      width: 8,
      form: 'bars',
    }),
    graph({
      title: 'Dropped events',
      shows: 'Kubernetes events that the operator could not record per interval.',
      normal: 'None.',
      ifNot:
        'Only the event history is incomplete, and the conditions are still correct. Either there were too many events for one object, or the API server rejected them. The log shows the cause.',
      queries: [
        {
          expression: sum(increase(ofOperator('paxoskv_operator_events_dropped_total'))),
          legend: 'dropped',
        },
      ],
      unit: units.count,
      thresholds: warnIfAny(),
      width: 8,
      form: 'bars',
    }),
  ],
};
