/** `GEOSEARCH` and its relatives: members within a circle or a box. */
import type { Command } from '../../declaration/command.ts';
import { SortedSet, storeSorted } from '../../collections/sorted-set.ts';
import type { ScoredMember } from '../../collections/sorted/sorted-members.ts';
import { parseDouble } from '../../../redis/double.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../error-replies.ts';
import { cellsOf, distanceWithin, type Shape } from './geo-shape.ts';
import { type Place, placeOf, scoresIn } from './geohash.ts';
import { integerOf, parseInteger } from '../../../redis/integer.ts';
import { PLACES_FOUND_MAX } from '../../limits.ts';
import { ErrorReply, limitError } from '../../../redis/reply.ts';
import type { Reply } from '../../../redis/reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { COST, inBatches, LongWork, readInParts, type Steps } from '../../work/long-work.ts';
import { sortInSteps } from '../../work/sort-in-steps.ts';
import { distanceReply, parsePlace, parseUnit, placeReply } from './geo.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAfter, keyAt } from '../../declaration/key-specs.ts';

/** `GEOSEARCH key`, `GEOSEARCHSTORE target key`; the older ones have the center and the radius in front of the options. */
type Form = 'search' | 'store' | 'place' | 'placeOnlyRead' | 'member' | 'memberOnlyRead';

export const GEO_SEARCH_COMMANDS: readonly Command[] = [
  command({
    syntax:
      'GEOSEARCH key (FROMMEMBER member|FROMLONLAT longitude latitude) (BYRADIUS radius (M|KM|FT|MI)|BYBOX width height (M|KM|FT|MI)) [ASC|DESC] [COUNT count [ANY]] [WITHCOORD] [WITHDIST] [WITHHASH]',
    summary: 'Find the places in an area',
    group: 'geo',
    code: 452,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: (keyspace, args) => search(keyspace, args, 'search'),
  }),
  command({
    syntax:
      'GEOSEARCHSTORE destination source (FROMMEMBER member|FROMLONLAT longitude latitude) (BYRADIUS radius (M|KM|FT|MI)|BYBOX width height (M|KM|FT|MI)) [ASC|DESC] [COUNT count [ANY]] [STOREDIST]',
    summary: 'Store the places in an area',
    group: 'geo',
    code: 453,
    since: 3,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'OW update'), keyAt(2, 'RO access')],
    run: (keyspace, [target = '', ...args]) => search(keyspace, args, 'store', target),
  }),
  command({
    syntax:
      'GEORADIUS key longitude latitude radius (M|KM|FT|MI) [WITHCOORD] [WITHDIST] [WITHHASH] [ASC|DESC] [COUNT count [ANY]] [STORE destination|STOREDIST destination]',
    summary: 'Find places around a point',
    group: 'geo',
    code: 454,
    since: 3,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RO access'), keyAfter('STORE', 6, 'OW update'), keyAfter('STOREDIST', 6, 'OW update')],
    event: 'georadiusstore',
    run: (keyspace, args) => search(keyspace, args, 'place'),
  }),
  command({
    syntax:
      'GEORADIUSBYMEMBER key member radius (M|KM|FT|MI) [WITHCOORD] [WITHDIST] [WITHHASH] [ASC|DESC] [COUNT count [ANY]] [STORE destination|STOREDIST destination]',
    summary: 'Find places around a member',
    group: 'geo',
    code: 455,
    since: 3,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RO access'), keyAfter('STORE', 5, 'OW update'), keyAfter('STOREDIST', 5, 'OW update')],
    event: 'georadiusstore',
    run: (keyspace, args) => search(keyspace, args, 'member'),
  }),
  command({
    syntax:
      'GEORADIUS_RO key longitude latitude radius (M|KM|FT|MI) [WITHCOORD] [WITHDIST] [WITHHASH] [ASC|DESC] [COUNT count [ANY]]',
    summary: 'Find places around a point',
    group: 'geo',
    code: 456,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: (keyspace, args) => search(keyspace, args, 'placeOnlyRead'),
  }),
  command({
    syntax:
      'GEORADIUSBYMEMBER_RO key member radius (M|KM|FT|MI) [WITHCOORD] [WITHDIST] [WITHHASH] [ASC|DESC] [COUNT count [ANY]]',
    summary: 'Find places around a member',
    group: 'geo',
    code: 457,
    since: 3,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: (keyspace, args) => search(keyspace, args, 'memberOnlyRead'),
  }),
];

const TOO_MANY = limitError(
  `ERR too many elements: a search finds at most ${PLACES_FOUND_MAX}, search a smaller area`,
);
const NO_MEMBER = new ErrorReply('ERR could not decode requested zset member');
const NOT_A_RADIUS = new ErrorReply('ERR need numeric radius');
const NEGATIVE_RADIUS = new ErrorReply('ERR radius cannot be negative');
const NOT_A_WIDTH = new ErrorReply('ERR need numeric width');
const NOT_A_HEIGHT = new ErrorReply('ERR need numeric height');
const NEGATIVE_SIZE = new ErrorReply('ERR height or width cannot be negative');
const COUNT_TOO_LOW = new ErrorReply('ERR COUNT must be > 0');
const ANY_WITHOUT_COUNT = new ErrorReply('ERR the ANY argument requires COUNT argument');

