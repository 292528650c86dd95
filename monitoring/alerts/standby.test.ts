import { type CaseSeries, CLUSTER_LABELS, ofReplica, testAlerts, THREE_WELL } from './testing/alert-case.ts';

const role = (index: number, name: string): string =>
  ofReplica(index, 'paxoskv_replication_info', `role="${name}",cluster_id="east",lineage="east"`);
const elsewhere = (series: string): string => series.replace('shop', 'far').replace('id="east"', 'id="west"');
const STANDBY: readonly CaseSeries[] = [...THREE_WELL, { series: role(0, 'standby'), well: 1 }];
const GAP = ofReplica(0, 'paxoskv_replication_problem', 'cause="gap"');
const LAG = ofReplica(0, 'paxoskv_standby_lag_seconds');
const LAGGING = {
  name: 'PaxosKVStandbyLagging',
  labels: CLUSTER_LABELS,
  summary: 'The standby shop/demo-peers lags behind its primary',
  description:
    'A forced promotion would lose the writes of the last 1m 1s. The replicator is not running, or cannot keep up.',
};

testAlerts('standby clusters', [
  {
    name: 'PaxosKVStandbyStopped',
    series: [...STANDBY, { series: GAP, well: 0, fault: { is: 1 } }],
    labels: { ...CLUSTER_LABELS, cause: 'gap' },
    summary: 'The standby shop/demo-peers has stopped following its primary',
    description:
      'The cause is "gap". The standby keeps its data, but receives no new writes. paxosctl status has the details.',
  },
  { ...LAGGING, series: [...STANDBY, { series: LAG, well: 0.2, fault: { is: 61 }, below: { is: 60 } }] },
  {
    ...LAGGING,
    // A standby that has stopped raises only the alert that names the cause.
    series: [
      ...STANDBY,
      { series: LAG, well: 0.2, fault: { is: 61 }, below: { is: 600 } },
      { series: GAP, well: 0, below: { is: 1 } },
    ],
  },
  {
    name: 'PaxosKVSwitchoverStuck',
    series: [
      ...THREE_WELL,
      { series: role(0, 'giving'), well: undefined, fault: { is: 1 } },
      { series: role(1, 'giving'), well: undefined, below: { is: 1 } },
    ],
    labels: CLUSTER_LABELS,
    summary: 'The switchover of shop/demo-peers has not finished',
    description:
      'The cluster has stopped accepting writes, and does not know whether its standby has taken over. It waits until the standby answers.',
  },
  {
    name: 'PaxosKVTwoPrimaries',
    series: [
      ...THREE_WELL,
      ...THREE_WELL.map(({ series, well }) => ({ series: elsewhere(series), well })),
      { series: role(0, 'primary'), well: 1 },
      { series: elsewhere(role(0, 'primary')), well: undefined, fault: { is: 1 } },
      { series: elsewhere(role(1, 'primary')), well: undefined, below: { is: 1 } },
    ],
    labels: { lineage: 'east' },
    summary: 'Several clusters of the lineage east accept writes',
    description:
      '2 clusters are primaries of the same data, which is diverging. Stop the one that was replaced by a forced promotion.',
  },
]);
