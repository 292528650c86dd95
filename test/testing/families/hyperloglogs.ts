import * as fc from '../../../node/lib/testing/fast-check.ts';
import { type Family, keyArbitrary, one, repeated, words } from './family.ts';

const element = fc.oneof(
  fc.integer({ min: 0, max: 5000 }).map(String),
  fc.string({ maxLength: 20, unit: 'binary-ascii' }),
);

/** The bytes of the cached cardinality. Redis updates them when it counts, but a read in PaxosKV does not. */
const COUNT = /(HYLL.{4}).{8}/gs;

export const HYPERLOGLOGS: Family = {
  unordered: [],
  difference: ([name = ''], ours, redis) =>
    name === 'GET' && ours.replaceAll(COUNT, '$1') === redis.replaceAll(COUNT, '$1')
      ? 'a read does not change the value'
      : undefined,
  requests: fc.oneof(
    { arbitrary: repeated(['PFADD', keyArbitrary], [element], 12), weight: 8 },
    { arbitrary: repeated(['PFADD', keyArbitrary], [element], 1500), weight: 1 },
    { arbitrary: words('PFADD', keyArbitrary), weight: 2 },
    { arbitrary: repeated(['PFCOUNT'], [keyArbitrary], 3), weight: 4 },
    { arbitrary: repeated(['PFMERGE'], [keyArbitrary], 3), weight: 2 },
    { arbitrary: words('GET', keyArbitrary), weight: 5 },
    words('PFDEBUG', one('ENCODING', 'DECODE', 'TODENSE', 'x'), keyArbitrary),
  ),
};
