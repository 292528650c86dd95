/** Scheduled backups, and the creation of a cluster from them. */
import {
  choice,
  defaulted,
  integer,
  matching,
  optional,
  record,
  repeated,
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
  'Scheduled backups and a log archive, for point-in-time recovery to any time since the oldest backup. A change does not restart the replicas. The files are kept if you remove this field or delete the cluster.',
  {
    destination: required(archiveLocation('Where backups and the log are stored.')),
    schedule: defaulted(
      text(
        'The backup schedule in cron format, in UTC. The first backup starts immediately. If the schedule is invalid, the BackupsReady condition reports it and the previous schedule stays in effect.',
        {
          charactersMax: 128,
          rules: [
            matching(
              CRON,
              'must be @hourly, @daily, @weekly, @monthly or five cron fields: minute, hour, day, month and day of the week, such as "30 2 * * *"',
            ),
          ],
        },
      ),
      DEFAULT_SCHEDULE,
    ),
    keep: defaulted(
      integer(
        'The least number of backups to keep. Older backups are deleted with their part of the log, unless backup.keepDays needs them.',
        {
          min: 1,
          max: KEEP_MAX,
        },
      ),
      7,
    ),
    keepDays: defaulted(
      integer(
        'How many days of history are kept for point-in-time recovery. ' +
          'The days are counted back from the newest backup. ' +
          'The files for these days are kept even if the number of backups then exceeds backup.keep. ' +
          'With 0, only backup.keep counts.',
        { min: 0, max: KEEP_DAYS_MAX },
      ),
      7,
    ),
    resources: defaulted(
      {
        ...repeated(RESOURCES, 'spec.resources'),
        meaning: 'Resource requests and limits of the archiver, the pod that stores the backups and the log.',
      },
      { requests: { cpu: '50m', memory: '256Mi' } },
    ),
  },
);

export type BackupSpec = ValueOf<typeof BACKUP>;

export function clusterIdText(meaning: string) {
  return text(meaning, {
    charactersMax: 32,
    rules: [matching(/^[0-9a-f]{32}$/, 'must be the id of a cluster: 32 hexadecimal digits')],
  });
}

export const BOOTSTRAP = record(
  'The initial data of a new cluster. By default, a new cluster is empty. This field has no effect once ' +
    'the cluster has data. A new cluster stalls if it finds retained volumes that were not restored with the same request.',
  {
    recovery: required(
      record(
        'Restores the archive of another cluster.',
        {
          source: required(
            repeated(
              archiveLocation('The location of the archive: the backup.destination of the original cluster.'),
              'spec.backup.destination',
            ),
          ),
          time: optional(
            time(
              'The point in time to restore, such as 2026-11-21T16:53:00Z. Defaults to the end of the archive.',
            ),
          ),
          clock: optional(
            choice(
              "The clock by which time is meant, and by which shards are restored to the same moment. It is needed only if the cluster's clock differed from the archiver's then. Use archiver for a time from a wall clock, and cluster for one from status.backup.",
              ['archiver', 'cluster'],
            ),
          ),
          backup: optional(
            text('The name of the backup to restore, as an alternative to time.', {
              charactersMax: 128,
              rules: [
                matching(/^\w[-\w.:]*$/, 'must be the name of a backup, as in status.backup.lastBackup.name'),
              ],
            }),
          ),
          clusterId: optional(
            clusterIdText(
              'The status.clusterId of the original cluster. Set it if the source contains archives of several clusters.',
            ),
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