type Size = Pick<Shape, 'meters'> &
  ({ readonly radius: number } | { readonly width: number; readonly height: number });

interface Request {
  /** Undefined also for a member while the key is absent. */
  center: Place | undefined;
  centerIs: 'member' | 'place' | undefined;
  size: Size | undefined;
  readonly words: Set<string>;
  order: 'ASC' | 'DESC' | undefined;
  /** 0 is all. */
  count: number;
  target: string | undefined;
  storesDistance: boolean;
}

interface Found extends ScoredMember {
  readonly place: Place;
  readonly distance: number;
}

function search(keyspace: Keyspace, args: readonly string[], form: Form, target?: string): Reply | LongWork {
  const set = new SortedSet(keyspace, args[0] as string);
  const request: Request = {
    center: undefined,
    centerIs: undefined,
    size: undefined,
    words: new Set(),
    order: undefined,
    count: 0,
    target,
    storesDistance: false,
  };
  const refusal = readRequest(request, set, args, form) ?? refuseCombination(request, form);
  if (refusal !== undefined) return refusal;
  const { center, size } = request;
  const shape =
    set.length === 0 || center === undefined || size === undefined ? undefined : { ...size, center };
  const ranges =
    shape === undefined
      ? []
      : Array.from(
          cellsOf(shape),
          (cell) => scoresIn(cell).map((score) => set.countBelow(score, false)) as [number, number],
        );
  const visited = ranges.reduce((sum, [from, to]) => sum + to - from, 0);
  const candidates = ranges.values().flatMap(([from, to]) => set.between(from, to));
  const isRead = form === 'search' || form.endsWith('OnlyRead');
  return new LongWork(
    visited * COST.lookup,
    answer(keyspace, find(candidates, shape, request), request, isRead),
  );
}

function* answer(
  keyspace: Keyspace,
  finding: Steps<Found[] | ErrorReply>,
  request: Request,
  isRead: boolean,
): Steps {
  let found = yield* finding;
  if (found instanceof ErrorReply) return found;
  const { count, order, words } = request;
  // The nearest ones are meant, unless any will do.
  if (order !== undefined || (count > 0 && !words.has('ANY'))) {
    const sign = order === 'DESC' ? -1 : 1;
    found = yield* sortInSteps(found, (left, right) => sign * (left.distance - right.distance));
  }
  const chosen = count === 0 ? found : found.slice(0, count);
  if (request.target !== undefined) return yield* keep(keyspace, request.target, chosen, request);
  const read = (from: number, to: number): Reply[] =>
    chosen.slice(from, to).map((each) => foundReply(each, request));
  return isRead
    ? yield* readInParts(chosen.length, chosen.length * COST.change, read)
    : read(0, chosen.length);
}

function readRequest(
  request: Request,
  set: SortedSet,
  args: readonly string[],
  form: Form,
): ErrorReply | undefined {
  const optionsAt = isSearch(form) ? 1 : form.startsWith('place') ? 5 : 4;
  // Of an absent key Redis looks neither at the member nor at the radius.
  if (optionsAt === 5 || (optionsAt === 4 && set.length > 0)) {
    const refusal =
      (optionsAt === 5
        ? readPlace(request, args[1] as string, args[2] as string)
        : readMember(request, set, args[1] as string)) ?? readRadius(request, args.slice(optionsAt - 2));
    if (refusal !== undefined) return refusal;
  }
  for (let index = optionsAt; index < args.length; index += 1) {
    const word = (args[index] as string).toUpperCase();
    const values = FLAGS.has(word)
      ? 0
      : readValues(request, set, form, word, args.slice(index + 1, index + 1 + OPTION_VALUES_MAX));
    if (values instanceof ErrorReply) return values;
    if (values === undefined) return SYNTAX_ERROR;
    if (word === 'ASC' || word === 'DESC') request.order = word;
    request.words.add(word);
    index += values;
  }
  return undefined;
}

/** `BYBOX` has the most. Copying all remaining arguments for each option would take quadratic time. */
const OPTION_VALUES_MAX = 3;

const FLAGS: ReadonlySet<string> = new Set(['WITHDIST', 'WITHHASH', 'WITHCOORD', 'ANY', 'ASC', 'DESC']);

function isSearch(form: Form): boolean {
  return form === 'search' || form === 'store';
}

/** Reads an option, and returns how many values it has; undefined when it is none of this command. */
function readValues(
  request: Request,
  set: SortedSet,
  form: Form,
  word: string,
  values: readonly string[],
): number | ErrorReply | undefined {
  const [first, second] = values;
  if (word === 'STOREDIST' && form === 'store') {
    request.storesDistance = true;
    return 0;
  }
  if (first === undefined) return undefined;
  if (word === 'COUNT') return readCount(request, first) ?? 1;
  if ((word === 'STORE' || word === 'STOREDIST') && (form === 'place' || form === 'member')) {
    request.target = first;
    request.storesDistance = word === 'STOREDIST';
    return 1;
  }
  if (!isSearch(form)) return undefined;
  if (word === 'FROMMEMBER' && request.centerIs !== 'place') return readMember(request, set, first) ?? 1;
  if (second === undefined) return undefined;
  if (word === 'FROMLONLAT' && request.centerIs !== 'member') return readPlace(request, first, second) ?? 2;
  if (word === 'BYRADIUS' && !request.words.has('BYBOX')) return readRadius(request, values) ?? 2;
  if (word === 'BYBOX' && !request.words.has('BYRADIUS') && values.length > 2)
    return readBox(request, values) ?? 3;
  return undefined;
}

