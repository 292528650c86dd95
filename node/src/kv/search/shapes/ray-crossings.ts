/**
 * Decides for many points of the plane at once whether they are inside a polygon: the ray from such a point
 * to the right crosses an odd number of edges.
 *
 * The points are divided by height until an edge spans all the points of a part, or none. Edges that span a
 * part are ordered from left to right, so they and its points are divided as in a quicksort. That takes about
 * n log² n steps, and up to n² if many edges cross each other.
 */
import { RandomNumbers } from '../../eviction/random-numbers.ts';
import type { Effort } from '../../work/effort.ts';
import { COST, type Steps } from '../../work/long-work.ts';
import { crossesRay, type Point, xAt } from './points.ts';

/** The x and the y of each point. */
export type PackedPoints = Float64Array;

/** The indexes of points, and of the edges that are yet to be counted for them. */
interface Part {
  readonly points: readonly number[];
  readonly edges: readonly number[];
}

/** A part with up to this many points or edges is not divided. */
const SMALL_MAX = 8;
const ITEM_COST = COST.read / 16;
/** An index in an array, with the array's spare capacity. */
const INDEX_BYTES = 12;

export class RayCrossings {
  readonly #points: PackedPoints;
  readonly #from: PackedPoints;
  readonly #to: PackedPoints;
  readonly #slack: number;
  readonly #effort: Effort;
  readonly #isOdd: Uint8Array;
  readonly #parts: Part[] = [];
  /** The seed is fixed, so that all replicas charge the same work. */
  readonly #random = new RandomNumbers(1);

  /** No point may be within `slack` of an edge. Edges that are so close may count in either order. */
  constructor(points: PackedPoints, from: PackedPoints, to: PackedPoints, slack: number, effort: Effort) {
    this.#points = points;
    this.#from = from;
    this.#to = to;
    this.#slack = slack;
    this.#effort = effort;
    this.#isOdd = new Uint8Array(points.length / 2);
  }

  /** Returns 1 for each point that is inside, and 0 for the others. */
  *count(): Steps<Uint8Array> {
    this.#add(indexesOf(this.#points), indexesOf(this.#from));
    for (let part = this.#parts.pop(); part !== undefined; part = this.#parts.pop()) {
      if (Math.min(part.points.length, part.edges.length) <= SMALL_MAX) yield* this.#countAll(part);
      else yield* this.#divide(part);
      this.#effort.release((part.points.length + part.edges.length) * INDEX_BYTES);
    }
    return this.#isOdd;
  }

  #add(points: readonly number[], edges: readonly number[]): void {
    this.#effort.hold((points.length + edges.length) * INDEX_BYTES);
    this.#parts.push({ points, edges });
  }

  *#countAll({ points, edges }: Part): Steps<void> {
    for (const point of points)
      for (const edge of edges) {
        if (this.#effort.endsStep(ITEM_COST)) yield;
        if (this.#crosses(point, edge)) this.#flip(point);
      }
  }

  *#divide({ points, edges }: Part): Steps<void> {
    let [bottom, top] = [Infinity, -Infinity];
    for (const point of points) {
      if (this.#effort.endsStep(ITEM_COST)) yield;
      bottom = Math.min(bottom, yOf(this.#points, point));
      top = Math.max(top, yOf(this.#points, point));
    }
    const spanning: number[] = [];
    const partial: number[] = [];
    for (const edge of edges) {
      if (this.#effort.endsStep(ITEM_COST)) yield;
      const [first, last] = [yOf(this.#from, edge), yOf(this.#to, edge)];
      const [low, high] = [Math.min(first, last), Math.max(first, last)];
      if (low <= bottom && high > top) spanning.push(edge);
      else if (low <= top && high > bottom && low < high) partial.push(edge);
    }
    if (partial.length > 0) {
      // An edge ends between two of the heights, so both halves get points.
      const height = yOf(this.#points, this.#pick(points));
      const [lower, upper] = yield* this.#split(points, (point) =>
        height === top ? yOf(this.#points, point) < top : yOf(this.#points, point) <= height,
      );
      this.#add(lower, partial);
      this.#add(upper, partial);
    }
    if (spanning.length > SMALL_MAX) yield* this.#divideAtEdge({ points, edges: spanning }, bottom, top);
    else yield* this.#countAll({ points, edges: spanning });
  }

  /** Each edge spans the heights of the points. */
  *#divideAtEdge({ points, edges }: Part, bottom: number, top: number): Steps<void> {
    const pivot = this.#pick(edges);
    const [pivotLow, pivotHigh] = [this.#xOf(pivot, bottom), this.#xOf(pivot, top)];
    const leftEdges: number[] = [];
    const rightEdges: number[] = [];
    // The edges that the ray of every point to the left of the pivot crosses.
    let passed = 0;
    for (const edge of edges) {
      if (this.#effort.endsStep(ITEM_COST)) yield;
      const [low, high] = [this.#xOf(edge, bottom) - pivotLow, this.#xOf(edge, top) - pivotHigh];
      if (Math.min(low, high) < -this.#slack) leftEdges.push(edge);
      else passed += 1;
      if (Math.max(low, high) > this.#slack) rightEdges.push(edge);
    }
    const crossingPivot = leftEdges.length + rightEdges.length - edges.length;
    if (crossingPivot > edges.length / 2) return yield* this.#countAll({ points, edges });
    const [left, right] = yield* this.#split(points, (point) => this.#crosses(point, pivot));
    if (passed % 2 === 1) for (const point of left) this.#flip(point);
    this.#add(left, leftEdges);
    this.#add(right, rightEdges);
  }

  *#split(points: readonly number[], isFirst: (point: number) => boolean): Steps<[number[], number[]]> {
    const halves: [number[], number[]] = [[], []];
    for (const point of points) {
      if (this.#effort.endsStep(ITEM_COST)) yield;
      halves[isFirst(point) ? 0 : 1].push(point);
    }
    return halves;
  }

  #crosses(point: number, edge: number): boolean {
    return crossesRay(pointAt(this.#points, point), pointAt(this.#from, edge), pointAt(this.#to, edge));
  }

  #xOf(edge: number, y: number): number {
    return xAt(y, pointAt(this.#from, edge), pointAt(this.#to, edge));
  }

  #flip(point: number): void {
    this.#isOdd[point] = 1 - (this.#isOdd[point] as number);
  }

  #pick(indexes: readonly number[]): number {
    return indexes[Math.floor(this.#random.next() * indexes.length)] as number;
  }
}

function pointAt(points: PackedPoints, index: number): Point {
  return [points[2 * index] as number, yOf(points, index), 1];
}

function yOf(points: PackedPoints, index: number): number {
  return points[2 * index + 1] as number;
}

function indexesOf(points: PackedPoints): number[] {
  const indexes: number[] = [];
  while (indexes.length < points.length / 2) indexes.push(indexes.length);
  return indexes;
}
