/**
 * Finds the segments of one set that come near segments of another, with a binary space partition. A line
 * divides a cell in two, and cuts the segments that pass through it. A cell is finished when it lacks one of
 * the sets, or holds so little that comparing all of its pairs is cheaper than dividing it.
 *
 * The lines run along or across segments that are chosen at random. They therefore fit between the teeth of a
 * comb or the turns of a spiral, however thin and slanted these are, and the work is about n log n. Segments
 * that cross or touch many others of their own set cannot be separated, and cost up to n².
 */
import { RandomNumbers } from '../../eviction/random-numbers.ts';
import type { Effort } from '../../work/effort.ts';
import { COST, type Steps } from '../../work/long-work.ts';
import { EDGE_COST } from './comparison.ts';
import { cross, difference, dot, normalized, type Point } from './points.ts';

/** A point is a segment whose ends are equal. */
export interface Segments {
  readonly from: readonly Point[];
  readonly to: readonly Point[];
}

export interface Space {
  readonly isSpherical: boolean;
  /** Segments are near if their distance is at most half of this. The rest covers rounding errors. */
  readonly margin: number;
}

/** Three numbers for each piece: the index of its segment, and its start and end as shares of the segment. */
type Pieces = readonly number[];
const PIECE_NUMBERS = 3;
const NUMBER_BYTES = 8;

interface Cell {
  readonly pieces: readonly [Pieces, Pieces];
  /** How many pairs the cell may yet visit. Dividing it counts as one for each piece. */
  readonly allowance: number;
}

/** A cell with up to this many pairs for each piece is not divided. */
const PAIRS_PER_PIECE = 4;
/** The allowance for each pair. A line that makes a cell worse may still prepare a good one. */
const ALLOWANCE_PER_PAIR = 4;
/** A line is the best of some candidates, each of which is tried on a sample of both sets. */
const CANDIDATES_MIN = 2;
const CANDIDATES_MAX = 16;
const PIECES_PER_CANDIDATE = 128;
const SAMPLE_PIECES = 12;

const PIECE_COST = COST.read / 8;

export class NearPairs {
  readonly #sets: readonly [Segments, Segments];
  readonly #space: Space;
  readonly #effort: Effort;
  /** The seed is fixed, so that all replicas charge the same work. */
  readonly #random = new RandomNumbers(1);

  constructor(one: Segments, other: Segments, space: Space, effort: Effort) {
    this.#sets = [one, other];
    this.#space = space;
    this.#effort = effort;
  }

  /**
   * Whether `test` is true for the indexes of a pair. Until then, it gets every near pair at least once, and
   * some others.
   */
  *some(test: (one: number, other: number) => boolean): Steps<boolean> {
    const effort = this.#effort;
    const cells: Cell[] = [
      { pieces: [this.#whole(this.#sets[0]), this.#whole(this.#sets[1])], allowance: Infinity },
    ];
    let isFound = false;
    for (let cell = cells.pop(); cell !== undefined; cell = cells.pop()) {
      const halves: Cell[] | undefined = isFound ? [] : yield* this.#divide(cell);
      if (halves === undefined) isFound = yield* this.#testAll(cell.pieces, test);
      else cells.push(...halves);
      effort.release(bytesOf(cell.pieces));
    }
    return isFound;
  }

  #whole({ from }: Segments): Pieces {
    this.#effort.hold(from.length * PIECE_NUMBERS * NUMBER_BYTES);
    const pieces: number[] = [];
    for (let index = 0; index < from.length; index += 1) pieces.push(index, 0, 1);
    return pieces.slice();
  }

  *#testAll([ones, others]: Cell['pieces'], test: (one: number, other: number) => boolean): Steps<boolean> {
    for (let one = 0; one < ones.length; one += PIECE_NUMBERS)
      for (let other = 0; other < others.length; other += PIECE_NUMBERS) {
        if (this.#effort.endsStep(EDGE_COST / 2)) yield;
        if (test(ones[one] as number, others[other] as number)) return true;
      }
    return false;
  }

  /** Returns undefined if the cell is not worth dividing. */
  *#divide(cell: Cell): Steps<Cell[] | undefined> {
    const [pairs, size] = [pairsOf(cell.pieces), sizeOf(cell.pieces)];
    if (pairs <= PAIRS_PER_PIECE * size) return undefined;
    const normal = this.#chooseLine(cell.pieces);
    const [leftOnes, rightOnes] = yield* this.#cut(this.#sets[0], cell.pieces[0], normal);
    const [leftOthers, rightOthers] = yield* this.#cut(this.#sets[1], cell.pieces[1], normal);
    const halves = [[leftOnes, leftOthers] as const, [rightOnes, rightOthers] as const];
    const pairsLeft = halves.reduce((sum, half) => sum + pairsOf(half), 0);
    const allowance = Math.min(cell.allowance, ALLOWANCE_PER_PAIR * pairs) - size;
    if (pairsLeft <= allowance)
      return halves.map((pieces) => ({
        pieces,
        allowance: (allowance * pairsOf(pieces)) / Math.max(1, pairsLeft),
      }));
    for (const half of halves) this.#effort.release(bytesOf(half));
    return undefined;
  }