function readMember(request: Request, set: SortedSet, member: string): ErrorReply | undefined {
  request.centerIs = 'member';
  if (set.length === 0) return undefined;
  const score = set.scoreOf(member);
  if (score === undefined) return NO_MEMBER;
  request.center = placeOf(score);
  return undefined;
}

function readPlace(request: Request, longitude: string, latitude: string): ErrorReply | undefined {
  const place = parsePlace(longitude, latitude);
  if (place instanceof ErrorReply) return place;
  request.centerIs = 'place';
  request.center = place;
  return undefined;
}

function readRadius(request: Request, [text = '', unit = '']: readonly string[]): ErrorReply | undefined {
  const radius = parseDouble(text);
  if (radius === undefined) return NOT_A_RADIUS;
  if (radius < 0) return NEGATIVE_RADIUS;
  const meters = parseUnit(unit);
  if (meters instanceof ErrorReply) return meters;
  request.size = { radius, meters };
  return undefined;
}

function readBox(
  request: Request,
  [widthText = '', heightText = '', unit = '']: readonly string[],
): ErrorReply | undefined {
  const width = parseDouble(widthText);
  if (width === undefined) return NOT_A_WIDTH;
  const height = parseDouble(heightText);
  if (height === undefined) return NOT_A_HEIGHT;
  if (width < 0 || height < 0) return NEGATIVE_SIZE;
  const meters = parseUnit(unit);
  if (meters instanceof ErrorReply) return meters;
  request.size = { width, height, meters };
  return undefined;
}

function readCount(request: Request, text: string): ErrorReply | undefined {
  const count = parseInteger(text);
  if (count === undefined) return NOT_AN_INTEGER;
  if (count <= 0) return COUNT_TOO_LOW;
  request.count = Number(count);
  return undefined;
}

function refuseCombination({ target, words, centerIs, count }: Request, form: Form): ErrorReply | undefined {
  const name = form === 'store' ? 'GEOSEARCHSTORE' : 'GEOSEARCH';
  if (target !== undefined && (words.has('WITHDIST') || words.has('WITHHASH') || words.has('WITHCOORD'))) {
    const what = form === 'store' ? name : 'STORE option in GEORADIUS';
    return new ErrorReply(`ERR ${what} is not compatible with WITHDIST, WITHHASH and WITHCOORD options`);
  }
  if (isSearch(form) && centerIs === undefined)
    return new ErrorReply(`ERR exactly one of FROMMEMBER or FROMLONLAT can be specified for ${name}`);
  if (isSearch(form) && !words.has('BYRADIUS') && !words.has('BYBOX'))
    return new ErrorReply(`ERR exactly one of BYRADIUS and BYBOX can be specified for ${name}`);
  return words.has('ANY') && count === 0 ? ANY_WITHOUT_COUNT : undefined;
}

/** In the order of the cells, and of the scores in them. */
function* find(
  candidates: Iterable<ScoredMember>,
  shape: Shape | undefined,
  { words, count }: Request,
): Steps<Found[] | ErrorReply> {
  if (shape === undefined) return [];
  const enough = words.has('ANY') ? count : Number.POSITIVE_INFINITY;
  const found: Found[] = [];
  for (const batch of inBatches(candidates, () => COST.change)) {
    for (const entry of batch) {
      if (found.length >= enough) return found;
      const place = placeOf(entry.score);
      const distance = distanceWithin(shape, place);
      if (distance !== undefined) found.push({ member: entry.member, score: entry.score, place, distance });
    }
    if (found.length > PLACES_FOUND_MAX) return TOO_MANY;
    yield;
  }
  return found;
}

function foundReply({ member, score, place, distance }: Found, { words, size }: Request): Reply {
  const details: Reply[] = [];
  if (words.has('WITHDIST')) details.push(distanceReply(distance / (size?.meters ?? 1)));
  if (words.has('WITHHASH')) details.push(integerOf(Math.trunc(score)));
  if (words.has('WITHCOORD')) details.push(placeReply(place));
  return details.length === 0 ? member : [member, ...details];
}

/** The result takes the place of what the key held. */
function keep(
  keyspace: Keyspace,
  target: string,
  found: readonly Found[],
  { size, storesDistance }: Request,
): Steps {
  keyspace.chargeWork(found.length);
  const meters = size?.meters ?? 1;
  const entries = found.values().map(({ member, score, distance }) => ({
    member,
    score: storesDistance ? distance / meters : score,
  }));
  return storeSorted(keyspace, target, entries);
}
