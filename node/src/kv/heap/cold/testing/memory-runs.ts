/** Runs in memory, for tests and the simulator. */
import assert from 'node:assert/strict';
import { ColdTier } from '../cold-tier.ts';
import type { RunFile, RunFiles } from '../run.ts';

export class MemoryRuns implements RunFiles {
  /** The appended pieces of each file that exists. */
  readonly files = new Set<Buffer[]>();
  /** Called before each append. The disk refuses it if the result is false. */
  admits = (_bytes: number): boolean => true;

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
        let start = offset;
        for (const piece of pieces) {
          if (start < piece.length) return void piece.copy(target, 0, start);
          start -= piece.length;
        }
        assert.fail('runs-outlive-readers: only written blocks are read');
      },
      remove: () => assert(this.files.delete(pieces), 'runs-outlive-readers: a run is removed once'),
    };
  }
}

/** A tier with small blocks, in which nearly every value is cold. */
export function tinyTier(dataBytes = 0, runs = new MemoryRuns()): ColdTier {
  return new ColdTier(runs, { dataBytes }, 256);
}
