/**
 * Takes snapshots of this replica's state in the background. A snapshot is due when the log has grown by the
 * size of the newest one. Writing snapshots then costs about as much as writing the log, or twice as much
 * while the data grows, and a start replays no more than it loads. A small store that is overwritten quickly
 * is one exception: see `#postponedBytes`.
 *
 * A snapshot is also due when it would save a replay that takes many times as long as the snapshot itself. A
 * replica that has become quiet, or that shuts down, takes one for a much shorter replay.
 *
 * The log grows equally on all replicas, so they could all take snapshots, and slow down, at the same time.
 * Several events synchronize them: the first snapshot, a requested one, one fetched from a peer, and a large
 * deletion. After such an event, the next interval is shortened according to the replica's rank among the
 * members. Equal intervals then keep the replicas staggered.
 *
 * While values are cold, a snapshot is local, and holds only what is in memory. It is then also due when it
 * would free as much space as it takes. A portable one is taken only for a peer that needs it.
 *
 * A snapshot yields to clients, but not indefinitely, because the log cannot be truncated until it is
 * complete. Once the log has grown by twice the minimum interval since the snapshot began, the snapshot is no
 * longer throttled, and is written twice as fast as the log grows. It is not throttled either when its copies
 * make memory tight. If changes outrun it even then, applying waits for it, in proportion to its progress.
 */
import { replayMs, snapshotMs } from '../../../lib/replay-cost.ts';
import { SnapshotWriter } from './format/snapshot.ts';
import type { StoreView } from '../../kv/database/store-view.ts';
import { HeldRuns } from '../../kv/heap/cold/held-runs.ts';
import type { Slot } from '../../paxos/ballot.ts';
import type { Done } from '../files/files.ts';
import { CopyAllowance } from './copy-allowance.ts';
import type { SnapshotPart } from './snapshot-part.ts';
import {
  LAST_SNAPSHOT_MS_MAX,
  LAST_SNAPSHOT_REPLAY_MS_MIN,
  SNAPSHOT_LATE_WRITE_BYTES_MAX,
  SNAPSHOT_LATE_WRITE_MS_MAX,
  SNAPSHOT_MARGIN_BYTES,
  SNAPSHOT_POSTPONED_MS_MAX,
  SNAPSHOT_QUIET_SHARE,
  SNAPSHOT_REPLAY_FACTOR,
  SNAPSHOT_REPLAY_MS_MIN,
  SNAPSHOT_REST_FACTOR,
  SNAPSHOT_REST_MS_MIN,
  SNAPSHOT_SPACE_RETRY_MS,
  SNAPSHOT_WRITE_BYTES,
} from './limits.ts';
import type { SnapshotParts } from './parts.ts';
import { nextSnapshotBytes, obsoleteBytes, referredBytes } from './space.ts';

/** The size of some log entries, and the work of applying them. */
export interface LogGrowth {
  readonly bytes: number;
  readonly work: number;
}

/** The simulator uses tiny values, so that snapshots are taken constantly. */
export interface SnapshotIntervals {
  /** The minimum growth of the log between two snapshots. */
  readonly everyBytes: number;
  /** The growth up to which overwrites may postpone a snapshot. Without it, they never do. */
  readonly postponedBytesMax?: number;
  /** Defaults to `SNAPSHOT_REPLAY_MS_MIN`. */
  readonly replayMsMin?: number;
  /** Defaults to `SNAPSHOT_REST_MS_MIN`. */
  readonly restMsMin?: number;
}

/** A snapshot that is being written. */
interface SnapshotInProgress {
  readonly slot: Slot;
  readonly view: StoreView;
  readonly writer: SnapshotWriter;
  readonly startedAtMs: number;
  readonly copies: CopyAllowance;
  /** Undefined if it is portable. */
  readonly runs: HeldRuns | undefined;
  /** The `referredBytes` when it began. */
  readonly coldBytes: number;
  /** A size that its file hardly exceeds. */
  readonly fileBytes: number;
  /** The largest `Quota.neededBytes` since it began. */
  peakDataBytes: number;
  /** The bytes that had been written when memory became tight. */
  tightFromBytes: number | undefined;
  /** The values of `#grownBytes` and `#grownWork` when it began. */
  readonly grownBytes: number;
  readonly grownWork: number;
  /** True if it began at about the moment at which it became due. */
  readonly isOnTime: boolean;
  /** The buffer that combines several chunks into one write. */
  piece: Uint8Array;
}

