/**
 * Keeps a spare segment ready, so that a write that needs a new one does not wait for megabytes of zeros.
 * Running out of space is not a failure here. It is reported as `shortage` until `retry` succeeds.
 */
import { isOutOfSpace } from '../failures.ts';
import type { Done, Files, Preallocate } from '../files/files.ts';
import { PreallocationPolicy } from './preallocation-policy.ts';
import { roundUpToSector } from './sectors.ts';
import { fillWithZeros, prepareSegment, type Segment } from './segment.ts';
import type { SegmentSizes } from './segment-size.ts';

/** The current segment and its spare. */
const PREPARED_SEGMENTS = 2;
/**
 * A spare is filled at least this many times as fast as the log grows, because renaming it takes time too.
 */
const LEAD = 2;
/** Disks of equal size fill up within about this many segments of each other. */
const BORROWED_SEGMENTS_MAX = 2;

export interface SegmentOptions extends SegmentSizes {
  /** True on a copy-on-write file system. See `file-system.ts`. */
  readonly overwritesTakeSpace?: boolean;
  /** Undefined if the zeros of all segments must be written. See `supportsPreallocation`. */
  readonly preallocate?: Preallocate | undefined;
}

export class SegmentPool {
  readonly #files: Files;
  readonly #segmentBytes: number;
  readonly #overwritesTakeSpace: boolean;
  readonly #preallocate: Preallocate | undefined;
  readonly #policy: PreallocationPolicy;
  readonly #ready: Done;
  readonly #usedBytes: () => number;
  readonly #spares: Segment[];
  #lastNumber: number;
  #segments: number;
  #bytes: number;
  #busy = false;
  /** True if the last call of `take` found the pool busy. */
  #isAwaited = false;
  /** The size of the segment that is being prepared, or for which there was no space. */
  #wantedBytes = 0;
  #shortage: Error | undefined;

  /**
   * `found` describes what recovery has found: the current segment, the spares, the number and total size of
   * all segments, and the number of the last one. `usedBytes` returns how much of the current segment is
   * written or reserved. `ready` is called whenever a preparation ends, so that the caller can try `take`
   * again. Its error is a disk failure.
   */
  constructor(
    files: Files,
    { segmentBytes, overwritesTakeSpace = false, preallocate }: SegmentOptions,
    found: {
      readonly current: Segment | undefined;
      readonly spares: Segment[];
      readonly lastNumber: number;
      readonly segments: number;
      readonly bytes: number;
    },
    usedBytes: () => number,
    ready: Done,
  ) {
    this.#files = files;
    this.#segmentBytes = segmentBytes;
    this.#overwritesTakeSpace = overwritesTakeSpace;
    this.#preallocate = preallocate;
    this.#policy = new PreallocationPolicy(segmentBytes);
    this.#knowsReserve = found.current === undefined;
    this.#spares = found.spares;
    this.#lastNumber = found.lastNumber;
    this.#segments = found.segments;
    this.#bytes = found.bytes;
    this.#usedBytes = usedBytes;
    this.#ready = ready;
  }

  /** The disk space that must stay free when a segment is created. */
  #heldBackBytes = 0;
  /** False from a restart until `holdBack` is called. A new log has no data to reserve space for. */
  #knowsReserve: boolean;
  #spareBytes = 0;
  /** The segments that were taken from that space since there was last room for one beside it. */
  #borrowed = 0;
  #isBorrowing = false;

  /**
   * Sets the disk space that must stay free when a segment is created. It is the room for one snapshot,
   * without which no segment could ever be removed. If overwriting takes space, the prepared segments need
   * room too.
   */
  holdBack(bytes: number): void {
    this.#knowsReserve = true;
    this.#heldBackBytes = bytes + (this.#overwritesTakeSpace ? PREPARED_SEGMENTS * this.#segmentBytes : 0);
  }

  /**
   * The disk space that the log could still take, as measured before the last segment was prepared. The reserve
   * is that of the same moment, because it grows when a snapshot is removed, and so does the free space.
   */
  get spareBytes(): number {
    return Math.max(0, this.#spareBytes);
  }

  /** The total size of all segments, including spares. */
  get bytes(): number {
    return this.#bytes;
  }

  get segments(): number {
    return this.#segments;
  }

  get isBusy(): boolean {
    return this.#busy;
  }

  /** The error that prevents another segment. Undefined while there is space. */
  get shortage(): Error | undefined {
    return this.#shortage;
  }

  /** Closes the file of the current segment, and then those of all spares. */
  close(current: Segment | undefined, done: Done): void {
    const files = this.#spares.map((segment) => segment.file);
    if (current !== undefined) files.push(current.file);
    const closeNext = (error: Error | undefined): void => {
      const file = files.pop();
      if (error !== undefined || file === undefined) done(error);
      else file.close(closeNext);
    };
    closeNext(undefined);
  }

  /**
   * Returns a spare of at least `bytesNeeded`. If there is none, starts to prepare one and returns undefined.
   */
  take(bytesNeeded: number): Segment | undefined {
    this.#isAwaited = this.#busy;
    if (this.#busy || this.#shortage !== undefined) return undefined;
    const spare = this.#spares[0];
    if (spare !== undefined && bytesNeeded <= spare.bytes) return this.#spares.shift();
    this.#make(Math.max(this.#segmentBytes, roundUpToSector(bytesNeeded)));
    return undefined;
  }

  /** See `PreallocationPolicy`. */
  noteWrite(bytes: number): void {
    this.#policy.noteWrite(bytes);
  }

  /** True if the log should leave a preallocated segment early, and one with written zeros is ready. */
  hasReplacementFor(current: Segment): boolean {
    return !this.#suits(current) && !this.#busy && this.#shortage === undefined && this.#hasSuitableSpare();
  }

  #suits(segment: Segment): boolean {
    return segment.isPreallocated !== true || this.#policy.areWritesLarge;
  }

  #hasSuitableSpare(): boolean {
    const spare = this.#spares[0];
    return spare !== undefined && this.#suits(spare);
  }

