import * as fc from '../../../node/lib/testing/fast-check.ts';
import { type Family, integerArbitrary, keyArbitrary, one, repeated, words } from './family.ts';

const text = fc.string({ unit: one('a', 'c', 'g', '\xff'), maxLength: 30, size: 'max' });
const database = one('0', '16', '-1', 'x');

/** Payloads differ from those of Redis, so only the errors of `RESTORE` are compared. */
export const KEYS: Family = {
  unordered: [],
  requests: fc.oneof(
    { arbitrary: words('SET', keyArbitrary, text), weight: 4 },
    words('RPUSH', keyArbitrary, text),
    words('LCS', keyArbitrary, keyArbitrary),
    words('LCS', keyArbitrary, keyArbitrary, 'IDX', 'MINMATCHLEN', integerArbitrary),
    repeated(['LCS', keyArbitrary, keyArbitrary], [one('len', 'IDX', 'WITHMATCHLEN', 'MINMATCHLEN')], 2),
    words('MOVE', keyArbitrary, database),
    words('SWAPDB', database, database),
    words('DUMP', 'nothing'),
    repeated(
      ['RESTORE', keyArbitrary, integerArbitrary, text],
      [one('REPLACE', 'absttl', 'IDLETIME', 'FREQ', '-1', '256')],
      3,
    ),
  ),
};
