/**
 * `status.backup`, and the events of its changes. The archiver's report changes every few seconds, so the
 * status follows it in coarse steps: an idle cluster costs the API server one write in five minutes.
 */
import { type BackupStatus, REQUEST_CHARACTERS_MAX } from '../resource/status/backup.ts';
import { isUnrequested } from '../resource/status/conditions.ts';
import { statusMessage } from '../resource/status/message.ts';
import { ownBackupOf } from '../resource/status/shards.ts';
import type { PlannedEvent } from './decision.ts';
import type { ArchiverReport, Observed, ObservedArchiver, RecordedStatus } from './observed.ts';

const WINDOW_STEP_MS = 300_000;
const PERCENT_STEP = 10;
const REQUEST_ID = new RegExp(`^[\\w.:+-]{1,${REQUEST_CHARACTERS_MAX}}$`);

export function backupStatusOf(observed: Observed): BackupStatus | undefined {
  if (isLogAboutToFollow(reportInForce(observed.archiver))) return ownBackupOf(observed.status);
  const request = requestOf(observed);
  const { request: _, ...before } = ownBackupOf(observed.status) ?? {};
  const archive = observed.archiver === undefined ? {} : archiveOf(observed.archiver, before);
  const status = { ...archive, ...(request && { request }) };
  return Object.keys(status).length === 0 ? undefined : status;
}

/** The id of a backup that the archiver has yet to make. */
export function openRequest(
  { backupRequest: id = '' }: Observed,
  status: RecordedStatus,
): string | undefined {
  const backup = ownBackupOf(status);
  return REQUEST_ID.test(id) && backup?.request?.id === id && backup.request.phase !== 'Completed'
    ? id
    : undefined;
}

/** A new backup can be a few seconds ahead of the archived log. That looks like a gap, but is not one. */
function isLogAboutToFollow(report: ArchiverReport | undefined): boolean {
  return report?.errors.log === null && (report.backups.at(-1)?.slot ?? 0) > (report.log?.slot ?? Infinity);
}

/** Until an archiver with new settings works, the status describes the archive of the previous archiver. */
function reportInForce(archiver: ObservedArchiver | undefined): ArchiverReport | undefined {
  return archiver?.predecessor ?? archiver?.report;
}

function archiveOf(archiver: ObservedArchiver, before: BackupStatus): BackupStatus {
  const report = reportInForce(archiver);
  const { running: _, nextBackupAt: __, ...lasting } = before;
  // Keep the last known state, because it matters most when the archiver or the cluster is gone.
  if (report === undefined) return lasting;
  const { destination, backups, windows, nextBackupAt } = report;
  const isUnread = backups.length === 0 && report.log === null;
  if (isUnread) return destination === before.destination ? lasting : { destination };
  const [last, window] = [backups.at(-1), windows.at(-1)];
  const running = runningOf(report, before.running);
  return {
    destination,
    backups: backups.length,
    ...(last && { lastBackup: { name: last.name, time: last.time, bytes: last.bytes } }),
    ...(nextBackupAt !== null && { nextBackupAt }),
    ...(running && { running }),
    ...(window && {
      restorableFrom: window.from,
      restorableUntil: isRoutine(report, before, archiver.recordedUntilMs)
        ? (before.restorableUntil ?? window.to)
        : window.to,
      gaps: windows.length - 1,
    }),
  };
}

/** Whether the only change is that the restorable window has grown by less than one step. */
function isRoutine(
  { backups, windows, errors, untilMs = 0 }: ArchiverReport,
  before: BackupStatus,
  recordedUntilMs = 0,
): boolean {
  const isSame =
    backups.at(-1)?.name === before.lastBackup?.name && windows.at(-1)?.from === before.restorableFrom;
  return (
    isSame && errors.log === null && untilMs >= recordedUntilMs && untilMs < recordedUntilMs + WINDOW_STEP_MS
  );
}

