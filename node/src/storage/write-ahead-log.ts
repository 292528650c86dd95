/**
 * The write-ahead log: records in the order in which they were appended, in numbered segments of one
 * directory (`segment-scan.ts` shows their format). While one batch is written and synced, further records
 * wait in a buffer and become the next batch. So one sync serves everything that arrived during the sync
 * before it, and at most one write at a time is not yet known to be on disk.
 *
 *     append ──► buffer ──► batch ──► write, sync ──► whenDurable
 *                  ▲                      │
 *                  └──── the next one ◄───┘
 *
 * A spare segment is prepared in the background, so that no write waits for one. When disk space runs out,
 * the log is `full`. Whatever fits is still written, and the rest waits until `retrySpace` finds space.
 */
import assert from 'node:assert/strict';
import { BATCH_RECORD_BYTES, encodeRecord, FORMAT_VERSION, START_RECORD_BYTES } from '../codec/wal-record.ts';
import { Corruption } from '../../lib/errors.ts';
import { type Ballot, BALLOT_NONE, compareBallots, type ReplicaId, type Slot } from '../paxos/ballot.ts';
import type { Entry } from '../paxos/entry.ts';
import type { LogWrite } from '../paxos/message.ts';
import { WriteBatch } from './write-batch.ts';
import { type DiskWrite, DiskWriter } from './disk-writer.ts';
import { Durability } from './durability.ts';
import { DiskFailure, LogCorruption, UnderRepair } from './failures.ts';
import type { Done, Files } from './files/files.ts';
import { type HighWaterOptions, HighWaterWriter } from './high-water-writer.ts';
import { type BufferedWrites, type RequiredWrite, WriteBuffer } from './write-buffer.ts';
import { LogReader } from './log-reader.ts';
import { LogTrimmer, type RemovableSegment } from './log-trimmer.ts';
import { recover, type Recovery } from './recovery.ts';
import { batchStart, SECTOR_BYTES } from './segments/sectors.ts';
import { type SegmentOptions, SegmentPool } from './segments/segment-pool.ts';
import { type Segment, segmentName } from './segments/segment.ts';
import { type SegmentCheck, segmentCheck } from './segments/segment-verifier.ts';
import type { SlotIndex } from './segments/slot-index.ts';

export interface WalOptions extends SegmentOptions {
  /** A complete snapshot on the same disk holds everything up to this slot; 0 when there is none. */
  readonly coveredThrough: Slot;
  /** Called once, when an empty directory is formatted. */
  readonly generateReplicaId: () => ReplicaId;
  /** Called when the disk has failed. Nothing is written or completed any more, and the process must exit. */
  readonly fatal: (error: Error) => void;
  /** Without it, the high-water mark is checked but not advanced. */
  readonly highWater?: HighWaterOptions;
  /** See `LossCheck`. */
  readonly isCopy?: boolean;
  /** Called when a write begins. `onSynced` reports its end, with its size and its number of records. */
  readonly onWrite?: () => void;
  readonly onSynced?: (bytes: number, records: number) => void;
}

/** The state that a replica had when it last stopped. */
export interface Recovered {
  readonly replica: ReplicaId;
  /** The cluster that it has joined, if any. */
  readonly cluster: string | undefined;
  /** The highest ballot of a `promise` record. An entry may have a higher ballot. */
  readonly promised: Ballot;
  /** Every slot up to this one is known to be chosen. */
  readonly chosen: Slot;
  /**
   * How often the replica has been started, including this time. The count is on disk before any peer learns
   * it. It is 0 in a log of cluster version 1, which has no such count (see `countStarts`).
   */
  readonly start: number;
  /** The last entry written for each slot above `chosen`, in slot order. */
  readonly entries: readonly Entry[];
  /** The bytes of an unsynced write that were truncated from the end of the log. */
  readonly cutBytes: number;
}

export type NamedSegment = Pick<SegmentCheck, 'number' | 'name'>;

