/**
 * The write-ahead log: records in the order in which they were appended, in numbered segments of one directory
 * (`segment-scan.ts` shows their format). While one batch is written and synced, further records wait in a buffer and
 * become the next batch. So one sync serves everything that arrived during the sync before it, and there is never more
 * than one write of which it is unknown whether it reached the disk.
 *
 *     append ──► buffer ──► batch ──► write, sync ──► whenDurable
 *                  ▲                      │
 *                  └──── the next one ◄───┘
 *
 * A spare segment is always ready, made in the background, so no write waits for one. Without disk space the log is
 * `full`: what fits is still written, the rest waits until `retrySpace` finds space.
 */
import assert from 'node:assert/strict';
import { BATCH_RECORD_BYTES, encodeRecord, FORMAT_VERSION, START_RECORD_BYTES } from '../codec/wal-record.ts';
import { Corruption } from '../errors.ts';
import { type Ballot, BALLOT_NONE, compareBallots, type ReplicaId, type Slot } from '../paxos/ballot.ts';
import type { Entry } from '../paxos/entry.ts';
import type { LogWrite } from '../paxos/message.ts';
import { WriteBatch } from './write-batch.ts';
import { DiskWriter } from './disk-writer.ts';
import { Durability } from './durability.ts';
import { DiskFailure } from './failures.ts';
import type { Done, Files } from './files.ts';
import { type BufferedWrites, type RequiredWrite, WriteBuffer } from './write-buffer.ts';
import { LogReader } from './log-reader.ts';
import { LogTrimmer } from './log-trimmer.ts';
import { recover, type Recovery } from './recovery.ts';
import { batchStart, SECTOR_BYTES } from './sectors.ts';
import { SegmentPool } from './segment-pool.ts';
import type { Segment } from './segment.ts';
import type { SlotIndex } from './slot-index.ts';

export interface WalOptions {
  /** Length of a segment, in whole sectors; only a longer record gets a longer one. */
  readonly segmentBytes: number;
  /** A complete snapshot on the same disk holds everything up to this slot; 0 when there is none. */
  readonly coveredThrough: Slot;
  /** The file system writes to a new place what overwrites a file: see `file-system.ts`. */
  readonly overwritesTakeSpace?: boolean;
  /** Called once, when an empty directory is formatted. */
  readonly drawReplicaId: () => ReplicaId;
  /** The disk has failed: the process has to end. Nothing is written or completed any more. */
  readonly fatal: (error: Error) => void;
  /** A write begins. `onSynced` reports its end, with its bytes and the number of records in it. */
  readonly onWrite?: () => void;
  readonly onSynced?: (bytes: number, records: number) => void;
}

/** What a replica knew when it ended. */
export interface Recovered {
  readonly replica: ReplicaId;
  /** The cluster that it has joined, if any. */
  readonly cluster: string | undefined;
  /** The highest ballot promised by a `promise` write: an entry above may be of a higher one. */
  readonly promised: Ballot;
  /** Every slot up to here is known chosen. */
  readonly chosen: Slot;
  /**
   * How often the replica has been started, this time included. It is on disk before anybody hears of it. 0 where an older release
   * has begun the log, which can't read such a count: see `countStarts`.
   */
  readonly start: number;
  /** Those above `chosen`, by slot; the one written last for each. */
  readonly entries: readonly Entry[];
  /** Bytes that a write reached which was never synced, and that were cut from the log's end. */
  readonly cutBytes: number;
}

/** Room for what a new segment begins with: header, batch record, joined, promise, chosen and start. */
const PREAMBLE_BYTES_MAX = 256;

/** Share of a segment that no proposal of a leader takes while the disk is full. */
const RESERVED_SHARE = 1 / 16;
/** Memory that a record takes besides its bytes: the decoded entry, and its waiters. Measured with values of 60 to 1,000 bytes. */
const RECORD_MEMORY_BYTES = 600;

interface Writing {
  readonly batch: WriteBatch;
  readonly segment: Segment;
  readonly buffered: BufferedWrites;
  /** Where the first of the buffered records is. */
  readonly firstOffset: number;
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
  readonly #trimmer: LogTrimmer;