function runningOf({ running }: ArchiverReport, before: BackupStatus['running']): BackupStatus['running'] {
  // Attempts that fail immediately are not reported individually.
  if (running === null || (running.phase === 'writing' && running.bytes === 0)) return undefined;
  const { startedAt, bytes, totalBytes } = running;
  const phase = running.phase === 'writing' ? 'Writing' : 'Verifying';
  const percent = PERCENT_STEP * Math.floor((100 * bytes) / Math.max(totalBytes, bytes, 1) / PERCENT_STEP);
  const isSame = before?.startedAt === startedAt && before.phase === phase && before.percent === percent;
  return isSame ? before : { startedAt, phase, percent, bytes };
}

function requestOf({ backupRequest, archiver, status, spec }: Observed): BackupStatus['request'] {
  if (backupRequest === undefined) return undefined;
  const id = backupRequest.slice(0, REQUEST_CHARACTERS_MAX).toWellFormed();
  const last = ownBackupOf(status)?.request;
  const before = last?.id === id ? last : undefined;
  const failed = (message: string): BackupStatus['request'] => ({
    id,
    phase: 'Failed',
    message: steadyMessage(message, before?.message),
  });
  if (!REQUEST_ID.test(backupRequest))
    return failed(
      `the annotation paxoskv.dev/backup must have 1 to ${REQUEST_CHARACTERS_MAX} letters, digits, "_", ".", ":", "+" and "-"`,
    );
  // A request stays completed even after its backup has expired.
  if (before?.phase === 'Completed') return before;
  if (archiver === undefined) return failed('the cluster has no spec.backup: set spec.backup.destination');
  const { report } = archiver;
  const made = report?.backups.find(({ requests }) => requests.includes(id));
  if (made !== undefined) return { id, phase: 'Completed', backup: made.name };
  if (spec.paused) return { id, phase: 'Pending', message: 'spec.paused is true' };
  if (report === undefined)
    return { id, phase: 'Pending', message: 'waiting for the archiver: see the condition BackupsReady' };
  if (before === undefined) return { id, phase: 'Pending' };
  if (runningOf(report, undefined) !== undefined) return { id, phase: 'Running' };
  const failure = backupFailure(report);
  if (failure !== null) return failed(failure);
  const { log } = report.errors;
  return { id, phase: 'Pending', ...(log !== null && { message: steadyMessage(log, before.message) }) };
}

/**
 * The archiver attempts a backup only after it has archived part of the log, so invalid credentials appear as
 * a log error.
 */
export function backupFailure({ errors, windows }: ArchiverReport): string | null {
  return errors.backup ?? (windows.length === 0 ? errors.log : null);
}

/** Keeps the earlier message if only times, addresses or the ids of requests differ. */
export function steadyMessage(text: string, before = ''): string {
  const message = statusMessage(text);
  const figures = /\S*\d\S*/g;
  return message.replaceAll(figures, '') === before.replaceAll(figures, '') ? before : message;
}

export function backupEvents(before: RecordedStatus, next: RecordedStatus): PlannedEvent[] {
  const events: PlannedEvent[] = [];
  const { lastBackup: last, gaps = 0, restorableFrom } = next.backup ?? {};
  if (last !== undefined && last.name !== ownBackupOf(before)?.lastBackup?.name) {
    const message = `backup ${last.name} was written and verified: ${last.bytes} bytes`;
    events.push({ type: 'Normal', reason: 'BackupCompleted', message });
  }
  if (gaps > (ownBackupOf(before)?.gaps ?? 0)) {
    const message = `the archiver missed part of the log: some points in time before ${restorableFrom} cannot be restored`;
    events.push({ type: 'Warning', reason: 'ArchiveGap', message });
  }
  const [was, is] = [before, next].map(({ conditions }) =>
    conditions.find(({ type }) => type === 'BackupsReady'),
  );
  if (is?.status === 'False' && !isUnrequested(is) && is.reason !== was?.reason)
    events.push({ type: 'Warning', reason: is.reason, message: is.message });
  return events;
}
