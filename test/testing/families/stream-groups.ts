import * as fc from '../../../node/lib/testing/fast-check.ts';
import { type Family, joined, one, optional, repeated, words, type Words } from './family.ts';

/** Few names and ids, so that requests hit the pending entries of other requests. */
const key = one('a', 'a', 'a', 'a', 'a', 'b', 'b', 'c');
const group = one('g', 'g', 'g', 'g', 'gg', '');
const consumer = one('x', 'xx', '', '\xff');
const id = fc.oneof(
  { arbitrary: fc.nat(9).map((number) => `1-${number}`), weight: 20 },
  { arbitrary: one('0', '1', '2'), weight: 4 },
  one('x', '-', '+', '$', '18446744073709551615-18446744073709551615'),
);
const start = fc.oneof(
  one('-'),
  id,
  id.map((text) => `(${text}`),
);
const count = one('1', '1', '2', '2', '3', '20', '0', '-1', 'x');
/** Much shorter or much longer than a run, so that timing does not matter. */
const idle = one('0', '0', '0', '-1', '1000000', '1000000', 'x');
const entriesRead = optional(words('ENTRIESREAD', one('0', '2', '30', '-1', '-2', 'x')));
const next = fc.oneof({ arbitrary: one('>'), weight: 2 }, id);
const claimOption = optional(
  fc.oneof(
    words(one('FORCE', 'force', 'JUSTID', 'IDLE', 'x')),
    words('IDLE', one('2000000', '-5', 'x')),
    words('TIME', one('-1', '9000000000000', 'x')),
    words('RETRYCOUNT', count),
    words('LASTID', id),
  ),
);

const STREAMS_WITH_GROUPS: readonly Words[] = ['a', 'b'].flatMap((name) => [
  ['XGROUP', 'CREATE', name, 'g', '0', 'MKSTREAM'],
  ...['1', '2', '3', '4', '5', '6'].map((value) => ['XADD', name, '1-*', 'f', value]),
]);

/** Redis 7.2 creates a consumer at its first request, but 7.0 at its first entry, so create it explicitly. */
function withConsumer(request: Words): Words[] {
  const [name = '', first = ''] = request;
  const keys = name === 'XREADGROUP' ? ['a', 'b', 'c'] : name.endsWith('CLAIM') ? [first] : [];
  return [...keys.map((each) => ['XGROUP', 'CREATECONSUMER', each, ...request.slice(2, 4)]), request];
}

/**
 * Removes timestamps, and rounds idle times to thousands of seconds. Also removes what Redis 7.2 has changed:
 * consumers have one more field, and trimmed entries count as read.
 */
function timeless(reply: string): string {
  return reply
    .replaceAll('\r\n', ' ')
    .replaceAll(/ (?:lag|entries-read) \S+/g, '')
    .replaceAll(/:\d{13} /g, 'moment ')
    .replaceAll(
      /(\*4 \$\d+ \d+-\d+ \$\d \S* |idle ):(\d+)/g,
      (_, before: string, ms: string) => `${before}${Math.floor(Number(ms) / 1e6)}`,
    )
    .replaceAll(/\$\d+ (?:inactive|active-time) \S+ /g, '')
    .replaceAll(/([*%])\d+ \$4 name/g, '$1 name');
}

export const STREAM_GROUPS: Family = {
  unordered: [],
  prepare: (requests) => [...STREAMS_WITH_GROUPS, ...requests.flatMap(withConsumer)],
  difference: (_, ours, redis) => {
    if (ours.startsWith('-ERR The + ID') && redis.startsWith('-ERR Invalid stream ID'))
      return 'Redis 7.4 has an error of its own for this ID';
    return timeless(ours) === timeless(redis) ? 'the clocks differ' : undefined;
  },
  requests: fc.oneof(
    { arbitrary: words('XADD', key, '1-*', 'f', 'v'), weight: 3 },
    words('XDEL', key, id),
    words('XTRIM', key, 'MAXLEN', one('0', '3', '5')),
    {
      arbitrary: joined(words('XGROUP', 'CREATE', key, group, id), optional(words('MKSTREAM')), entriesRead),
      weight: 2,
    },
    joined(words('XGROUP', 'setid', key, group, id), entriesRead),
    words('XGROUP', one('DESTROY', 'CREATE', 'HELP', 'x'), key, group),
    words('XGROUP', one('CREATECONSUMER', 'DELCONSUMER'), key, group, consumer),
    {
      arbitrary: joined(
        words('XREADGROUP', 'GROUP', group, consumer, 'COUNT', count),
        optional(words('NOACK')),
        fc.oneof(words('STREAMS', key, next), words('STREAMS', key, key, next, next)),
      ),
      weight: 8,
    },
    repeated(['XACK', key, group], [id], 3),
    words('XPENDING', key, group),
    {
      arbitrary: joined(
        words('XPENDING', key, group),
        optional(words('IDLE', idle)),
        words(start, fc.oneof(one('+'), start), count),
        optional(words(consumer)),
      ),
      weight: 3,
    },
    {
      arbitrary: joined(repeated(['XCLAIM', key, group, consumer, idle], [id], 3), claimOption, claimOption),
      weight: 4,
    },
    {
      arbitrary: joined(
        words('XAUTOCLAIM', key, group, consumer, idle, start),
        optional(words('COUNT', count)),
        optional(words(one('JUSTID', 'justid', 'x'))),
      ),
      weight: 2,
    },
    words('XINFO', one('GROUPS', 'STREAM'), key),
    words('XINFO', 'CONSUMERS', key, group),
    { arbitrary: words('XINFO', 'STREAM', key, 'FULL', 'COUNT', count), weight: 2 },
  ),
};
