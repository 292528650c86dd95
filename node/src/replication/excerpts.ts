/** Divides what was read from a primary's log into runs that fit into the standby's log. */
import type { FollowedRun } from '../../lib/admin-api/replication.ts';
import { stampOf } from '../codec/entry-records.ts';
import { entryRecord } from '../codec/wal-record.ts';
import type { Slot } from '../paxos/ballot.ts';
import type { Entry } from '../paxos/entry.ts';

/** A run is a single request in the standby's log. Only a run with one entry may be larger. */
const RUN_BYTES_MAX = 1024 * 1024;
/**
 * A megabyte of scripts can take a minute to replay, during which the standby shows no progress. A run that
 * has to be brief therefore covers only this much of the primary's time.
 */
const BRIEF_RUN_MS = 500;
/** It still has this many entries, so that a standby needs far fewer rounds than its primary did. */
const BRIEF_RUN_ENTRIES_MIN = 8;

/** Any number of consecutive entries of the primary. */
export interface Excerpt extends Omit<FollowedRun, 'records'> {
  readonly entries: readonly Entry[];
}

/** Leaves out the entries up to `replayed`. */
export function* runsOf(
  { entries, ...end }: Excerpt,
  replayed: Slot,
  isBrief = false,
): Generator<FollowedRun> {
  // A heartbeat would clear the problem of a standby that cannot replay the next entry.
  if (end.through < replayed || (end.through === replayed && end.primarySlot > replayed)) return;
  let records: Uint8Array[] = [];
  let bytes = 0;
  let stampMs = 0;
  let firstStampMs = 0;
  for (const entry of entries) {
    if (entry.slot <= replayed) continue;
    const record = entryRecord(entry);
    const isLong = records.length >= BRIEF_RUN_ENTRIES_MIN && stampMs - firstStampMs >= BRIEF_RUN_MS;
    if ((isBrief && isLong) || (bytes > 0 && bytes + record.length > RUN_BYTES_MAX)) {
      yield {
        ...end,
        records: Buffer.concat(records),
        through: entry.slot - 1,
        digest: undefined,
        completeThroughMs: stampMs,
      };
      records = [];
      bytes = 0;
    }
    records.push(record);
    bytes += record.length;
    // A write that was acknowledged before an entry was proposed is in an earlier slot.
    stampMs = Math.max(stampMs, stampOf(entry));
    if (records.length === 1) firstStampMs = stampMs;
  }
  yield {
    ...end,
    records: Buffer.concat(records),
    completeThroughMs: Math.max(stampMs, end.completeThroughMs),
  };
}

/** The version that the standby needs for the configurations in the excerpt, if it has any. */
export function requestedVersionIn({ entries }: Pick<Excerpt, 'entries'>): number | undefined {
  const last = entries.findLast(({ value }) => value.kind === 'configuration')?.value;
  return last?.kind === 'configuration' ? last.configuration.version : undefined;
}