interface SnapshotRequest {
  readonly slot: Slot;
  readonly done: Done<Slot>;
}

/** The limit on pending requests. Operators need few, so more suggest that snapshots are stuck. */
const REQUESTS_MAX = 16;

/**
 * A snapshot that begins later than this fraction of its interval may coincide with those of other replicas.
 */
const LATE_SHARE = 0.1;

/**
 * This share of the allowance for copies is available immediately. The rest becomes available as the snapshot
 * progresses.
 */
const FREE_COPIES_SHARE = 1 / 4;

/** The write buffer of a late snapshot takes at most an eighth of the allowance for copies. */
const LATE_WRITE_SHARE = 8;

/** A snapshot is postponed until the log has grown by at most this many times its size. */
const POSTPONED_SIZE_FACTOR = 16;
/** Loading new keys is faster than replaying them, so the data may grow by only this share of the log. */
const POSTPONED_GROWTH_SHARE = 1 / 2;
/** The disk must have room for this many times the longest interval. */
const POSTPONED_SPACE_FACTOR = 4;

/** For this long after a snapshot, the next one must free at least the minimum interval. */
const SPACE_RETURN_MS = 20_000;

/** The snapshots that this process has taken. */
export interface SnapshotHistory {
  readonly taken: number;
  /** The age of the snapshot that is being written, if there is one. */
  readonly runningMs: number | undefined;
  /** Undefined until a snapshot has been taken. */
  readonly lastDurationMs: number | undefined;
  readonly failuresInRow: number;
  /**
   * The largest `Quota.neededBytes` since the newest snapshot, which a restart must hold while it replays the log.
   * Undefined if the log has entries from before the start of this process.
   */
  readonly peakDataBytes: number | undefined;
}

export class SnapshotTaker {
  readonly #parts: SnapshotParts;
  readonly #everyBytes: number;
  readonly #postponedBytesMax: number;
  readonly #replayMsMin: number;
  readonly #restMsMin: number;
  /** When this process started, was last busy, or last completed or installed a snapshot. */
  #restingSinceMs: number;
  /** The work since it was last busy. */
  #quietWork = 0;
  /** The newest snapshot that this process has begun. */
  #newest: { readonly startedAtMs: number; readonly dataBytes: number } | undefined;
  readonly #onTaken: (slot: Slot) => void;
  /** The size of the entries applied since the newest snapshot. */
  #grownBytes: number;
  /** The work of those entries. */
  #grownWork: number;
  /** Infinity while it is unknown. */
  #peakDataBytes: number;
  /**
   * True if other replicas may be at the same point of their interval. See the comment at the top of this
   * file.
   */
  #isSynchronized: boolean;
  #current: SnapshotInProgress | undefined;
  /** Requests that wait for a snapshot of everything up to their slot. */
  #requests: SnapshotRequest[] = [];
  /** The chunk that did not fit into the last write. It is valid until the writer is asked for another. */
  #unwritten: Uint8Array | undefined;
  #notBeforeMs = 0;
  #requiredSlot: Slot = 0;
  /** Defined while a peer waits for a portable snapshot that covers this slot. */
  #portableSlot: Slot | undefined;
  /** See `obsoleteBytes`. */
  #copiedBytes: number;
  #isLeaving = false;
  #closed = false;
  #taken = 0;
  #lastDurationMs: number | undefined;
  #failuresInRow = 0;
  /**
   * The data size of the last snapshot that began since the log became full. Until the data shrinks, another
   * snapshot would not help either.
   */
  #triedDataBytes = Infinity;

  /** `replayed` describes the log after the newest snapshot, at startup. */
  constructor(
    parts: SnapshotParts,
    {
      everyBytes,
      postponedBytesMax = 0,
      replayMsMin = SNAPSHOT_REPLAY_MS_MIN,
      restMsMin = SNAPSHOT_REST_MS_MIN,
    }: SnapshotIntervals,
    replayed: LogGrowth,
    onTaken: (slot: Slot) => void,
  ) {
    this.#parts = parts;
    this.#everyBytes = everyBytes;
    this.#postponedBytesMax = postponedBytesMax;
    this.#replayMsMin = replayMsMin;
    this.#restMsMin = restMsMin;
    this.#restingSinceMs = parts.clock.nowMs();
    this.#grownBytes = replayed.bytes;
    this.#grownWork = replayed.work;
    this.#peakDataBytes = replayed.bytes === 0 ? parts.applier.store.quota.neededBytes : Infinity;
    this.#isSynchronized = parts.snapshots.newest === undefined;
    this.#copiedBytes = referredBytes(parts);
    this.#onTaken = onTaken;
  }

