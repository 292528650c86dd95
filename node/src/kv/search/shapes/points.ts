/**
 * Points and edges in the plane and on the sphere. A point of the plane is (x, y, 1), and one of the sphere is
 * a unit vector. In both cases an edge lies in a plane through the origin, so the same formulas serve both.
 */
import { RADIAN } from '../../geo/geo-shape.ts';
import { cosine, sine } from '../../geo/trigonometry.ts';

export type Point = readonly [x: number, y: number, z: number];

export function onSphere(longitude: number, latitude: number): Point {
  const radius = cosine(latitude * RADIAN);
  return [radius * cosine(longitude * RADIAN), radius * sine(longitude * RADIAN), sine(latitude * RADIAN)];
}

export function dot(one: Point, other: Point): number {
  return one[0] * other[0] + one[1] * other[1] + one[2] * other[2];
}

export function cross(one: Point, other: Point): Point {
  return [
    one[1] * other[2] - one[2] * other[1],
    one[2] * other[0] - one[0] * other[2],
    one[0] * other[1] - one[1] * other[0],
  ];
}

export function difference(one: Point, other: Point): Point {
  return [one[0] - other[0], one[1] - other[1], one[2] - other[2]];
}

export function halfway(one: Point, other: Point): Point {
  return [(one[0] + other[0]) / 2, (one[1] + other[1]) / 2, (one[2] + other[2]) / 2];
}

export function normalized(point: Point): Point {
  const length = Math.sqrt(dot(point, point));
  return [point[0] / length, point[1] / length, point[2] / length];
}

/** On the sphere, this is the length of the chord. */
export function separation(one: Point, other: Point): number {
  const between = difference(one, other);
  return Math.sqrt(dot(between, between));
}

/** Returns 1 if a point is to the left of an edge, −1 if it is to the right, and 0 if it is in line with it. */
export function sideOf(point: Point, from: Point, to: Point, tolerance: number): number {
  const along = difference(to, from);
  const area = dot(cross(along, difference(point, from)), from);
  return area * area <= tolerance * tolerance * dot(along, along) ? 0 : Math.sign(area);
}

export function isOnEdge(point: Point, from: Point, to: Point, tolerance: number): boolean {
  if (sideOf(point, from, to, tolerance) !== 0) return false;
  if (separation(point, from) <= tolerance || separation(point, to) <= tolerance) return true;
  return dot(difference(point, from), difference(point, to)) <= 0;
}

/** Whether an edge passes through another, at a point that is not a vertex. */
export function areCrossing(from: Point, to: Point, start: Point, end: Point, tolerance: number): boolean {
  const side = sideOf(start, from, to, tolerance);
  // With the other combination of sides, two arcs lie on opposite halves of the sphere.
  return (
    side !== 0 &&
    sideOf(end, from, to, tolerance) === -side &&
    sideOf(from, start, end, tolerance) === -side &&
    sideOf(to, start, end, tolerance) === side
  );
}

/** Whether an edge of the plane crosses the ray that leads from a point to the right. */
export function crossesRay(point: Point, from: Point, to: Point): boolean {
  return from[1] > point[1] !== to[1] > point[1] && point[0] < xAt(point[1], from, to);
}

/** Returns where an edge of the plane reaches a height. */
export function xAt(y: number, from: Point, to: Point): number {
  return from[0] + ((y - from[1]) / (to[1] - from[1])) * (to[0] - from[0]);
}
