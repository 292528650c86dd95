/** The runs of one heap. A run is abandoned as soon as no record refers to it. */
import assert from 'node:assert/strict';
import type { ColdTier } from './cold-tier.ts';
import { REVISION_BYTES, Run, runNumberOf, RUNS_MAX } from './run.ts';

/** Runs are rewritten while less than this share of them is still needed. */
const LIVE_SHARE_MIN = 3 / 4;
/** A heap may leave this share of one run unused, however little it has on disk. */
const SLACK_SHARE = 1 / 8;
/** A shorter run counts as this share of a whole one, so that short runs are merged. */
const SHORT_SHARE = 1 / 32;

export class Runs {
  readonly tier: ColdTier;
  /** Whether new runs are scratch files. */
  areScratch = false;
  readonly #runs: (Run | undefined)[] = [];
  readonly #freeNumbers: number[] = [];
  /** How much may have become unused since `findSparse` last found nothing. */
  #unreviewedBytes = 0;
  #isRemoved = false;

  constructor(tier: ColdTier) {
    this.tier = tier;
  }

  get isEmpty(): boolean {
    return this.#runs.length === this.#freeNumbers.length;
  }

  at(place: number): Run {
    const run = this.#runs[runNumberOf(place)];
    assert(run !== undefined, 'runs-outlive-readers: a run stays while anything can read its values');
    return run;
  }

  /** Nothing merges or removes the run until it is sealed. */
  create(file = this.tier.files.create(this.areScratch)): Run {
    const number = this.#freeNumbers.pop() ?? this.#runs.length;
    assert(number < RUNS_MAX, 'runs-are-merged: a heap has far fewer runs than an address can name');
    const run = new Run(number, file, this.tier.figures);
    this.#runs[number] = run;
    this.tier.figures.runs += 1;
    return run;
  }

  seal(run: Run): void {
    if (this.#isRemoved) return;
    run.isSealed = true;
    this.#unreviewedBytes += this.#spaceOf(run) - Math.min(run.bytes, run.liveBytes);
    if (run.liveBytes === 0) this.#remove(run);
    else run.file.seal();
  }

  /** Counts a record that refers to this address. */
  hold(place: number, position: number): void {
    this.#count(this.at(place), place, position, 1);
  }

  release(place: number, position: number): void {
    // The copies of a closed view are freed one by one, even after a flush.
    if (this.#isRemoved) return;
    const run = this.at(place);
    this.#unreviewedBytes -= this.#count(run, place, position, -1);
    if (run.liveBytes === 0 && run.isSealed) this.#remove(run);
  }

  #count(run: Run, place: number, position: number, sign: 1 | -1): number {
    const bytes = sign * (REVISION_BYTES + run.lengthOf(place, position));
    run.liveBytes += bytes;
    this.tier.figures.liveBytes += bytes;
    return bytes;
  }

  removeAll(): void {
    this.#isRemoved = true;
    for (const run of this.#runs) if (run !== undefined) this.#remove(run);
  }

  #remove(run: Run): void {
    const { figures } = this.tier;
    figures.runs -= 1;
    figures.liveBytes -= run.liveBytes;
    this.#runs[run.number] = undefined;
    this.#freeNumbers.push(run.number);
    run.abandon();
  }

  /** Returns the emptiest runs, whose values fill about one new run, or none if little space is unused. */
  findSparse(): Run[] {
    const { runBytes } = this.tier;
    if (this.#unreviewedBytes < SLACK_SHARE * runBytes) return [];
    const sealed = this.#runs.filter((run): run is Run => run?.isSealed === true);
    const shareOf = (run: Run): number => run.liveBytes / this.#spaceOf(run);
    const excessBytes = sealed.reduce(
      (sum, run) => sum + this.#spaceOf(run) - run.liveBytes / LIVE_SHARE_MIN,
      0,
    );
    if (excessBytes <= SLACK_SHARE * runBytes) {
      this.#unreviewedBytes = 0;
      return [];
    }
    const sparse: Run[] = [];
    let bytes = 0;
    for (const run of sealed.toSorted((one, other) => shareOf(one) - shareOf(other))) {
      if (bytes >= runBytes || shareOf(run) >= LIVE_SHARE_MIN) break;
      sparse.push(run);
      bytes += run.liveBytes;
    }
    return sparse;
  }

  /** Makes `findSparse` wait until more space has become unused. */
  postponeReview(): void {
    this.#unreviewedBytes = 0;
  }

  #spaceOf(run: Run): number {
    return Math.max(run.bytes, SHORT_SHARE * this.tier.runBytes);
  }
}
