/** What `paxosctl archive` answers at `/v1/status`. Times are RFC 3339, with milliseconds. */
import { AnswerFields } from './answer-fields.ts';

/** A backup that was read back and loaded. */
export interface ArchivedBackup {
  readonly name: string;
  /** It has every write that was acknowledged before this time of the log. */
  readonly time: string;
  readonly slot: number;
  readonly revision: number;
  readonly keys: number;
  readonly bytes: number;
  readonly durationMs: number;
  /** The ids of the requests that it answers. */
  readonly requests: readonly string[];
  /** Of the data that was loaded from it. Archivers before 0.3.0 did not load backups, and wrote neither this field nor the next. */
  readonly contentDigest?: string;
  /** How many replicas had the same content digest at its slot. */
  readonly confirmedBy?: number;
}

export interface RunningBackup {
  readonly phase: 'writing' | 'verifying';
  readonly startedAt: string;
  /** Of this phase. */
  readonly bytes: number;
  /** An estimate while it is written. */
  readonly totalBytes: number;
}

/** Any moment in it can be restored. */
export interface RestorableWindow {
  readonly from: string;
  readonly to: string;
}

export type ArchiveTask = 'backup' | 'log' | 'retention';

export interface ArchiveStatus {
  readonly destination: string;
  /** Null until both the cluster and the destination have answered. */
  readonly cluster: string | null;
  /** With archives at the same destination. */
  readonly otherClusters: readonly string[];
  /** Oldest first. */
  readonly backups: readonly ArchivedBackup[];
  readonly running: RunningBackup | null;
  /** In the past while a backup is due. */
  readonly nextBackupAt: string | null;
  /** How far the log is archived. */
  readonly log: { readonly slot: number; readonly time: string } | null;
  /** Oldest first; more than one after a gap. */
  readonly windows: readonly RestorableWindow[];
  /** Why the last attempt of each task failed. */
  readonly errors: Readonly<Record<ArchiveTask, string | null>>;
}

const TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/;

/** @throws {MalformedAnswer} */
export function parseArchiveStatus(answer: unknown): ArchiveStatus {
  const fields = new AnswerFields(answer);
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
    windows: fields
      .objects('windows')
      .map((each) => ({ from: each.text('from', TIME), to: each.text('to', TIME) })),
    errors: { backup: error('backup'), log: error('log'), retention: error('retention') },
  };
}

/** @throws {MalformedAnswer} */
export function parseArchivedBackup(fields: AnswerFields): ArchivedBackup {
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

function parseRunning(fields: AnswerFields): RunningBackup {
  return {
    phase: fields.text('phase', /^(?:writing|verifying)$/) as RunningBackup['phase'],
    startedAt: fields.text('startedAt', TIME),
    bytes: fields.number('bytes'),
    totalBytes: fields.number('totalBytes'),
  };
}
