import { CLUSTER_LABELS, ofReplica, testAlerts, threeBut } from './testing/alert-case.ts';

const gone = { is: undefined };

/** The series after a failed scrape: `up` is 0, and all others are missing. */
const dead = (index: number) => [
  { series: ofReplica(index, 'up'), well: 1, fault: { is: 0 } },
  { series: ofReplica(index, 'paxoskv_is_leader'), well: index === 0 ? 1 : 0, fault: gone },
  { series: ofReplica(index, 'paxoskv_is_voter'), well: 1, fault: gone },
  { series: ofReplica(index, 'paxoskv_is_learner'), well: 0, fault: gone },
  { series: ofReplica(index, 'paxoskv_members', 'role="voter"'), well: 3, fault: gone },
];
const lost = {
  name: 'PaxosKVQuorumLost',
  labels: CLUSTER_LABELS,
  summary: 'shop/demo-peers has lost its quorum: reads and writes fail',
};
const advice =
  'which is not a majority. Bring the others back on their own disks. No data is lost as long as these disks exist.';

testAlerts('quorum and leader', [
  {
    ...lost,
    series: threeBut([
      { series: ofReplica(1, 'paxoskv_is_voter'), well: 1, fault: gone, below: gone },
      { series: ofReplica(2, 'paxoskv_is_voter'), well: 1, fault: gone, below: gone },
      // Below: Prometheus cannot reach them, but the replica that it reaches follows a leader.
      { series: ofReplica(0, 'paxoskv_has_leader'), well: 1, fault: { is: 0 } },
    ]),
    description: `Responding voters: 1, ${advice}`,
  },
  {
    ...lost,
    series: [...dead(0), ...dead(1), ...dead(2)],
    description: `Responding voters: 0, ${advice}`,
  },
  {
    name: 'PaxosKVNoLeader',
    series: threeBut([
      { series: ofReplica(0, 'paxoskv_is_leader'), well: 1, fault: gone, below: gone },
      // Below: Prometheus cannot reach the leader, but others follow it.
      { series: ofReplica(1, 'paxoskv_has_leader'), well: 1, fault: { is: 0 } },
    ]),
    labels: CLUSTER_LABELS,
    summary: 'shop/demo-peers has no leader: reads and writes fail',
    description:
      'A majority of the voters responds, but none of them is the leader. Usually they cannot reach each other, or their disks or CPUs stall.',
  },
  {
    name: 'PaxosKVWritesStandStill',
    series: [
      { series: ofReplica(0, 'paxoskv_is_leader'), well: 1 },
      { series: ofReplica(1, 'paxoskv_is_leader'), well: 0 },
      {
        series: ofReplica(0, 'paxoskv_durable_slot'),
        well: { perMinute: 60 },
        fault: { is: 4_000 },
        // Many slots in flight, but there is progress.
        below: { is: 100_000 },
      },
      {
        series: ofReplica(0, 'paxoskv_chosen_slot'),
        well: { perMinute: 60 },
        fault: { is: 3_999 },
        below: { is: { perMinute: 60 } },
      },
      // A follower that does not know yet that the slot is chosen.
      { series: ofReplica(1, 'paxoskv_durable_slot'), well: 71 },
      { series: ofReplica(1, 'paxoskv_chosen_slot'), well: 70 },
    ],
    labels: CLUSTER_LABELS,
    summary: 'Writes to shop/demo-peers make no progress',
    description:
      'No quorum accepts the writes of the leader (pending slots: 1). The followers are responding, so either their disks are hanging or the network is dropping large packets. Reads work unless one of these writes came from a follower.',
  },
  {
    name: 'PaxosKVLeaderChangesOften',
    series: [
      {
        series: ofReplica(1, 'paxoskv_leader_changes_total'),
        well: { perMinute: 0 },
        fault: { is: { perMinute: 0.4 } },
        below: { is: { perMinute: 0.25 } },
      },
    ],
    labels: CLUSTER_LABELS,
    summary: 'The leader of shop/demo-peers changes often',
    description:
      'The leader has changed 6 times in 15 minutes. At each change, requests wait for about a second. A rolling restart causes one or two changes.',
  },
]);
