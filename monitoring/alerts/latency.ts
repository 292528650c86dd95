/** Slow disks, rounds and event loops. */
import { type Alert, REPLICA } from './alert.ts';

export const LATENCY_ALERTS: readonly Alert[] = [
  {
    name: 'PaxosKVSlowDisk',
    severity: 'warning',
    for: '10m',
    expr: 'paxoskv:log_fsync_seconds:p99_5m > 0.1',
    summary: `The disk of ${REPLICA} is slow`,
    description:
      '1% of the log writes take {{ $value | humanizeDuration }} or longer. A good disk needs a few milliseconds. Above 0.1 s, a slow leader delays all clients; near 0.5 s, it loses the leadership.',
  },
  {
    name: 'PaxosKVDiskHangs',
    severity: 'warning',
    for: '1m',
    expr: 'paxoskv_log_write_under_way_seconds > 10',
    summary: `The disk of ${REPLICA} hangs`,
    description:
      'The current write to the log has taken {{ $value | humanizeDuration }} so far. Until it completes, the replica accepts no writes, and the cluster tolerates one fewer failure.',
  },
  {
    name: 'PaxosKVWaitsForColdData',
    severity: 'warning',
    for: '15m',
    expr: 'rate(paxoskv_data_cold_wait_seconds_total[5m]) > 0.25',
    summary: `${REPLICA} often waits for values on its disk`,
    description:
      'The replica spends {{ $value | humanizePercentage }} of its time waiting for values that are not in memory, and serves no client meanwhile.',
  },
  {
    name: 'PaxosKVSlowRounds',
    severity: 'warning',
    for: '10m',
    expr: 'paxoskv:round_seconds:p99_5m > 0.25',
    summary: `Commits of ${REPLICA} are slow`,
    description:
      '1% of the rounds that this leader runs take {{ $value | humanizeDuration }} or longer, from proposal to acceptance by a quorum. Each write waits for a round.',
  },
  {
    name: 'PaxosKVEventLoopBlocked',
    severity: 'warning',
    for: '5m',
    // The range is shorter than `for`, so that a single long command does not fire the alert.
    expr: '(nodejs_eventloop_lag_p99_seconds > 0.1 or max_over_time(nodejs_eventloop_lag_max_seconds[2m]) > 0.5) and on (namespace, job, paxoskv_dev_cluster, instance) paxoskv_build_info',
    summary: `The event loop of ${REPLICA} is blocked`,
    description:
      'The event loop runs {{ $value | humanizeDuration }} late: the CPU is too slow or too busy, or a command or a garbage collection takes too long. This delays the clients of this replica, or all clients if it is the leader.',
  },
];
