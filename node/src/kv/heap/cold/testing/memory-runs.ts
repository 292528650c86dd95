/** Runs in memory, for tests. */
import assert from 'node:assert/strict';
import { ColdTier } from '../cold-tier.ts';
import type { Run, RunFile, RunFiles } from '../run.ts';

export class MemoryRuns implements RunFiles {
  /** The appended pieces of each file that exists, by its serial number. */
  readonly files = new Map<number, Buffer[]>();
  /** Called before each append. The disk refuses it if the result is false. */
  admits = (_bytes: number): boolean => true;
  #lastSerial = 0;
  /** The background reads in flight. Each function completes one, and `completeReads` calls them. */
  readonly pendingReads: (() => void)[] = [];
  /** Decides when a background read completes. */
  schedule = (complete: () => void): void => void this.pendingReads.push(complete);
  /** The number of synchronous reads. */
  blockingReads = 0;

  /** Completes background reads, the newest first, until there are none. */
  completeReads(): void {
    while (this.pendingReads.length > 0) this.pendingReads.pop()?.();
  }

  /** Returns the files that another process would keep for a snapshot. */
  copy(runs: Iterable<Run>): MemoryRuns {
    const copy = new MemoryRuns();
    for (const { file } of runs) copy.files.set(file.serial, [...(this.files.get(file.serial) ?? [])]);
    copy.#lastSerial = this.#lastSerial;
    return copy;
  }

  create(isScratch: boolean): RunFile {
    this.#lastSerial += 1;
    this.files.set(this.#lastSerial, []);
    return { ...this.open(this.#lastSerial), isScratch };
  }

  open(serial: number): RunFile {
    const pieces = (): Buffer[] =>
      this.files.get(serial) ?? assert.fail('runs-outlive-readers: a removed run is never used');
    return {
      serial,
      isScratch: false,
      append: (bytes) => this.admits(bytes.length) && pieces().push(Buffer.from(bytes)) > 0,
      seal: () => undefined,
      sync: (done) => done(),
      read: (offset, target) => {
        this.blockingReads += 1;
        copyRange(pieces(), offset, target);
      },
      readLater: (offset, target, done) =>
        this.schedule(() => {
          const exists = this.files.has(serial);
          if (exists) copyRange(pieces(), offset, target);
          done(exists);
        }),
      damaged: (problem) => {
        throw new Error(`a run is damaged: ${problem}`);
      },
      remove: () => assert(this.files.delete(serial), 'runs-outlive-readers: a run is removed once'),
    };
  }
}

function copyRange(pieces: readonly Buffer[], offset: number, target: Uint8Array): void {
  let start = offset;
  let filled = 0;
  for (const piece of pieces) {
    if (start < piece.length) filled += piece.copy(target, filled, start);
    if (filled === target.length) return;
    start = Math.max(0, start - piece.length);
  }
  assert.fail('runs-outlive-readers: only written blocks are read');
}

/** A tier with small blocks, in which nearly every value is cold. */
export function tinyTier(dataBytes = 0, runs: RunFiles = new MemoryRuns()): ColdTier {
  return new ColdTier(runs, { dataBytes }, 256);
}
