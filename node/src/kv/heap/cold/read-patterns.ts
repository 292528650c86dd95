/**
 * Finds the readers that go through a run in order, and says how far to read ahead of each. Time is counted in
 * first uses of blocks. Each reader gets what it will need within the same time, so the total is bounded
 * however many there are: a queue gets the whole window, and a backup of random keys one block in each run.
 */
import type { Run } from './run.ts';

/** A reader may skip a few blocks, whose values are dead or cached. */
const STRIDE_MAX = 3;
/** The window grows by this many blocks with each one that is used, so a short read fetches little. */
const RAMP_BLOCKS = 4;
const STREAK_MAX = 0xff;
/** A run with this many more misses than all others together is being read as a whole. */
const LEADING_MISSES = 8;

interface Uses {
  /** When each block was first used after it had been read, or 0. */
  readonly times: Float64Array;
  /** How many blocks its reader had used in a row by then. It is 0 from a read until that use. */
  readonly streaks: Uint8Array;
}

export class ReadPatterns {
  readonly #uses = new WeakMap<Run, Uses>();
  #time = 0;
  #leader: Run | undefined;
  #lead = 0;

  noteRead(run: Run, block: number): void {
    const uses = this.#uses.get(run);
    if (uses !== undefined) uses.streaks[block] = 0;
  }

  /**
   * Returns how many blocks to read ahead, which is negative for a reader that goes backwards, or undefined if
   * the block has been used since it was read. A reader that takes longer than `gapMax` for a block gets
   * nothing, because the cache would not keep it. The run must be sealed.
   */
  noteUse(run: Run, block: number, windowBlocks: number, gapMax: number): number | undefined {
    const { times, streaks } = this.#uses.get(run) ?? this.#follow(run);
    if (streaks[block] !== 0) return undefined;
    let previous = block;
    let previousTime = 0;
    for (let other = block - STRIDE_MAX; other <= block + STRIDE_MAX; other += 1) {
      if (other === block || (times[other] ?? 0) <= previousTime) continue;
      previous = other;
      previousTime = times[other] as number;
    }
    this.#time += 1;
    times[block] = this.#time;
    const gap = this.#time - previousTime;
    if (previous === block || gap > gapMax) {
      streaks[block] = 1;
      return 0;
    }
    const streak = Math.max(1, streaks[previous] as number);
    streaks[block] = Math.min(STREAK_MAX, streak + 1);
    return Math.sign(block - previous) * Math.min(RAMP_BLOCKS * streak, Math.ceil(windowBlocks / gap));
  }

  /**
   * Returns true if most recent misses were in this run. A worker that takes jobs with random ids reads one run
   * at a time, in no order.
   */
  noteMiss(run: Run): boolean {
    if (this.#lead === 0) this.#leader = run;
    this.#lead += run === this.#leader ? 1 : -1;
    if (this.#lead < LEADING_MISSES) return false;
    this.#lead = 0;
    return true;
  }

  #follow(run: Run): Uses {
    const uses = { times: new Float64Array(run.ends.length), streaks: new Uint8Array(run.ends.length) };
    this.#uses.set(run, uses);
    return uses;
  }
}
