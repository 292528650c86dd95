/** Scheduled backups, and the creation of a cluster from them. */
import {
  defaulted,
  integer,
  matching,
  optional,
  record,
  required,
  text,
  time,
  type ValueOf,
} from '../schema/description.ts';
import { archiveLocation } from './archive-location.ts';
import { RESOURCES } from './resources.ts';

/** Hourly backups for more than a month. */
const KEEP_MAX = 1_000;
/** Ten years. */
const KEEP_DAYS_MAX = 3_650;

export const DEFAULT_SCHEDULE = '@daily';
/** Only the number of fields. The API server cannot run the archiver's parser, so the operator does that. */
const CRON = /^\s*(@\w+|\S+(\s+\S+){4,6})\s*$/;

export const BACKUP = record(
  'Scheduled backups and an archive of the log, to restore any moment since the oldest backup. A change restarts no replica. The files outlive this field and the cluster.',
  {
    destination: required(archiveLocation('Where backups and the log are stored.')),
    schedule: defaulted(
      text(
        'When backups start, as in cron, in UTC. The first backup starts at once. The condition BackupsReady reports a mistake in a field, and the previous schedule then stays.',
        {
          charactersMax: 128,
          rules: [
            matching(
              CRON,
              'must be @hourly, @daily, @weekly, @monthly or five fields of cron: minute, hour, day, month and day of the week, such as "30 2 * * *"',
            ),
          ],
        },
      ),
      DEFAULT_SCHEDULE,
    ),
    keep: defaulted(
      integer('How many backups are kept. Older ones are deleted with their log.', { min: 1, max: KEEP_MAX }),
      7,
    ),
    keepDays: optional(
      integer('Also keeps what is needed to restore any moment of so many days.', {
        min: 1,
        max: KEEP_DAYS_MAX,
      }),
    ),
    resources: defaulted(
      { ...RESOURCES, meaning: 'Requests and limits of the archiver, as in a container.' },
      { requests: { cpu: '50m', memory: '256Mi' } },
    ),
  },
);

export type BackupSpec = ValueOf<typeof BACKUP>;

export const BOOTSTRAP = record(
  'The data that a new cluster starts with, by default none. It has no effect once the cluster has data.',
  {
    recovery: required(
      record(
        'Restores the archive of another cluster.',
        {
          source: required(archiveLocation('The backup.destination of that cluster.')),
          time: optional(
            time('The moment to restore, such as 2026-11-21T16:53:00Z. By default, the end of the archive.'),
          ),
          backup: optional(
            text('In place of a time: the name of the backup to restore.', {
              charactersMax: 128,
              rules: [
                matching(/^\w[-\w.:]*$/, 'must be the name of a backup, as in status.backup.lastBackup.name'),
              ],
            }),
          ),
          clusterId: optional(
            text('The status.clusterId of that cluster, if the source holds the archives of several.', {
              charactersMax: 32,
              rules: [matching(/^[0-9a-f]{32}$/, 'must be the id of a cluster: 32 hexadecimal digits')],
            }),
          ),
        },
        {
          rules: [
            {
              cel: '!has(self.time) || !has(self.backup)',
              holds: (target) => target.time === undefined || target.backup === undefined,
              must: 'must not have both time and backup: remove one',
            },
          ],
        },
      ),
    ),
  },
);
