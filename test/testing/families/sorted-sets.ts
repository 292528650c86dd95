import * as fc from '../../../node/lib/testing/fast-check.ts';
import { withEqualDoubles } from './doubles.ts';
import { type Family, integerArbitrary, keyArbitrary, one, repeated, type Words, words } from './family.ts';

const member = fc.oneof(
  one('m', 'n', 'o', '', '\xff', 'x'.repeat(65)),
  fc.integer({ min: 0, max: 200 }).map(String),
);

const score = fc.oneof(
  { arbitrary: fc.integer({ min: -5, max: 20 }).map(String), weight: 6 },
  {
    arbitrary: one('0.5', '-2.25', 'inf', '-inf', '+5', '1e3', '0x10', '-0', '0.1', '1e-9', '1e40'),
    weight: 3,
  },
  { arbitrary: one('x', '', 'nan', ' 1', '1 ', '1e999'), weight: 1 },
);
const limit = fc.oneof(
  score,
  score.map((text) => `(${text}`),
);
const name = fc.oneof(
  member.map((text) => `[${text}`),
  member.map((text) => `(${text}`),
  one('-', '+', 'x', '', '['),
);

/** Lexicographic ranges are defined only if all scores are equal, which is the case in these keys. */
const equalKey = one('equal1', 'equal2');

/** Random options, often none. */
function options(...choices: (readonly string[])[]): fc.Arbitrary<Words> {
  return fc.array(fc.constantFrom(...choices), { maxLength: 3 }).map((chosen) => chosen.flat());
}

function followed(first: fc.Arbitrary<Words>, ...rest: fc.Arbitrary<Words>[]): fc.Arbitrary<Words> {
  return fc.tuple(first, ...rest).map((parts) => parts.flat());
}

const LIMITS = [
  ['LIMIT', '0', '2'],
  ['LIMIT', '1', '-1'],
  ['LIMIT', '-1', '3'],
  ['LIMIT', '2', '200'],
  ['LIMIT', 'x', '2'],
  ['LIMIT', '1'],
];
/** The key `set` holds a plain set. */
const sourceKey = one('a', 'b', 'c', 'd', 'equal1', 'set');
const sources = fc.oneof(
  fc.array(sourceKey, { minLength: 1, maxLength: 3 }).map((keys) => [String(keys.length), ...keys]),
  fc.constantFrom(['0', 'a'], ['5', 'a'], ['x', 'a'], ['-1', 'a']),
);
const joining = options(
  ['WEIGHTS', '2', '3'],
  ['WEIGHTS', '0.5'],
  ['WEIGHTS', 'x'],
  ['WEIGHTS', '0', '-1', 'inf'],
  ['AGGREGATE', 'MIN'],
  ['AGGREGATE', 'max'],
  ['AGGREGATE', 'SUM'],
  ['AGGREGATE', 'x'],
);
const withScores = options(['WITHSCORES']);

const CHANGES = fc.oneof(
  { arbitrary: repeated(['ZADD', keyArbitrary], [score, member], 60), weight: 4 },
  followed(
    words('ZADD', keyArbitrary),
    options(['NX'], ['XX'], ['GT'], ['LT'], ['CH'], ['INCR'], ['x']),
    repeated([], [score, member], 2),
  ),
  { arbitrary: repeated(['ZADD', equalKey], [fc.constant('0'), member], 60), weight: 2 },
  // Plain sets are also valid inputs of unions and intersections.
  repeated(['SADD', keyArbitrary], [member], 60),
  words('ZINCRBY', keyArbitrary, score, member),
  repeated(['SADD', 'set'], [member], 10),
  repeated([one('ZREM', 'ZMSCORE'), one('a', 'b', 'c', 'd', 'equal1')], [member], 5),
  words('ZREMRANGEBYRANK', keyArbitrary, integerArbitrary, integerArbitrary),
  words('ZREMRANGEBYSCORE', keyArbitrary, limit, limit),
  words('ZREMRANGEBYLEX', equalKey, name, name),
  followed(words(one('ZPOPMIN', 'ZPOPMAX'), keyArbitrary), options(['0'], ['1'], ['3'], ['-1'], ['x'])),
  // Short timeouts, because Redis blocks until they expire.
  words(one('BZPOPMIN', 'BZPOPMAX'), keyArbitrary, keyArbitrary, one('0.001', '0.001', 'x')),
  followed(fc.constant(['BZMPOP', '0.001']), sources, fc.constantFrom(['MIN'], ['max'], ['x'])),
  followed(
    fc.constant(['ZMPOP']),
    sources,
    fc.constantFrom(['MIN'], ['max'], ['x']),
    options(['COUNT', '2'], ['COUNT', '0']),
  ),
);

const RANGES = fc.oneof(
  followed(
    words(one('ZRANGE', 'ZREVRANGE'), keyArbitrary, integerArbitrary, integerArbitrary),
    options(['WITHSCORES'], ['REV'], ...LIMITS),
  ),
  followed(
    words('ZRANGE', keyArbitrary, limit, limit, 'BYSCORE'),
    options(['WITHSCORES'], ['REV'], ...LIMITS),
  ),
  followed(words('ZRANGE', equalKey, name, name, 'BYLEX'), options(['WITHSCORES'], ['REV'], ...LIMITS)),
  followed(
    words(one('ZRANGEBYSCORE', 'ZREVRANGEBYSCORE'), keyArbitrary, limit, limit),
    options(['WITHSCORES'], ...LIMITS),
  ),
  followed(words(one('ZRANGEBYLEX', 'ZREVRANGEBYLEX'), equalKey, name, name), options(...LIMITS)),
  followed(
    words('ZRANGESTORE', keyArbitrary, keyArbitrary, integerArbitrary, integerArbitrary),
    options(['REV'], ['BYSCORE'], ['WITHSCORES'], ...LIMITS),
  ),
  words('ZCOUNT', keyArbitrary, limit, limit),
  words('ZLEXCOUNT', equalKey, name, name),
);

const OTHERS = fc.oneof(
  words(one('ZSCORE', 'ZRANK', 'ZREVRANK'), keyArbitrary, member),
  words('ZCARD', keyArbitrary),
  words('ZRANDMEMBER', keyArbitrary, one('0', 'x', '9223372036854775808')),
  words('ZSCAN', keyArbitrary, one('0', 'x'), 'COUNT', one('1000', '0', 'x')),
  words('ZSCAN', keyArbitrary, '0', 'COUNT', '1000', 'MATCH', one('m', '1*', '*')),
  followed(fc.constantFrom(['ZUNION'], ['ZINTER']), sources, joining, withScores),
  followed(fc.constant(['ZDIFF']), sources, withScores),
  followed(words(one('ZUNIONSTORE', 'ZINTERSTORE'), keyArbitrary), sources, joining),
  followed(words('ZDIFFSTORE', keyArbitrary), sources),
  followed(fc.constant(['ZINTERCARD']), sources, options(['LIMIT', '2'], ['LIMIT', '-1'], ['LIMIT'])),
);

export const SORTED_SETS: Family = {
  unordered: ['ZSCAN'],
  requests: fc.oneof(CHANGES, RANGES, OTHERS),
  difference: ([command], ours, redis) => {
    const [left, right] = [withEqualDoubles(ours), withEqualDoubles(redis)];
    if (command === 'ZSCAN') {
      left.sort();
      right.sort();
    }
    return left.join(' ') === right.join(' ') ? '7.0 prints doubles with 17 digits' : undefined;
  },
};
