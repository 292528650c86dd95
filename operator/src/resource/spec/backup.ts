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
} from '../schema/description.ts';
import { archiveLocation } from './archive-location.ts';
import { RESOURCES } from './resources.ts';

/** Hourly backups for more than a month. */
const KEEP_MAX = 1_000;
/** Ten years. */
const KEEP_DAYS_MAX = 3_650;

/** Minute, hour, day, month and day of the week. */
const CRON_VALUES = [
  '[0-5]?[0-9]',
  '[01]?[0-9]|2[0-3]',
  '0?[1-9]|[12][0-9]|3[01]',
  '0?[1-9]|1[0-2]',
  '[0-7]',
];
const CRON_FIELDS = CRON_VALUES.map((value) => {
  const item = `(${value}|([*]|(${value})-(${value}))([/][1-9][0-9]?)?)`;
  return `${item}(,${item})*`;
});
const CRON = new RegExp(`^(@(hourly|daily|weekly|monthly)|${CRON_FIELDS.join(' ')})$`);

export const BACKUP = record(
  'Scheduled backups and an archive of the log, to restore any moment since the oldest backup. A change restarts no replica. The files outlive this field and the cluster.',
  {
    destination: required(archiveLocation('Where backups and the log are stored.')),
    schedule: defaulted(
      text('When backups start, as in cron, in UTC. The first backup starts at once.', {
        charactersMax: 128,
        rules: [
          matching(
            CRON,
            'must be @hourly, @daily, @weekly, @monthly or five fields of cron: minute (0-59), hour (0-23), day (1-31), month (1-12) and day of the week (0-7), such as "30 2 * * *"',
          ),
        ],
      }),
      '@daily',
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
