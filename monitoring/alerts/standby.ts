/** Standby clusters and switchovers. Only leaders count, because a follower may report an outdated role. */
import { type Alert, AT_LEADER, CLUSTER, PER_CLUSTER } from './alert.ts';

/** A standby that follows an archive is normally a few seconds behind. */
const LAG_SECONDS_MAX = 60;
/** A new shard begins as a standby, but has its own alerts. */
const UNLESS_SHARD = `unless on (${PER_CLUSTER}) paxoskv_shards > 0`;

const inRole = (role: string): string => `paxoskv_replication_info{role="${role}"} ${AT_LEADER}`;

export const STANDBY_ALERTS: readonly Alert[] = [
  {
    name: 'PaxosKVStandbyStopped',
    severity: 'warning',
    for: '5m',
    expr: `max by (${PER_CLUSTER}, cause) (paxoskv_replication_problem == 1 and on (${PER_CLUSTER}, instance) (${inRole('standby')})) ${UNLESS_SHARD}`,
    summary: `The standby ${CLUSTER} has stopped following its primary`,
    description:
      'The cause is "{{ $labels.cause }}". The standby keeps its data, but receives no new writes. paxosctl status has the details.',
  },
  {
    name: 'PaxosKVStandbyLagging',
    severity: 'warning',
    for: '5m',
    expr: `max by (${PER_CLUSTER}) (paxoskv_standby_lag_seconds ${AT_LEADER}) > ${LAG_SECONDS_MAX} ${UNLESS_SHARD} unless on (${PER_CLUSTER}) ALERTS{alertname="PaxosKVStandbyStopped", alertstate="firing"}`,
    summary: `The standby ${CLUSTER} lags behind its primary`,
    description:
      'A forced promotion would lose the writes of the last {{ $value | humanizeDuration }}. The replicator is not running, or cannot keep up.',
  },
  {
    name: 'PaxosKVSwitchoverStuck',
    severity: 'critical',
    for: '1m',
    expr: `max by (${PER_CLUSTER}) (${inRole('giving')})`,
    summary: `The switchover of ${CLUSTER} has not finished`,
    description:
      'The cluster has stopped accepting writes, and does not know whether its standby has taken over. It waits until the standby answers.',
  },
  {
    name: 'PaxosKVTwoPrimaries',
    severity: 'critical',
    // The clusters are scraped at different times, so both may appear as the primary after a switchover.
    for: '2m',
    expr: `count by (lineage, shard) (group by (lineage, shard, cluster_id) (${inRole('primary')})) > 1`,
    summary: 'Several clusters of the lineage {{ $labels.lineage }} accept writes',
    description:
      '{{ $value }} clusters are primaries of the same data, which is diverging. Stop the one that was replaced by a forced promotion.',
  },
];
