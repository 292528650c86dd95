import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  Double,
  ErrorReply,
  KeyedReply,
  MapReply,
  NULL_ARRAY,
  OK,
  Resp3Scalar,
  Status,
} from '../../../../lib/redis/reply.ts';
import { Failure } from '../../../replica/replica-api.ts';
import { NO_REPLY } from './client-reply.ts';
import type { ClientReply } from './client-reply.ts';
import { encodeReply } from './encoder.ts';
import { piecesOf } from './reply-pieces.ts';

const CASES: readonly (readonly [string, ClientReply, string, string])[] = [
  ['a bulk string', 'h\xe9\r\n', '$4\r\nh\xe9\r\n\r\n', '$4\r\nh\xe9\r\n\r\n'],
  ['an empty bulk string', '', '$0\r\n\r\n', '$0\r\n\r\n'],
  ['a status', OK, '+OK\r\n', '+OK\r\n'],
  ['an integer', -7, ':-7\r\n', ':-7\r\n'],
  ['a big integer', 2n ** 63n - 1n, ':9223372036854775807\r\n', ':9223372036854775807\r\n'],
  ['an integer above 2^53', 2 ** 62, ':4611686018427387904\r\n', ':4611686018427387904\r\n'],
  ['an integer above 64 bits', 2n ** 63n, ':9223372036854775807\r\n', ':9223372036854775807\r\n'],
  ['an integer below 64 bits', -1e21, ':-9223372036854775808\r\n', ':-9223372036854775808\r\n'],
  ['an infinite integer', Infinity, ':9223372036854775807\r\n', ':9223372036854775807\r\n'],
  ['a fraction and NaN as integers', [-1.5, Number.NaN], '*2\r\n:-1\r\n:0\r\n', '*2\r\n:-1\r\n:0\r\n'],
  ['a status with line ends', new Status('a\r\nb'), '+a  b\r\n', '+a  b\r\n'],
  ['NaN as a double', new Double(Number.NaN), '$3\r\nnan\r\n', ',nan\r\n'],
  ['a big number', new Resp3Scalar('(-12'), '$3\r\n-12\r\n', '(-12\r\n'],
  ['a big number that is no number', new Resp3Scalar('(1 2'), '$3\r\n1 2\r\n', '$3\r\n1 2\r\n'],
  ['nil', null, '$-1\r\n', '_\r\n'],
  ['a nil array', NULL_ARRAY, '*-1\r\n', '_\r\n'],
  ['nothing', NO_REPLY, '', ''],
  ['an error', new ErrorReply('ERR a\r\nb'), '-ERR a  b\r\n', '-ERR a  b\r\n'],
  ['a double', new Double(1.5), '$3\r\n1.5\r\n', ',1.5\r\n'],
  ['a large double', new Double(1.5e30), '$7\r\n1.5e+30\r\n', ',1.5e+30\r\n'],
  [
    'a coordinate',
    new Double(13.361389338970184, true),
    '$20\r\n13.36138933897018433\r\n',
    ',13.36138933897018433\r\n',
  ],
  ['infinity', new Double(Number.NEGATIVE_INFINITY), '$4\r\n-inf\r\n', ',-inf\r\n'],
  ['an empty array', [], '*0\r\n', '*0\r\n'],
  [
    'nested arrays',
    [1, [null, 'a'], []],
    '*3\r\n:1\r\n*2\r\n$-1\r\n$1\r\na\r\n*0\r\n',
    '*3\r\n:1\r\n*2\r\n_\r\n$1\r\na\r\n*0\r\n',
  ],
  ['a map', new MapReply([['k', 1]]), '*2\r\n$1\r\nk\r\n:1\r\n', '%1\r\n$1\r\nk\r\n:1\r\n'],
  [
    'what belongs to keys',
    new KeyedReply([['k', 1]]),
    '*1\r\n*2\r\n$1\r\nk\r\n:1\r\n',
    '%1\r\n$1\r\nk\r\n:1\r\n',
  ],
];

for (const [what, answer, resp2, resp3] of CASES) {
  test(`${what} in both protocols`, () => {
    assert.equal(encodeReply(answer, 2), resp2);
    assert.equal(encodeReply(answer, 3), resp3);
    assert.equal([...piecesOf(answer, 2)].join(''), resp2);
    assert.equal([...piecesOf(answer, 3)].join(''), resp3);
  });
}

test('the two kinds of failure have different first words, and claim nothing about an earlier attempt', () => {
  assert.equal(
    encodeReply(new Failure('notDone', 'no leader'), 2),
    '-CLUSTERDOWN no leader; this request was not executed, but an earlier attempt may have been\r\n',
  );
  assert.match(
    encodeReply(new Failure('unknown', 'timed out'), 2),
    /^-UNKNOWNOUTCOME timed out; the write may or may not take effect\r\n$/,
  );
});
