/** Commands that find the members of a geospatial index within a circle or a box. */
import { integerOf } from '../../../../lib/redis/integer.ts';
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import { SortedSet, storeSorted } from '../../collections/sorted-set.ts';
import type { ScoredMember } from '../../collections/sorted/sorted-members.ts';
import { ArgumentReader } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { command, type Run } from '../../declaration/declaration.ts';
import { keyAfter, keyAt } from '../../declaration/key-specs.ts';
import { COST, inBatches, LongWork, type ReadSteps, type Steps } from '../../work/long-work.ts';
import { sortInSteps } from '../../work/sort-in-steps.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { freeBytes, HEAP_BYTES, refuseCount, refuseMemory } from '../../work/budgets.ts';
import { cellsOf, distanceWithin, type Shape } from '../../geo/geo-shape.ts';
import { distanceReply, placeReply } from './geo-texts.ts';
import { type Place, placeOf, scoresIn } from '../../geo/geohash.ts';
import {
  type RadiusVariant,
  readRadiusRequest,
  readSearchRequest,
  type SearchRequest,
} from './search-request.ts';
import { readInParts } from '../../work/long-reads.ts';

export const GEO_SEARCH_COMMANDS: readonly Command[] = [
  command({
    syntax:
      'GEOSEARCH key (FROMMEMBER member|FROMLONLAT longitude latitude) (BYRADIUS radius (M|KM|FT|MI)|BYBOX width height (M|KM|FT|MI)) [ASC|DESC] [COUNT count [ANY]] [WITHCOORD] [WITHDIST] [WITHHASH]',
    summary: 'Find geospatial members within a circle or a box',
    group: 'geo',
    code: 452,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run(keyspace, args) {
      const reader = new ArgumentReader(args);
      const index = new SortedSet(keyspace, reader.next());
      return search(keyspace, index, readSearchRequest(reader, index), 'read');
    },
  }),
  command({
    syntax:
      'GEOSEARCHSTORE destination source (FROMMEMBER member|FROMLONLAT longitude latitude) (BYRADIUS radius (M|KM|FT|MI)|BYBOX width height (M|KM|FT|MI)) [ASC|DESC] [COUNT count [ANY]] [STOREDIST]',
    summary: 'Store geospatial members within a circle or a box',
    group: 'geo',
    code: 453,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'OW update'), keyAt(2, 'RO access')],
    run(keyspace, args) {
      const [destination, source] = args;
      const index = new SortedSet(keyspace, source);
      return search(
        keyspace,
        index,
        readSearchRequest(new ArgumentReader(args, 2), index, destination),
        'write',
      );
    },
  }),
  command({
    syntax:
      'GEORADIUS key longitude latitude radius (M|KM|FT|MI) [WITHCOORD] [WITHDIST] [WITHHASH] [ASC|DESC] [COUNT count [ANY]] [STORE destination|STOREDIST destination]',
    summary: 'Find geospatial members within a radius of a position',
    group: 'geo',
    code: 454,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RO access'), keyAfter('STORE', 6, 'OW update'), keyAfter('STOREDIST', 6, 'OW update')],
    event: 'georadiusstore',
    run: searchRadius({ from: 'position', mayStore: true }),
  }),
  command({
    syntax:
      'GEORADIUSBYMEMBER key member radius (M|KM|FT|MI) [WITHCOORD] [WITHDIST] [WITHHASH] [ASC|DESC] [COUNT count [ANY]] [STORE destination|STOREDIST destination]',
    summary: 'Find geospatial members within a radius of a member',
    group: 'geo',
    code: 455,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RO access'), keyAfter('STORE', 5, 'OW update'), keyAfter('STOREDIST', 5, 'OW update')],
    event: 'georadiusstore',
    run: searchRadius({ from: 'member', mayStore: true }),
  }),
  command({
    syntax:
      'GEORADIUS_RO key longitude latitude radius (M|KM|FT|MI) [WITHCOORD] [WITHDIST] [WITHHASH] [ASC|DESC] [COUNT count [ANY]]',
    summary: 'Find geospatial members within a radius of a position, read-only',
    group: 'geo',
    code: 456,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: searchRadius({ from: 'position', mayStore: false }),
  }),
  command({
    syntax:
      'GEORADIUSBYMEMBER_RO key member radius (M|KM|FT|MI) [WITHCOORD] [WITHDIST] [WITHHASH] [ASC|DESC] [COUNT count [ANY]]',
    summary: 'Find geospatial members within a radius of a member, read-only',
    group: 'geo',
    code: 457,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: searchRadius({ from: 'member', mayStore: false }),
  }),
];

