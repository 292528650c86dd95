import * as fc from '../../../node/lib/testing/fast-check.ts';
import { type Family, joined, keyArbitrary, one, optional, words } from './family.ts';

/** Few timestamps, so that requests hit the entries of other requests. */
const time = fc.integer({ min: 0, max: 5 }).map(String);
const number = fc.integer({ min: 0, max: 12 }).map(String);
const id = fc.oneof(
  { arbitrary: fc.tuple(time, number).map((halves) => halves.join('-')), weight: 12 },
  { arbitrary: time, weight: 2 },
  { arbitrary: one('x', '', '-', '1-', '-1', '1-x', '004-+1', '18446744073709551616'), weight: 1 },
);
const edge = fc.oneof(
  { arbitrary: id, weight: 5 },
  { arbitrary: id.map((text) => `(${text}`), weight: 2 },
  { arbitrary: one('-', '+', '(-', '(18446744073709551615', '(0-0'), weight: 2 },
);
const added = fc.oneof(
  { arbitrary: time.map((ms) => `${ms}-*`), weight: 40 },
  { arbitrary: id, weight: 6 },
  one('18446744073709551615-18446744073709551614', '18446744073709551615-*'),
);
const count = one('0', '1', '2', '5', '-1', 'x');

/** Approximate trimming removes whole blocks, so it removes either all of these few entries or none. */
const bound = fc.oneof(
  words(one('MAXLEN', 'maxlen'), count),
  words('MAXLEN', one('=', '~'), count),
  words('MAXLEN', '~', count, 'LIMIT', one('0', '1', '100', '-1', 'x')),
  words('MINID', id),
  words('MINID', '=', id),
  words('MAXLEN', count, 'LIMIT', one('0', '5')),
  words('LIMIT', one('0', '5')),
  words('MAXLEN', count, 'MINID', id),
);
const fields = fc
  .array(words(one('f', 'g', ''), one('1', 'text', '\xff\r\n', '')), { minLength: 1, maxLength: 3 })
  .map((pairs) => pairs.flat());

/** As many keys as ids, most of the time. Redis 7.0 does not know the ID `+`. */
const streams = fc
  .array(fc.tuple(keyArbitrary, fc.oneof({ arbitrary: id, weight: 8 }, one('$', '>'))), {
    minLength: 1,
    maxLength: 3,
  })
  .map((pairs) => ['STREAMS', ...pairs.map(([key]) => key), ...pairs.map(([, last]) => last)]);

export const STREAMS: Family = {
  unordered: [],
  difference: ([name], ours) =>
    name === 'XREAD' && ours.startsWith('-ERR Unbalanced')
      ? 'Redis 7.2 names the command in lower case'
      : undefined,
  requests: fc.oneof(
    { arbitrary: joined(words('XADD', keyArbitrary), words(added), fields), weight: 10 },
    joined(words('XADD', keyArbitrary), optional(words('NOMKSTREAM')), optional(bound), words(added), fields),
    words('XADD', keyArbitrary, added, 'f', 'v', 'g'),
    words('XLEN', keyArbitrary),
    { arbitrary: words('XRANGE', keyArbitrary, edge, edge), weight: 3 },
    { arbitrary: words('XREVRANGE', keyArbitrary, edge, edge), weight: 3 },
    words(one('XRANGE', 'XREVRANGE'), keyArbitrary, one('-', '+'), one('-', '+'), one('COUNT', 'x'), count),
    { arbitrary: joined(words('XDEL', keyArbitrary, id), optional(words(id, id))), weight: 2 },
    joined(words('XTRIM', keyArbitrary), bound),
    joined(words('XREAD'), optional(words('COUNT', count)), streams),
    joined(words('XREAD'), words(one('GROUP', 'NOACK', 'x', 'COUNT')), streams),
    // Redis 7.0 lets the last id fall below that of a deleted entry.
    words('XSETID', keyArbitrary, one('5-30', 'x')),
    words(
      'XSETID',
      keyArbitrary,
      '5-30',
      'ENTRIESADDED',
      one('0', '50', '-1', 'x'),
      'MAXDELETEDID',
      one('0-0', '5-9', '6'),
    ),
    { arbitrary: words('XINFO', 'STREAM', keyArbitrary), weight: 2 },
    words('XINFO', 'STREAM', keyArbitrary, one('FULL', 'x')),
    words('XINFO', 'STREAM', keyArbitrary, 'FULL', one('COUNT', 'x'), count),
    words('XINFO', one('GROUPS', 'CONSUMERS', 'x', 'help', 'STREAM')),
    words('XINFO', one('GROUPS', 'CONSUMERS', 'x', 'HELP'), keyArbitrary),
    words('XINFO', 'consumers', keyArbitrary, 'group'),
  ),
};
