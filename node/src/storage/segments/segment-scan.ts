/**
 * Scans the image of one segment at startup and decides where the log ends. It distinguishes a torn tail,
 * which is truncated, from corruption, which is refused because writes that other replicas rely on may be
 * lost.
 *
 *     segment   header · batch · batch · … · zeros to the end
 *     batch     batch record · records, as many as were written with one write and one sync
 *
 * The scan relies on these facts:
 *
 * A. A segment is zeroed and synced before its first use. After a crash, the remains of a torn batch are
 *    zeroed and synced before anything is written. So a batch is always written over zeros.
 * B. Batch n + 1 is written, in the same segment or the next, only after batch n was synced. So at most the
 *    last batch is incomplete on disk, and only zeros follow it.
 * C. The disk writes whole sectors. Any subset of the sectors of an unsynced batch may be present, and the
 *    others hold zeros (by A). A sector shared with the previous batch holds either its old or its new
 *    content, and both include what was synced.
 * D. No batch record spans two sectors (`batchStart`), and the first one of a segment shares its sector with
 *    the header.
 *
 * At the offset where batch n must begin, there are three cases:
 *
 * 1. The rest of the sector is zero. Either batch n was never written, or its first sector is missing.
 *    Nothing in it was synced, so whatever follows is a remainder of it, of unknown length, and is truncated.
 *    But if a batch record follows at its own recorded offset, then by B batch n was synced and has since
 *    been lost. That is corruption.
 * 2. The sector is not zero, and holds no intact batch record with the right offset and number. By C and D it
 *    was written as a whole and has since changed. That is corruption.
 * 3. The batch record is intact. If every record of the batch is intact, so is the batch. Otherwise the batch
 *    is torn if a sector of it is missing and only zeros follow it (B). A missing sector shows as more zero
 *    sectors than the batch record says were written. Any other damage is corruption, even in the last batch,
 *    which may have been synced and acknowledged.
 *
 * A torn batch is dropped as a whole. It was not synced, so nothing in it was acknowledged. The same rules
 * hold across segments: everything after the segment with the last or the torn batch must be zero, and batch
 * numbers continue from one segment to the next, so that the loss of a full segment's end is detected.
 *
 * The scan cannot detect two cases. If the disk returns zeros for the end of the log, or for a whole sector
 * of its last batch, the log looks shorter or torn. That is left to the high-water mark. Stray bytes in the
 * zeros after the log, beyond the sector in which the next batch would begin, look like remains and are
 * truncated, which loses nothing (case 1).
 */
import {
  BATCH_RECORD_BYTES,
  bodyLength,
  decodeRecord,
  FORMAT_VERSION,
  hasZeroPadding,
  isBatchRecord,
  isIntact,
  type LogRecord,
  recordBytes,
} from '../../codec/wal-record.ts';
import { Corruption, NewerData } from '../../../lib/errors.ts';
import { logCorruption } from '../failures.ts';
import { batchStart, SECTOR_BYTES, sectorEnd, zeroSectors } from './sectors.ts';
import { segmentName } from './segment.ts';
import { endOfNonzero, isZero } from '../files/zeros.ts';

export interface SegmentScan {
  /** Where the last intact batch ends; 0 when the segment has none. */
  readonly end: number;
  /** Where the write of the last intact batch began. */
  readonly lastBatchStart: number;
  /** Where the remains of a torn batch end, somewhere after `end`. It is 0 if there are none. */
  readonly remainsEnd: number;
  /** The number of the next batch; undefined when none was read and none is known. */
  readonly sequence: number | undefined;
}

/** Receives every record of the intact batches in order, except for the batch records. */
export type Visit = (record: LogRecord, offset: number, bytes: number) => void;

/**
 * Scans the image of segment `number`, whose first batch must have the number `sequence`. If earlier segments
 * were removed, `sequence` is undefined and any number is accepted. Throws `Corruption` or `NewerData`.
 */
export function scanSegment(
  image: Uint8Array,
  number: number,
  sequence: number | undefined,
  visit: Visit,
): SegmentScan {
  return new Scan(image, number, sequence, visit).run();
}

class Scan {
  readonly #image: Uint8Array;
  readonly #number: number;
  readonly #visit: Visit;
  #sequence: number | undefined;
  #end = 0;
  #lastBatchStart = 0;

  constructor(image: Uint8Array, number: number, sequence: number | undefined, visit: Visit) {
    this.#image = image;
    this.#number = number;
    this.#sequence = sequence;
    this.#visit = visit;
  }

  run(): SegmentScan {
    const image = this.#image;
    if (isZero(image, 0, Math.min(SECTOR_BYTES, image.length))) return this.#unwritten(0);
    const header = this.#header();
    let start = header;
    for (;;) {
      if (start + BATCH_RECORD_BYTES > image.length) return this.#full();
      if (isZero(image, start, Math.min(sectorEnd(start), image.length))) {
        if (start === header) throw this.#corruption(start, 'a header without the batch that it belongs to');
        return this.#unwritten(start);
      }
      const end = this.#batch(start, header);
      if (end === 0) return this.#stop(endOfNonzero(image, start));
      start = batchStart(end);
      if (!isZero(image, end, Math.min(start, image.length))) {
        throw this.#corruption(end, 'bytes that belong to no record');
      }
    }
  }