  get history(): SnapshotHistory {
    const runningMs = this.#current && this.#parts.clock.nowMs() - this.#current.startedAtMs;
    return {
      taken: this.#taken,
      runningMs,
      lastDurationMs: this.#lastDurationMs,
      failuresInRow: this.#failuresInRow,
      peakDataBytes: this.#peakDataBytes === Infinity ? undefined : this.#peakDataBytes,
    };
  }

  /** How much of the current snapshot has been written, or 0 if there is none. */
  get writtenBytes(): number {
    return this.#current?.writer.bytes ?? 0;
  }

  /** True while the copies for the current snapshot use more of their allowance than its progress permits. */
  get isOutrun(): boolean {
    const current = this.#current;
    if (current === undefined || current.view.isClosed) return false;
    const { usedShare } = current.copies;
    if (usedShare === 0) return false;
    const { bytes } = current.writer;
    const fromBytes = (current.tightFromBytes ??= bytes);
    const progress = (bytes - fromBytes) / Math.max(1, current.fileBytes - fromBytes);
    return usedShare > FREE_COPIES_SHARE + (1 - FREE_COPIES_SHARE) * progress;
  }

  /** Records that an entry of this size and work has been applied. */
  noteApplied(bytes: number, work = 0): void {
    this.#grownWork += work;
    this.#quietWork += work;
    if (replayMs(this.#quietWork) > SNAPSHOT_QUIET_SHARE * this.#replayMsMin) {
      this.#quietWork = 0;
      this.#restingSinceMs = this.#parts.clock.nowMs();
    }
    this.#grownBytes += bytes;
    const { neededBytes } = this.#parts.applier.store.quota;
    this.#peakDataBytes = Math.max(this.#peakDataBytes, neededBytes);
    const current = this.#current;
    if (current !== undefined) current.peakDataBytes = Math.max(current.peakDataBytes, neededBytes);
  }

  /** Restarts the interval, because a snapshot from a peer has replaced the state. */
  noteInstalled(): void {
    this.#newest = undefined;
    this.#copiedBytes = referredBytes(this.#parts);
    this.#grownBytes = 0;
    this.#grownWork = 0;
    this.#restingSinceMs = this.#parts.clock.nowMs();
    this.#peakDataBytes = this.#parts.applier.store.quota.neededBytes;
    this.#isSynchronized = true;
  }

  /**
   * Takes a snapshot now, unless one already covers everything that is applied. `done` gets its slot once it
   * is durable, or an error if there is no space or nothing to save.
   */
  request(done: Done<Slot>): void {
    const { applier, cluster } = this.#parts;
    if (this.#closed || cluster() === undefined || applier.applied === 0) {
      return done(new Error('this replica is shutting down, or belongs to no cluster yet'), 0);
    }
    if (this.#requests.length >= REQUESTS_MAX) {
      return done(new Error(`${REQUESTS_MAX} requests are waiting, which is the limit: try again later`), 0);
    }
    // Include a partly applied slot, because some of its writes may have been acknowledged.
    this.#requests.push({ slot: applier.applied + Number(applier.isWithinSlot), done });
  }

  /**
   * Takes a last snapshot at full speed, if that is quicker than the replay that it saves the next start. `done`
   * is also called after a failure, which has been reported, and leaves the log to be replayed.
   */
  prepareRestart(done: () => void): void {
    const costMs = snapshotMs(nextSnapshotBytes(this.#parts));
    const isWorthwhile = replayMs(this.#grownWork) > Math.max(LAST_SNAPSHOT_REPLAY_MS_MIN, costMs);
    const lacksSpace = this.#parts.log.full || this.#failuresInRow > 0;
    if (!isWorthwhile || costMs > LAST_SNAPSHOT_MS_MAX || lacksSpace) return done();
    this.#isLeaving = true;
    this.request(() => done());
  }

  /**
   * Makes a snapshot due until an intact one covers `through`. If that slot is not chosen yet, a snapshot of
   * the chosen slots comes first, because the peers may need it before they can choose any further slot.
   */
  require(through: Slot): void {
    this.#requiredSlot = Math.max(this.#requiredSlot, through);
  }

  /** Makes a portable snapshot due that covers `through`. */
  requirePortable(through: Slot): void {
    this.#portableSlot = Math.max(this.#portableSlot ?? 0, through);
  }

  /** True if a snapshot is needed to replace a damaged file, which may be the newest snapshot. */
  #isRequired(): boolean {
    const { applier, core, snapshots } = this.#parts;
    const slot = Math.max(Math.min(this.#requiredSlot, core.chosen), snapshots.newest?.slot ?? 0);
    return snapshots.intactThrough < slot && applier.applied >= slot;
  }

  /** Called at the end of every turn. While a peer reads the newest snapshot, its space is not obsolete. */
  takeIfDue(nowMs: number, isNewestRead = false): void {
    if (this.#requests.length > 0) this.#answerRequests();
    const freedBytes = isNewestRead ? 0 : obsoleteBytes(this.#parts, this.#copiedBytes);
    const nextBytes = nextSnapshotBytes(this.#parts);
    const progress = this.#progress(nowMs, nextBytes, freedBytes);
    const isDue = progress > 1;
    this.#reserveSpace(nextBytes + SNAPSHOT_MARGIN_BYTES);
    const needsSpace = this.#parts.log.full && this.#grownBytes + freedBytes > 0;
    const isForPeer = this.#parts.applier.applied >= (this.#portableSlot ?? Infinity);
    const isRequired = isForPeer || this.#isRequired();
    if (!isDue && !needsSpace && !isRequired && this.#requests.length === 0) return;
    if (this.#current !== undefined || nowMs < this.#notBeforeMs || this.#parts.applier.isWithinSlot) return;
    if (needsSpace) this.#notBeforeMs = nowMs + SNAPSHOT_SPACE_RETRY_MS;
    if (isForPeer || freedBytes > 0) this.#parts.snapshots.markOutdated();
    // A portable snapshot may not fit on the disk, so after a failure, a local one may free space first.
    const isLocalsTurn = this.#failuresInRow % 2 === 1;
    const isPortable = referredBytes(this.#parts) === 0 || (isForPeer && !isLocalsTurn);
    this.#take(nowMs, isDue && progress < 1 + LATE_SHARE, isPortable);
  }

  /**
   * Makes the log reserve disk space for the next snapshot. While one is being written, the reservation also
   * covers its unwritten remainder, less the size of its predecessor, which is then deleted. With cold
   * values, the disk must also have room for one portable snapshot, unless it holds one.
   */
  #reserveSpace(nextBytes: number): void {
    const { applier, log, snapshots } = this.#parts;
    const current = this.#current;
    const wholeBytes = applier.store.quota.usedBytes + SNAPSHOT_MARGIN_BYTES;
    const missingBytes = current === undefined ? 0 : nextBytes - current.writer.bytes;
    const freedBytes = current === undefined ? 0 : (snapshots.newest?.bytes ?? 0);
    const writtenBytes = current?.runs === undefined ? this.writtenBytes : 0;
    const peerBytes = wholeBytes > nextBytes ? wholeBytes - snapshots.portableBytes - writtenBytes : 0;
    if (!log.full) this.#triedDataBytes = Infinity;
    const wasTried = wholeBytes >= this.#triedDataBytes;
    const isIdle = current === undefined && (wasTried || this.#grownBytes === 0);
    log.holdBack(Math.max(nextBytes + Math.max(0, missingBytes - freedBytes), peerBytes), isIdle);
  }

  /** Returns how much of the interval has passed, in bytes or in work. A snapshot is due above 1. */
  #progress(nowMs: number, nextBytes: number, freedBytes: number): number {
    const { applier, snapshots } = this.#parts;
    // Cap the interval at the newest snapshot's size. Otherwise, if every write added data, the log would
    // never outgrow the data and no snapshot would become due.
    const snapshotBytes = Math.min(nextBytes, snapshots.newest?.bytes ?? 0);
    const dueBytes = Math.max(this.#everyBytes, snapshotBytes, this.#postponedBytes(snapshotBytes, nowMs));
    // Pieces count once their upload has finished. A snapshot would only copy them, and keep them in memory.
    const bytes = this.#grownBytes - applier.store.state.uploads.receivedBytes();
    const isRecent = nowMs - (this.#newest?.startedAtMs ?? -Infinity) < SPACE_RETURN_MS;
    const freedShare = freedBytes / Math.max(isRecent ? this.#everyBytes : 1, snapshotBytes);
    return (
      Math.max(bytes / dueBytes, this.#replayProgress(nowMs, nextBytes), freedShare) / this.#intervalShare()
    );
  }

  /** This is above 1 after much work, or after some work and a long rest. */
  #replayProgress(nowMs: number, nextBytes: number): number {
    const costMs = snapshotMs(nextBytes);
    const savedMs = replayMs(this.#grownWork);
    const restMs = Math.max(this.#restMsMin, SNAPSHOT_REST_FACTOR * costMs);
    const quietProgress = Math.min(
      savedMs / Math.max(this.#replayMsMin, SNAPSHOT_REPLAY_FACTOR * costMs),
      (nowMs - this.#restingSinceMs) / restMs,
    );
    return Math.max(savedMs / restMs, quietProgress);
  }

  /** Returns the share of a whole interval after which this replica takes its next snapshot. */
  #intervalShare(): number {
    if (!this.#isSynchronized) return 1;
    const { core, self } = this.#parts;
    const members = core.configurations.latest?.members ?? [];
    let rank = 0;
    for (const { id } of members) if (id < self) rank += 1;
    // The rank of a removed replica can equal the number of members. It is then treated as the last member.
    return 1 - Math.min(rank, members.length - 1) / members.length;
  }

  /**
   * Returns the longer interval for a store whose keys are mostly overwritten, or 0. The limit on time is
   * converted to bytes at the rate so far, so that the replicas stay staggered.
   */
  #postponedBytes(snapshotBytes: number, nowMs: number): number {
    const { applier, log } = this.#parts;
    const newest = this.#newest;
    const grownBytes = this.#grownBytes;
    if (newest === undefined || log.spareBytes < POSTPONED_SPACE_FACTOR * this.#postponedBytesMax) return 0;
    if (applier.store.quota.usedBytes - newest.dataBytes > POSTPONED_GROWTH_SHARE * grownBytes) return 0;
    return Math.min(
      this.#postponedBytesMax,
      POSTPONED_SIZE_FACTOR * snapshotBytes,
      (grownBytes * SNAPSHOT_POSTPONED_MS_MAX) / Math.max(1, nowMs - newest.startedAtMs),
    );
  }

  close(): void {
    this.#closed = true;
    for (const { done } of this.#requests.splice(0)) done(new Error('this replica is shutting down'), 0);
  }

  #answerRequests(): void {
    const slot = this.#parts.snapshots.intactThrough;
    const answered = this.#requests.filter((request) => request.slot <= slot);
    this.#requests = this.#requests.filter((request) => request.slot > slot);
    for (const { done } of answered) done(undefined, slot);
  }

  #take(nowMs: number, isOnTime: boolean, isPortable: boolean): void {
    const { applier, core, snapshots } = this.#parts;
    const cluster = this.#parts.cluster();
    const slot = applier.applied;
    if (cluster === undefined || !snapshots.isImprovedBy(slot)) return;
    const view = applier.store.openView();
    const configurations = core.configurations.through(slot);
    const header = { cluster, applier: applier.state, configurations, store: view.header };
    const runs = isPortable ? undefined : new HeldRuns();
    const writer = runs ? SnapshotWriter.local(header, view, runs) : new SnapshotWriter(header, view);
    const { usedBytes } = applier.store.quota;
    const piece = Buffer.allocUnsafeSlow(SNAPSHOT_WRITE_BYTES);
    const current: SnapshotInProgress = {
      slot,
      view,
      writer,
      startedAtMs: nowMs,
      copies: new CopyAllowance(applier.store, this.#parts),
      runs,
      coldBytes: referredBytes(this.#parts),
      fileBytes: isPortable ? usedBytes : nextSnapshotBytes(this.#parts),
      peakDataBytes: applier.store.quota.neededBytes,
      tightFromBytes: undefined,
      grownBytes: this.#grownBytes,
      grownWork: this.#grownWork,
      isOnTime,
      piece,
    };
    this.#current = current;
    this.#newest = { startedAtMs: nowMs, dataBytes: usedBytes };
    this.#triedDataBytes = usedBytes;
    this.#unwritten = undefined;
    snapshots.create(slot, (error, part) => {
      if (error !== undefined) this.#failed(current, undefined, error);
      else this.#writeNext(current, part);
    });
  }

  #writeNext(current: SnapshotInProgress, part: SnapshotPart): void {
    if (this.#closed) return;
    if (!this.#parts.snapshots.isImprovedBy(current.slot)) return this.#discard(current, part);
    const piece = this.#nextPiece(current);
    if (piece.length === 0) {
      current.view.close();
      return this.#publish(current, part);
    }
    part.write(part.bytes, piece, (error) => {
      if (error !== undefined) return this.#failed(current, part, error);
      if (this.#lateBytes(current) > 0) this.#writeNext(current, part);
      else this.#parts.throttle(() => this.#writeNext(current, part));
    });
  }

  /** Returns by how many bytes the snapshot lags behind the growth of the log or of its copies. */
  #lateBytes({ grownBytes, writer, tightFromBytes }: SnapshotInProgress): number {
    if (tightFromBytes !== undefined || this.#isLeaving) return Infinity;
    return 2 * (this.#grownBytes - grownBytes - 2 * this.#everyBytes) - writer.bytes;
  }

  /** Returns as many chunks as fit, but at least one. The result is empty when the snapshot is complete. */
  #nextPiece(current: SnapshotInProgress): Uint8Array {
    const { clock, memory } = this.#parts;
    const lateBytesMax = Math.min(
      SNAPSHOT_LATE_WRITE_BYTES_MAX,
      Math.ceil(memory.copiesBytes / LATE_WRITE_SHARE),
    );
    const bytesMax =
      SNAPSHOT_WRITE_BYTES +
      Math.min(Math.max(0, this.#lateBytes(current)), Math.max(0, lateBytesMax - SNAPSHOT_WRITE_BYTES));
    // The large buffer uses physical memory only where it is written to.
    if (bytesMax > current.piece.length) current.piece = Buffer.allocUnsafeSlow(lateBytesMax);
    const { piece, writer } = current;
    const endMs = clock.nowMs() + SNAPSHOT_LATE_WRITE_MS_MAX;
    let chunk = this.#unwritten ?? writer.next();
    this.#unwritten = undefined;
    let bytes = 0;
    while (chunk !== undefined && bytes + chunk.length <= bytesMax && clock.nowMs() < endMs) {
      piece.set(chunk, bytes);
      bytes += chunk.length;
      chunk = writer.next();
    }
    if (bytes === 0) return chunk ?? piece.subarray(0, 0);
    this.#unwritten = chunk;
    return piece.subarray(0, bytes);
  }

  #publish(current: SnapshotInProgress, part: SnapshotPart): void {
    const { clock, observe, snapshots } = this.#parts;
    const published: Done = (error) => {
      if (error !== undefined) return this.#failed({ ...current, runs: undefined }, part, error);
      this.#current = undefined;
      if (current.runs === undefined) this.#portableSlot = undefined;
      this.#grownBytes = Math.max(0, this.#grownBytes - current.grownBytes);
      this.#grownWork = Math.max(0, this.#grownWork - current.grownWork);
      this.#peakDataBytes = current.peakDataBytes;
      this.#copiedBytes = current.coldBytes;
      // A snapshot that began on time leaves this replica staggered from the others.
      this.#isSynchronized = !current.isOnTime;
      const durationMs = clock.nowMs() - current.startedAtMs;
      this.#restingSinceMs = clock.nowMs();
      this.#taken += 1;
      this.#lastDurationMs = durationMs;
      this.#failuresInRow = 0;
      observe({ kind: 'snapshotTaken', slot: current.slot, bytes: part.bytes, durationMs });
      this.#onTaken(current.slot);
    };
    snapshots.publish(part, published, current.runs);
  }

  #failed(current: SnapshotInProgress, part: SnapshotPart | undefined, error: Error): void {
    this.#failuresInRow += 1;
    this.#portableSlot = undefined;
    this.#parts.failed('writing a snapshot', error);
    for (const { done } of this.#requests.splice(0)) done(error, 0);
    this.#notBeforeMs = this.#parts.clock.nowMs() + SNAPSHOT_SPACE_RETRY_MS;
    this.#discard(current, part);
  }

  #discard(current: SnapshotInProgress, part: SnapshotPart | undefined): void {
    current.view.close();
    current.runs?.release();
    this.#newest = undefined;
    const discarded = (error: Error | undefined): void => {
      if (error !== undefined) this.#parts.failed('writing a snapshot', error);
      this.#current = undefined;
    };
    if (part === undefined) discarded(undefined);
    else this.#parts.snapshots.discard(part, discarded);
  }
}
