/** What the archiver reports. */
import type { PanelRow } from '../panels/dashboard-layout.ts';
import { graph } from '../panels/graph.ts';
import { CLUSTER_LABEL, ofClusters, PER_CLUSTER } from '../panels/label-selectors.ts';
import { type Query, units } from '../panels/panel.ts';
import { increase, max, sum } from '../panels/promql.ts';
import { warnAbove, warnIfAny } from '../panels/thresholds.ts';

const legend = `{{${CLUSTER_LABEL}}}`;
const ofArchive = (metric: string): string => max(ofClusters(`paxoskv_archive_${metric}`), PER_CLUSTER);
/** A timestamp of 0 means none. */
const ageOf = (moment: string): Query => ({
  expression: `time() - (${ofArchive(`${moment}_timestamp_seconds`)} > 0)`,
  legend,
});

export const backups: PanelRow = {
  title: 'Backups',
  panels: [
    graph({
      title: 'Age of the last backup',
      shows: 'Time since the newest backup that was written and checked.',
      normal: 'A sawtooth that follows the schedule.',
      ifNot: 'It keeps rising: see "Archive failures". No data: set `spec.backup`, or check the archiver.',
      queries: [ageOf('last_backup')],
      unit: units.seconds,
      width: 8,
    }),
    graph({
      title: 'Log archive lag',
      shows: 'Time since the last restorable moment: a restore would lack these writes.',
      normal: 'Some seconds, plus the scrape interval.',
      ifNot: 'The archiver cannot reach the cluster or the destination, or is too slow. Read its log.',
      queries: [ageOf('restorable_to')],
      unit: units.seconds,
      thresholds: warnAbove(120, 300),
      width: 8,
    }),
    graph({
      title: 'Restorable history',
      shows: 'How far back every moment can be restored.',
      normal: 'The age of the oldest backup.',
      ifNot: 'A drop to 0: the archiver missed a part of the log, and began again with a new backup.',
      queries: [ageOf('restorable_from')],
      unit: units.seconds,
      width: 8,
    }),
    graph({
      title: 'Backup progress',
      shows: 'How far the running backup is.',
      normal: 'It rises steadily. Small backups end between two scrapes.',
      ifNot: 'It stands still or starts again: check the destination, and the resources of the archiver.',
      queries: [{ expression: ofArchive('backup_progress_ratio'), legend }],
      unit: units.share,
      width: 8,
    }),
    graph({
      title: 'Backup size',
      shows: 'Size of the newest backup.',
      normal: 'It follows the size of the data.',
      ifNot: 'A sudden drop: keys were deleted. Restore them before the older backups expire.',
      queries: [{ expression: ofArchive('last_backup_bytes'), legend }],
      unit: units.bytes,
      width: 8,
    }),
    graph({
      title: 'Archive failures',
      shows: 'Failed attempts to make a backup, archive the log or delete old files, in each step.',
      normal: 'None, except when replicas restart.',
      ifNot: 'The condition `BackupsReady` and the log of the archiver have the error.',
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