  /**
   * Checks the header and returns where it ends. The header is visited together with the first intact batch.
   */
  #header(): number {
    const header = this.#intactEnd(0) > 0 ? this.#decode(0) : undefined;
    if (header?.kind !== 'header') throw this.#corruption(0, 'the header of the file is damaged');
    if (header.formatVersion !== FORMAT_VERSION) {
      throw new NewerData(
        `${segmentName(this.#number)} has format version ${header.formatVersion}; ` +
          `this program supports version ${FORMAT_VERSION}`,
      );
    }
    if (header.segment !== this.#number) {
      throw this.#corruption(0, `the file is segment ${header.segment} but has the name of another segment`);
    }
    return recordBytes(bodyLength(this.#image, 0));
  }

  /** Visits the batch at `start` and returns where it ends, or 0 if it is torn. */
  #batch(start: number, header: number): number {
    const image = this.#image;
    const record = this.#intactEnd(start) > 0 ? this.#decode(start) : undefined;
    if (record?.kind !== 'batch') throw this.#corruption(start, 'a damaged batch record');
    const { sequence, segment, offset, bytes } = record.batch;
    const end = start + bytes;
    if (segment !== this.#number || offset !== start) {
      throw this.#corruption(start, `a batch record that belongs to segment ${segment}, byte ${offset}`);
    }
    if (end > image.length) throw this.#corruption(start, 'the file was truncated within this batch');
    if (sequence !== (this.#sequence ?? sequence)) {
      throw this.#corruption(start, `batch ${sequence} where batch ${this.#sequence} is expected`);
    }
    const damaged = this.#firstDamaged(start + BATCH_RECORD_BYTES, end);
    if (damaged !== end) {
      const missing = zeroSectors(image, start, end) - record.batch.zeroSectors;
      if (missing <= 0) throw this.#corruption(damaged, 'a damaged record');
      if (!isZero(image, end, image.length)) {
        throw this.#corruption(damaged, 'a damaged record, and the log continues after its batch');
      }
      return 0;
    }
    const first = this.#end === 0;
    if (first) this.#visit(this.#decode(0), 0, header);
    this.#visitAll(start + BATCH_RECORD_BYTES, end);
    this.#sequence = sequence + 1;
    this.#end = end;
    this.#lastBatchStart = first ? 0 : start;
    return end;
  }

  /** The offset of the first damaged record; `end` when all are intact. */
  #firstDamaged(from: number, end: number): number {
    let at = from;
    while (at < end) {
      const next = this.#intactEnd(at);
      if (next === 0 || next > end) return at;
      at = next;
    }
    return at;
  }

  /** Where the record at `offset` ends, its padding included; 0 when it is damaged. */
  #intactEnd(offset: number): number {
    if (!isIntact(this.#image, offset) || !hasZeroPadding(this.#image, offset)) return 0;
    return offset + recordBytes(bodyLength(this.#image, offset));
  }

  #visitAll(from: number, end: number): void {
    let at = from;
    while (at < end) {
      const bytes = recordBytes(bodyLength(this.#image, at));
      this.#visit(this.#decode(at), at, bytes);
      at += bytes;
    }
  }

  /** Handles case 1, in which the batch at `start` or its first sector is missing. */
  #unwritten(start: number): SegmentScan {
    const remainsEnd = endOfNonzero(this.#image, start);
    if (remainsEnd === start) return this.#stop(0);
    for (let at = start; at < remainsEnd; at += 8) {
      if (!isBatchRecord(this.#image, at)) continue;
      const record = this.#decode(at);
      if (record.kind === 'batch' && record.batch.segment === this.#number && record.batch.offset === at) {
        throw this.#corruption(start, `zeros, although batch ${record.batch.sequence} follows at byte ${at}`);
      }
    }
    return this.#stop(remainsEnd);
  }

  /** Ends the scan of a segment that has no room for another batch. */
  #full(): SegmentScan {
    if (!isZero(this.#image, this.#end, this.#image.length)) {
      throw this.#corruption(this.#end, 'bytes that belong to no record');
    }
    return this.#stop(0);
  }

  #stop(remainsEnd: number): SegmentScan {
    return {
      end: this.#end,
      lastBatchStart: this.#lastBatchStart,
      remainsEnd,
      sequence: this.#sequence,
    };
  }

  #decode(offset: number): LogRecord {
    try {
      return decodeRecord(this.#image, offset);
    } catch (error) {
      if (!(error instanceof Corruption)) throw error;
      throw this.#corruption(offset, error.message, error);
    }
  }

  #corruption(offset: number, what: string, cause?: unknown): Error {
    const name = segmentName(this.#number);
    return logCorruption(name, offset, what, { cause, intactBytes: this.#end });
  }
}
