/**
 * Removes the oldest segments when a snapshot covers them. A segment is removed only if it holds nothing
 * above the snapshot's slot (invariant TrimmedIsCovered), because an accepted entry there may be a vote. Its
 * other records, the promise and the cluster, are repeated at the beginning of every later segment.
 *
 * The log first writes a record of what will be removed. The files are then deleted oldest first, and each
 * deletion is synced before the next. After a crash the remaining segments are therefore consecutive, and a
 * segment that is missing without such a record is detected.
 */
import assert from 'node:assert/strict';
import type { Trimmed } from '../codec/wal-record.ts';
import type { Slot } from '../paxos/ballot.ts';
import { isMissing, isOutOfSpace } from './failures.ts';
import type { Done, Files } from './files/files.ts';
import type { LogReader } from './log-reader.ts';
import { segmentName } from './segments/segment.ts';
import type { SlotIndex } from './segments/slot-index.ts';

/** A segment that is no longer written to. */
export interface FullSegment {
  readonly number: number;
  readonly bytes: number;
  /** Where its last batch ends. */
  readonly end: number;
}

export interface RemovableSegment extends Omit<FullSegment, 'end'> {
  /** The highest slot in this segment and all before it. */
  readonly highest: Slot;
}

export interface LogTrimmerOptions {
  readonly files: Files;
  readonly index: SlotIndex;
  readonly reader: LogReader;
  /** Called when a file of this size has been deleted. */
  readonly removed: (bytes: number) => void;
  /** Called when all planned segments have been removed, or the disk has failed. */
  readonly done: Done;
}

export class LogTrimmer {
  readonly #options: LogTrimmerOptions;
  /** Oldest first. */
  readonly #full: FullSegment[];
  /** The last trim record that the log has written or is about to write. */
  #trimmed: Trimmed;
  #phase: 'idle' | 'announcing' | 'removing' = 'idle';

  constructor(options: LogTrimmerOptions, full: readonly FullSegment[], trimmed: Trimmed) {
    this.#options = options;
    this.#full = [...full];
    this.#trimmed = trimmed;
  }

  /** False while files are being removed. A removal that still waits for its record does not count. */
  get isIdle(): boolean {
    return this.#phase !== 'removing';
  }

  /** The full segments whose files have not been removed yet, oldest first. */
  get full(): readonly FullSegment[] {
    return this.#full;
  }

  /** What has been removed, or is about to be. */
  get trimmed(): Trimmed {
    return this.#trimmed;
  }

  filled(segment: FullSegment): void {
    this.#full.push(segment);
  }

  /**
   * Plans the removal of the oldest segments that hold nothing above `slot`, keeping at least `bytesKept`
   * bytes including the `currentBytes` of the current segment. Returns the record to write, or undefined if
   * no segment can be removed or another removal is in progress.
   */
  plan(slot: Slot, bytesKept: number, currentBytes: number): Trimmed | undefined {
    // A repair may have trimmed beyond the slot that a peer or a standby still holds.
    if (this.#phase !== 'idle' || slot < this.#trimmed.slot) return undefined;
    const last = this.removable(slot, bytesKept, currentBytes).at(-1);
    if (last === undefined) return undefined;
    const planned: Trimmed = {
      kind: 'trimmed',
      segment: last.number,
      slot: Math.max(this.#trimmed.slot, last.highest),
    };
    assert(planned.slot <= slot, 'TrimmedIsCovered: what is removed from the log is held by a snapshot');
    this.#trimmed = planned;
    this.#phase = 'announcing';
    return planned;
  }

  /** Returns the segments that `plan` would choose, oldest first. */
  removable(slot: Slot, bytesKept: number, currentBytes: number): RemovableSegment[] {
    let left = currentBytes;
    for (const { bytes } of this.#full) left += bytes;
    const segments: RemovableSegment[] = [];
    for (const { number, bytes } of this.#full) {
      left -= bytes;
      const highest = this.#options.index.highestThrough(number);
      if (left < bytesKept || highest > slot) break;
      segments.push({ number, bytes, highest });
    }
    return segments;
  }

  /**
   * Removes the segments that the trim record names. At startup, this finishes a removal that a crash
   * interrupted.
   */
  remove(): void {
    const { segment } = this.#trimmed;
    const oldest = this.#full[0];
    if (oldest === undefined || oldest.number > segment) return;
    this.#phase = 'removing';
    this.#options.reader.forgetThrough(segment, (error) => {
      if (error !== undefined) return this.#end(error);
      this.#removeNext();
    });
  }

  #removeNext(): void {
    const { files, removed } = this.#options;
    const oldest = this.#full[0];
    if (oldest === undefined || oldest.number > this.#trimmed.segment) return this.#end(undefined);
    files.unlink(segmentName(oldest.number), (unlinkError) => {
      // On ZFS even a deletion may need space. The next planned removal then starts with this file.
      if (unlinkError !== undefined && !isMissing(unlinkError))
        return this.#end(isOutOfSpace(unlinkError) ? undefined : unlinkError);
      files.syncDirectory((syncError) => {
        if (syncError !== undefined) return this.#end(syncError);
        this.#full.shift();
        removed(oldest.bytes);
        this.#removeNext();
      });
    });
  }

  #end(error: Error | undefined): void {
    this.#phase = 'idle';
    this.#options.done(error);
  }
}
