/** The names and bytes of an archive's files: see docs/operate/backups.md. */
import { gunzipSync, gzipSync } from 'node:zlib';
import { MalformedResponse, parseResponse } from '../../lib/admin-api/response-fields.ts';
import { ARCHIVED_BACKUP, type ArchivedBackup } from '../../lib/admin-api/archive-status.ts';
import { decodeEntries } from '../../src/codec/entry-records.ts';
import { Corruption } from '../../lib/errors.ts';
import type { Slot } from '../../src/paxos/ballot.ts';
import type { Entry } from '../../src/paxos/entry.ts';
import { refused } from '../../lib/cli/failure.ts';
import { jsonObject } from '../client/problem.ts';
import type { LogSpan } from './catalog.ts';
import { timeText } from '../../lib/cli/output.ts';

const FORMAT = 1;
/** Enough digits for a 48-bit slot number. */
const SLOT_DIGITS = 15;
const LOG_NAME = /^(\d{15})-(\d{15})-(\d{8}T\d{6}\.\d{3}Z)\.log$/;
const BACKUP_FILE = /^(\d{8}T\d{6}\.\d{3}Z-\d+)\.(?:backup|json)$/;
/** The fastest level, because compression must keep up with the cluster. */
const GZIP_LEVEL = 1;

/** The optional fields in the header of a log file. */
export interface LogNotes {
  /** The rolling digest at the file's last slot. Releases up to 0.3.0 neither write nor read it. */
  readonly digest?: string | undefined;
  /** How far the file's time was ahead of the archiver's clock. Releases up to 0.4.0 do not write it. */
  readonly leadMs?: number | undefined;
  /** True if the file ends before the end of the log, so that `leadMs` is that of a later moment. */
  readonly isBacklog?: boolean | undefined;
}

export interface LogFile extends LogNotes {
  readonly entries: Entry[];
}

export function backupName(timeMs: number, slot: Slot): string {
  return `${compactTime(timeMs)}-${slot}`;
}

/** Returns the name of the backup that a file belongs to, or undefined for other files. */
export function backupNameOf(file: string): string | undefined {
  return BACKUP_FILE.exec(file)?.[1];
}

/** The name of a log file begins with this form of its first slot, so the names sort by slot. */
export function slotText(slot: Slot): string {
  return String(slot).padStart(SLOT_DIGITS, '0');
}

export function logName({ first, last, timeMs }: LogSpan): string {
  return `${slotText(first)}-${slotText(last)}-${compactTime(timeMs)}.log`;
}

/** Returns undefined if the file is not a log file. */
export function logSpanOf(file: string): LogSpan | undefined {
  const [, first, last, time = ''] = LOG_NAME.exec(file) ?? [];
  const timeMs = Date.parse(time.replace(/(....)(..)(..T..)(..)/, '$1-$2-$3:$4:'));
  return Number.isNaN(timeMs) ? undefined : { first: Number(first), last: Number(last), timeMs };
}

function compactTime(timeMs: number): string {
  return timeText(timeMs).replaceAll(/[-:]/g, '');
}

export function encodeManifest(cluster: string, backup: ArchivedBackup): Buffer {
  return Buffer.from(`${JSON.stringify({ format: FORMAT, cluster, ...backup }, undefined, 2)}\n`);
}

/** Throws `Corruption`. */
export function decodeManifest(cluster: string, name: string, bytes: Buffer): ArchivedBackup {
  try {
    const backup = parseResponse(ARCHIVED_BACKUP, checkedHeader(cluster, name, bytes));
    const timeMs = Date.parse(backup.time);
    if (Number.isNaN(timeMs) || backupName(timeMs, backup.slot) !== name)
      throw new Corruption('its time or slot does not match its file name');
    return backup;
  } catch (cause) {
    throw cause instanceof MalformedResponse ? new Corruption(cause.message, { cause }) : cause;
  }
}

export function encodeLog(
  cluster: string,
  span: LogSpan,
  records: readonly Uint8Array[],
  notes: LogNotes = {},
): Buffer {
  const header = Buffer.from(
    `${JSON.stringify({ format: FORMAT, cluster, name: logName(span), ...notes })}\n`,
  );
  return gzipSync(Buffer.concat([header, ...records]), { level: GZIP_LEVEL });
}

/** Throws `Corruption`. */
export function decodeLog(cluster: string, span: LogSpan, file: Buffer): LogFile {
  let bytes: Buffer;
  try {
    bytes = gunzipSync(file);
  } catch (cause) {
    throw new Corruption((cause as Error).message, { cause });
  }
  const headerBytes = bytes.indexOf('\n') + 1;
  const { digest, leadMs, isBacklog } = checkedHeader(cluster, logName(span), bytes.subarray(0, headerBytes));
  const entries = decodeEntries(bytes.subarray(headerBytes), span.first);
  if (span.first + entries.length !== span.last + 1) throw new Corruption(`it has ${entries.length} entries`);
  return {
    entries,
    digest: typeof digest === 'string' ? digest : undefined,
    leadMs: typeof leadMs === 'number' ? leadMs : undefined,
    isBacklog: isBacklog === true,
  };
}

function checkedHeader(cluster: string, name: string, bytes: Buffer): Record<string, unknown> {
  const header = jsonObject(bytes) ?? {};
  const { format } = header;
  if (typeof format === 'number' && format > FORMAT) {
    throw refused(
      `${name} has format ${format}, and this program reads format ${FORMAT}`,
      'use a newer paxosctl',
    );
  }
  if (format === FORMAT && header['cluster'] === cluster && header['name'] === name) return header;
  throw new Corruption('it does not begin with its name and cluster');
}
