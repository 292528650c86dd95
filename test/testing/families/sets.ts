import * as fc from '../../../node/lib/testing/fast-check.ts';
import {
  type Family,
  integerArbitrary,
  keyArbitrary,
  one,
  repeated,
  valueArbitrary,
  words,
  type Words,
} from './family.ts';

const integer = fc.integer({ min: -20, max: 600 }).map(String);
const member = fc.oneof(valueArbitrary, integer);
/** The count selects all members or none, or is invalid, because a random selection cannot be compared. */
const count = one('0', 'x', '-1x', '1000', '9223372036854775807', '-9223372036854775808');

function requests(members: fc.Arbitrary<string>): fc.Arbitrary<Words> {
  return fc.oneof(
    { arbitrary: repeated(['SADD', keyArbitrary], [members], 60), weight: 4 },
    { arbitrary: repeated(['SADD', keyArbitrary], [members], 700), weight: 1 },
    repeated([one('SREM', 'SMISMEMBER'), keyArbitrary], [members], 20),
    words('SISMEMBER', keyArbitrary, members),
    words(one('SCARD', 'SMEMBERS', 'SPOP', 'SRANDMEMBER'), one('a', 'nothing')).filter(
      ([name, key]) => key === 'nothing' || name === 'SCARD' || name === 'SMEMBERS',
    ),
    words(one('SPOP', 'SRANDMEMBER'), keyArbitrary, count),
    words(one('SPOP', 'SRANDMEMBER'), keyArbitrary, '0', 'x'),
    words('SORT', keyArbitrary, one('ASC', 'DESC'), 'ALPHA'),
    words('OBJECT', 'ENCODING', keyArbitrary),
    words('SMOVE', keyArbitrary, keyArbitrary, members),
    { arbitrary: repeated([one('SINTER', 'SUNION', 'SDIFF')], [keyArbitrary], 4), weight: 3 },
    {
      arbitrary: repeated([one('SINTERSTORE', 'SUNIONSTORE', 'SDIFFSTORE'), keyArbitrary], [keyArbitrary], 3),
      weight: 2,
    },
    words('SINTERCARD', one('1', '2', '3', '0', 'x'), keyArbitrary, keyArbitrary),
    words('SINTERCARD', '2', keyArbitrary, keyArbitrary, one('LIMIT', 'x'), integerArbitrary),
    words('SSCAN', keyArbitrary, one('0', 'x'), 'COUNT', one('1000', '0', 'x')),
    words('SSCAN', keyArbitrary, '0', 'MATCH', one('1*', '*'), 'COUNT', '1000'),
  );
}

const SEVERAL = ['SMEMBERS', 'SINTER', 'SUNION', 'SDIFF', 'SPOP', 'SRANDMEMBER', 'SSCAN'];

/** Redis 7.0 keeps small sets of strings unordered. Redis 7.2 and PaxosKV keep them in insertion order. */
export const SETS: Family = {
  unordered: SEVERAL,
  requests: requests(member),
  difference: ([name], ours) =>
    name === 'OBJECT' && ours.includes('listpack') ? 'Redis 7.0 has no listpacks for sets' : undefined,
};

/** Both servers keep sets of up to 512 integers sorted. */
export const SETS_OF_INTEGERS: Family = {
  unordered: [],
  requests: requests(fc.integer({ min: -20, max: 400 }).map(String)),
};
