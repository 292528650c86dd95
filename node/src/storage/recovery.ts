/**
 * Reads the log at startup, one segment at a time and in order. Memory therefore holds only one segment and
 * the entries above the highest chosen mark seen so far. `segment-scan.ts` distinguishes torn writes from
 * corruption. The sizes of the segments and the high-water mark reveal a log that has lost its end.
 *
 * Before the result is used, the last batch is rewritten, any torn tail is zeroed, and both are synced. The
 * previous process may have exited between a write and its sync, or because a sync failed. In that case the
 * data was read from cached pages that may not be on disk, and may never get there.
 */
import { decodeRecord, type LogRecord, type Trimmed } from '../codec/wal-record.ts';
import { NodeError } from '../../lib/errors.ts';
import { type Ballot, BALLOT_NONE, compareBallots, type ReplicaId, type Slot } from '../paxos/ballot.ts';
import type { Entry } from '../paxos/entry.ts';
import { logCorruption, LogLoss } from './failures.ts';
import type { Done, File, Files } from './files/files.ts';
import { HIGH_WATER_NAME, type HighWaterMark, readMark, type StoredMark } from './high-water-mark.ts';
import type { FullSegment } from './log-trimmer.ts';
import { SECTOR_BYTES } from './segments/sectors.ts';
import {
  fillWithZeros,
  isUnfinishedSegment,
  type Segment,
  segmentName,
  segmentNumber,
} from './segments/segment.ts';
import { scanSegment, type SegmentScan } from './segments/segment-scan.ts';
import { isTruncated, type SegmentSizes } from './segments/segment-size.ts';
import { SlotIndex } from './segments/slot-index.ts';

const LEFTOVER_MARK_ADVICE =
  `If you wrote an older copy over this directory, and the copy has no file ${HIGH_WATER_NAME}, delete that ` +
  'file and start again, in quarantine. Otherwise the copy is incomplete';

export interface Recovery {
  /** Undefined when nothing was ever written: the directory must be formatted. */
  readonly replica: ReplicaId | undefined;
  readonly cluster: string | undefined;
  readonly promised: Ballot;
  readonly chosen: Slot;
  /** The number of times that the replica has been started. */
  readonly starts: number;
  /** The last entry written for each slot above `chosen`, in slot order. */
  readonly entries: readonly Entry[];
  /** The number of the next batch. */
  readonly sequence: number;
  /** The segment in which writing continues, and the offset in it. */
  readonly current: Segment | undefined;
  readonly end: number;
  /** Segments before it, oldest first. */
  readonly full: readonly FullSegment[];
  /** The segments after the current one, which hold only zeros. */
  readonly spares: Segment[];
  readonly bytes: number;
  readonly segments: number;
  readonly lastNumber: number;
  /** The segments that the log records as removed. Some of their files may still exist. */
  readonly trimmed: Trimmed;
  /** How far the remains of a torn batch extended past `end`, or 0 if there were none. */
  readonly cutBytes: number;
  readonly index: SlotIndex;
  /** True if the snapshot is ahead of the log's chosen mark, as when it came from a peer. */
  readonly skips: boolean;
  /** Why the high-water mark was ignored, if it was. */
  readonly markWarning: string | undefined;
}

/** What is needed to tell whether the log has lost its end. */
export interface LossCheck {
  /** Without them, the sizes of the segments are not checked. */
  readonly sizes?: SegmentSizes | undefined;
  /** True if the directory is known to be a copy, which is quarantined because it may lack writes. */
  readonly isCopy?: boolean | undefined;
}

/**
 * `covered` is the slot through which a complete snapshot exists, or 0 if there is none. Without `lossCheck`,
 * a log that has lost its end is read as far as it goes, so no replica may vote with the result.
 */
export function recover(files: Files, covered: Slot, done: Done<Recovery>, lossCheck?: LossCheck): void {
  if (lossCheck === undefined) return new Recoverer(files, covered, {}, undefined, done).begin();
  // The mark is read before the log, so that it is not ahead even if a replica is writing both.
  readMark(files, (error, mark) => {
    if (error !== undefined) return done(error, undefined as never);
    new Recoverer(files, covered, lossCheck, mark, done).begin();
  });
}

