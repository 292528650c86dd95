import { type CaseSeries, ofReplica, REPLICA_LABELS, testAlerts } from './testing/alert-case.ts';

/**
 * A histogram with 100 observations a minute: below `quick`, or, in the fault, between `quick` and `slow`.
 */
function histogram(metric: string, quick: string, slow: string): CaseSeries[] {
  const none = { is: { perMinute: 0 } };
  const well = { perMinute: 100 };
  return [
    { series: ofReplica(0, `${metric}_bucket`, `le="${quick}"`), well, fault: none },
    { series: ofReplica(0, `${metric}_bucket`, `le="${slow}"`), well },
    { series: ofReplica(0, `${metric}_bucket`, 'le="+Inf"'), well },
  ];
}

testAlerts('latency', [
  {
    name: 'PaxosKVSlowDisk',
    series: histogram('paxoskv_log_fsync_duration_seconds', '0.1', '0.2'),
    labels: REPLICA_LABELS,
    summary: 'The disk of demo-0 of shop/demo-peers is slow',
    description:
      '1% of the log writes take 199ms or longer. A good disk needs a few milliseconds. Above 0.1 s, a slow leader delays all clients; near 0.5 s, it loses the leadership.',
  },
  {
    name: 'PaxosKVDiskHangs',
    series: [
      {
        series: ofReplica(0, 'paxoskv_log_write_under_way_seconds'),
        well: 0.002,
        fault: { is: 42 },
        below: { is: 10 },
      },
    ],
    labels: REPLICA_LABELS,
    summary: 'The disk of demo-0 of shop/demo-peers hangs',
    description:
      'The current write to the log has taken 42s so far. Until it completes, the replica accepts no writes, and the cluster tolerates one fewer failure.',
  },
  {
    name: 'PaxosKVWaitsForColdData',
    series: [
      {
        series: ofReplica(0, 'paxoskv_data_cold_wait_seconds_total'),
        well: { perMinute: 1 },
        fault: { is: { perMinute: 18 } },
        below: { is: { perMinute: 14 } },
      },
    ],
    labels: REPLICA_LABELS,
    summary: 'demo-0 of shop/demo-peers often waits for values on its disk',
    description:
      'The replica spends 30% of its time waiting for values that are not in memory, and serves no client meanwhile.',
  },
  {
    name: 'PaxosKVSlowRounds',
    series: histogram('paxoskv_round_duration_seconds', '0.2', '0.5'),
    labels: REPLICA_LABELS,
    summary: 'Commits of demo-0 of shop/demo-peers are slow',
    description:
      '1% of the rounds that this leader runs take 497ms or longer, from proposal to acceptance by a quorum. Each write waits for a round.',
  },
  {
    name: 'PaxosKVEventLoopBlocked',
    series: [
      { series: ofReplica(0, 'paxoskv_build_info', 'version="1.0.0"'), well: 1 },
      { series: ofReplica(0, 'nodejs_eventloop_lag_p99_seconds'), well: 0.02 },
      {
        series: ofReplica(0, 'nodejs_eventloop_lag_max_seconds'),
        well: 0.05,
        fault: { is: 0.7 },
        below: { is: 0.5 },
      },
    ],
    labels: REPLICA_LABELS,
    summary: 'The event loop of demo-0 of shop/demo-peers is blocked',
    description:
      'The event loop runs 700ms late: the CPU is too slow or too busy, or a command or a garbage collection takes too long. This delays the clients of this replica, or all clients if it is the leader.',
  },
  {
    name: 'PaxosKVEventLoopBlocked',
    series: [
      { series: ofReplica(0, 'paxoskv_build_info', 'version="1.0.0"'), well: 1 },
      {
        series: ofReplica(0, 'nodejs_eventloop_lag_p99_seconds'),
        well: 0.02,
        fault: { is: 0.3 },
        below: { is: 0.1 },
      },
      // Another Node.js program.
      { series: 'nodejs_eventloop_lag_p99_seconds{namespace="shop",job="web",instance="x"}', well: 1 },
    ],
    labels: REPLICA_LABELS,
    summary: 'The event loop of demo-0 of shop/demo-peers is blocked',
    description:
      'The event loop runs 300ms late: the CPU is too slow or too busy, or a command or a garbage collection takes too long. This delays the clients of this replica, or all clients if it is the leader.',
  },
]);
