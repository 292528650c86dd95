/**
 * The response of `paxosctl archive` to `GET /v1/status`. Times are in RFC 3339 format, with milliseconds.
 */
import { InvalidInput } from '../errors.ts';
import { ResponseFields } from './response-fields.ts';

/** A backup that was verified by reading it back and loading it. */
export interface ArchivedBackup {
  readonly name: string;
  /** The backup contains every write that was acknowledged before this time, by the clock of the log. */
  readonly time: string;
  readonly slot: number;
  readonly revision: number;
  readonly keys: number;
  readonly bytes: number;
  readonly durationMs: number;
  /** The IDs of the backup requests that it fulfills. */
  readonly requests: readonly string[];
  /**
   * The digest of the data that was loaded from the backup. Archivers before 0.3.0 did not load backups, and
   * wrote neither this field nor the next.
   */
  readonly contentDigest?: string;
  /** How many replicas had the same content digest at its slot. */
  readonly confirmedBy?: number;
}

export interface RunningBackup {
  readonly phase: 'writing' | 'verifying';
  readonly startedAt: string;
  /** The number of bytes processed in this phase. */
  readonly bytes: number;
  /** This is an estimate while the backup is being written. */
  readonly totalBytes: number;
}

/** A period in which any point in time can be restored. */
export interface RestorableWindow {
  readonly from: string;
  readonly to: string;
}

/** The clocks by which the time of a restore can be meant. That of the cluster is its log time. */
const RESTORE_CLOCKS = ['archiver', 'cluster'] as const;
export type RestoreClock = (typeof RESTORE_CLOCKS)[number];

/** Checks the value of `--clock`, if it was given. Throws `InvalidInput`. */
export function parseRestoreClock(text: string | undefined): RestoreClock | undefined {
  const clock = RESTORE_CLOCKS.find((each) => each === text);
  if (clock !== text) throw new InvalidInput('--clock', text, 'must be archiver or cluster');
  return clock;
}

export type ArchiveTask = 'backup' | 'log' | 'retention';

export interface ArchiveStatus {
  readonly destination: string;
  /** This is null until both the cluster and the destination have responded. */
  readonly cluster: string | null;
  /** Other clusters that have archives at the same destination. */
  readonly otherClusters: readonly string[];
  /** The backups, oldest first. */
  readonly backups: readonly ArchivedBackup[];
  readonly running: RunningBackup | null;
  /** This time is in the past while a backup is due. */
  readonly nextBackupAt: string | null;
  /** The position up to which the log is archived. */
  readonly log: { readonly slot: number; readonly time: string } | null;
  /** How far that time was ahead of the archiver's clock, or 0. Releases up to 0.4.0 do not report it. */
  readonly logTimeLeadMs?: number;
  /** The windows, oldest first. There are several if the archived log has gaps. */
  readonly windows: readonly RestorableWindow[];
  /** The error of the last attempt at each task, or null if it succeeded. */
  readonly errors: Readonly<Record<ArchiveTask, string | null>>;
}

const TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/;

/** @throws {MalformedResponse} */
export function parseArchiveStatus(response: unknown): ArchiveStatus {
  const fields = new ResponseFields(response);
  const log = fields.has('log') ? fields.object('log') : null;
  const error = (task: ArchiveTask): string | null => fields.object('errors').textOrNull(task) ?? null;
  return {
    destination: fields.text('destination'),
    cluster: fields.textOrNull('cluster') ?? null,
    otherClusters: fields.texts('otherClusters'),
    backups: fields.objects('backups').map(parseArchivedBackup),
    running: fields.has('running') ? parseRunning(fields.object('running')) : null,
    nextBackupAt: fields.textOrNull('nextBackupAt', TIME) ?? null,
    log: log && { slot: log.number('slot'), time: log.text('time', TIME) },
    ...(fields.has('logTimeLeadMs') && { logTimeLeadMs: fields.number('logTimeLeadMs') }),
    windows: fields
      .objects('windows')
      .map((each) => ({ from: each.text('from', TIME), to: each.text('to', TIME) })),
    errors: { backup: error('backup'), log: error('log'), retention: error('retention') },
  };
}

/** @throws {MalformedResponse} */
export function parseArchivedBackup(fields: ResponseFields): ArchivedBackup {
  return {
    name: fields.text('name'),
    time: fields.text('time', TIME),
    slot: fields.number('slot'),
    revision: fields.number('revision'),
    keys: fields.number('keys'),
    bytes: fields.number('bytes'),
    durationMs: fields.number('durationMs'),
    requests: fields.texts('requests'),
    ...(fields.has('contentDigest')
      ? { contentDigest: fields.text('contentDigest'), confirmedBy: fields.number('confirmedBy') }
      : {}),
  };
}

function parseRunning(fields: ResponseFields): RunningBackup {
  return {
    phase: fields.oneOf('phase', ['writing', 'verifying']),
    startedAt: fields.text('startedAt', TIME),
    bytes: fields.number('bytes'),
    totalBytes: fields.number('totalBytes'),
  };
}