  readonly #buffer = new WriteBuffer();
  readonly #writer = new DiskWriter({
    written: () => this.#onWritten(),
    short: () => this.#onShortage('a write', this.#writer.shortage),
    failed: (what, error) => this.#fail(what, error),
  });
  #writing: Writing | undefined;
  #writtenBytes = 0;
  /** A write is due although no record waits for it: the first header, the last chosen mark. */
  #due = false;
  #startDue = true;
  readonly #durability = new Durability();

  /** Full segments whose files are being closed. */
  #retiring = 0;
  /** Called at the end of the first write, or with a failure before it. */
  #begun: Done | undefined;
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
    const usedBytes = (): number => this.#spokenForBytes;
    this.#pool = new SegmentPool(files, options.segmentBytes, recovery, usedBytes, this.#onPoolReady);
    this.#index = recovery.index;
    const reader = new LogReader(files, recovery.index);
    this.#reader = reader;
    const trimming = {
      files,
      index: recovery.index,
      reader,
      removed: this.#pool.removed,
      done: this.#onTrimmed,
    };
    this.#trimmer = new LogTrimmer(trimming, recovery.full, recovery.trimmed);
  }

  /**
   * Reads what the directory holds; an empty one is formatted, as a replica that never was. Fails with
   * `Corruption`, with `NewerData`, or as the system does.
   */
  static open(
    files: Files,
    options: WalOptions,
    done: Done<{ readonly log: WriteAheadLog; readonly recovered: Recovered }>,
  ): void {
    recover(files, options.coveredThrough, (error, recovery) => {
      if (error !== undefined) return done(error, undefined as never);
      const replica = recovery.replica ?? options.drawReplicaId();
      const { cluster, promised, chosen, starts, entries, cutBytes } = recovery;
      const start = recovery.replica !== undefined && starts === 0 ? 0 : starts + 1;
      const recovered = { replica, cluster, promised, chosen, start, entries, cutBytes };
      const log = new WriteAheadLog(files, options, recovered, recovery);
      // The process may have ended before the log heard of a snapshot that it took over.
      if (recovery.skips) log.skipThrough(options.coveredThrough);
      log.#firstWrite((writeError) => done(writeError, { log, recovered }));
      if (recovery.replica === undefined) return;
      log.#pool.refill();
      log.#trimmer.remove();
    });
  }

  /**
   * There is no space for a further segment: the replica shall propose only what makes the data smaller, and call
   * `retrySpace`. What is left of the present segment is held back for that.
   */
  get full(): boolean {
    return this.#pool.shortage !== undefined || this.#writer.shortage !== undefined;
  }

  /** It is full, and the present segment nearly so: what is left is for promises. Or not even that one can be written into. */
  get exhausted(): boolean {
    if (this.#writer.shortage !== undefined) return true;
    if (!this.full) return false;
    const left = (this.#current?.bytes ?? 0) - this.#spokenForBytes;
    return left < this.#options.segmentBytes * RESERVED_SHARE;
  }

  /** Where the present segment would be written to if it took all that waits. */
  get #spokenForBytes(): number {
    return (this.#writing?.batch.end ?? this.#end) + this.#buffer.bytes;
  }

  /** Memory that records take which are not on disk yet. */
  get unwrittenBytes(): number {
    const { batch, buffered } = this.#writing ?? {};
    const records = this.#buffer.bytes + (batch === undefined ? 0 : batch.end - batch.writeStart);
    return records + (this.#buffer.count + (buffered?.writes.length ?? 0)) * RECORD_MEMORY_BYTES;
  }

  /** By how much the log has grown since it was opened. */
  get writtenBytes(): number {
    return this.#writtenBytes;
  }

  /** Length of all segments, used or not. */
  get bytes(): number {
    return this.#pool.bytes;
  }

  get segments(): number {
    return this.#pool.segments;
  }

  /** The lowest slot whose entry is in the log; 0 when none is. */
  get firstSlot(): Slot {
    return this.#index.lowest;
  }

  /** Takes a record for the next write. */
  append(write: LogWrite): void {
    assert.ok(this.#phase !== 'closing' && this.#phase !== 'closed', 'nothing is appended to a closed log');
    if (this.#buffer.add(write)) this.#durability.given();
  }

  /**
   * Calls `done` when everything appended so far is on disk, after those that asked earlier: from within a
   * later `flush` when there is nothing to wait for. A chosen mark is not waited for.
   */
  whenDurable(done: () => void): void {
    this.#durability.wait(done);
  }

  /** Ends a turn of the driver: what has buffered is written now, or after the write under way. */
  flush(): void {
    this.#write();
    this.#callWaiters();
  }

  /**
   * The entries of consecutive slots from `from` on, the one written last for each: at least one, then as
   * many as have room in `bytesMax` bytes of records, none behind `through`. Only for slots that are
   * durable here. Fails with `Corruption` when a record has changed on disk, with `NotHeld` when the log holds no
   * entry for `from`.
   */
  read(from: Slot, through: Slot, bytesMax: number, done: Done<Entry[]>): void {
    assert.ok(this.#phase !== 'closing' && this.#phase !== 'closed', 'nothing is read from a closed log');
    this.#reader.read(from, through, bytesMax, (error, entries) => {
      // What was synced has changed on the disk, so nothing on it can be trusted any more.
      if (error instanceof Corruption) this.#options.fatal(error);
      done(error, entries);
      this.#closeIfIdle();
    });
  }

  /**
   * A snapshot of everything up to `slot` is on disk. Removes the oldest segments that hold nothing above it,
   * as long as at least `bytesKept` are left for peers that are behind. This happens in the background, after
   * the next writes.
   */
  dropThrough(slot: Slot, bytesKept: number): void {
    if (this.#phase !== 'open') return;
    const trimmed = this.#trimmer.plan(slot, bytesKept, this.#end);
    if (trimmed === undefined) return;
    if (this.#buffer.add(trimmed)) this.#durability.given();
    this.whenDurable(() => this.#trimmer.remove());
    this.#write();
  }

  /**
   * A snapshot of everything up to `slot` replaces entries that this log never had. What the log holds for
   * these slots may have lost, and is not read again (invariant SkippedIsUnread).
   */
  skipThrough(slot: Slot): void {
    this.#index.skipThrough(slot);
    if (this.#buffer.add({ kind: 'skipped', slot })) this.#durability.given();
  }

  /** From now on no older release will read this log: this start is the first that it counts. */
  countStarts(): void {
    if (this.#buffer.add({ kind: 'start', number: 1 })) this.#durability.given();
  }

  /** The log leaves so much of the disk free: see `SegmentPool.holdBack`. */
  holdBack(bytes: number): void {
    this.#pool.holdBack(bytes, this.#options.overwritesTakeSpace === true);
  }

  /** Looks for space again, when the log is full. */
  retrySpace(): void {
    this.#pool.retry();
    if (this.#phase === 'open') this.#writer.retry();
  }

  /** Writes what has buffered, if there is space, and lets go of the files. */
  close(done: Done): void {
    assert.ok(this.#phase === 'open' || this.#phase === 'failed', 'a log is closed once');
    this.#closed = done;
    if (this.#phase === 'open') this.#phase = 'closing';
    if (this.#buffer.hint > this.#preamble.chosen) this.#due = true;
    this.#write();
    this.#closeIfIdle();
  }

  /** The header of an empty directory, and in any case which start this is. */
  #firstWrite(done: Done): void {
    if (this.#preamble.startRecord() === undefined && this.#buffer.isEmpty) return done(undefined);
    this.#begun = done;
    this.#due = true;
    this.#write();
  }

  #write(): void {
    if (this.#writing !== undefined || this.#phase === 'failed' || this.#phase === 'closed') return;
    if (this.#buffer.isEmpty && !this.#due) return;
    const current = this.#current;
    const ownBytes = BATCH_RECORD_BYTES + (this.#startDue ? START_RECORD_BYTES : 0);
    const needed = batchStart(this.#end) + ownBytes + this.#buffer.bytes;
    if (current !== undefined && needed <= current.bytes) {
      this.#writeBatch(current, new WriteBatch(current.number, this.#end));
      return;
    }
    const next = this.#pool.take(PREAMBLE_BYTES_MAX + this.#buffer.firstBytes);
    if (next !== undefined) this.#begin(next);
    else if (current !== undefined && this.full) this.#writeWhatFits(current);
  }

  /** There will be no other segment for a while: the first of what has buffered does not wait for the last. */
  #writeWhatFits(current: Segment): void {
    const room = current.bytes - batchStart(this.#end) - BATCH_RECORD_BYTES;
    const { firstBytes } = this.#buffer;
    if (firstBytes > 0 && firstBytes <= room) {
      this.#writeBatch(current, new WriteBatch(current.number, this.#end));
    }
  }

  /** Goes on in the next segment. It begins with all that its predecessors say besides their entries. */
  #begin(segment: Segment): void {
    const { number } = segment;
    if (this.#current !== undefined) {
      this.#retire(this.#current);
      this.#trimmer.filled(this.#current);
    }
    this.#current = segment;
    const batch = new WriteBatch(number, 0, this.#preamble.header(number));
    this.#startDue = true;
    for (const record of this.#preamble.records()) batch.add(record);
    this.#writeBatch(segment, batch);
    if (this.#phase === 'open') this.#pool.refill();
  }

  #writeBatch(segment: Segment, batch: WriteBatch): void {
    const start = this.#startDue ? this.#preamble.startRecord() : undefined;
    if (start !== undefined) batch.add(start);
    this.#startDue = false;
    const firstOffset = batch.end;
    const buffered = this.#buffer.take(segment.bytes - batch.end);
    for (const record of buffered.records) batch.add(record);
    for (const write of buffered.writes) this.#preamble.note(write);
    // Only behind all records that were appended before it: a mark must never be on disk without the entries
    // below it.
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
    this.#due = false;
    this.#writing = { batch, segment, buffered, firstOffset };
    this.#options.onWrite?.();
    this.#writer.write(segment.file, batch);
  }

  #onWritten(): void {
    const writing = this.#writing;
    if (writing === undefined || this.#phase === 'failed') return;
    const { batch, segment, buffered } = writing;
    this.#index.addAll(buffered, segment.number, writing.firstOffset);
    this.#durability.written(buffered.writes.length);
    this.#writtenBytes += batch.end - batch.writeStart;
    this.#end = batch.end;
    this.#writing = undefined;
    this.#options.onSynced?.(batch.end - batch.writeStart, buffered.writes.length);
    const begun = this.#begun;
    this.#begun = undefined;
    begun?.(undefined);
    // First the disk gets its work, then those that waited.
    this.#write();
    this.#callWaiters();
    this.#closeIfIdle();
  }

  /** A replica that can't even write that it has started does not start: its log is not merely full. */
  #onShortage(what: string, shortage: Error | undefined): void {
    if (shortage !== undefined && this.#begun !== undefined) this.#fail(what, shortage);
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

  /** The segment is full, and all in it is synced. */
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
    const failure = new DiskFailure(`${what} of the log failed: ${cause.message}`, { cause });
    const begun = this.#begun;
    this.#begun = undefined;
    if (begun === undefined) this.#options.fatal(failure);
    else begun(failure);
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
      this.#reader.close(closed);
    });
  }
}

/**
 * What the log holds besides entries, as far as it is written or being written. Every segment begins with it, so that earlier
 * segments can go once a snapshot holds their entries.
 */
class SegmentPreamble {
  /** The highest slot that the log says is chosen. */
  chosen: Slot;
  readonly #replica: ReplicaId;
  #cluster: string | undefined;
  #promised: Ballot;
  #start: number;

  /** `start`: which one of the replica this is, 0 where starts are not counted. */
  constructor(replica: ReplicaId, start: number, { cluster, promised, chosen }: Recovery) {
    this.#replica = replica;
    this.#cluster = cluster;
    this.#promised = promised;
    this.chosen = chosen;
    this.#start = start;
  }

  /** A write is being written. */
  note(write: RequiredWrite): void {
    if (write.kind === 'joined') this.#cluster = write.cluster;
    else if (write.kind === 'start') this.#start = write.number;
    else if (write.kind === 'promise' && compareBallots(write.ballot, this.#promised) > 0) {
      this.#promised = write.ballot;
    }
  }

  /** What the segment of this number has in front of its first batch. */
  header(segment: number): Uint8Array {
    return encodeRecord({
      kind: 'header',
      formatVersion: FORMAT_VERSION,
      replica: this.#replica,
      segment,
    });
  }

  /** As far as there is anything to say. */
  records(): Uint8Array[] {
    const records: Uint8Array[] = [];
    if (this.#cluster !== undefined) records.push(encodeRecord({ kind: 'joined', cluster: this.#cluster }));
    if (compareBallots(this.#promised, BALLOT_NONE) > 0) {
      records.push(encodeRecord({ kind: 'promise', ballot: this.#promised }));
    }
    if (this.chosen > 0) records.push(encodeRecord({ kind: 'chosen', slot: this.chosen }));
    return records;
  }

  /** Which start of the replica this is; undefined where starts are not counted. */
  startRecord(): Uint8Array | undefined {
    return this.#start === 0 ? undefined : encodeRecord({ kind: 'start', number: this.#start });
  }
}
