/** Gives the same answers as `AllEdges`, with the same tests, but applies them only to edges that are near. */
import { HEAP_BYTES } from '../../work/budgets.ts';
import type { Effort } from '../../work/effort.ts';
import { COST, type Steps } from '../../work/long-work.ts';
import { sortInSteps } from '../../work/sort-in-steps.ts';
import { type Comparison, EDGE_COST, type Location, middlesOf } from './comparison.ts';
import { NearPairs, type Segments, type Space } from './near-pairs.ts';
import { areCrossing, isOnEdge, type Point, separation } from './points.ts';
import { type PackedPoints, RayCrossings } from './ray-crossings.ts';
import { isBeyond, projectionOf, type Shape, toleranceOf } from './shape.ts';

/** A new point with its place in an array. */
const POINT_BYTES = 88;
/** The places of both ends of an edge in arrays. */
const EDGE_BYTES = 16;
const PACKED_POINT_BYTES = 16;

export class NearEdges implements Comparison {
  readonly #tolerance: number;
  readonly #space: Space;
  readonly #effort: Effort;

  /** Both shapes are polygons. */
  constructor(one: Shape, other: Shape, effort: Effort) {
    this.#tolerance = toleranceOf(one.ball, other.ball);
    this.#effort = effort;
    // In effect, `sideOf` divides the tolerance by the distance of a chord from the center of the sphere.
    const { isSpherical } = one;
    const radius = Math.max(one.ball.radius, other.ball.radius);
    const distanceMin = isSpherical ? 1 - (radius * radius) / 2 : 1;
    this.#space = { isSpherical, margin: (4 * this.#tolerance) / distanceMin };
  }

  *hasVertexIn(shape: Shape, around: Shape): Steps<boolean> {
    // The first vertex often decides, and takes only one pass over the edges.
    const vertices = joined(shape.rings, 0, -1);
    for (const points of [vertices.slice(0, 1), vertices]) {
      const locations = yield* this.locatePoints(points, around);
      if (locations.has('inside') || locations.has('boundary')) return true;
    }
    return false;
  }

  *haveCrossing(one: Shape, other: Shape): Steps<boolean> {
    const [ones, others] = [this.#edgesOf(one.rings), this.#edgesOf(other.rings)];
    const isFound = yield* this.#nearPairs(ones, others).some((edge, otherEdge) =>
      areCrossing(
        ones.from[edge] as Point,
        ones.to[edge] as Point,
        others.from[otherEdge] as Point,
        others.to[otherEdge] as Point,
        this.#tolerance,
      ),
    );
    this.#effort.release((ones.from.length + others.from.length) * EDGE_BYTES);
    return isFound;
  }

  *locatePoints(points: readonly Point[], polygon: Shape): Steps<Set<Location>> {
    const locations = new Set<Location>();
    const edges = this.#edgesOf(polygon.rings);
    const isOnBoundary = new Uint8Array(points.length);
    yield* this.#findTouches(points, edges, (point) => (isOnBoundary[point] = 1));
    const others: Point[] = [];
    for (const [index, point] of points.entries()) {
      if (this.#effort.endsStep(EDGE_COST)) yield;
      if (isBeyond(point, polygon.ball, this.#tolerance)) locations.add('outside');
      else if (isOnBoundary[index] === 1) locations.add('boundary');
      else others.push(point);
    }
    const bytes = (others.length + 2 * edges.from.length) * PACKED_POINT_BYTES;
    this.#effort.hold(bytes);
    const isInside = yield* new RayCrossings(
      yield* this.#flatten(others, polygon),
      yield* this.#flatten(edges.from, polygon),
      yield* this.#flatten(edges.to, polygon),
      this.#tolerance / 4,
      this.#effort,
    ).count();
    if (isInside.includes(1)) locations.add('inside');
    if (isInside.includes(0)) locations.add('outside');
    this.#effort.release(bytes + edges.from.length * EDGE_BYTES);
    return locations;
  }

  *locateRings(rings: Shape['rings'], polygon: Shape): Steps<Set<Location>> {
    if (rings.length === 0) return new Set();
    const middles = yield* this.#middles(rings, polygon);
    const locations = yield* this.locatePoints(middles, polygon);
    this.#effort.release(middles.length * POINT_BYTES);
    return locations;
  }

  /** The caller releases the memory of the points. */
  *#middles(rings: Shape['rings'], polygon: Shape): Steps<Point[]> {
    const [edges, { from: vertices }] = [this.#edgesOf(rings), this.#edgesOf(polygon.rings)];
    // Each number stands for an edge and a vertex that divides it.
    const found: number[] = [];
    yield* this.#findTouches(vertices, edges, (vertex, edge) => {
      const point = vertices[vertex] as Point;
      if (separation(point, edges.from[edge] as Point) === 0) return;
      if (separation(point, edges.to[edge] as Point) === 0) return;
      this.#effort.hold(2 * HEAP_BYTES.number);
      found.push(edge * vertices.length + vertex);
    });
    const touches = yield* sortInSteps(found, (one, other) => one - other);
    const middles: Point[] = [];
    let next = 0;
    for (const [edge, from] of edges.from.entries()) {
      const touching: Point[] = [];
      for (; (touches[next] ?? Infinity) < (edge + 1) * vertices.length; next += 1)
        if (touches[next] !== touches[next + 1])
          touching.push(vertices[(touches[next] as number) % vertices.length] as Point);
      if (this.#effort.endsStep((1 + touching.length) * COST.read)) yield;
      this.#effort.hold((1 + touching.length) * POINT_BYTES);
      for (const middle of middlesOf(from, edges.to[edge] as Point, touching, polygon)) middles.push(middle);
    }
    this.#effort.release(
      found.length * 2 * HEAP_BYTES.number + (edges.from.length + vertices.length) * EDGE_BYTES,
    );
    return middles;
  }

  /** Reports the indexes of each point and edge that touch, at least once. */
  *#findTouches(
    points: readonly Point[],
    edges: Segments,
    report: (point: number, edge: number) => void,
  ): Steps<void> {
    yield* this.#nearPairs({ from: points, to: points }, edges).some((point, edge) => {
      if (
        isOnEdge(points[point] as Point, edges.from[edge] as Point, edges.to[edge] as Point, this.#tolerance)
      )
        report(point, edge);
      return false;
    });
  }

  #nearPairs(one: Segments, other: Segments): NearPairs {
    return new NearPairs(one, other, this.#space, this.#effort);
  }

  *#flatten(points: readonly Point[], polygon: Shape): Steps<PackedPoints> {
    const flatten = projectionOf(polygon);
    const packed = new Float64Array(2 * points.length);
    for (const [index, point] of points.entries()) {
      if (this.#effort.endsStep(EDGE_COST)) yield;
      [packed[2 * index], packed[2 * index + 1]] = flatten(point);
    }
    return packed;
  }

  /** The caller releases their memory. */
  #edgesOf(rings: Shape['rings']): Segments {
    const from = joined(rings, 0, -1);
    this.#effort.hold(from.length * EDGE_BYTES);
    return { from, to: joined(rings, 1) };
  }
}

/** Joins a slice of each ring. `flatMap` would take several times as long, without a pause. */
function joined(rings: Shape['rings'], start: number, end?: number): Point[] {
  const vertices: Point[] = [];
  for (const ring of rings) for (const vertex of ring.slice(start, end)) vertices.push(vertex);
  // A copy has no spare capacity.
  return vertices.slice();
}