class Recoverer {
  readonly #files: Files;
  readonly #done: Done<Recovery>;
  readonly #index = new SlotIndex();
  readonly #entries = new Map<Slot, Entry>();
  #replica: ReplicaId | undefined;
  #cluster: string | undefined;
  #promised = BALLOT_NONE;
  readonly #covered: Slot;
  #chosen: Slot;
  /** The chosen mark according to the log alone, which may be below the snapshot's slot. */
  #chosenHere: Slot = 0;
  /** Every slot up to this one is in the snapshot, or its entry has been read. */
  #heldThrough: Slot;
  #trimmed: Trimmed = { kind: 'trimmed', segment: 0, slot: 0 };
  #starts = 0;
  /**
   * The number of the next batch. After trimming, it is undefined until the first remaining batch has been
   * read.
   */
  #sequence: number | undefined;
  #current: Segment | undefined;
  #end = 0;
  /** The buffer that is reused for each segment. */
  #image: Uint8Array = new Uint8Array(0);
  /** The bytes of the last intact batch, and where they were read. */
  #lastBatch: Uint8Array = new Uint8Array(0);
  #lastBatchStart = 0;
  readonly #full: FullSegment[] = [];
  readonly #spares: Segment[] = [];
  /** The segment in which the log ends even though it has room. Later segments must be unwritten. */
  #last: string | undefined;
  #torn: { readonly file: File; readonly from: number; readonly remains: Uint8Array } | undefined;
  #bytes = 0;
  #firstNumber = 1;
  #lastNumber = 0;
  readonly #lossCheck: LossCheck;
  readonly #mark: HighWaterMark | undefined;
  #markWarning: string | undefined;
  #previousSize: number | undefined;
  /** The first segment that is too short. */
  #truncation: LogLoss | undefined;

  constructor(files: Files, covered: Slot, lossCheck: LossCheck, mark: StoredMark, done: Done<Recovery>) {
    this.#files = files;
    this.#lossCheck = lossCheck;
    if (mark !== 'damaged') this.#mark = mark;
    else this.#markWarning = `the file ${HIGH_WATER_NAME} is damaged, so the end of the log was not checked`;
    this.#covered = covered;
    this.#chosen = covered;
    this.#heldThrough = covered;
    this.#done = done;
  }

