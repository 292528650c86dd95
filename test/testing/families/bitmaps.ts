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

const unit = one('BYTE', 'bit', 'BIT', 'x');
const type = one(
  'u1',
  'i5',
  'u8',
  'i8',
  'u13',
  'i16',
  'u32',
  'i53',
  'u63',
  'i64',
  'u64',
  'i65',
  'x8',
  'u',
  'i0',
);
const offset = one('0', '1', '7', '8', '30', '100', '#0', '#1', '#3', '-1', 'x', '4294967296');
/** Excludes the minimum integer, which Redis treats as too large with `OVERFLOW SAT`. */
const amount = fc.oneof(
  fc.integer({ min: -300, max: 300 }).map(String),
  one('9223372036854775807', '-4611686018427387904', '4294967295', 'x'),
);
const operation = fc.oneof(
  words('GET', type, offset),
  words(one('SET', 'incrby', 'INCRBY'), type, offset, amount),
  words('OVERFLOW', one('WRAP', 'sat', 'SAT', 'FAIL', 'FAIL', 'x')),
  words(one('GET', 'SET', 'x')),
);

export const BITMAPS: Family = {
  unordered: [],
  requests: fc.oneof(
    words(
      'SET',
      keyArbitrary,
      fc.oneof(valueArbitrary, one('\0\0\0', '\xff\xff', '\xff\xf0\x0f', '\0'.repeat(70))),
    ),
    words('SETBIT', keyArbitrary, fc.integer({ min: 0, max: 200 }).map(String), one('0', '1')),
    words(one('GET', 'BITCOUNT'), keyArbitrary),
    words('BITCOUNT', keyArbitrary, integerArbitrary, integerArbitrary),
    words('BITCOUNT', keyArbitrary, integerArbitrary, integerArbitrary, unit),
    words('BITCOUNT', keyArbitrary, integerArbitrary),
    words('BITPOS', keyArbitrary, one('0', '1', '2', 'x')),
    words('BITPOS', keyArbitrary, one('0', '1'), integerArbitrary),
    words('BITPOS', keyArbitrary, one('0', '1'), integerArbitrary, integerArbitrary),
    words('BITPOS', keyArbitrary, one('0', '1'), integerArbitrary, integerArbitrary, unit),
    repeated(['BITOP', one('AND', 'or', 'XOR', 'NOT', 'x'), keyArbitrary], [keyArbitrary], 4),
    words('BITOP', 'NOT', keyArbitrary, keyArbitrary),
    fc
      .tuple(one('BITFIELD', 'BITFIELD', 'BITFIELD_RO'), keyArbitrary, fc.array(operation, { maxLength: 5 }))
      .map(([name, key, operations]) => [name, key, ...operations.flat()]),
  ),
};