/** Space for the records that begin a segment: header, batch, joined, promise, chosen and start. */
const PREAMBLE_BYTES_MAX = 256;

/** The share of a segment that a leader's proposals must leave unused while the disk is full. */
const RESERVED_SHARE = 1 / 16;
/** The share of a segment that a full log leaves unused, so that the replica can still record its starts. */
const START_RECORDS_SHARE = 1 / 256;
/**
 * The memory overhead of a record: the decoded entry and its waiters. Measured with values of 60 to 1,000
 * bytes.
 */
const RECORD_MEMORY_BYTES = 600;

const NO_RECORDS: BufferedWrites = { writes: [], records: [] };

interface Writing {
  readonly batch: DiskWrite;
  readonly segment: Segment;
  readonly buffered: BufferedWrites;
  /** Where the first of the buffered records is. */
  readonly firstOffset: number;
  /** True if the write was due without records. It then counts as one more write for `Durability`. */
  readonly wasDue: boolean;
}

export class WriteAheadLog {
  readonly #options: WalOptions;
  readonly #index: SlotIndex;
  readonly #reader: LogReader;

  readonly #preamble: SegmentPreamble;
  #current: Segment | undefined;
  #end: number;
  #sequence: number;
  readonly #pool: SegmentPool;
  #isReserveIdle = false;
  /** The segment that the log must leave early, because it is damaged. */
  #abandoned: Segment | undefined;
  #repair: ((segment: NamedSegment, finding: string) => void) | undefined;
  readonly #trimmer: LogTrimmer;
  readonly #highWater: HighWaterWriter | undefined;