  begin(): void {
    this.#files.list((error, names) => {
      if (error !== undefined) return this.#fail(error);
      const numbers = names.map(segmentNumber).filter((number) => number !== undefined);
      numbers.sort((a, b) => a - b);
      const first = numbers[0] ?? 1;
      this.#firstNumber = first;
      this.#lastNumber = numbers.at(-1) ?? 0;
      // Batches are numbered from 1. If the oldest segments were removed, the first remaining one sets the
      // number.
      if (first === 1) this.#sequence = 1;
      for (const [position, number] of numbers.entries()) {
        if (number === first + position) continue;
        return this.#fail(
          logCorruption(segmentName(first + position), 0, 'the file is missing', { intactBytes: 0 }),
        );
      }
      this.#removeUnfinished(names.filter(isUnfinishedSegment));
    });
  }

  #removeUnfinished(names: readonly string[]): void {
    const [first, ...rest] = names;
    if (first === undefined) return this.#read(this.#firstNumber);
    this.#files.unlink(first, (error) => {
      if (error !== undefined) return this.#fail(error);
      this.#removeUnfinished(rest);
    });
  }

  #read(number: number): void {
    if (number > this.#lastNumber) return this.#checkWhole();
    this.#files.open(segmentName(number), (openError, file) => {
      if (openError !== undefined) return this.#fail(openError);
      file.size((sizeError, size) => {
        if (sizeError !== undefined) return this.#fail(sizeError);
        this.#checkSize(number, size);
        if (size > this.#image.length) this.#image = Buffer.allocUnsafeSlow(size);
        file.readInto(0, this.#image.subarray(0, size), (readError, bytes) => {
          if (readError !== undefined) return this.#fail(readError);
          this.#take({ number, file, bytes: size - (size % SECTOR_BYTES) }, this.#image.subarray(0, bytes));
        });
      });
    });
  }

  #checkSize(number: number, size: number): void {
    const { sizes } = this.#lossCheck;
    const previousSize = this.#previousSize;
    this.#previousSize = size;
    if (sizes === undefined || !isTruncated(number, size, previousSize, sizes)) return;
    const file = segmentName(number);
    const finding = `${file} was truncated: it has ${size} bytes instead of ${sizes.segmentBytes}`;
    this.#truncation ??= new LogLoss(finding, { file });
  }

  #take(segment: Segment, image: Uint8Array): void {
    let scan: SegmentScan;
    try {
      scan = this.#scan(segment, image);
    } catch (error) {
      if (!(error instanceof NodeError)) throw error;
      return this.#fail(error);
    }
    this.#bytes += segment.bytes;
    if (scan.remainsEnd > 0) {
      const remains = Buffer.from(image.subarray(scan.end, scan.remainsEnd));
      this.#torn = { file: segment.file, from: scan.end, remains };
    }
    if (scan.end === 0) {
      this.#spares.push(segment);
      return this.#read(segment.number + 1);
    }
    const previous = this.#current;
    const previousEnd = this.#end;
    this.#current = segment;
    this.#end = scan.end;
    this.#lastBatch = Buffer.from(image.subarray(scan.lastBatchStart, scan.end));
    this.#lastBatchStart = scan.lastBatchStart;
    if (previous === undefined) return this.#read(segment.number + 1);
    this.#full.push({ number: previous.number, bytes: previous.bytes, end: previousEnd });
    previous.file.close((error) => {
      if (error !== undefined) return this.#fail(error);
      this.#read(segment.number + 1);
    });
  }

  #scan(segment: Segment, image: Uint8Array): SegmentScan {
    const name = segmentName(segment.number);
    const scan = scanSegment(image, segment.number, this.#sequence, (record, offset, bytes) => {
      this.#visit(segment.number, record, offset, bytes);
    });
    this.#detachEntries(image);
    this.#sequence = scan.sequence;
    const isWritten = scan.end > 0 || scan.remainsEnd > 0;
    if (isWritten && this.#last !== undefined) {
      throw logCorruption(name, 0, `the log continues here, although it ends in ${this.#last}`, {
        intactBytes: 0,
      });
    }
    // The log may continue after a segment that has room left, but not after a torn or unwritten one.
    if (scan.end === 0 || scan.remainsEnd > 0) this.#last ??= name;
    return scan;
  }

  #visit(segment: number, record: LogRecord, offset: number, bytes: number): void {
    switch (record.kind) {
      case 'header':
        if (record.replica !== (this.#replica ?? record.replica)) {
          throw logCorruption(segmentName(segment), offset, 'the file was written by another replica');
        }
        this.#replica = record.replica;
        break;
      case 'joined':
        if (record.cluster !== (this.#cluster ?? record.cluster)) {
          throw logCorruption(segmentName(segment), offset, 'the replica joined a second cluster');
        }
        this.#cluster = record.cluster;
        break;
      case 'promise':
        if (compareBallots(record.ballot, this.#promised) > 0) this.#promised = record.ballot;
        break;
      case 'entry':
        this.#index.add(record.entry.slot, segment, offset, bytes);
        if (record.entry.slot === this.#heldThrough + 1) this.#heldThrough += 1;
        if (record.entry.slot > this.#chosen) this.#entries.set(record.entry.slot, record.entry);
        break;
      case 'chosen':
        this.#chosenHere = Math.max(this.#chosenHere, record.slot);
        this.#setChosen(record.slot);
        break;
      case 'skipped':
        this.#index.skipThrough(record.slot);
        break;
      case 'trimmed':
        this.#trimmed = record;
        break;
      case 'start':
        this.#starts = Math.max(this.#starts, record.number);
        break;
      case 'batch':
        break;
    }
  }

  #setChosen(slot: Slot): void {
    if (slot <= this.#chosen) return;
    this.#chosen = slot;
    for (const held of this.#entries.keys()) {
      if (held <= slot) this.#entries.delete(held);
    }
  }

  /** Copies the remaining entries out of the image, which is reused for the next segment. */
  #detachEntries(image: Uint8Array): void {
    for (const [slot, entry] of this.#entries) {
      if (entry.record?.buffer !== image.buffer) continue;
      const copy = decodeRecord(new Uint8Array(entry.record), 0);
      if (copy.kind === 'entry') this.#entries.set(slot, copy.entry);
    }
  }

  /**
   * Checks that every chosen slot is in the snapshot or the log, and that no file is missing unless it was
   * trimmed.
   */
  #checkWhole(): void {
    const first = segmentName(this.#firstNumber);
    const covered = this.#covered;
    const { segment, slot } = this.#trimmed;
    if (this.#firstNumber > segment + 1) {
      return this.#fail(logCorruption(segmentName(segment + 1), 0, 'the file is missing'));
    }
    if (slot > covered) {
      const what = `the earlier files were removed because a snapshot held everything up to slot ${slot}; `;
      const found = covered === 0 ? 'there is no snapshot' : `the newest one reaches slot ${covered}`;
      return this.#fail(logCorruption(first, 0, what + found));
    }
    if (this.#chosen > this.#heldThrough) {
      const what = `slots ${covered + 1} to ${this.#chosen} are known to be chosen, but not all of them are in the log or in a snapshot`;
      return this.#fail(logCorruption(first, 0, what));
    }
    if (this.#truncation !== undefined) return this.#fail(this.#truncation);
    this.#checkMark();
  }

  /** Runs before any repair, because a batch that looks torn may be a damaged one that was synced. */
  #checkMark(): void {
    const mark = this.#mark;
    const last = (this.#sequence ?? 1) - 1;
    if (mark === undefined || mark.sequence <= last) return this.#repair();
    // A release that does not know the mark has begun a new log in this directory.
    if (mark.replica !== (this.#replica ?? mark.replica)) return this.#repair();
    const file = segmentName(mark.segment);
    const finding =
      `${file} has lost synced writes: the log ${last === 0 ? 'is empty' : `ends with batch ${last}`}, ` +
      `but the file ${HIGH_WATER_NAME} shows that it had reached batch ${mark.sequence}`;
    if (this.#lossCheck.isCopy !== true || last === 0) return this.#fail(new LogLoss(finding, { file }));
    // Only the operator can tell a leftover mark from an incomplete copy, which a sole voter must not use.
    if (mark.isFinal) return this.#fail(new LogLoss(`${finding}. ${LEFTOVER_MARK_ADVICE}`, { file }));
    // If the replica was running while it was copied, its mark may have been read later than its log.
    this.#markWarning = `${finding}. This is expected if the directory was copied while its replica was running`;
    // The mark must not outlast the quarantine. The directory is synced after the repair.
    this.#files.unlink(HIGH_WATER_NAME, (error) => {
      if (error !== undefined) return this.#fail(error);
      this.#repair();
    });
  }

  #repair(): void {
    const current = this.#current;
    if (current === undefined) return this.#cut();
    current.file.write(this.#lastBatchStart, [this.#lastBatch], (writeError) => {
      if (writeError !== undefined) return this.#fail(writeError);
      current.file.sync((syncError) => {
        if (syncError !== undefined) return this.#fail(syncError);
        this.#cut();
      });
    });
  }

  #cut(): void {
    if (this.#torn === undefined) return this.#syncSpares(0);
    const { file, from, remains } = this.#torn;
    const to = from + remains.length;
    fillWithZeros(
      file,
      from,
      to,
      () => to,
      (error) => {
        if (error === undefined) return this.#syncSpares(0);
        // The zeros may exist only in the page cache, where they would hide the torn tail from the next start
        // until a power failure. Restoring the tail makes that start cut it again. The first error is
        // reported even if this write fails too, because it is the cause.
        file.write(from, [remains], () => this.#fail(error));
      },
    );
  }

  /** A crash may have come between the preparation of a spare and the sync of its length or name. */
  #syncSpares(position: number): void {
    const spare = this.#spares[position];
    if (spare !== undefined) {
      spare.file.sync((error) => {
        if (error !== undefined) return this.#fail(error);
        this.#syncSpares(position + 1);
      });
      return;
    }
    this.#files.syncDirectory((error) => {
      if (error !== undefined) return this.#fail(error);
      this.#finish();
    });
  }

  #finish(): void {
    this.#done(undefined, {
      replica: this.#replica,
      cluster: this.#cluster,
      promised: this.#promised,
      chosen: this.#chosen,
      starts: this.#starts,
      entries: [...this.#entries.values()].toSorted((a, b) => a.slot - b.slot),
      sequence: this.#sequence ?? 1,
      current: this.#current,
      end: this.#end,
      full: this.#full,
      spares: this.#spares,
      bytes: this.#bytes,
      segments: this.#lastNumber - this.#firstNumber + 1,
      lastNumber: this.#lastNumber,
      trimmed: this.#trimmed,
      cutBytes: this.#torn?.remains.length ?? 0,
      index: this.#index,
      skips: this.#chosenHere < this.#covered,
      markWarning: this.#markWarning,
    });
  }

  #fail(error: Error): void {
    this.#done(error, undefined as never);
  }
}
