import {
  type AlertCase,
  type CaseSeries,
  CLUSTER_LABELS,
  ofReplica,
  REPLICA_LABELS,
  testAlerts,
} from './testing/alert-case.ts';

const INTERVAL = 'interval="4096"';

/**
 * Digests of two replicas. During the fault, they differ at the same slot. In the case below the threshold,
 * they belong to different slots.
 */
const checkpoints: CaseSeries[] = [
  { series: ofReplica(0, 'paxoskv_digest_checkpoint_slot', INTERVAL), well: 8_192 },
  { series: ofReplica(0, 'paxoskv_digest_checkpoint', INTERVAL), well: 7 },
  { series: ofReplica(1, 'paxoskv_digest_checkpoint_slot', INTERVAL), well: 8_192, below: { is: 4_096 } },
  {
    series: ofReplica(1, 'paxoskv_digest_checkpoint', INTERVAL),
    well: 7,
    fault: { is: 8 },
    below: { is: 8 },
  },
];

/** The second clock is ahead by 1, 30 or 5 seconds. */
const clocks: CaseSeries[] = [
  { series: ofReplica(0, 'paxoskv_clock_seconds'), well: { secondsAhead: 1 } },
  {
    series: ofReplica(1, 'paxoskv_clock_seconds'),
    well: { secondsAhead: 2 },
    fault: { is: { secondsAhead: 31 } },
    below: { is: { secondsAhead: 6 } },
  },
];

const DAY = 86_400;

function certificateCases(series: string, labels: Record<'namespace' | 'job' | 'pod', string>): AlertCase[] {
  const expires = (well: number, fault: number, below: number): CaseSeries[] => [
    { series, well, fault: { is: fault }, below: { is: below } },
  ];
  return [
    {
      name: 'PaxosKVCertificateExpiresSoon',
      series: expires(90 * DAY, 5 * DAY, 8 * DAY),
      labels,
      summary: `The certificate of ${labels.pod} of shop/${labels.job} expires soon`,
      description: 'The certificate expires in 4d 22h 36m 0s and has not been renewed in time.',
    },
    {
      name: 'PaxosKVCertificateExpires',
      series: expires(90 * DAY, DAY / 2, 2 * DAY),
      labels,
      summary: `The certificate of ${labels.pod} of shop/${labels.job} expires within a day or has expired`,
      description:
        'Time left: 10h 46m 0s. When the certificate has expired, new connections fail. If it is that of the replicas, the next restart takes the cluster down.',
    },
  ];
}

testAlerts('integrity', [
  {
    name: 'PaxosKVDigestsDiffer',
    series: checkpoints,
    labels: CLUSTER_LABELS,
    summary: 'The replicas of shop/demo-peers have different states',
    description:
      'Their digests differ at slot 8192: the same commands have led to different data or replies. This must never happen. Find out which replica is wrong before you restart anything.',
  },
  ...['paxoskv_is_diverged', 'paxoskv_differing_peers'].map((faulty) => ({
    name: 'PaxosKVReplicasDiverged',
    series: ['paxoskv_is_diverged', 'paxoskv_differing_peers'].map((metric) => ({
      series: ofReplica(0, metric),
      well: 0,
      fault: { is: metric === faulty ? 1 : 0 },
    })),
    labels: CLUSTER_LABELS,
    summary: 'The replicas of shop/demo-peers have found that their data differs',
    description:
      'A replica that differs from a quorum has stopped. It may be the only one with some acknowledged writes, so back it up before you replace it. paxosctl status names it.',
  })),
  {
    name: 'PaxosKVReplicaHalted',
    series: [{ series: ofReplica(0, 'paxoskv_halted_slot'), well: 0, fault: { is: 12_345_678 } }],
    labels: REPLICA_LABELS,
    summary: 'The replica demo-0 of shop/demo-peers has halted',
    description:
      'It cannot apply slot 12345678, and no longer votes or serves clients. paxosctl status names the command and the remedy.',
  },
  ...[
    { series: ofReplica(0, 'paxoskv_files_unrepaired'), well: 0, fault: { is: 1 } },
    {
      series: ofReplica(0, 'paxoskv_files_damaged_total'),
      well: { perMinute: 0 },
      fault: { is: { perMinute: 1 } },
    },
  ].map((series) => ({
    name: 'PaxosKVFileDamaged',
    series: [series],
    labels: REPLICA_LABELS,
    summary: 'The replica demo-0 of shop/demo-peers has found a damaged file',
    description:
      'A snapshot or a log file differs from what was written. The replica replaces it with a new snapshot, and cannot restart until then. Check its disk.',
  })),
  {
    name: 'PaxosKVClockSkew',
    series: clocks,
    labels: CLUSTER_LABELS,
    summary: 'The clocks of shop/demo-peers disagree',
    description:
      'The clocks are 30s apart. One wrong clock does no harm. If the clocks of a majority are wrong, keys expire at the wrong time.',
  },
  ...certificateCases(ofReplica(0, 'paxoskv_certificate_expiry_timestamp_seconds'), REPLICA_LABELS),
  ...certificateCases(
    'paxoskv_gateway_tls_certificate_expiry_timestamp_seconds{namespace="shop",job="demo-gateway",pod="a"}',
    { namespace: 'shop', job: 'demo-gateway', pod: 'a' },
  ),
]);
