import { type CaseSeries, ofReplica, testAlerts } from './testing/alert-case.ts';

const labels = { namespace: 'shop', name: 'demo' } as const;
const DESCRIBE = 'kubectl --namespace shop describe paxoscluster demo';

/** 1: True, 0: False, -1: Unknown. */
function condition(type: string, well: number, fault: number, below = well): CaseSeries {
  return {
    series: `paxoskv_operator_cluster_condition{namespace="shop",name="demo",type="${type}"}`,
    well,
    fault: { is: fault },
    below: { is: below },
  };
}

/** Another cluster, which is hibernated all the time and raises no alert. */
const HIBERNATED: readonly CaseSeries[] = Object.entries({
  'condition{type="Hibernated",': 1,
  'condition{type="Bootstrapped",': 1,
  'condition{type="QuorumAvailable",': 0,
  'replicas_wanted{': 3,
  'replicas_ready{': 0,
}).map(([start, well]) => ({
  series: `paxoskv_operator_cluster_${start}namespace="shop",name="asleep"}`,
  well,
}));

testAlerts('status of clusters', [
  {
    name: 'PaxosKVQuorumUnavailable',
    // In the case below the threshold, the condition is Unknown.
    series: [condition('QuorumAvailable', 1, 0, -1), condition('Bootstrapped', 1, 1), ...HIBERNATED],
    labels,
    summary: 'PaxosCluster shop/demo has no quorum: reads and writes fail',
    description: `The operator reports the condition QuorumAvailable as False. It does not repair this automatically, because that could lose writes. Run: ${DESCRIBE}`,
  },
  {
    name: 'PaxosKVClusterNotWritable',
    // Below: the alert about a full disk fires instead.
    series: [
      condition('Writable', 1, 0, 0),
      condition('QuorumAvailable', 1, 1),
      { series: ofReplica(0, 'paxoskv_is_leader', 'paxoskv_dev_cluster="demo"'), well: 1 },
      {
        series: ofReplica(0, 'paxoskv_growth_stopped_by_disk', 'paxoskv_dev_cluster="demo"'),
        well: 0,
        below: { is: 1 },
      },
    ],
    labels,
    summary: 'PaxosCluster shop/demo refuses writes that add data',
    description: `The condition Writable is False: a database has reached its own quota, a replica is low on memory, or the cluster is full. Reads and deletes still work. Run: ${DESCRIBE}`,
  },
  {
    name: 'PaxosKVClusterDegraded',
    series: [condition('Degraded', 0, 1, -1)],
    labels,
    summary: 'PaxosCluster shop/demo is degraded',
    description: `The condition Degraded has been True for 15 minutes: a voter is missing, or there is a problem that you must solve. The condition Available says whether the cluster serves clients. Run: ${DESCRIBE}`,
  },
  {
    name: 'PaxosKVQuorumOnOneNode',
    series: [condition('MembersSpread', 1, 0, -1)],
    labels,
    summary: 'PaxosCluster shop/demo has a quorum of its replicas on one node or in one zone',
    description: `The condition MembersSpread is False: the cluster stops if that node or zone fails. Run: ${DESCRIBE}`,
  },
  {
    name: 'PaxosKVSpecInvalid',
    series: [condition('SpecValid', 1, 0)],
    labels,
    summary: 'PaxosCluster shop/demo has an invalid spec',
    description: `The condition SpecValid is False. The operator does not update or repair this cluster until you correct the spec. Run: ${DESCRIBE}`,
  },
  {
    name: 'PaxosKVReplicasMissing',
    series: [
      { series: 'paxoskv_operator_cluster_replicas_wanted{namespace="shop",name="demo"}', well: 3 },
      {
        series: 'paxoskv_operator_cluster_replicas_ready{namespace="shop",name="demo"}',
        well: 3,
        fault: { is: 2 },
      },
      ...HIBERNATED,
    ],
    labels,
    summary: 'PaxosCluster shop/demo has fewer ready replicas than its spec requests',
    description: `Replicas that have not been ready for 15 minutes: 1. Run: ${DESCRIBE}`,
  },
  {
    name: 'PaxosKVClusterNotScraped',
    series: [
      { series: 'paxoskv_operator_cluster_replicas_ready{namespace="shop",name="demo"}', well: 3 },
      {
        series: 'paxoskv_operator_cluster_asks_for_monitor{namespace="shop",name="demo"}',
        well: 1,
        below: { is: 0 },
      },
      // Another cluster in the same namespace, which Prometheus scrapes all the time.
      { series: 'paxoskv_operator_cluster_replicas_ready{namespace="shop",name="other"}', well: 3 },
      { series: 'paxoskv_operator_cluster_asks_for_monitor{namespace="shop",name="other"}', well: 1 },
      {
        series:
          'paxoskv_build_info{namespace="shop",job="other-peers",pod="other-0",paxoskv_dev_cluster="other"}',
        well: 1,
      },
      {
        series: ofReplica(0, 'paxoskv_build_info', 'paxoskv_dev_cluster="demo",version="1.0.0"'),
        well: 1,
        fault: { is: undefined },
        below: { is: undefined },
      },
    ],
    labels,
    summary: 'Prometheus does not scrape the replicas of PaxosCluster shop/demo',
    description:
      'The operator reports 3 ready replicas, and the spec requests a monitor, but Prometheus has received no metrics from these replicas for 10 minutes. Alerts about them either cannot fire or wrongly report them as lost.',
  },
]);
