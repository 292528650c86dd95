import * as fc from '../../../node/lib/testing/fast-check.ts';
import { withEqualDoubles } from './doubles.ts';
import { type Family, keyArbitrary, one, repeated, type Words, words } from './family.ts';

const member = fc.integer({ min: 0, max: 40 }).map((index) => `m${index}`);

/** Coordinates rarely repeat, because the order of members at the same distance is unspecified. */
function degrees(max: number): fc.Arbitrary<string> {
  const anywhere = fc.noBias(fc.integer({ min: -max * 100_000, max: max * 100_000 }));
  const near = fc.noBias(fc.integer({ min: 1_000_000, max: 1_030_000 }));
  return fc.oneof(
    { arbitrary: anywhere.map((value) => String(value / 100_000)), weight: 20 },
    { arbitrary: near.map((value) => String(value / 100_000)), weight: 20 },
    { arbitrary: one('-0', String(max), '200', 'x'), weight: 1 },
  );
}

const place = [degrees(180), degrees(85)] as const;
const unit = fc.oneof(
  { arbitrary: one('m', 'KM', 'ft', 'mi'), weight: 12 },
  { arbitrary: one('x'), weight: 1 },
);
const length = one('0', '1', '15', '700', '4000.5', '30000', '-1', 'x');

function options(...choices: (readonly string[])[]): fc.Arbitrary<Words> {
  return fc.array(fc.constantFrom(...choices), { maxLength: 4 }).map((chosen) => chosen.flat());
}

function followed(...parts: fc.Arbitrary<Words>[]): fc.Arbitrary<Words> {
  return fc.tuple(...parts).map((all) => all.flat());
}

const answer = options(
  ['WITHDIST'],
  ['WITHHASH'],
  ['WITHCOORD'],
  ['ASC'],
  ['DESC'],
  ['COUNT', '3'],
  ['COUNT', '0'],
);
const center = fc.oneof(words('FROMMEMBER', member), words('FROMLONLAT', ...place));
const size = fc.oneof(words('BYRADIUS', length, unit), words('BYBOX', length, length, unit));
const target = options(['STORE', 'a'], ['STOREDIST', 'b']);

export const PLACES: Family = {
  unordered: [],
  requests: fc.oneof(
    { arbitrary: repeated(['GEOADD', keyArbitrary], [...place, member], 20), weight: 5 },
    followed(words('GEOADD', keyArbitrary), options(['NX'], ['XX'], ['CH'], ['x']), words(...place, member)),
    repeated([one('GEOPOS', 'GEOHASH', 'ZMSCORE'), keyArbitrary], [member], 4),
    words('GEODIST', keyArbitrary, member, member),
    words('GEODIST', keyArbitrary, member, member, unit),
    { arbitrary: followed(words('GEOSEARCH', keyArbitrary), center, size, answer), weight: 4 },
    followed(words('GEOSEARCH', keyArbitrary), fc.oneof(center, size), fc.oneof(center, size), answer),
    followed(
      words('GEOSEARCHSTORE', keyArbitrary, keyArbitrary),
      center,
      size,
      options(['STOREDIST'], ['COUNT', '2']),
    ),
    followed(words(one('GEORADIUS', 'GEORADIUS_RO'), keyArbitrary, ...place, length, unit), answer, target),
    followed(
      words(one('GEORADIUSBYMEMBER', 'GEORADIUSBYMEMBER_RO'), keyArbitrary, member, length, unit),
      answer,
      target,
    ),
    words('ZRANGE', keyArbitrary, '0', '-1'),
  ),
  difference: (_, ours, redis) => {
    const [left, right] = [withEqualDoubles(ours), withEqualDoubles(redis)];
    return left.join(' ') === right.join(' ') ? '7.0 prints doubles with 17 digits' : undefined;
  },
};
