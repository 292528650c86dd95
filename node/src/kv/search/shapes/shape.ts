/** A point or a polygon, and the ball that contains it. */
import { scoreBytes, scoreIn } from '../../collections/sorted/score-bytes.ts';
import { HEAP_BYTES } from '../../work/budgets.ts';
import { cross, dot, halfway, normalized, type Point, separation } from './points.ts';

export type Coordinates = 'FLAT' | 'SPHERICAL';

export interface Shape {
  readonly isSpherical: boolean;
  /** A point has one ring with one vertex. A polygon has closed rings: its outline, and then its holes. */
  readonly rings: readonly (readonly Point[])[];
  readonly ball: Ball;
}

export interface Ball {
  readonly center: Point;
  readonly radius: number;
}

/** Points count as equal if they differ by less than this share of their size: 6 µm on the earth. */
const TOLERANCE = 2 ** -40;

const NUMBER_BYTES = 8;
export const BALL_BYTES = 4 * NUMBER_BYTES;

export function shapeOf(rings: Shape['rings'], isSpherical: boolean): Shape {
  let low: Point = [Infinity, Infinity, Infinity];
  let high: Point = [-Infinity, -Infinity, -Infinity];
  for (const [x, y, z] of rings.flat()) {
    low = [Math.min(low[0], x), Math.min(low[1], y), Math.min(low[2], z)];
    high = [Math.max(high[0], x), Math.max(high[1], y), Math.max(high[2], z)];
  }
  const center = isSpherical ? normalized(halfway(low, high)) : halfway(low, high);
  const radius = rings.flat().reduce((most, vertex) => Math.max(most, separation(center, vertex)), 0);
  return { isSpherical, rings, ball: { center, radius } };
}

/** Estimates the memory of a shape. */
export function shapeBytes(shape: Shape): number {
  return vertexCount(shape) * HEAP_BYTES.pair;
}

export function vertexCount({ rings }: Shape): number {
  return rings.reduce((count, ring) => count + ring.length, 0);
}

export function isPoint({ rings }: Shape): boolean {
  return rings[0]?.length === 1;
}

export function toleranceOf(one: Ball, other: Ball): number {
  const sizeOf = ({ center: [x, y], radius }: Ball): number => Math.abs(x) + Math.abs(y) + radius;
  return TOLERANCE * Math.max(1, sizeOf(one), sizeOf(other));
}

/** Whether the shapes in two balls certainly have no common point. */
export function areApart(one: Ball, other: Ball): boolean {
  return separation(one.center, other.center) > one.radius + other.radius + toleranceOf(one, other);
}

export function isBeyond(point: Point, { center, radius }: Ball, tolerance: number): boolean {
  return separation(point, center) > radius + tolerance;
}

/** The gnomonic projection turns the arcs of a hemisphere into straight lines. */
export function projectionOf({ isSpherical, ball: { center } }: Shape): (point: Point) => Point {
  if (!isSpherical) return (point) => point;
  const across = normalized(cross(Math.abs(center[2]) < 0.5 ? [0, 0, 1] : [1, 0, 0], center));
  const up = cross(center, across);
  return (point) => {
    const depth = dot(point, center);
    return [dot(point, across) / depth, dot(point, up) / depth, 1];
  };
}

/** Rows store this text. */
export function ballText({ center, radius }: Ball): string {
  return [...center, radius].map((number) => scoreBytes(number)).join('');
}

export function ballIn(text: string): Ball {
  const at = (index: number): number => scoreIn(text.slice(index * NUMBER_BYTES, (index + 1) * NUMBER_BYTES));
  return { center: [at(0), at(1), at(2)], radius: at(3) };
}
