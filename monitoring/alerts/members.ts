/** Single replicas: whether they are up, ready, caught up and of the same release. */
import { type Alert, AT_LEADER, CLUSTER, MEMBER, REPLICA, WITH_ADDRESS } from './alert.ts';

/** A replica with a larger lag is not ready. */
const LAG_SLOTS_MAX = 1_000;

const UNREACHED = `min by (namespace, job, paxoskv_dev_cluster, peer) (paxoskv_peer_connected ${AT_LEADER}) == 0`;

export const MEMBER_ALERTS: readonly Alert[] = [
  {
    name: 'PaxosKVMemberDown',
    severity: 'warning',
    for: '5m',
    expr: `(${UNREACHED}) ${WITH_ADDRESS}`,
    summary: `A member of ${CLUSTER} is down`,
    description: `The leader has had no connection to ${MEMBER} for 5 minutes. The others serve clients, but the cluster tolerates one fewer failure.`,
  },
  {
    name: 'PaxosKVReplicaSilent',
    severity: 'warning',
    for: '5m',
    expr: 'up == 0 and on (namespace, job, paxoskv_dev_cluster) paxoskv:voters:count',
    summary: `${REPLICA} does not respond`,
    description:
      'Prometheus has not been able to scrape {{ $labels.instance }} for 5 minutes. The replica is down, frozen or unreachable.',
  },
  {
    name: 'PaxosKVReplicaNotReady',
    severity: 'warning',
    for: '10m',
    expr: 'paxoskv_is_ready == 0',
    summary: `${REPLICA} is not ready`,
    description:
      'The replica has not been ready for 10 minutes, so it receives no client traffic. Its /readyz returns the reason.',
  },
  {
    name: 'PaxosKVReplicaLagging',
    severity: 'warning',
    for: '5m',
    expr: `(max by (namespace, job, paxoskv_dev_cluster, peer) ((paxoskv_peer_lag_slots > ${LAG_SLOTS_MAX}) and (paxoskv_peer_connected == 1) ${AT_LEADER})) ${WITH_ADDRESS}`,
    summary: `A member of ${CLUSTER} lags behind`,
    description: `${MEMBER} is connected, but {{ $value }} slots behind the leader: it is catching up, or it is too slow. Above ${LAG_SLOTS_MAX} slots, the cluster must wait for it if another member fails.`,
  },
  {
    name: 'PaxosKVVolumeLost',
    severity: 'warning',
    for: '5m',
    expr: `(paxoskv_is_voter == 0 and paxoskv_is_learner == 0) and on (namespace, job, paxoskv_dev_cluster) (${UNREACHED})`,
    summary: `${REPLICA} has lost its volume`,
    description:
      'The replica has started on an empty disk with a new id, and the member with its old id is missing. It cannot vote until the new id replaces the old one. The operator does this automatically.',
  },
  {
    name: 'PaxosKVCatchUpTooLong',
    severity: 'warning',
    for: '30m',
    expr: 'paxoskv_is_learner == 1',
    summary: `${REPLICA} has been a learner for too long`,
    description:
      'The replica has been a member without a vote for 30 minutes: either it is not catching up, or it has not been promoted. It does not improve fault tolerance until it becomes a voter.',
  },
  {
    name: 'PaxosKVVersionsDiffer',
    severity: 'warning',
    for: '30m',
    expr: 'count by (namespace, job, paxoskv_dev_cluster) (count by (namespace, job, paxoskv_dev_cluster, version) (paxoskv_build_info)) > 1',
    summary: `${CLUSTER} runs different releases`,
    description:
      'The replicas have been running {{ $value }} different releases for 30 minutes, so an upgrade is incomplete. Features of the newer release stay off until all replicas run it.',
  },
  {
    name: 'PaxosKVUpgradeUnfinished',
    severity: 'warning',
    // This leaves time for the rollout, and for the day after which an upgrade finishes by itself.
    for: '3d',
    // A restart of all replicas must not start the 3 days again.
    expr: 'max by (namespace, job, paxoskv_dev_cluster) (max_over_time(paxoskv_supported_cluster_version[30m])) > max by (namespace, job, paxoskv_dev_cluster) (max_over_time(paxoskv_cluster_version[30m]) > 0)',
    summary: `${CLUSTER} has an unfinished upgrade`,
    description:
      'The replicas have supported cluster version {{ $value }} for 3 days, but an obstacle keeps the upgrade from finishing by itself. The fixes that need the new version are not in effect.',
  },
];
