/** The status of the archive, and the result of `spec.bootstrap.recovery`. */
import {
  choice,
  integer,
  optional,
  record,
  required,
  text,
  time,
  type ValueOf,
} from '../schema/description.ts';
import { MESSAGE } from './message.ts';

export const REQUEST_CHARACTERS_MAX = 64;
const AMOUNT = { min: 0, max: Number.MAX_SAFE_INTEGER };

export const BACKUP_STATUS = record('The archive, as the archiver last reported it.', {
  destination: optional(
    text("The URL of the archive, or its directory in the archiver's pod.", { charactersMax: 1_024 }),
  ),
  backups: optional(integer('The number of backups.', AMOUNT)),
  lastBackup: optional(
    record('The newest backup that was written and verified.', {
      name: required(text('The name of the backup in the archive.', { charactersMax: 1_024 })),
      time: required(time('The point in time that the backup captures.')),
      bytes: required(integer('The size of the backup.', AMOUNT)),
    }),
  ),
  nextBackupAt: optional(time('When the next backup is due.')),
  running: optional(
    record('The backup in progress.', {
      startedAt: required(time('When the backup started.')),
      phase: required(
        choice('The current phase. A backup is first written, and then read back to verify it.', [
          'Writing',
          'Verifying',
        ]),
      ),
      percent: required(integer('The progress of this phase, in steps of 10%.', { min: 0, max: 100 })),
      bytes: required(integer('The bytes processed in this phase, as of the last 10% step.', AMOUNT)),
    }),
  ),
  restorableFrom: optional(
    time('The start of the period that can be restored. The period ends at restorableUntil.'),
  ),
  restorableUntil: optional(
    time('The latest point in time known to be restorable. It may lag the archive by up to five minutes.'),
  ),
  gaps: optional(integer('The number of gaps in the archived log before restorableFrom.', AMOUNT)),
  request: optional(
    record('The last backup requested with the annotation paxoskv.dev/backup.', {
      id: required(
        text("The annotation's value, possibly truncated.", { charactersMax: REQUEST_CHARACTERS_MAX }),
      ),
      phase: required(
        choice('The state of the request. A failed backup is retried.', [
          'Pending',
          'Running',
          'Completed',
          'Failed',
        ]),
      ),
      backup: optional(
        text('The name of the backup, once the phase is Completed.', { charactersMax: 1_024 }),
      ),
      message: optional(MESSAGE),
    }),
  ),
});

export type BackupStatus = ValueOf<typeof BACKUP_STATUS>;

export const RESTORE_STATUS = record(
  'The restore requested in spec.bootstrap.recovery, or the seeding of a standby.',
  {
    phase: required(
      choice(
        'The state of the restore. A failed restore is retried. ' +
          'Skipped means that the volumes already held a cluster from the same request.',
        ['Running', 'Failed', 'Completed', 'Skipped'],
      ),
    ),
    message: required(MESSAGE),
  },
);

export type RestoreStatus = ValueOf<typeof RESTORE_STATUS>;
