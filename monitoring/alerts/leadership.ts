/** Quorum and leader. */
import { type Alert, CLUSTER } from './alert.ts';

/** Excludes clusters in which any scraped replica has a leader, since only the scrapes are failing. */
const UNLESS_LED =
  'unless on (namespace, job, paxoskv_dev_cluster) (max by (namespace, job, paxoskv_dev_cluster) (paxoskv_has_leader) == 1)';
const QUORUM_LOST = `paxoskv:voters_answering:count < floor(paxoskv:voters:count / 2) + 1 ${UNLESS_LED}`;

export const LEADERSHIP_ALERTS: readonly Alert[] = [
  {
    name: 'PaxosKVQuorumLost',
    severity: 'critical',
    for: '1m',
    expr: QUORUM_LOST,
    summary: `${CLUSTER} has lost its quorum: reads and writes fail`,
    description:
      'Responding voters: {{ $value }}, which is not a majority. Bring the others back on their own disks. No data is lost as long as these disks exist.',
  },
  {
    name: 'PaxosKVNoLeader',
    severity: 'critical',
    for: '1m',
    expr: `max by (namespace, job, paxoskv_dev_cluster) (paxoskv_is_leader) == 0 and paxoskv:voters:count > 0 unless (${QUORUM_LOST}) ${UNLESS_LED}`,
    summary: `${CLUSTER} has no leader: reads and writes fail`,
    description:
      'A majority of the voters responds, but none of them is the leader. Usually they cannot reach each other, or their disks or CPUs stall.',
  },
  {
    name: 'PaxosKVWritesStandStill',
    severity: 'critical',
    for: '1m',
    // A leader whose own disk hangs steps down. This alert is about hanging disks of the followers, which no
    // other leader could avoid.
    expr: 'max by (namespace, job, paxoskv_dev_cluster) (paxoskv_durable_slot - paxoskv_chosen_slot and paxoskv_is_leader == 1 and changes(paxoskv_chosen_slot[2m]) == 0) > 0',
    summary: `Writes to ${CLUSTER} make no progress`,
    description:
      'No quorum accepts the writes of the leader (pending slots: {{ $value }}). The followers are responding, so either their disks are hanging or the network is dropping large packets. Reads work unless one of these writes came from a follower.',
  },
  {
    name: 'PaxosKVLeaderChangesOften',
    severity: 'warning',
    for: '0m',
    expr: 'max by (namespace, job, paxoskv_dev_cluster) (increase(paxoskv_leader_changes_total[15m])) > 4',
    summary: `The leader of ${CLUSTER} changes often`,
    description:
      'The leader has changed {{ $value | printf "%.0f" }} times in 15 minutes. At each change, requests wait for about a second. A rolling restart causes one or two changes.',
  },
];
