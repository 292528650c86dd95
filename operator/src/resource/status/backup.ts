/** What the archiver reports, and what has become of `spec.bootstrap.recovery`. */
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

export const REQUEST_CHARACTERS_MAX = 64;
const MESSAGE_CHARACTERS_MAX = 1_024;
const AMOUNT = { min: 0, max: Number.MAX_SAFE_INTEGER };

const MESSAGE = text('The explanation, for people.', { charactersMax: MESSAGE_CHARACTERS_MAX });

/** One line that fits into a `message`, from the output of a program. */
export function statusMessage(output: string): string {
  return output.trim().replaceAll(/\s+/g, ' ').slice(0, MESSAGE_CHARACTERS_MAX).toWellFormed();
}

export const BACKUP_STATUS = record('The archive, as the archiver last reported it.', {
  destination: optional(
    text('Its URL, or its directory in the pod of the archiver.', { charactersMax: 1_024 }),
  ),
  backups: optional(integer('The number of backups.', AMOUNT)),
  lastBackup: optional(
    record('The newest backup that was written and checked.', {
      name: required(text('Its name in the archive.', { charactersMax: 1_024 })),
      time: required(time('The moment that it holds.')),
      bytes: required(integer('Its size.', AMOUNT)),
    }),
  ),
  nextBackupAt: optional(time('When the next backup is due.')),
  running: optional(
    record('The backup in progress.', {
      startedAt: required(time('When it started.')),
      phase: required(choice('A backup is written, then read back.', ['Writing', 'Verifying'])),
      percent: required(integer('The progress of this phase, in steps of 10.', { min: 0, max: 100 })),
      bytes: required(integer('The bytes of this phase at the last step.', AMOUNT)),
    }),
  ),
  restorableFrom: optional(time('Every moment from this one to restorableUntil can be restored.')),
  restorableUntil: optional(
    time('The last moment that is known to be restorable. The archive may be five minutes further.'),
  ),
  gaps: optional(integer('Gaps in the archived log before restorableFrom.', AMOUNT)),
  request: optional(
    record('The last backup that the annotation paxoskv.dev/backup asked for.', {
      id: required(text('The annotation, or its beginning.', { charactersMax: REQUEST_CHARACTERS_MAX })),
      phase: required(
        choice('How far it is. A backup that has Failed is retried.', [
          'Pending',
          'Running',
          'Completed',
          'Failed',
        ]),
      ),
      backup: optional(text('The name of the backup, once it is Completed.', { charactersMax: 1_024 })),
      message: optional(MESSAGE),
    }),
  ),
});

export type BackupStatus = ValueOf<typeof BACKUP_STATUS>;

export const RESTORE_STATUS = record('The restore that spec.bootstrap.recovery asks for.', {
  phase: required(
    choice('A restore that has Failed is retried. Skipped: the volumes held a cluster already.', [
      'Running',
      'Failed',
      'Completed',
      'Skipped',
    ]),
  ),
  message: required(MESSAGE),
});

export type RestoreStatus = ValueOf<typeof RESTORE_STATUS>;
