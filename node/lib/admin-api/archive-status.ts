/**
 * The response of `paxosctl archive` to `GET /v1/status`. Times are in RFC 3339 format, with milliseconds.
 */
import { InvalidInput } from '../errors.ts';
import {
  alongWith,
  listOf,
  nullable,
  number,
  object,
  oneOf,
  optional,
  type Parsed,
  parseResponse,
  text,
  textMatching,
  texts,
  withDefault,
} from './response-fields.ts';

const TIME = textMatching(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/);

export const ARCHIVED_BACKUP = object({
  name: text,
  /** The backup contains every write that was acknowledged before this time, by the clock of the log. */
  time: TIME,
  slot: number,
  revision: number,
  keys: number,
  bytes: number,
  durationMs: number,
  /** The IDs of the backup requests that it fulfills. */
  requests: texts,
  /**
   * The digest of the data that was loaded from the backup. Archivers before 0.3.0 did not load backups, and
   * wrote neither this field nor the next.
   */
  contentDigest: optional(text),
  /** How many replicas had the same content digest at its slot. */
  confirmedBy: alongWith('contentDigest', number),
});

/** A backup that was verified by reading it back and loading it. */
export type ArchivedBackup = Parsed<typeof ARCHIVED_BACKUP>;

const RUNNING_BACKUP = object({
  phase: oneOf(['writing', 'verifying']),
  startedAt: TIME,
  /** The number of bytes processed in this phase. */
  bytes: number,
  /** This is an estimate while the backup is being written. */
  totalBytes: number,
});
export type RunningBackup = Parsed<typeof RUNNING_BACKUP>;

const RESTORABLE_WINDOW = object({
  from: TIME,
  to: TIME,
});

/** A period in which any point in time can be restored. */
export type RestorableWindow = Parsed<typeof RESTORABLE_WINDOW>;

/** The clocks by which the time of a restore can be meant. That of the cluster is its log time. */
const RESTORE_CLOCKS = ['archiver', 'cluster'] as const;
export type RestoreClock = (typeof RESTORE_CLOCKS)[number];

/** Checks the value of `--clock`, if it was given. Throws `InvalidInput`. */
export function parseRestoreClock(given: string | undefined): RestoreClock | undefined {
  const clock = RESTORE_CLOCKS.find((each) => each === given);
  if (clock !== given) throw new InvalidInput('--clock', given, 'must be archiver or cluster');
  return clock;
}

const ARCHIVE_STATUS = object({
  destination: text,
  /** This is null until both the cluster and the destination have responded. */
  cluster: nullable(text),
  /** Other clusters that have archives at the same destination. */
  otherClusters: texts,
  /** The backups, oldest first. */
  backups: listOf(ARCHIVED_BACKUP),
  running: withDefault(RUNNING_BACKUP, null),
  /** This time is in the past while a backup is due. */
  nextBackupAt: nullable(TIME),
  /** The position up to which the log is archived. */
  log: withDefault(object({ slot: number, time: TIME }), null),
  /** How far that time was ahead of the archiver's clock, or 0. */
  logTimeLeadMs: optional(number),
  /** The windows, oldest first. There are several if the archived log has gaps. */
  windows: listOf(RESTORABLE_WINDOW),
  /** The number of backups and log files whose deletion waits for a retention policy or a hold. */
  lockedFiles: optional(number),
  /** The error of the last attempt at each task, or null if it succeeded. */
  errors: object({ backup: nullable(text), log: nullable(text), retention: nullable(text) }),
});
export type ArchiveStatus = Parsed<typeof ARCHIVE_STATUS>;
export type ArchiveTask = keyof ArchiveStatus['errors'];

/** @throws {MalformedResponse} */
export function parseArchiveStatus(response: unknown): ArchiveStatus {
  return parseResponse(ARCHIVE_STATUS, response);
}
