/** Places on earth: members of a sorted set whose scores say where they are. Searches are in a file of their own. */
import type { Command } from '../../declaration/command.ts';
import { SortedSet } from '../../collections/sorted-set.ts';
import type { ScoredMember } from '../../collections/sorted/sorted-members.ts';
import { doubleText, parseDouble } from '../../../redis/double.ts';
import { NOT_A_FLOAT, SYNTAX_ERROR } from '../../error-replies.ts';
import { distance } from './geo-shape.ts';
import { geohashText, LATITUDE_MAX, LONGITUDE_MAX, type Place, placeOf, scoreOf } from './geohash.ts';
import { Double, ErrorReply, NULL_ARRAY } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { addAll } from '../sorted-set/sorted-sets.ts';
import type { LongWork } from '../../work/long-work.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';

export const GEO_COMMANDS: readonly Command[] = [
  command({
    syntax: 'GEOADD key [NX|XX] [CH] (longitude latitude member) ...',
    summary: 'Add places',
    group: 'geo',
    code: 448,
    since: 3,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RW update')],
    event: 'zadd',
    run: add,
  }),
  command({
    syntax: 'GEOPOS key [member ...]',
    summary: 'Return coordinates',
    group: 'geo',
    code: 449,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: (keyspace, args) => tellEach(keyspace, args, NULL_ARRAY, placeReply),
  }),
  command({
    syntax: 'GEOHASH key [member ...]',
    summary: 'Return geohashes',
    group: 'geo',
    code: 450,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: (keyspace, args) => tellEach(keyspace, args, null, geohashText),
  }),
  command({
    syntax: 'GEODIST key member1 member2 [M|KM|FT|MI]',
    summary: 'Return a distance',
    group: 'geo',
    code: 451,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: distanceBetween,
  }),
];

const UNKNOWN_UNIT = new ErrorReply('ERR unsupported unit provided. please use M, KM, FT, MI');
const METERS: ReadonlyMap<string, number> = new Map([
  ['m', 1],
  ['km', 1000],
  ['ft', 0.3048],
  ['mi', 1609.34],
]);

type AddOption = 'NX' | 'XX' | 'CH';
const ADD_OPTIONS: ReadonlySet<string> = new Set<AddOption>(['NX', 'XX', 'CH']);

/** How many meters a unit has. */
export function parseUnit(text: string): number | ErrorReply {
  return METERS.get(text.toLowerCase()) ?? UNKNOWN_UNIT;
}

export function parsePlace(longitudeText: string, latitudeText: string): Place | ErrorReply {
  const [longitude, latitude] = [parseDouble(longitudeText), parseDouble(latitudeText)];
  if (longitude === undefined || latitude === undefined) return NOT_A_FLOAT;
  if (Math.abs(longitude) <= LONGITUDE_MAX && Math.abs(latitude) <= LATITUDE_MAX)
    return { longitude, latitude };
  return new ErrorReply(
    `ERR invalid longitude,latitude pair ${sixDecimals(longitude)},${sixDecimals(latitude)}`,
  );
}

/** As C's `%f`. */
function sixDecimals(value: number): string {
  if (!Number.isFinite(value)) return doubleText(value);
  if (Object.is(value, -0)) return '-0.000000';
  return Math.abs(value) < 1e21 ? value.toFixed(6) : `${BigInt(value)}.000000`;
}

export function placeReply({ longitude, latitude }: Place): Reply {
  return [new Double(longitude, true), new Double(latitude, true)];
}

/** With four decimals, a half to the even one. */
export function distanceReply(value: number): string {
  const scaled = value * 10_000;
  const low = Math.floor(scaled);
  const rest = scaled - low;
  const rounded = rest > 0.5 || (rest === 0.5 && low % 2 === 1) ? low + 1 : low;
  const digits = String(rounded).padStart(5, '0');
  return `${digits.slice(0, -4)}.${digits.slice(-4)}`;
}

function add(keyspace: Keyspace, args: readonly string[]): Reply | LongWork {
  const options = new Set<AddOption>();
  let first = 1;
  for (; first < args.length; first += 1) {
    const word = (args[first] as string).toUpperCase();
    if (!ADD_OPTIONS.has(word)) break;
    options.add(word as AddOption);
  }
  const words = args.length - first;
  if (words === 0 || words % 3 !== 0 || (options.has('NX') && options.has('XX'))) return SYNTAX_ERROR;
  const entries: ScoredMember[] = [];
  for (let index = first; index < args.length; index += 3) {
    const place = parsePlace(args[index] as string, args[index + 1] as string);
    if (place instanceof ErrorReply) return place;
    entries.push({ score: scoreOf(place), member: args[index + 2] as string });
  }
  return addAll(keyspace, args[0] as string, entries, options);
}

function tellEach(
  keyspace: Keyspace,
  [key = '', ...members]: readonly string[],
  absent: Reply,
  tell: (place: Place) => Reply,
): Reply {
  const set = new SortedSet(keyspace, key);
  keyspace.chargeWork(members.length / 4);
  return members.map((member) => {
    const score = set.scoreOf(member);
    return score === undefined ? absent : tell(placeOf(score));
  });
}

function distanceBetween(keyspace: Keyspace, args: readonly string[]): Reply {
  if (args.length > 4) return SYNTAX_ERROR;
  const meters = parseUnit(args[3] ?? 'm');
  if (meters instanceof ErrorReply) return meters;
  const set = new SortedSet(keyspace, args[0] as string);
  const [from, to] = [set.scoreOf(args[1] as string), set.scoreOf(args[2] as string)];
  if (from === undefined || to === undefined) return null;
  return distanceReply(distance(placeOf(from), placeOf(to)) / meters);
}
