import * as fc from '../../../node/lib/testing/fast-check.ts';
import {
  type Family,
  integerArbitrary,
  keyArbitrary,
  one,
  repeated,
  valueArbitrary,
  words,
} from './family.ts';

const field = fc.oneof(one('f', 'g', 'h', '', '\xff'), fc.integer({ min: 0, max: 200 }).map(String));

/** The count selects all fields or none, or is invalid, because a random selection cannot be compared. */
const count = one('0', 'x', '9223372036854775807', '9223372036854775808', '-9223372036854775808', '1000');

export const HASHES: Family = {
  unordered: ['HGETALL', 'HKEYS', 'HVALS', 'HSCAN', 'HRANDFIELD'],
  requests: fc.oneof(
    { arbitrary: repeated([one('HSET', 'HMSET'), keyArbitrary], [field, valueArbitrary], 60), weight: 3 },
    words('HSET', keyArbitrary, field, valueArbitrary, field),
    words('HSETNX', keyArbitrary, field, valueArbitrary),
    words(one('HGET', 'HSTRLEN', 'HEXISTS'), keyArbitrary, field),
    repeated([one('HMGET', 'HDEL'), keyArbitrary], [field], 5),
    words(one('HLEN', 'HGETALL', 'HKEYS', 'HVALS'), keyArbitrary),
    words('HINCRBY', keyArbitrary, field, integerArbitrary),
    words('HINCRBYFLOAT', keyArbitrary, field, one('1', '0.5', '-3', 'x', 'nan')),
    words('HRANDFIELD', keyArbitrary, count),
    words('HRANDFIELD', keyArbitrary, count, one('WITHVALUES', 'x')),
    words('HSCAN', keyArbitrary, one('0', 'x'), 'COUNT', one('1000', '0', 'x')),
    words('HSCAN', keyArbitrary, '0', 'COUNT', '1000', 'MATCH', one('f', '1*', '*')),
  ),
};
