/** The condition and the bookkeeping of `follow`. The applier replays the entries in between. */
import { Corruption, NewerData } from '../../lib/errors.ts';
import type { FollowedRun } from '../../lib/admin-api/replication.ts';
import { bodyLength, decodeRecord, isIntact, recordBytes } from '../codec/wal-record.ts';
import type { Slot } from '../paxos/ballot.ts';
import type { Entry } from '../paxos/entry.ts';
import { assumedCurrentAt, withCurrentAt } from './lag.ts';
import { digestProblem } from './problems.ts';
import { type Following, type ReplicationState, withFollowing } from './state.ts';
import type { LoggedRun } from './step-command.ts';
import { refuseIfStopped, refuseRole } from './steps.ts';

export interface RunEntries {
  /** The slot of the first record, or the one after `through` if there is none. */
  readonly first: Slot;
  /** They end before the first configuration with a newer version. */
  readonly entries: readonly Entry[];
}

/** Decodes a run as far as a cluster with this version can replay it. Throws `Corruption`. */
export function entriesOf({ records, through }: FollowedRun, version: number): RunEntries {
  const offsets: number[] = [];
  for (let offset = 0; offset < records.length; offset += recordBytes(bodyLength(records, offset))) {
    if (!isIntact(records, offset)) throw new Corruption(`the record at offset ${offset} is damaged`);
    offsets.push(offset);
  }
  const first = through + 1 - offsets.length;
  const entries: Entry[] = [];
  for (const offset of offsets) {
    const entry = entryAt(records, offset, version);
    if (entry === undefined) break;
    if (entry.slot !== first + entries.length)
      throw new Corruption(
        `the entries must be consecutive and end at slot ${through}, but the one at offset ${offset} has slot ${entry.slot}`,
      );
    entries.push(entry);
  }
  return { first, entries };
}

/** The result does not depend on whether this release knows the newer version. */
function entryAt(records: Uint8Array, offset: number, version: number): Entry | undefined {
  try {
    const record = decodeRecord(records, offset);
    if (record.kind !== 'entry') throw new Corruption(`the record at offset ${offset} is not an entry`);
    const { value } = record.entry;
    return value.kind === 'configuration' && value.configuration.version > version ? undefined : record.entry;
  } catch (error) {
    if (error instanceof NewerData) return undefined;
    throw error;
  }
}

/** Returns why a run that begins at the slot `first` has no effect, or undefined if it may be replayed. */
export function refuseRun(
  state: ReplicationState,
  { primary }: FollowedRun,
  first: Slot,
): string | undefined {
  const { following } = state;
  if (following === null) return refuseRole(state, 'standby');
  if (following.primary !== primary)
    return `this cluster follows cluster ${following.primary}, not ${primary}`;
  const next = following.position.applied + 1;
  return (
    refuseIfStopped(state) ??
    (first > next ? `this cluster needs the primary's slot ${next} next, not ${first}` : undefined)
  );
}

/** Returns the state of a standby whose copy is now at the end of the run. See `BatchEnd.isExact`. */
export function afterRun(state: ReplicationState, run: LoggedRun, isExact: boolean): ReplicationState {
  const { digest, verifiedSlot, completeThroughMs } = state.following as Following;
  if (isExact && run.digest !== undefined && run.digest !== digest)
    return { ...state, problem: digestProblem(run.through, digest, run.digest) };
  return withFollowing(
    { ...state, problem: null },
    {
      verifiedSlot: run.digest === undefined ? verifiedSlot : run.through,
      completeThroughMs: Math.max(completeThroughMs, hasAllWrites(state, run) ? run.completeThroughMs : 0),
    },
  );
}

/** Records when the standby was current, after a run that it has applied at its own log time `stampMs`. */
export function withTimeOfRun(
  before: ReplicationState,
  after: ReplicationState,
  run: LoggedRun,
  stampMs: number,
): ReplicationState {
  const following = after.following as Following;
  if (run.currentAt !== undefined)
    return after.problem === null && hasAllWrites(after, run)
      ? withCurrentAt(after, run.currentAt, stampMs)
      : after;
  const hasAdvanced = following.completeThroughMs > (before.following as Following).completeThroughMs;
  return hasAdvanced ? withCurrentAt(after, assumedCurrentAt(following, stampMs), stampMs) : after;
}

/** A frozen primary knows nothing about the writes that a third cluster may be acknowledging. */
function hasAllWrites({ following, handover }: ReplicationState, { cluster }: LoggedRun): boolean {
  return following?.role === 'primary' || (following?.role === 'giving' && handover?.to === cluster);
}
