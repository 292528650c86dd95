/** Backups and the archive of the log. A hibernated cluster has no archiver, and none of these series. */
import { type Alert, CLUSTER } from './alert.ts';

/** One value for each cluster, even while one archiver replaces another. */
const ofArchive = (metric: string): string =>
  `max by (namespace, job, paxoskv_dev_cluster) (paxoskv_archive_${metric})`;

const failures = (matcher: string): string =>
  `sum by (namespace, job, paxoskv_dev_cluster, task) (increase(paxoskv_archive_failures_total{${matcher}}[15m])) > 0`;

const LAST_BACKUP = ofArchive('last_backup_timestamp_seconds');
const RESTORABLE_TO = ofArchive('restorable_to_timestamp_seconds');
/** The end of the archive by a wall clock. */
const ARCHIVED_UNTIL = `(${RESTORABLE_TO} - ${ofArchive('log_time_lead_seconds')})`;
/**
 * Allows a large backup to be written and read back. Measured from the due time, so that it suits any
 * schedule.
 */
const OVERDUE_SECONDS_MAX = 3_600;
/** The log is archived every few seconds, also in an idle cluster. */
const LOG_AGE_SECONDS_MAX = 300;

export const BACKUP_ALERTS: readonly Alert[] = [
  {
    name: 'PaxosKVBackupTooOld',
    severity: 'warning',
    for: '5m',
    expr: `time() - (${ofArchive('next_backup_timestamp_seconds')} > 0) > ${OVERDUE_SECONDS_MAX} and ${LAST_BACKUP} > 0`,
    summary: `The last backup by ${CLUSTER} is older than its schedule allows`,
    description:
      'A backup has been overdue for {{ $value | humanizeDuration }}. Until it succeeds, restores take longer and the archive grows.',
  },
  {
    name: 'PaxosKVBackupNeverMade',
    severity: 'warning',
    for: '1h',
    expr: `${LAST_BACKUP} == 0`,
    summary: `${CLUSTER} has no backup`,
    description:
      'The archiver has run for an hour without making or finding a backup. The cluster may not be restorable.',
  },
  {
    name: 'PaxosKVBackupFailing',
    severity: 'warning',
    // Longer than the range, so that failures during one election do not count.
    for: '20m',
    // An archiver that cannot read its destination finds no backup, and only its `log` task fails.
    expr: `${failures('task!="log"')} or ${failures('task="log"')} and ignoring (task) ${LAST_BACKUP} == 0`,
    summary: `The {{ $labels.task }} task of ${CLUSTER} keeps failing`,
    description:
      'The archiver cannot take a backup or delete old ones, and keeps retrying. Its log contains the error.',
  },
  {
    name: 'PaxosKVLogArchiveBehind',
    severity: 'warning',
    for: '5m',
    expr: `time() - (${ARCHIVED_UNTIL} > 0) > ${LOG_AGE_SECONDS_MAX}`,
    summary: `${CLUSTER} is behind in archiving the log`,
    description: 'A restore would lack the writes of the last {{ $value | humanizeDuration }}.',
  },
  {
    name: 'PaxosKVArchiverDown',
    severity: 'warning',
    for: '10m',
    expr: 'max by (namespace, name) (paxoskv_operator_cluster_archiver_up) == 0',
    summary: 'The archiver of PaxosCluster {{ $labels.namespace }}/{{ $labels.name }} is down',
    description:
      'Backups are configured, but the archiver has not responded to the operator for 10 minutes. The BackupsReady condition gives the cause.',
  },
  {
    name: 'PaxosKVBackupsNotReady',
    severity: 'warning',
    for: '15m',
    expr: 'max by (namespace, name) (paxoskv_operator_cluster_condition{type="BackupsReady"}) == 0 and on (namespace, name) paxoskv_operator_cluster_archiver_up == 1 unless on (namespace, name) label_replace(paxoskv_archive_backups, "name", "$1", "paxoskv_dev_cluster", "(.+)")',
    summary: 'Backups of PaxosCluster {{ $labels.namespace }}/{{ $labels.name }} are failing',
    description:
      'The BackupsReady condition is False and gives the cause. Prometheus does not scrape the archiver, so the other backup alerts cannot fire.',
  },
];
