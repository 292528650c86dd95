/** Prepares the conditions on positions and shapes. */
import { scoreBytes, scoreIn } from '../../collections/sorted/score-bytes.ts';
import { cellsOf, distance, EARTH_RADIUS, RADIAN } from '../../geo/geo-shape.ts';
import { placeOf, scoresIn } from '../../geo/geohash.ts';
import { COST } from '../../work/long-work.ts';
import type { CircleCondition, ShapeCondition } from '../language/request.ts';
import { hasRelation } from '../shapes/relations.ts';
import { areApart, ballIn, shapeBytes } from '../shapes/shape.ts';
import { postingsFrom, postingsOf } from '../storage/entries.ts';
import { shapeValue, WRONG_TYPE } from '../storage/field-values.ts';
import { type Matcher, type Postings, postingsIn, unionOf } from './matcher.ts';
import { type SearchContext, SEEK_COST } from './search-context.ts';

/** Nine cells are sure to cover a circle only if it is small, and far from the poles. */
const CELL_RADIUS_METERS_MAX = 1_000_000;
const CELL_LATITUDE_MAX = 80;

export function matchCircle(context: SearchContext, condition: CircleCondition): Matcher {
  const { field, center, meters } = condition;
  return {
    postings: postingsAround(context, condition),
    isSlow: false,
    *test({ row }) {
      for (const geohash of context.valuesOf(row, field)) {
        if (context.endsStep(COST.lookup)) yield;
        if (distance(center, placeOf(scoreIn(geohash))) <= meters) return 0;
      }
      return undefined;
    },
  };
}

function postingsAround(
  context: SearchContext,
  { field, center, meters }: CircleCondition,
): Postings | undefined {
  const { postings } = context.index;
  const farthestLatitude = Math.abs(center.latitude) + meters / EARTH_RADIUS / RADIAN;
  context.spend(2 * SEEK_COST);
  if (meters > CELL_RADIUS_METERS_MAX || farthestLatitude > CELL_LATITUDE_MAX)
    return postingsIn(postings.spanOf(postingsFrom(field, '')), false);
  // The cell of the longitude 180 is that of −180.
  const longitude = center.longitude === 180 ? -180 : center.longitude;
  const positionOf = (score: number): number => postings.positionBefore(postingsOf(field, scoreBytes(score)));
  return unionOf(
    cellsOf({ center: { ...center, longitude }, radius: meters, meters: 1 }).map((cell) => {
      const [from, to] = scoresIn(cell);
      context.spend(2 * SEEK_COST);
      return postingsIn({ from: positionOf(from), to: positionOf(to) }, false);
    }),
  );
}

/** A row holds the ball around its shape. The shape is read from the document only if that is near. */
export function matchShape(context: SearchContext, { field, relation, shape }: ShapeCondition): Matcher {
  return {
    postings: undefined,
    isSlow: true,
    *test({ row }) {
      if (context.endsStep(COST.lookup)) yield;
      const ball = row.cell(field)?.sortText;
      if (ball === undefined) return undefined;
      if (areApart(ballIn(ball), shape.ball)) return relation === 'DISJOINT' ? 0 : undefined;
      const document = context.documentOf(row);
      const stored = document && (yield* shapeValue(context.index.schema, document, field));
      if (stored === undefined || stored === WRONG_TYPE) return undefined;
      const bytes = shapeBytes(stored);
      context.hold(bytes);
      const isMatch = yield* hasRelation(stored, relation, shape, context.comparedEdges, context);
      context.release(bytes);
      return isMatch ? 0 : undefined;
    },
  };
}
