/** Runs in memory, for tests and the simulator. */
import assert from 'node:assert/strict';
import { ColdTier } from '../cold-tier.ts';
import type { RunFile, RunFiles } from '../run.ts';

export class MemoryRuns implements RunFiles {
  /** The appended pieces of each file that exists. */
  readonly files = new Set<Buffer[]>();
  /** Called before each append. The disk refuses it if the result is false. */
  admits = (_bytes: number): boolean => true;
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

  damaged(problem: string): never {
    throw new Error(`a run is damaged: ${problem}`);
  }

  create(): RunFile {
    const pieces: Buffer[] = [];
    this.files.add(pieces);
    return {
      append: (bytes) => this.admits(bytes.length) && pieces.push(Buffer.from(bytes)) > 0,
      seal: () => undefined,
      read: (offset, target) => {
        assert(this.files.has(pieces), 'runs-outlive-readers: a removed run is never read');
        this.blockingReads += 1;
        copyRange(pieces, offset, target);
      },
      readLater: (offset, target, done) =>
        this.schedule(() => {
          const exists = this.files.has(pieces);
          if (exists) copyRange(pieces, offset, target);
          done(exists);
        }),
      remove: () => assert(this.files.delete(pieces), 'runs-outlive-readers: a run is removed once'),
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
export function tinyTier(dataBytes = 0, runs = new MemoryRuns()): ColdTier {
  return new ColdTier(runs, { dataBytes }, 256);
}
