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

const end = fc.oneof(
  { arbitrary: one('LEFT', 'RIGHT', 'left'), weight: 9 },
  { arbitrary: one('x'), weight: 1 },
);

/** Short, because Redis blocks until the timeout. */
const timeout = fc.oneof(
  { arbitrary: fc.constant('0.001'), weight: 9 },
  { arbitrary: one('x', '-1', 'inf', '99999999999999999999'), weight: 1 },
);

/** Options in any order and number, each with its value. */
function withOptions(first: fc.Arbitrary<Words>, ...options: fc.Arbitrary<Words>[]): fc.Arbitrary<Words> {
  return fc
    .tuple(first, fc.array(fc.oneof(...options), { maxLength: 3 }))
    .map(([begin, groups]) => [...begin, ...groups.flat()]);
}

const pattern = one('*', 'w_*', 'h_*->f', 'nosort', '#', 'h_*->');

const sort = withOptions(
  words(one('SORT', 'SORT', 'SORT_RO'), keyArbitrary),
  words(one('ALPHA', 'ASC', 'DESC', 'x')),
  words('ALPHA'),
  words('BY', one('w_*', 'nosort', 'h_*->f')),
  words('GET', pattern),
  words('LIMIT', integerArbitrary, integerArbitrary),
  words('STORE', keyArbitrary),
);

export const LISTS: Family = {
  unordered: [],
  requests: fc.oneof(
    {
      arbitrary: repeated([one('LPUSH', 'RPUSH', 'LPUSHX', 'RPUSHX'), keyArbitrary], [valueArbitrary], 40),
      weight: 4,
    },
    words(one('LPOP', 'RPOP'), keyArbitrary),
    words(one('LPOP', 'RPOP'), keyArbitrary, integerArbitrary),
    words('LPOP', keyArbitrary, '1', '1'),
    words('LLEN', keyArbitrary),
    { arbitrary: words(one('LRANGE', 'LTRIM'), keyArbitrary, integerArbitrary, integerArbitrary), weight: 2 },
    words('LRANGE', keyArbitrary, '0', '-1'),
    words('LINDEX', keyArbitrary, integerArbitrary),
    words('LSET', keyArbitrary, integerArbitrary, valueArbitrary),
    words('LINSERT', keyArbitrary, one('BEFORE', 'after', 'x'), valueArbitrary, valueArbitrary),
    words('LREM', keyArbitrary, integerArbitrary, valueArbitrary),
    withOptions(
      words('LPOS', keyArbitrary, valueArbitrary),
      words(one('RANK', 'COUNT', 'MAXLEN', 'x'), integerArbitrary),
    ),
    words('LMOVE', keyArbitrary, keyArbitrary, end, end),
    words('RPOPLPUSH', keyArbitrary, keyArbitrary),
    words('LMPOP', one('1', '2', '0', 'x', '3'), keyArbitrary, keyArbitrary, end),
    words('LMPOP', '2', keyArbitrary, keyArbitrary, end, one('COUNT', 'x'), integerArbitrary),
    words('LMPOP', '1', keyArbitrary, end, 'COUNT', '2', one('COUNT', 'x')),
    words(one('BLPOP', 'BRPOP'), keyArbitrary, keyArbitrary, timeout),
    words('BLMOVE', keyArbitrary, keyArbitrary, end, end, timeout),
    words('BRPOPLPUSH', keyArbitrary, keyArbitrary, timeout),
    words('BLMPOP', timeout, one('1', '2', 'x'), keyArbitrary, keyArbitrary, end),
    { arbitrary: sort, weight: 3 },
    words(
      'SET',
      fc.integer({ min: -5, max: 30 }).map((number) => `w_${number}`),
      integerArbitrary,
    ),
    words(
      'HSET',
      fc.integer({ min: -5, max: 30 }).map((number) => `h_${number}`),
      'f',
      valueArbitrary,
    ),
  ),
  difference: ([name, ...options], ours, redis) => {
    const has = (word: string): boolean => options.includes(word);
    if (name?.startsWith('SORT') === true && has('ALPHA') && has('BY'))
      return 'elements with equal weights have no promised order';
    if (name === 'LPOS' && has('-9223372036854775808')) return 'Redis 7.2 refuses this rank';
    if ((name === 'BLMOVE' || name === 'BRPOPLPUSH') && ours === '$-1\r\n' && redis === '*-1\r\n')
      return 'the store answers as in a transaction, where nobody waits';
    if (redis === '-ERR timeout is negative\r\n' && !has('-1'))
      return 'Redis 7.2 says that it is out of range';
    return undefined;
  },
};
