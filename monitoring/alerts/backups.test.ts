import { testAlerts } from './testing/alert-case.ts';

const labels = { namespace: 'shop', job: 'demo-archiver', paxoskv_dev_cluster: 'demo' } as const;
const ofArchiver = (metric: string, more = ''): string =>
  `paxoskv_archive_${metric}{namespace="shop",job="demo-archiver",paxoskv_dev_cluster="demo"${more}}`;
const ago = (seconds: number): { secondsAhead: number } => ({ secondsAhead: -seconds });
const UP = 'paxoskv_operator_cluster_archiver_up{namespace="shop",name="demo"}';

testAlerts('backups', [
  {
    name: 'PaxosKVBackupTooOld',
    series: [
      { series: ofArchiver('last_backup_timestamp_seconds'), well: 1 },
      {
        series: ofArchiver('next_backup_timestamp_seconds'),
        well: ago(-60),
        fault: { is: ago(3_660) },
        below: { is: ago(3_600) },
      },
    ],
    labels,
    summary: 'The last backup by shop/demo-archiver is older than its schedule allows',
    description:
      'A backup has been overdue for 1h 1m 0s. Until it succeeds, restores take longer and the archive grows.',
  },
  {
    name: 'PaxosKVBackupNeverMade',
    series: [{ series: ofArchiver('last_backup_timestamp_seconds'), well: 1, fault: { is: 0 } }],
    labels,
    summary: 'shop/demo-archiver has no backup',
    description:
      'The archiver has run for an hour without making or finding a backup. The cluster may not be restorable.',
  },
  {
    name: 'PaxosKVBackupFailing',
    series: [
      {
        series: ofArchiver('failures_total', ',task="backup"'),
        well: { perMinute: 0 },
        fault: { is: { perMinute: 1 } },
      },
      { series: ofArchiver('failures_total', ',task="log"'), well: { perMinute: 1 } },
    ],
    labels: { ...labels, task: 'backup' },
    summary: 'The backup task of shop/demo-archiver keeps failing',
    description:
      'The archiver cannot take a backup or delete old ones, and keeps retrying. Its log contains the error.',
  },
  {
    name: 'PaxosKVBackupFailing',
    series: [
      { series: ofArchiver('failures_total', ',task="log"'), well: { perMinute: 1 } },
      { series: ofArchiver('last_backup_timestamp_seconds'), well: 1, fault: { is: 0 } },
    ],
    labels: { ...labels, task: 'log' },
    summary: 'The log task of shop/demo-archiver keeps failing',
    description:
      'The archiver cannot take a backup or delete old ones, and keeps retrying. Its log contains the error.',
  },
  {
    name: 'PaxosKVLogArchiveBehind',
    // In the healthy phases, there is no backup yet.
    series: [
      { series: ofArchiver('log_time_lead_seconds'), well: 0 },
      {
        series: ofArchiver('restorable_to_timestamp_seconds'),
        well: 0,
        fault: { is: ago(301) },
        below: { is: ago(300) },
      },
    ],
    labels,
    summary: 'shop/demo-archiver is behind in archiving the log',
    description: 'A restore would lack the writes of the last 5m 1s.',
  },
  {
    name: 'PaxosKVLogArchiveBehind',
    // The cluster's clock is ten minutes ahead.
    series: [
      { series: ofArchiver('log_time_lead_seconds'), well: 600 },
      {
        series: ofArchiver('restorable_to_timestamp_seconds'),
        well: 0,
        fault: { is: { secondsAhead: 299 } },
        below: { is: { secondsAhead: 300 } },
      },
    ],
    labels,
    summary: 'shop/demo-archiver is behind in archiving the log',
    description: 'A restore would lack the writes of the last 5m 1s.',
  },
  {
    name: 'PaxosKVArchiverDown',
    series: [{ series: UP, well: 1, fault: { is: 0 }, below: { is: undefined } }],
    labels: { namespace: 'shop', name: 'demo' },
    summary: 'The archiver of PaxosCluster shop/demo is down',
    description:
      'Backups are configured, but the archiver has not responded to the operator for 10 minutes. The BackupsReady condition gives the cause.',
  },
  {
    name: 'PaxosKVBackupsNotReady',
    // In the case below the threshold, Prometheus scrapes the archiver.
    series: [
      { series: UP, well: 1 },
      {
        series: 'paxoskv_operator_cluster_condition{namespace="shop",name="demo",type="BackupsReady"}',
        well: 1,
        fault: { is: 0 },
        below: { is: 0 },
      },
      { series: ofArchiver('backups'), well: undefined, below: { is: 1 } },
    ],
    labels: { namespace: 'shop', name: 'demo' },
    summary: 'Backups of PaxosCluster shop/demo are failing',
    description:
      'The BackupsReady condition is False and gives the cause. Prometheus does not scrape the archiver, so the other backup alerts cannot fire.',
  },
]);
