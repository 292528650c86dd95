import {
  CLUSTER_LABELS,
  ofReplica,
  PEER,
  PEER_INFO,
  PEER_LABELS,
  REPLICA_LABELS,
  testAlerts,
  threeBut,
} from './testing/alert-case.ts';

const CONNECTED = ofReplica(0, 'paxoskv_peer_connected', PEER);
const MEMBER = '00000000000c at demo-2.demo-peers.shop.svc:7379';

testAlerts('members', [
  {
    name: 'PaxosKVMemberDown',
    series: threeBut([
      PEER_INFO,
      { series: CONNECTED, well: 1, fault: { is: 0 } },
      // Only the leader's connections count.
      { series: ofReplica(1, 'paxoskv_peer_connected', PEER), well: 1, fault: { is: 0 }, below: { is: 0 } },
    ]),
    labels: PEER_LABELS,
    summary: 'A member of shop/demo-peers is down',
    description: `The leader has had no connection to ${MEMBER} for 5 minutes. The others serve clients, but the cluster tolerates one fewer failure.`,
  },
  {
    name: 'PaxosKVReplicaSilent',
    series: threeBut([
      { series: ofReplica(0, 'up'), well: 1, fault: { is: 0 } },
      // Another program.
      {
        series: 'up{namespace="shop",job="other",pod="x",instance="x"}',
        well: 1,
        fault: { is: 0 },
        below: { is: 0 },
      },
    ]),
    labels: REPLICA_LABELS,
    summary: 'demo-0 of shop/demo-peers does not respond',
    description:
      'Prometheus has not been able to scrape 10.0.0.0:9379 for 5 minutes. The replica is down, frozen or unreachable.',
  },
  {
    name: 'PaxosKVReplicaNotReady',
    series: [{ series: ofReplica(0, 'paxoskv_is_ready'), well: 1, fault: { is: 0 } }],
    labels: REPLICA_LABELS,
    summary: 'demo-0 of shop/demo-peers is not ready',
    description:
      'The replica has not been ready for 10 minutes, so it receives no client traffic. Its /readyz returns the reason.',
  },
  {
    name: 'PaxosKVReplicaLagging',
    series: threeBut([
      PEER_INFO,
      { series: CONNECTED, well: 1 },
      {
        series: ofReplica(0, 'paxoskv_peer_lag_slots', PEER),
        well: 3,
        fault: { is: 1_500 },
        below: { is: 1_000 },
      },
    ]),
    labels: PEER_LABELS,
    summary: 'A member of shop/demo-peers lags behind',
    description: `${MEMBER} is connected, but 1500 slots behind the leader: it is catching up, or it is too slow. Above 1000 slots, the cluster must wait for it if another member fails.`,
  },
  {
    name: 'PaxosKVVolumeLost',
    series: threeBut([
      { series: CONNECTED, well: 1, fault: { is: 0 } },
      // In the case below the threshold, a replica is unjoined while no member is missing.
      { series: ofReplica(2, 'paxoskv_is_voter'), well: 1, fault: { is: 0 }, below: { is: 0 } },
    ]),
    labels: { ...CLUSTER_LABELS, pod: 'demo-2', instance: '10.0.0.2:9379' },
    summary: 'demo-2 of shop/demo-peers has lost its volume',
    description:
      'The replica has started on an empty disk with a new id, and the member with its old id is missing. It cannot vote until the new id replaces the old one. The operator does this automatically.',
  },
  {
    name: 'PaxosKVCatchUpTooLong',
    series: [{ series: ofReplica(0, 'paxoskv_is_learner'), well: 0, fault: { is: 1 } }],
    labels: REPLICA_LABELS,
    summary: 'demo-0 of shop/demo-peers has been a learner for too long',
    description:
      'The replica has been a member without a vote for 30 minutes: either it is not catching up, or it has not been promoted. It does not improve fault tolerance until it becomes a voter.',
  },
  {
    name: 'PaxosKVVersionsDiffer',
    series: [
      { series: ofReplica(0, 'paxoskv_build_info', 'version="1.0.0"'), well: 1 },
      { series: ofReplica(1, 'paxoskv_build_info', 'version="1.0.0"'), well: 1, fault: { is: undefined } },
      { series: ofReplica(1, 'paxoskv_build_info', 'version="1.1.0"'), well: undefined, fault: { is: 1 } },
    ],
    labels: CLUSTER_LABELS,
    summary: 'shop/demo-peers runs different releases',
    description:
      'The replicas have been running 2 different releases for 30 minutes, so an upgrade is incomplete. Features of the newer release stay off until all replicas run it.',
  },
  {
    name: 'PaxosKVUpgradeUnfinished',
    series: [
      { series: ofReplica(0, 'paxoskv_cluster_version'), well: 7 },
      { series: ofReplica(0, 'paxoskv_supported_cluster_version'), well: 7, fault: { is: 8 } },
    ],
    labels: CLUSTER_LABELS,
    summary: 'shop/demo-peers has an unfinished upgrade',
    description:
      'The replicas have supported cluster version 8 for 3 days, but an obstacle keeps the upgrade from finishing by itself. The fixes that need the new version are not in effect.',
  },
]);
