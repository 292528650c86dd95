/** Reconciles: how many, how long, and with what result. */
import type { PanelRow } from '../panels/dashboard-layout.ts';
import { OPERATOR_RESPONDS } from '../panels/evidence.ts';
import { graph } from '../panels/graph.ts';
import { heatMap } from '../panels/heat-map.ts';
import { ofOperator } from '../panels/label-selectors.ts';
import { units } from '../panels/panel.ts';
import { buckets, max, orNone, quantile, rate, sum } from '../panels/promql.ts';
import { NEUTRAL, OK, warnAbove, warnIfAny } from '../panels/thresholds.ts';
import { timeline } from '../panels/timeline.ts';
import { ofController, ofQueue } from './controller-series.ts';

export const reconciles: PanelRow = {
  title: 'Reconciles',
  panels: [
    timeline({
      title: 'Leader over time',
      shows: 'Which of the selected pods holds the lease.',
      normal: 'One pod, until it stops and another one takes over.',
      ifNot:
        "If the leader changes often, pods are losing the lease and restarting. Check their CPU and the API server's response times.",
      query: { expression: max(ofOperator('leader_election_master_status'), 'pod'), legend: '{{pod}}' },
      valueTexts: [
        { value: 0, text: 'standby', color: NEUTRAL },
        { value: 1, text: 'leader', color: OK },
      ],
      width: 8,
    }),
    graph({
      title: 'Reconciles by result',
      shows: 'Reconciles per second.',
      normal:
        'Almost all results are `requeue_after`, which means that the operator checks the cluster again after a few seconds.',
      ifNot: "error: see the operator's log.",
      queries: [
        {
          expression: orNone(
            sum(rate(ofController('reconcile_total')), 'result'),
            'result',
            OPERATOR_RESPONDS,
          ),
          legend: '{{result}}',
        },
      ],
      unit: units.perSecond,
      width: 8,
      form: 'stacked',
    }),
    graph({
      title: 'Failed reconciles over time',
      shows: 'Failed reconciles and retries per second.',
      normal: '0.',
      ifNot:
        "The operator's log has the cause of each failure. A cluster that fails does not delay the others.",
      queries: [
        {
          expression: orNone(sum(rate(ofController('reconcile_errors_total'))), 'result', OPERATOR_RESPONDS),
          legend: 'errors',
        },
        {
          expression: orNone(sum(rate(ofQueue('retries_total'))), 'result', OPERATOR_RESPONDS),
          legend: 'retries',
        },
      ],
      unit: units.perSecond,
      thresholds: warnIfAny(),
      width: 8,
    }),
    heatMap({
      title: 'Reconcile duration',
      shows: 'Distribution of the duration of reconciles.',
      normal: 'Tens of milliseconds.',
      ifNot:
        'Durations of several seconds mean that replicas are not responding. Durations of half a minute mean that the API server is not responding.',
      expression: buckets(ofController, 'reconcile_time_seconds'),
      unit: units.seconds,
      width: 8,
    }),
    graph({
      title: 'Queue',
      shows: 'Clusters that are waiting for a worker, busy workers, and the total number of workers.',
      normal: 'No cluster waits, and few workers are busy.',
      ifNot: 'If all workers are busy and clusters are waiting, see "Reconcile duration" and "Requests".',
      queries: [
        { expression: sum(ofQueue('depth')), legend: 'waiting' },
        { expression: sum(ofController('active_workers')), legend: 'busy workers' },
        { expression: max(ofController('max_concurrent_reconciles')), legend: 'workers' },
      ],
      unit: units.count,
      width: 8,
    }),
    graph({
      title: 'Time in queue and at work',
      shows:
        '`waiting` and `working` are the 99th percentiles of the time in the queue and in a reconcile. `in progress` is the age of the longest-running reconcile.',
      normal: 'Milliseconds in the queue, less than a second of work.',
      ifNot:
        'A reconcile that has been in progress for a minute is waiting for a replica or for the API server.',
      queries: [
        { expression: quantile(0.99, ofQueue, 'queue_duration_seconds'), legend: 'waiting' },
        { expression: quantile(0.99, ofQueue, 'work_duration_seconds'), legend: 'working' },
        { expression: max(ofQueue('longest_running_processor_seconds')), legend: 'in progress' },
      ],
      unit: units.seconds,
      thresholds: warnAbove(5, 60),
      width: 8,
    }),
  ],
};
