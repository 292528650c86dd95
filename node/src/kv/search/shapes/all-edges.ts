/**
 * Compares every edge of one shape with every edge of the other. Cluster version 7 does this for all shapes,
 * so the work that it charges must not change.
 */
import type { Effort } from '../../work/effort.ts';
import { COST, type Steps } from '../../work/long-work.ts';
import { type Comparison, EDGE_COST, type Location, middlesOf } from './comparison.ts';
import { areCrossing, crossesRay, isOnEdge, type Point } from './points.ts';
import { isBeyond, isPoint, projectionOf, type Shape } from './shape.ts';

export class AllEdges implements Comparison {
  readonly #tolerance: number;
  readonly #effort: Effort;

  constructor(tolerance: number, effort: Effort) {
    this.#tolerance = tolerance;
    this.#effort = effort;
  }

  *hasVertexIn(shape: Shape, around: Shape): Steps<boolean> {
    for (const vertex of shape.rings.flat())
      if ((yield* this.#locate(vertex, around)) !== 'outside') return true;
    return false;
  }

  *haveCrossing(one: Shape, other: Shape): Steps<boolean> {
    for (const [from, to] of edgesOf(one.rings))
      for (const [start, end] of edgesOf(other.rings)) {
        if (this.#effort.endsStep(EDGE_COST)) yield;
        if (areCrossing(from, to, start, end, this.#tolerance)) return true;
      }
    return false;
  }

  *locatePoints(points: readonly Point[], shape: Shape): Steps<Set<Location>> {
    const locations = new Set<Location>();
    for (const point of points) locations.add(yield* this.#locate(point, shape));
    return locations;
  }

  *locateRings(rings: Shape['rings'], polygon: Shape): Steps<Set<Location>> {
    const locations = new Set<Location>();
    for (const [from, to] of edgesOf(rings)) {
      const touching: Point[] = [];
      for (const [vertex] of edgesOf(polygon.rings)) {
        if (this.#effort.endsStep(EDGE_COST)) yield;
        if (isOnEdge(vertex, from, to, this.#tolerance)) touching.push(vertex);
      }
      for (const middle of middlesOf(from, to, touching, polygon))
        locations.add(yield* this.#locate(middle, polygon));
    }
    return locations;
  }

  /** Counts the edges that a ray from the point crosses. */
  *#locate(point: Point, shape: Shape): Steps<Location> {
    if (this.#effort.endsStep(COST.read)) yield;
    if (isBeyond(point, shape.ball, this.#tolerance)) return 'outside';
    if (isPoint(shape)) return 'inside';
    const flatten = projectionOf(shape);
    const flat = flatten(point);
    let isInside = false;
    for (const [from, to] of edgesOf(shape.rings)) {
      if (this.#effort.endsStep(EDGE_COST)) yield;
      if (isOnEdge(point, from, to, this.#tolerance)) return 'boundary';
      if (crossesRay(flat, flatten(from), flatten(to))) isInside = !isInside;
    }
    return isInside ? 'inside' : 'outside';
  }
}

function* edgesOf(rings: Shape['rings']): Generator<readonly [from: Point, to: Point]> {
  for (const ring of rings)
    for (let index = 1; index < ring.length; index += 1)
      yield [ring[index - 1] as Point, ring[index] as Point];
}