  readonly #buffer = new WriteBuffer();
  readonly #writer = new DiskWriter({
    written: () => this.#onWritten(),
    outOfSpace: () => this.#onShortage('a write', this.#writer.shortage),
    failed: (what, error) => this.#fail(what, error),
  });
  #writing: Writing | undefined;
  #writtenBytes = 0;
  /**
   * True if a write is due even though no record was waiting, as for the first header, a probe or the last
   * chosen mark. It is pending like a record, also while it waits for a segment.
   */
  #due = false;
  #startDue = true;
  readonly #durability = new Durability();

  /** Full segments whose files are being closed. */
  #retiring = 0;
  /** Called when the first write completes, or with an earlier failure. */
  #onFirstWrite: Done | undefined;
  #closed: Done | undefined;
  #phase: 'open' | 'closing' | 'closed' | 'failed' = 'open';

  private constructor(
    files: Files,
    options: WalOptions,
    { replica, start }: Pick<Recovered, 'replica' | 'start'>,
    recovery: Recovery,
  ) {
    assert.ok(options.segmentBytes % SECTOR_BYTES === 0, 'a segment has whole sectors');
    assert.ok(options.segmentBytes >= 8 * SECTOR_BYTES, 'a segment has room for more than its preamble');
    this.#options = options;
    this.#preamble = new SegmentPreamble(replica, start, recovery);
    this.#current = recovery.current;
    this.#end = recovery.end;
    this.#sequence = recovery.sequence;
    const usedBytes = (): number => this.#reservedBytes();
    this.#pool = new SegmentPool(files, options, recovery, usedBytes, this.#onPoolReady);
    this.#index = recovery.index;
    const reader = new LogReader(files, recovery.index, this.#onUnreadable);
    this.#reader = reader;
    const trimming = {
      files,
      index: recovery.index,
      reader,
      removed: this.#pool.removed,
      done: this.#onTrimmed,
    };
    this.#trimmer = new LogTrimmer(trimming, recovery.full, recovery.trimmed);
    const markFailed = (error: Error): void => this.#fail('an update of the high-water mark', error);
    this.#highWater = options.highWater && new HighWaterWriter(files, options.highWater, markFailed);
  }

  /**
   * Recovers the log from the directory, or formats an empty directory for a new replica. Fails with
   * `Corruption`, `NewerData` or a system error.
   */
  static open(
    files: Files,
    options: WalOptions,
    done: Done<{ readonly log: WriteAheadLog; readonly recovered: Recovered }>,
  ): void {
    const onRecovered: Done<Recovery> = (error, recovery) => {
      if (error !== undefined) return done(error, undefined as never);
      if (recovery.markWarning !== undefined) options.highWater?.warn(recovery.markWarning);
      const replica = recovery.replica ?? options.generateReplicaId();
      const { cluster, promised, chosen, starts, entries, cutBytes } = recovery;
      const start = recovery.replica !== undefined && starts === 0 ? 0 : starts + 1;
      const recovered = { replica, cluster, promised, chosen, start, entries, cutBytes };
      const log = new WriteAheadLog(files, options, recovered, recovery);
      // The process may have exited after installing a snapshot, but before recording that in the log.
      if (recovery.skips) log.skipThrough(options.coveredThrough);
      log.#firstWrite((writeError) => done(writeError, { log, recovered }));
      if (recovery.replica !== undefined) log.#trimmer.remove();
    };
    recover(files, options.coveredThrough, onRecovered, { sizes: options, isCopy: options.isCopy });
  }

  /**
   * True if there is no space for another segment. The replica should then propose only writes that shrink
   * the data, and call `retrySpace`. The rest of the current segment is reserved for those writes.
   */
  get full(): boolean {
    return this.#pool.shortage !== undefined || this.#writer.shortage !== undefined;
  }

  /**
   * True if the log is full and the current segment has room only for promises, or cannot be written at all.
   */
  get exhausted(): boolean {
    if (this.#writer.shortage !== undefined) return true;
    if (!this.full) return false;
    const left = (this.#current?.bytes ?? 0) - this.#reservedBytes();
    return left < this.#options.segmentBytes * RESERVED_SHARE;
  }

  /** The offset that the current segment would reach if all pending records were written to it. */
  #reservedBytes(): number {
    return (this.#writing?.batch.end ?? this.#end) + this.#buffer.bytes;
  }

  /** The memory used by records that are not on disk yet. */
  get unwrittenBytes(): number {
    const { batch, buffered } = this.#writing ?? {};
    const records = this.#buffer.bytes + (batch === undefined ? 0 : batch.end - batch.writeStart);
    return records + (this.#buffer.count + (buffered?.writes.length ?? 0)) * RECORD_MEMORY_BYTES;
  }

  /** The progress of the disk. */
  get durability(): Pick<Durability, 'begun' | 'completed' | 'isPending' | 'waiters'> {
    return this.#durability;
  }

  /** The number of bytes written to the log since it was opened. */
  get writtenBytes(): number {
    return this.#writtenBytes;
  }

  /** Length of all segments, used or not. */
  get bytes(): number {
    return this.#pool.bytes;
  }

  /** See `SegmentPool.spareBytes`. */
  get spareBytes(): number {
    return this.#pool.spareBytes;
  }

  get segments(): number {
    return this.#pool.segments;
  }

  /** The lowest slot whose entry is in the log; 0 when none is. */
  get firstSlot(): Slot {
    return this.#index.lowest;
  }

  /** Buffers a record for the next write. */
  append(write: LogWrite): void {
    assert.ok(this.#phase !== 'closing' && this.#phase !== 'closed', 'nothing is appended to a closed log');
    if (this.#buffer.add(write)) this.#durability.appended();
  }

  /**
   * Calls `done` when everything appended so far is on disk, after any earlier waiters. If there is nothing
   * to wait for, `done` is called from a later `flush`. A chosen mark is not waited for.
   */
  whenDurable(done: () => void): void {
    this.#durability.wait(done);
  }

  /**
   * Tests the disk of an idle log by writing and syncing a zero after the last record, where there is a zero
   * already. The log does not change or grow. `whenDurable` waits for a probe as it does for a record.
   */
  probe(): void {
    const segment = this.#current;
    if (this.#phase !== 'open' || segment === undefined || this.full) return;
    if (this.#writing !== undefined || !this.#buffer.isEmpty) return;
    const end = this.#end;
    // If nothing more goes into this segment, the preamble of the next one is written instead.
    if (end >= segment.bytes || this.#due || this.#shouldLeave(segment)) return this.#demandWrite();
    const write = { writeStart: end, end, chunks: [new Uint8Array(1)] };
    this.#writing = { batch: write, segment, buffered: NO_RECORDS, firstOffset: end, wasDue: true };
    this.#durability.appended();
    this.#options.onWrite?.();
    this.#writer.write(segment.file, write);
  }

  /** Buffered records cause a write anyway, so a due write always precedes them, as `Durability` requires. */
  #demandWrite(): void {
    if (!this.#due && this.#buffer.isEmpty) {
      this.#due = true;
      this.#durability.appended();
    }
    this.#write();
  }

  /** Ends a turn of the driver. The buffered records are written now, or after the write in flight. */
  flush(): void {
    this.#write();
    this.#callWaiters();
  }

  /**
   * Reads the last entry written for each consecutive slot from `from` on. It returns at least one entry,
   * then as many as fit in `bytesMax` bytes of records, and none after `through`. The slots must be durable
   * here. Fails with `NotHeld` if the log has no entry for `from`. If a segment is damaged, it fails with
   * `UnderRepair`, or with the cause itself before `repairWith` has been called.
   */
  read(from: Slot, through: Slot, bytesMax: number, done: Done<Entry[]>): void {
    assert.ok(this.#phase !== 'closing' && this.#phase !== 'closed', 'nothing is read from a closed log');
    this.#reader.read(from, through, bytesMax, (error, entries) => {
      // Synced data has changed on the disk, and nothing can replace it.
      if (error instanceof Corruption) this.#options.fatal(error);
      done(error, entries);
      this.#closeIfIdle();
    });
  }

  /** From now on, a segment that `read` finds damaged is passed to `repair`, and is no longer fatal. */
  repairWith(repair: (segment: NamedSegment, finding: string) => void): void {
    this.#repair = repair;
  }

  readonly #onUnreadable = (number: number, cause: Error): Error => {
    if (this.#repair === undefined) return cause;
    const finding = cause instanceof LogCorruption ? cause.finding : cause.message;
    const name = segmentName(number);
    this.#repair({ number, name }, finding);
    const message =
      `the file ${name} is damaged (${finding}), and this replica is replacing it with a ` +
      'snapshot. Read the entries from another replica';
    return new UnderRepair(message, { cause });
  };

  /**
   * A snapshot of everything up to `slot` is on disk. Removes the oldest segments that hold nothing above it,
   * as long as at least `bytesKept` are left for peers that are behind. This happens in the background, after
   * the next writes.
   */
  dropThrough(slot: Slot, bytesKept: number): void {
    if (this.#phase !== 'open') return;
    const trimmed = this.#trimmer.plan(slot, bytesKept, this.#end);
    if (trimmed === undefined) return;
    if (this.#buffer.add(trimmed)) this.#durability.appended();
    this.whenDurable(() => this.#trimmer.remove());
    this.#write();
  }

  /** Returns the segments that `dropThrough` would remove. */
  removable(slot: Slot, bytesKept: number): readonly RemovableSegment[] {
    return this.#trimmer.removable(slot, bytesKept, this.#end);
  }

  /** Returns a check for each segment that holds synced batches, oldest first. */
  segmentChecks(): SegmentCheck[] {
    const checks = this.#trimmer.full.map((segment) => segmentCheck(segment, true));
    // Until the first batch of a segment is on disk, `#end` still refers to the previous one.
    if (this.#current !== undefined && this.#writing?.batch.writeStart !== 0)
      checks.push(segmentCheck({ ...this.#current, end: this.#end }, false));
    return checks;
  }

  /** True if the segment's file has been removed, or is about to be. */
  isTrimmed(segment: number): boolean {
    return segment <= this.#trimmer.trimmed.segment;
  }

  isRemoved(segment: number): boolean {
    return this.isTrimmed(segment) && segment < (this.#trimmer.full[0]?.number ?? Infinity);
  }

  /** Makes the log move on from this segment, so that it can be removed. Returns true once it has. */
  leave(segment: number): boolean {
    const current = this.#current;
    if (current?.number !== segment) return true;
    if (this.#phase === 'open' && this.#abandoned !== current) {
      this.#abandoned = current;
      this.#demandWrite();
    }
    return false;
  }

  /** The slot that a snapshot must reach before the segments up to this one can be removed. */
  highestSlotThrough(segment: number): Slot {
    return Math.max(this.#trimmer.trimmed.slot, this.#index.highestThrough(segment));
  }

  /**
   * Records that a snapshot through `slot` replaces entries that this log never had. The values that the log
   * holds for these slots may not have been chosen, and are never read again (invariant SkippedIsUnread).
   */
  skipThrough(slot: Slot): void {
    this.#index.skipThrough(slot);
    if (this.#buffer.add({ kind: 'skipped', slot })) this.#durability.appended();
  }

  /** Begins to count starts, with this one as the first. */
  countStarts(): void {
    if (this.#buffer.add({ kind: 'start', number: 1 })) this.#durability.appended();
  }

  /**
   * Sets the disk space that the log leaves free. See `SegmentPool.holdBack`. `isIdle` is true while no
   * snapshot could use the space to shorten the log.
   */
  holdBack(bytes: number, isIdle = false): void {
    this.#isReserveIdle = isIdle;
    this.#pool.holdBack(bytes);
    this.#refill();
  }

  #refill(): void {
    if (this.#phase === 'open') this.#pool.refill();
  }

  /**
   * Retries allocating space if the log is full. With `mayBorrow`, records that wait for a segment may get it
   * from the space that is held back, if that is idle.
   */
  retrySpace(mayBorrow = false): void {
    const isWaiting = this.#writing === undefined && this.exhausted && !this.#buffer.isEmpty;
    this.#pool.retry(mayBorrow && this.#isReserveIdle && isWaiting);
    if (this.#phase === 'open') this.#writer.retry();
  }

  /** Writes the buffered records if there is space, and closes the files. */
  close(done: Done): void {
    assert.ok(this.#phase === 'open' || this.#phase === 'failed', 'a log is closed once');
    this.#closed = done;
    if (this.#phase === 'open') this.#phase = 'closing';
    if (this.#buffer.hint > this.#preamble.chosen) this.#demandWrite();
    else this.#write();
    this.#closeIfIdle();
  }

  /** Writes the number of this start, and the header if the directory was empty. */
  #firstWrite(done: Done): void {
    if (this.#preamble.startRecord() === undefined && this.#buffer.isEmpty) return done(undefined);
    this.#onFirstWrite = done;
    this.#demandWrite();
  }

  #write(): void {
    if (this.#writing !== undefined || this.#phase === 'failed' || this.#phase === 'closed') return;
    if (this.#buffer.isEmpty && !this.#due) return;
    const current = this.#current;
    const ownBytes = BATCH_RECORD_BYTES + (this.#startDue ? START_RECORD_BYTES : 0);
    const needed = batchStart(this.#end) + ownBytes + this.#buffer.bytes;
    if (current !== undefined && needed <= this.#usableBytes(current) && !this.#shouldLeave(current)) {
      this.#writeBatch(current, new WriteBatch(current.number, this.#end));
      return;
    }
    const next = this.#pool.take(PREAMBLE_BYTES_MAX + this.#buffer.firstBytes);
    if (next !== undefined) this.#begin(next);
    else if (current !== undefined && this.full) this.#writeWhatFits(current);
  }

  #shouldLeave(segment: Segment): boolean {
    return segment === this.#abandoned || this.#pool.hasReplacementFor(segment);
  }

  #usableBytes({ bytes }: Segment): number {
    return this.full ? bytes - this.#options.segmentBytes * START_RECORDS_SHARE : bytes;
  }

  /** The next segment is not ready, so the buffered records that fit are written without the rest. */
  #writeWhatFits(current: Segment): void {
    // A disk that reports a lack of space is not hung, and nothing may wait for a write without records.
    if (this.#due) this.#durability.written(1);
    this.#due = false;
    const room = this.#usableBytes(current) - batchStart(this.#end) - BATCH_RECORD_BYTES;
    const { firstBytes } = this.#buffer;
    if (firstBytes > 0 && firstBytes <= room) {
      this.#writeBatch(current, new WriteBatch(current.number, this.#end));
    }
  }

  /**
   * Continues in the next segment, which begins by repeating all state of its predecessors except their
   * entries.
   */
  #begin(segment: Segment): void {
    const { number } = segment;
    if (this.#current !== undefined) {
      this.#retire(this.#current);
      this.#trimmer.filled({ number: this.#current.number, bytes: this.#current.bytes, end: this.#end });
    }
    this.#current = segment;
    const batch = new WriteBatch(number, 0, this.#preamble.header(number));
    this.#startDue = true;
    for (const record of this.#preamble.records()) batch.add(record);
    this.#writeBatch(segment, batch);
    this.#refill();
  }

  #writeBatch(segment: Segment, batch: WriteBatch): void {
    const start = this.#startDue ? this.#preamble.startRecord() : undefined;
    if (start !== undefined) batch.add(start);
    this.#startDue = false;
    const firstOffset = batch.end;
    const buffered = this.#buffer.take(this.#usableBytes(segment) - batch.end);
    for (const record of buffered.records) batch.add(record);
    for (const write of buffered.writes) this.#preamble.note(write);
    // The mark is written only after all earlier records, because it must never be on disk without its
    // entries.
    const { hint } = this.#buffer;
    if (this.#buffer.isEmpty && hint > this.#preamble.chosen) {
      const record = encodeRecord({ kind: 'chosen', slot: hint });
      if (batch.end + record.length <= segment.bytes) {
        batch.add(record);
        this.#preamble.chosen = hint;
      }
    }
    batch.seal(this.#sequence);
    this.#sequence += 1;
    this.#writing = { batch, segment, buffered, firstOffset, wasDue: this.#due };
    this.#due = false;
    this.#options.onWrite?.();
    this.#writer.write(segment.file, batch);
  }

  #onWritten(): void {
    const writing = this.#writing;
    if (writing === undefined || this.#phase === 'failed') return;
    const { batch, segment, buffered } = writing;
    this.#index.addAll(buffered, segment.number, writing.firstOffset);
    this.#durability.written(buffered.writes.length + Number(writing.wasDue));
    this.#writtenBytes += batch.end - batch.writeStart;
    this.#pool.noteWrite(batch.end - batch.writeStart);
    this.#end = batch.end;
    this.#writing = undefined;
    const { replica, cluster } = this.#preamble;
    this.#highWater?.advance({ replica, cluster, sequence: this.#sequence - 1, segment: segment.number });
    this.#options.onSynced?.(batch.end - batch.writeStart, buffered.writes.length);
    const onFirstWrite = this.#onFirstWrite;
    this.#onFirstWrite = undefined;
    onFirstWrite?.(undefined);
    // Start the next write before calling the waiters, so that the disk stays busy.
    this.#write();
    this.#refill();
    this.#callWaiters();
    this.#closeIfIdle();
  }

  /**
   * A lack of space is fatal during the first write, because a replica must not run without recording its
   * start.
   */
  #onShortage(what: string, shortage: Error | undefined): void {
    if (shortage !== undefined && this.#onFirstWrite !== undefined) this.#fail(what, shortage);
    else this.#closeIfIdle();
  }

  #callWaiters(): void {
    if (this.#phase !== 'failed') this.#durability.call();
  }

  readonly #onPoolReady = (error: Error | undefined): void => {
    if (error !== undefined) return this.#fail('the preparation of a segment', error);
    this.#write();
    const isStuck = this.#writing === undefined;
    this.#onShortage('the preparation of a segment', isStuck ? this.#pool.shortage : undefined);
  };

  readonly #onTrimmed = (error: Error | undefined): void => {
    if (error !== undefined) return this.#fail('the removal of a segment', error);
    this.#closeIfIdle();
  };

  /** Closes a segment that is full and completely synced. */
  #retire(segment: Segment): void {
    this.#retiring += 1;
    segment.file.close((error) => {
      this.#retiring -= 1;
      if (error !== undefined) return this.#fail('closing a segment', error);
      this.#closeIfIdle();
    });
  }

  #fail(what: string, cause: Error): void {
    if (this.#phase === 'failed') return this.#closeIfIdle();
    this.#phase = 'failed';
    this.#highWater?.stop();
    const failure = new DiskFailure(`${what} of the log failed: ${cause.message}`, { cause });
    const onFirstWrite = this.#onFirstWrite;
    this.#onFirstWrite = undefined;
    if (onFirstWrite === undefined) this.#options.fatal(failure);
    else onFirstWrite(failure);
    this.#closeIfIdle();
  }

  #closeIfIdle(): void {
    const closed = this.#closed;
    if (closed === undefined) return;
    if (this.#writing !== undefined && this.#phase !== 'failed' && this.#writer.shortage === undefined)
      return;
    if (this.#pool.isBusy || this.#retiring > 0 || !this.#reader.isIdle || !this.#trimmer.isIdle) return;
    this.#closed = undefined;
    this.#phase = 'closed';
    this.#pool.close(this.#current, (error) => {
      if (error !== undefined) return closed(error);
      this.#reader.close((readerError) => {
        if (readerError !== undefined || this.#highWater === undefined) return closed(readerError);
        this.#highWater.close(closed);
      });
    });
  }
}

/**
 * The state that the log holds besides entries, including what is being written. Every segment begins with
 * it, so that earlier segments can be removed once a snapshot covers their entries.
 */
class SegmentPreamble {
  /** The highest slot that the log says is chosen. */
  chosen: Slot;
  readonly replica: ReplicaId;
  cluster: string | undefined;
  #promised: Ballot;
  #start: number;

  /** `start` is the number of this start of the replica, or 0 if starts are not counted. */
  constructor(replica: ReplicaId, start: number, { cluster, promised, chosen }: Recovery) {
    this.replica = replica;
    this.cluster = cluster;
    this.#promised = promised;
    this.chosen = chosen;
    this.#start = start;
  }

  /** Updates the state with a record that is being written. */
  note(write: RequiredWrite): void {
    if (write.kind === 'joined') this.cluster = write.cluster;
    else if (write.kind === 'start') this.#start = write.number;
    else if (write.kind === 'promise' && compareBallots(write.ballot, this.#promised) > 0) {
      this.#promised = write.ballot;
    }
  }

  /** Encodes the header that precedes the first batch of a segment. */
  header(segment: number): Uint8Array {
    return encodeRecord({
      kind: 'header',
      formatVersion: FORMAT_VERSION,
      replica: this.replica,
      segment,
    });
  }

  /** Encodes the state, omitting the parts that are not set. */
  records(): Uint8Array[] {
    const records: Uint8Array[] = [];
    if (this.cluster !== undefined) records.push(encodeRecord({ kind: 'joined', cluster: this.cluster }));
    if (compareBallots(this.#promised, BALLOT_NONE) > 0) {
      records.push(encodeRecord({ kind: 'promise', ballot: this.#promised }));
    }
    if (this.chosen > 0) records.push(encodeRecord({ kind: 'chosen', slot: this.chosen }));
    return records;
  }

  /** Encodes the number of this start. Returns undefined if starts are not counted. */
  startRecord(): Uint8Array | undefined {
    return this.#start === 0 ? undefined : encodeRecord({ kind: 'start', number: this.#start });
  }
}
