/** State consistency, damaged files, clocks and certificates. */
import { type Alert, CLUSTER, REPLICA } from './alert.ts';

const DAY_SECONDS = 86_400;
/** The seconds until the certificate of each replica and gateway expires. */
const REMAINING =
  '(paxoskv_certificate_expiry_timestamp_seconds or paxoskv_gateway_tls_certificate_expiry_timestamp_seconds) - time()';

export const INTEGRITY_ALERTS: readonly Alert[] = [
  {
    name: 'PaxosKVDigestsDiffer',
    severity: 'critical',
    for: '0m',
    expr: 'max by (namespace, job, paxoskv_dev_cluster) (max_over_time(paxoskv:digests_differ:slot[10m]))',
    summary: `The replicas of ${CLUSTER} have different states`,
    description:
      'Their digests differ at slot {{ $value }}: the same commands have led to different data or replies. This must never happen. Find out which replica is wrong before you restart anything.',
  },
  {
    name: 'PaxosKVReplicasDiverged',
    severity: 'critical',
    for: '0m',
    expr: 'max by (namespace, job, paxoskv_dev_cluster) (paxoskv_is_diverged + paxoskv_differing_peers) > 0',
    summary: `The replicas of ${CLUSTER} have found that their data differs`,
    description:
      'A replica that differs from a quorum has stopped. It may be the only one with some acknowledged writes, so back it up before you replace it. paxosctl status names it.',
  },
  {
    name: 'PaxosKVReplicaHalted',
    severity: 'critical',
    for: '0m',
    expr: 'paxoskv_halted_slot > 0',
    summary: `The replica ${REPLICA} has halted`,
    description:
      'It cannot apply slot {{ $value | printf "%.0f" }}, and no longer votes or serves clients. paxosctl status names the command and the remedy.',
  },
  {
    name: 'PaxosKVFileDamaged',
    severity: 'warning',
    for: '0m',
    expr: 'paxoskv_files_unrepaired > 0 or increase(paxoskv_files_damaged_total[30m]) > 0',
    summary: `The replica ${REPLICA} has found a damaged file`,
    description:
      'A snapshot or a log file differs from what was written. The replica replaces it with a new snapshot, and cannot restart until then. Check its disk.',
  },
  {
    name: 'PaxosKVClockSkew',
    severity: 'warning',
    for: '5m',
    expr: 'paxoskv:clock_spread:seconds > 5',
    summary: `The clocks of ${CLUSTER} disagree`,
    description:
      'The clocks are {{ $value | humanizeDuration }} apart. One wrong clock does no harm. If the clocks of a majority are wrong, keys expire at the wrong time.',
  },
  {
    name: 'PaxosKVCertificateExpiresSoon',
    severity: 'warning',
    for: '15m',
    expr: `${REMAINING} < ${7 * DAY_SECONDS} and ${REMAINING} >= ${DAY_SECONDS}`,
    summary: `The certificate of ${REPLICA} expires soon`,
    description:
      'The certificate expires in {{ $value | humanizeDuration }} and has not been renewed in time.',
  },
  {
    name: 'PaxosKVCertificateExpires',
    severity: 'critical',
    for: '5m',
    expr: `${REMAINING} < ${DAY_SECONDS}`,
    summary: `The certificate of ${REPLICA} expires within a day or has expired`,
    description:
      'Time left: {{ $value | humanizeDuration }}. When the certificate has expired, new connections fail. If it is that of the replicas, the next restart takes the cluster down.',
  },
];