interface Match extends ScoredMember {
  readonly place: Place;
  /** The distance from the center in meters. */
  readonly distance: number;
}

function searchRadius(variant: RadiusVariant): Run {
  return (keyspace, args) => {
    const reader = new ArgumentReader(args);
    const index = new SortedSet(keyspace, reader.next());
    const request = readRadiusRequest(reader, index, variant);
    return search(keyspace, index, request, variant.mayStore ? 'write' : 'read');
  };
}

function search(
  keyspace: Keyspace,
  index: SortedSet,
  request: SearchRequest,
  access: Command['access'],
): LongWork {
  const { center, size } = request;
  const shape =
    index.length === 0 || center === undefined || size === undefined ? undefined : { ...size, center };
  const ranges = (shape === undefined ? [] : cellsOf(shape)).map((cell) => {
    const [min, max] = scoresIn(cell);
    return { from: index.countBelow(min, false), to: index.countBelow(max, false) };
  });
  const visited = ranges.reduce((sum, { from, to }) => sum + to - from, 0);
  const candidates = ranges.values().flatMap(({ from, to }) => index.between(from, to));
  const steps = replyOrStore(keyspace, findMatches(keyspace, candidates, shape, request), request, access);
  // The number of matches is not known yet, so `findMatches` enforces the memory budget.
  const heldBytes = Math.min(visited * HEAP_BYTES.record, freeBytes(keyspace));
  return new LongWork(visited * COST.lookup, steps, { heldBytes });
}

/** Returns the matches in the order of their cells, and within a cell in the order of their scores. */
function* findMatches(
  keyspace: Keyspace,
  candidates: Iterable<ScoredMember>,
  shape: Shape | undefined,
  { acceptsAny, count }: SearchRequest,
): Steps<Match[] | ErrorReply> {
  if (shape === undefined) return [];
  const enough = acceptsAny ? count : Number.POSITIVE_INFINITY;
  const matches: Match[] = [];
  let bytes = 0;
  for (const batch of inBatches(candidates, () => COST.change)) {
    for (const candidate of batch) {
      if (matches.length >= enough) return matches;
      const { score } = candidate;
      const place = placeOf(score);
      const distance = distanceWithin(shape, place);
      if (distance === undefined) continue;
      // A long member is read only now that it matches.
      const { member } = candidate;
      matches.push({ member, score, place, distance });
      bytes += HEAP_BYTES.record + member.length;
      const excess = refuseMemory(keyspace, bytes);
      if (excess !== undefined) return excess;
    }
    const refusal = refuseCount(matches.length, keyspace.rules.fixedLimits.places);
    if (refusal !== undefined) return refusal;
    yield;
  }
  return matches;
}

function* replyOrStore(
  keyspace: Keyspace,
  finding: Steps<Match[] | ErrorReply>,
  request: SearchRequest,
  access: Command['access'],
): ReadSteps {
  let matches = yield* finding;
  if (matches instanceof ErrorReply) return matches;
  const { count, order, acceptsAny, destination } = request;
  // COUNT without ANY asks for the nearest members, so it implies ascending order.
  if (order !== undefined || (count > 0 && !acceptsAny)) {
    const sign = order === 'DESC' ? -1 : 1;
    matches = yield* sortInSteps(matches, (left, right) => sign * (left.distance - right.distance));
  }
  const chosen = count === 0 ? matches : matches.slice(0, count);
  if (destination !== undefined) return yield* storeMatches(keyspace, destination, chosen, request);
  const read = (from: number, to: number): Reply[] =>
    chosen.slice(from, to).map((match) => matchReply(match, request));
  // Only a read can stream its reply.
  return access === 'read'
    ? readInParts(chosen.length, chosen.length * COST.change, read)
    : read(0, chosen.length);
}

function matchReply({ member, score, place, distance }: Match, { details, size }: SearchRequest): Reply {
  if (details.size === 0) return member;
  const reply: Reply[] = [member];
  if (details.has('WITHDIST')) reply.push(distanceReply(distance / (size?.meters ?? 1)));
  if (details.has('WITHHASH')) reply.push(integerOf(Math.trunc(score)));
  if (details.has('WITHCOORD')) reply.push(placeReply(place));
  return reply;
}

/** Overwrites the destination, whatever its type. */
function storeMatches(
  keyspace: Keyspace,
  destination: string,
  matches: readonly Match[],
  { size, storesDistance }: SearchRequest,
): Steps {
  keyspace.chargeWork(matches.length);
  const meters = size?.meters ?? 1;
  const entries = matches.values().map(({ member, score, distance }) => ({
    member,
    score: storesDistance ? distance / meters : score,
  }));
  return storeSorted(keyspace, destination, entries);
}
