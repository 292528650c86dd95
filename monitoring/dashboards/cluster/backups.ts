/** What the archiver reports. */
import type { PanelRow } from '../panels/dashboard-layout.ts';
import { graph } from '../panels/graph.ts';
import { CLUSTER_LABEL, ofClusters, PER_CLUSTER } from '../panels/label-selectors.ts';
import { type Query, units } from '../panels/panel.ts';
import { increase, max, sum } from '../panels/promql.ts';
import { warnAbove, warnIfAny } from '../panels/thresholds.ts';

const legend = `{{${CLUSTER_LABEL}}}`;
const ofArchive = (metric: string): string => max(ofClusters(`paxoskv_archive_${metric}`), PER_CLUSTER);
/** A timestamp of 0 means that the event has not happened. */
const timeOf = (moment: string): string => `(${ofArchive(`${moment}_timestamp_seconds`)} > 0)`;
const ageOf = (moment: string): Query => ({ expression: `time() - ${timeOf(moment)}`, legend });
const ARCHIVED_TO = timeOf('restorable_to');
/** The end of the archive is a log time, which can be ahead. */
const ARCHIVE_LAG: Query = {
  expression: `time() - (${ARCHIVED_TO} - ${ofArchive('log_time_lead_seconds')})`,
  legend,
};

export const backups: PanelRow = {
  title: 'Backups',
  panels: [
    graph({
      title: 'Age of the last backup',
      shows: 'Time since the last backup that was written and verified.',
      normal: 'A sawtooth that follows the schedule.',
      ifNot:
        'If the age keeps rising, see "Archive failures". If there is no data, set `spec.backup` or check the archiver.',
      queries: [ageOf('last_backup')],
      unit: units.seconds,
      width: 8,
    }),
    graph({
      title: 'Log archive lag',
      shows: 'Age of the latest point in time that can be restored. A restore would lack any newer writes.',
      normal: 'A few seconds, plus the scrape interval.',
      ifNot: 'The archiver cannot reach the cluster or the destination, or is too slow. Read its log.',
      queries: [ARCHIVE_LAG],
      unit: units.seconds,
      thresholds: warnAbove(120, 300),
      width: 8,
    }),
    graph({
      title: 'Restorable history',
      shows: 'Length of the period for which point-in-time recovery is possible.',
      normal: 'The age of the oldest backup.',
      ifNot: 'A drop to 0 means that the archiver missed part of the log and started over with a new backup.',
      queries: [ageOf('restorable_from')],
      unit: units.seconds,
      width: 8,
    }),
    graph({
      title: 'Backup progress',
      shows: 'Progress of the current backup.',
      normal: 'Progress rises steadily. Small backups may finish between two scrapes.',
      ifNot: "If progress stalls or restarts, check the destination and the archiver's resources.",
      queries: [{ expression: ofArchive('backup_progress_ratio'), legend }],
      unit: units.share,
      width: 8,
    }),
    graph({
      title: 'Backup size',
      shows: 'Size of the newest backup.',
      normal: 'It follows the size of the data.',
      ifNot:
        'A sudden drop means that keys were deleted. If that was unintended, restore them before the older backups expire.',
      queries: [{ expression: ofArchive('last_backup_bytes'), legend }],
      unit: units.bytes,
      width: 8,
    }),
    graph({
      title: 'Archive failures',
      shows: 'Failed attempts to take a backup, archive the log or delete old files, per interval.',
      normal: 'None, except when replicas restart.',
      ifNot: "The `BackupsReady` condition and the archiver's log contain the error.",
      queries: [
        {
          expression: sum(increase(ofClusters('paxoskv_archive_failures_total')), `${PER_CLUSTER}, task`),
          legend: `${legend} {{task}}`,
        },
      ],
      unit: units.count,
      thresholds: warnIfAny(),
      width: 8,
      form: 'bars',
    }),
  ],
};
