import { type CaseSeries, type Course, testAlerts } from './testing/alert-case.ts';

const JOB = { namespace: 'paxoskv-system', job: 'paxoskv-operator' } as const;

function ofOperator(metric: string, more = ''): string {
  const labels = 'namespace="paxoskv-system",job="paxoskv-operator",pod="o-1",instance="10.0.1.1:8081"';
  return `${metric}{${labels}${more === '' ? '' : `,${more}`}}`;
}

const AGE = ofOperator('paxoskv_operator_informer_age_seconds', 'resource="pods"');
const OPERATOR = 'The operator paxoskv-system/paxoskv-operator';

function one(series: string, well: Course, fault: Course, below: Course): CaseSeries[] {
  return [{ series, well, fault: { is: fault }, below: { is: below } }];
}

testAlerts('the operator', [
  {
    name: 'PaxosKVOperatorDown',
    series: one(AGE, 1, undefined, 1),
    labels: JOB,
    summary: 'No PaxosKV operator responds in paxoskv-system',
    description:
      'Prometheus has received no metrics from the operator for 10 minutes. The clusters keep serving, but they are not repaired, scaled or updated.',
  },
  {
    name: 'PaxosKVOperatorNoLeader',
    series: [
      { series: AGE, well: 1 },
      {
        series: ofOperator('leader_election_master_status', 'name="paxoskv-operator"'),
        well: 1,
        fault: { is: 0 },
      },
      // Another operator, which has a leader.
      {
        series:
          'leader_election_master_status{namespace="paxoskv-system",job="other",instance="x",name="other"}',
        well: 1,
      },
    ],
    labels: JOB,
    summary: `${OPERATOR} has no leader`,
    description: 'Running pods: 1. None of them holds the lease, so no operator manages the clusters.',
  },
  {
    name: 'PaxosKVOperatorDeaf',
    series: [
      ...one(AGE, 5, 700, 600),
      { series: ofOperator('leader_election_master_status', 'name="paxoskv-operator"'), well: 1 },
      // A standby pod.
      { series: AGE.replaceAll('1:', '2:').replace('o-1', 'o-2'), well: 1_000_000 },
      {
        series: ofOperator('leader_election_master_status', 'name="x"')
          .replace('1:', '2:')
          .replace('o-1', 'o-2'),
        well: 0,
      },
    ],
    labels: { namespace: 'paxoskv-system', job: 'paxoskv-operator', pod: 'o-1', resource: 'pods' },
    summary: `${OPERATOR} gets no updates from the API server`,
    description:
      'o-1 has received no data about pods for 11m 40s. It acts on stale information, or does not act at all.',
  },
  {
    name: 'PaxosKVReconcileFailing',
    series: one(
      ofOperator('controller_runtime_reconcile_errors_total', 'controller="paxoscluster"'),
      { perMinute: 0 },
      { perMinute: 1 },
      { perMinute: 0.5 },
    ),
    labels: { ...JOB, controller: 'paxoscluster' },
    summary: `${OPERATOR} fails to reconcile`,
    description: "5 reconciles have failed in 5 minutes. The operator's log names the cluster and the cause.",
  },
  {
    name: 'PaxosKVReconcileStuck',
    series: one(
      ofOperator('workqueue_longest_running_processor_seconds', 'name="paxoscluster"'),
      0,
      130,
      120,
    ),
    labels: { ...JOB, name: 'paxoscluster' },
    summary: `${OPERATOR} is stuck`,
    description: 'A reconcile has been running for 2m 10s. It should take a few seconds.',
  },
  {
    name: 'PaxosKVOperatorQueueGrows',
    series: one(ofOperator('workqueue_depth', 'name="paxoscluster"'), 0, 11, 10),
    labels: { ...JOB, name: 'paxoscluster' },
    summary: `${OPERATOR} cannot keep up`,
    description: '11 clusters are waiting for a worker, and the backlog has lasted for 15 minutes.',
  },
]);