  /** Returns the pieces on each side of a line. Each side reaches beyond the line by the margin. */
  *#cut({ from, to }: Segments, pieces: Pieces, normal: Point): Steps<[Pieces, Pieces]> {
    const { margin } = this.#space;
    const left: number[] = [];
    const right: number[] = [];
    for (let at = 0; at < pieces.length; at += PIECE_NUMBERS) {
      if (this.#effort.endsStep(PIECE_COST)) yield;
      const index = pieces[at] as number;
      const [start, end] = [pieces[at + 1] as number, pieces[at + 2] as number];
      const height = dot(normal, from[index] as Point);
      const rise = dot(normal, to[index] as Point) - height;
      const [first, last] = [height + start * rise, height + end * rise];
      keepAboveZero(left, index, start, end, margin + first, margin + last);
      keepAboveZero(right, index, start, end, margin - first, margin - last);
    }
    this.#effort.hold(bytesOf([left, right]));
    // A copy has no spare capacity.
    return [left.slice(), right.slice()];
  }

  /** Returns the normal of the line that leaves the fewest pairs in a sample. */
  #chooseLine(pieces: Cell['pieces']): Point {
    const samples = [this.#sample(0, pieces[0]), this.#sample(1, pieces[1])] as const;
    const count = Math.min(CANDIDATES_MAX, CANDIDATES_MIN + sizeOf(pieces) / PIECES_PER_CANDIDATE);
    let best = { normal: [0, 0, 0] as Point, pairs: Infinity };
    for (let candidate = 0; candidate < count; candidate += 1) {
      this.#effort.spend(2 * SAMPLE_PIECES * PIECE_COST);
      const ends = samples[this.#below(2)]?.[this.#below(SAMPLE_PIECES)] as Ends;
      const normal = this.#lineAt(ends, candidate % 2 === 0 ? 'along' : 'across');
      const [ones, others] = [this.#countSides(samples[0], normal), this.#countSides(samples[1], normal)];
      const pairs = ones[0] * others[0] + ones[1] * others[1];
      if (pairs < best.pairs) best = { normal, pairs };
    }
    return best.normal;
  }

  #sample(set: 0 | 1, pieces: Pieces): Ends[] {
    const { from, to } = this.#sets[set];
    const sample: Ends[] = [];
    while (sample.length < SAMPLE_PIECES) {
      const at = PIECE_NUMBERS * this.#below(pieces.length / PIECE_NUMBERS);
      const [first, last] = [from[pieces[at] as number] as Point, to[pieces[at] as number] as Point];
      sample.push([
        between(first, last, pieces[at + 1] as number),
        between(first, last, pieces[at + 2] as number),
      ]);
    }
    return sample;
  }

  #countSides(sample: readonly Ends[], normal: Point): [left: number, right: number] {
    const { margin } = this.#space;
    let [left, right] = [0, 0];
    for (const ends of sample) {
      const [first, last] = [dot(normal, ends[0]), dot(normal, ends[1])];
      if (Math.max(first, last) >= -margin) left += 1;
      if (Math.min(first, last) <= margin) right += 1;
    }
    return [left, right];
  }

  /** The line passes the middle of a piece at a small distance, so that the piece lies on one side of it. */
  #lineAt([first, last]: Ends, course: 'along' | 'across'): Point {
    const { isSpherical, margin } = this.#space;
    const middle = isSpherical ? normalized(between(first, last, 0.5)) : between(first, last, 0.5);
    const up: Point = isSpherical ? middle : [0, 0, 1];
    let direction = difference(last, first);
    if (dot(direction, direction) < margin * margin)
      direction = cross(up, [this.#below(64) - 31.5, this.#below(64) - 31.5, Math.SQRT2]);
    if (course === 'across') direction = cross(up, direction);
    const [x, y, z] = cross(middle, normalized(direction));
    const offset = 3 * margin;
    return [x + offset * up[0], y + offset * up[1], z + offset * up[2]];
  }

  #below(count: number): number {
    return Math.floor(this.#random.next() * count);
  }
}

type Ends = readonly [first: Point, last: Point];

/** Appends the part of a piece whose height is not negative. `first` and `last` are the heights of its ends. */
function keepAboveZero(
  pieces: number[],
  index: number,
  start: number,
  end: number,
  first: number,
  last: number,
): void {
  if (first < 0 && last < 0) return;
  const zero = start + (first / (first - last)) * (end - start);
  pieces.push(index, first < 0 ? zero : start, last < 0 ? zero : end);
}

function between(from: Point, to: Point, share: number): Point {
  const along = difference(to, from);
  return [from[0] + share * along[0], from[1] + share * along[1], from[2] + share * along[2]];
}

function sizeOf(pieces: Cell['pieces']): number {
  return (pieces[0].length + pieces[1].length) / PIECE_NUMBERS;
}

function pairsOf(pieces: Cell['pieces']): number {
  return (pieces[0].length / PIECE_NUMBERS) * (pieces[1].length / PIECE_NUMBERS);
}

function bytesOf(pieces: Cell['pieces']): number {
  return sizeOf(pieces) * PIECE_NUMBERS * NUMBER_BYTES;
}