  /** Starts to prepare a spare if there is no suitable one, unless that might take the reserved space. */
  refill(): void {
    if (this.#busy || this.#shortage !== undefined || !this.#knowsReserve || this.#hasSuitableSpare()) return;
    const spare = this.#spares[0];
    if (spare === undefined) this.#make(this.#segmentBytes);
    else this.#writeZeros(spare);
  }

  /** This only makes later syncs faster. The spare reads as zeros even if the disk lacks space for it. */
  #writeZeros(spare: Segment): void {
    this.#busy = true;
    fillWithZeros(
      spare.file,
      0,
      spare.bytes,
      // The rest is written in one piece if the log is waiting for the spare.
      () => (this.#isAwaited ? spare.bytes : 0),
      (error) => {
        this.#busy = false;
        spare.isPreallocated = false;
        this.#ready(error === undefined || isOutOfSpace(error) ? undefined : error);
      },
    );
  }

  /** Called when a segment of this size has been deleted. */
  readonly removed = (bytes: number): void => {
    this.#segments -= 1;
    this.#bytes -= bytes;
    this.#spareBytes += bytes;
  };

  /** Tries again to prepare a segment after a shortage, optionally in the space that is held back. */
  retry(mayBorrow: boolean): void {
    if (this.#shortage === undefined || this.#busy) return;
    this.#make(this.#wantedBytes, mayBorrow && this.#borrowed < BORROWED_SEGMENTS_MAX);
  }

  /** Prepares a spare, or fills the existing one with zeros up to the required size. */
  #make(bytes: number, mayBorrow = false): void {
    this.#busy = true;
    this.#wantedBytes = bytes;
    const heldBackBytes = this.#heldBackBytes;
    if (heldBackBytes === 0) return this.#prepare(bytes);
    this.#files.freeBytes((error, free) => {
      if (error !== undefined) return this.#made(error, 0);
      this.#spareBytes = free - heldBackBytes;
      const growth = bytes - (this.#spares[0]?.bytes ?? 0);
      this.#isBorrowing = this.#spareBytes < growth;
      // Some space always remains, for the small snapshot that follows a large deletion.
      const canBorrow = mayBorrow && free >= growth + this.#segmentBytes / 2;
      if (this.#isBorrowing && !canBorrow) return this.#made(heldBack(), 0);
      this.#prepare(bytes);
    });
  }

  readonly #dueBytes = (): number => LEAD * this.#usedBytes();

  #prepare(bytes: number): void {
    const spare = this.#spares[0];
    if (spare === undefined) this.#create(bytes);
    else this.#extend(spare, bytes);
  }

  #extend(spare: Segment, bytes: number): void {
    const growth = bytes - spare.bytes;
    fillWithZeros(spare.file, spare.bytes, bytes, this.#dueBytes, (error) => {
      if (error === undefined) spare.bytes = bytes;
      this.#made(error, growth);
    });
  }

  #create(bytes: number): void {
    const preallocate = this.#policy.preallocates(this.spareBytes) ? this.#preallocate : undefined;
    prepareSegment(
      this.#files,
      this.#lastNumber + 1,
      bytes,
      preallocate,
      this.#dueBytes,
      (error, segment) => {
        if (error === undefined) {
          this.#spares.push(segment);
          this.#segments += 1;
          this.#lastNumber += 1;
        }
        this.#made(error, bytes);
      },
    );
  }

  #made(error: Error | undefined, bytes: number): void {
    this.#busy = false;
    if (error === undefined) {
      this.#bytes += bytes;
      this.#borrowed = this.#isBorrowing ? this.#borrowed + 1 : 0;
    }
    const isShort = error !== undefined && isOutOfSpace(error);
    this.#shortage = isShort ? error : undefined;
    this.#ready(isShort ? undefined : error);
  }
}

function heldBack(): Error {
  return Object.assign(new Error('the free disk space is reserved for a snapshot'), { code: 'ENOSPC' });
}
