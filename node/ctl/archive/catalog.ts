/**
 * Pure functions that compute what the files of one cluster can restore, and which files are no longer
 * needed.
 */
import type { ArchivedBackup, RestorableWindow } from '../../lib/admin-api/archive-status.ts';
import type { Slot } from '../../src/paxos/ballot.ts';
import { timeText } from '../../lib/cli/output.ts';

/** Every write that was acknowledged before `timeMs` is in a slot up to `last`. */
export interface LogPosition {
  readonly last: Slot;
  readonly timeMs: number;
}

/**
 * The slots of one log file, or of several consecutive files. If the span only records that time has passed,
 * `last` is `first` - 1.
 */
export interface LogSpan extends LogPosition {
  readonly first: Slot;
}

export interface Catalog {
  /** Oldest first. */
  readonly backups: readonly ArchivedBackup[];
  /** Sorted by first slot. Spans overlap where two archivers ran at the same time. */
  readonly log: readonly LogSpan[];
}

export interface Retention {
  /** At least 1. */
  readonly backups: number;
  readonly days: number;
}

const DAY_MS = 86_400_000;

/** The request ID of a backup that only shortens the replay of a restore. */
export const INTERIM_REQUEST = 'interim';
/** A restore may be reading the newest interim backup when the next one arrives. */
const INTERIM_BACKUPS_KEPT = 2;

export function isInterim({ requests }: ArchivedBackup): boolean {
  return requests.includes(INTERIM_REQUEST);
}

export function isEmpty({ first, last }: LogSpan): boolean {
  return last < first;
}

/** Merges spans into the smallest list that covers the same slots. */
export function joined(spans: readonly LogSpan[]): LogSpan[] {
  const result: LogSpan[] = [];
  for (const span of spans.toSorted((a, b) => a.first - b.first)) {
    const before = result.at(-1);
    if (before === undefined || span.first > before.last + 1) result.push(span);
    else
      result[result.length - 1] = {
        first: before.first,
        last: Math.max(before.last, span.last),
        timeMs: Math.max(before.timeMs, span.timeMs),
      };
  }
  return result;
}

/** The furthest log position that can be reached from a backup. */
export function reachOf({ backups, log }: Catalog, { slot }: ArchivedBackup): LogPosition {
  const span = joined(log).find(({ first, last }) => first <= slot + 1 && slot <= last);
  const last = span?.last ?? slot;
  const passed = backups.filter((backup) => backup.slot <= last);
  return { last, timeMs: Math.max(span?.timeMs ?? 0, ...passed.map(({ time }) => Date.parse(time))) };
}

export function windowsOf({ backups, log }: Catalog): RestorableWindow[] {
  const catalog = { backups, log: joined(log) };
  const windows: RestorableWindow[] = [];
  let reached = 0;
  for (const backup of backups) {
    if (backup.slot <= reached) continue;
    const { last, timeMs } = reachOf(catalog, backup);
    windows.push({ from: backup.time, to: timeText(timeMs) });
    reached = last;
  }
  return windows;
}

/**
 * The first range of missing slots between the newest backup and the end of the log, with the last time
 * before the gap.
 */
export function openGap(catalog: Catalog): LogSpan | undefined {
  const newest = catalog.backups.at(-1);
  if (newest === undefined) return undefined;
  const { last, timeMs } = reachOf(catalog, newest);
  const behind = catalog.log.find(({ first }) => first > last + 1);
  return behind && { first: last + 1, last: behind.first - 1, timeMs };
}

/** The backups from which that point in time can be restored, newest first. */
export function backupsFor({ backups, log }: Catalog, timeMs: number): ArchivedBackup[] {
  const catalog = { backups, log: joined(log) };
  return backups
    .filter((backup) => Date.parse(backup.time) <= timeMs && timeMs <= reachOf(catalog, backup).timeMs)
    .toReversed();
}

/**
 * The files that the retention policy no longer needs. Days are counted back from the newest backup, or from
 * `nowMs` if that is earlier, so a wrong clock of either the archiver or the cluster cannot cause deletions.
 * Interim backups do not count, so they never shorten the restorable period.
 */
export function expired(catalog: Catalog, retention: Retention, nowMs: number): Catalog {
  const { log } = catalog;
  const backups = catalog.backups.filter((backup) => !isInterim(backup));
  const newestMs = Date.parse(backups.at(-1)?.time ?? '');
  const sinceMs = retention.days === 0 ? newestMs : Math.min(newestMs, nowMs) - retention.days * DAY_MS;
  const oldestByDays = backups.findLastIndex(({ time }) => Date.parse(time) <= sinceMs);
  const count = Math.max(0, Math.min(backups.length - retention.backups, oldestByDays));
  const slot = backups[count]?.slot ?? 0;
  const old = new Set([...backups.slice(0, count), ...spareBackups(catalog).slice(0, -INTERIM_BACKUPS_KEPT)]);
  return {
    backups: catalog.backups.filter((backup) => old.has(backup) || (isInterim(backup) && backup.slot < slot)),
    log: log.filter((span, index) => span.last < slot || isSuperseded(span, log[index + 1])),
  };
}

/** The interim backups whose state an earlier backup and the log can restore too, oldest first. */
function spareBackups({ backups, log }: Catalog): ArchivedBackup[] {
  const catalog = { backups, log: joined(log) };
  const spare: ArchivedBackup[] = [];
  let reached = -1;
  for (const backup of backups) {
    if (isInterim(backup) && backup.slot <= reached) spare.push(backup);
    else reached = reachOf(catalog, backup).last;
  }
  return spare;
}

/** An empty file only records that time has passed, which a later file with the same first slot does too. */
export function isSuperseded(span: LogSpan, next: LogSpan | undefined): boolean {
  return isEmpty(span) && next?.first === span.first && span.timeMs < next.timeMs;
}
