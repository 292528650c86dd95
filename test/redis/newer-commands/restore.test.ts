/** `RESTORE` and `FUNCTION RESTORE` of what real servers dump, in each of their encodings. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { StoreReplica } from '../../../node/src/replica/testing/store-replica.ts';
import { REDIS, startRedis } from '../../../node/src/servers/resp/testing/redis-server.ts';
import { runServer } from '../../../node/src/servers/resp/testing/running-server.ts';
import { RespConnection } from '../../testing/resp-connection.ts';
import { needs, startReference } from './testing/comparison.ts';

const INTEGERS = [0, 127, 128, -1, 4095, -4096, 32767, -40000, 8388608, 2 ** 31, '-9223372036854775808'];
/** These lengths lie around those at which the size of a length changes. */
const TEXTS = [0, 63, 64, 125, 126, 4095, 4096, 16377, 16378, 16379, 70000].map((length) =>
  'x'.repeat(length),
);

const numbered = (count: number, words: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => words(index + 1)).join(' ');
const lines = (count: number, line: (index: number) => string): string[] =>
  Array.from({ length: count }, (_, index) => line(index + 1));

const STREAM_READS = ['XRANGE k - +', 'XLEN k'];
const GROUP_READS = [...STREAM_READS, 'XINFO GROUPS k', 'XPENDING k g', 'XREADGROUP GROUP g ann STREAMS k 0'];
const HASH_READS = ['HLEN k', `HMGET k ${numbered(700, (index) => `f${index}`)}`];
const SET_READS = ['SORT k ALPHA'];

type Value = readonly [writes: readonly string[], reads: readonly string[]];

const VALUES: readonly Value[] = [
  ...[...INTEGERS, ...TEXTS, '\xff\0\x80'].map((text): Value => [[`SET k ${text}`], ['GET k']]),
  [['PFADD k a b c'], ['PFCOUNT k']],
  [[`RPUSH k ${[...INTEGERS, ...TEXTS].join(' ')}`], ['LRANGE k 0 -1']],
  [[`RPUSH k ${numbered(5_000, (index) => `e${index}`)}`], ['LRANGE k 0 -1']],
  ...['1 -2', '1 70000', INTEGERS.join(' '), 'a 1 b', numbered(2_000, String), TEXTS.join(' ')].map(
    (members): Value => [[`SADD k ${members}`], SET_READS],
  ),
  ...[3, 700].flatMap((count): Value[] => [
    [[`HSET k ${numbered(count, (index) => `f${index} ${index * 99}`)}`], HASH_READS],
    [
      [`ZADD k inf top -inf low ${numbered(count, (index) => `${index / 4} m${index}`)}`],
      ['ZRANGE k 0 -1 WITHSCORES'],
    ],
  ]),
  [['XADD k MAXLEN 0 5-5 a b'], [...STREAM_READS, 'XADD k 5-* a b']],
  [['XGROUP CREATE k g $ MKSTREAM'], GROUP_READS],
  [['XADD k 1-9 a b', 'XADD k 18446744073709551615-1 a c'], STREAM_READS],
  [
    [
      ...lines(250, (index) => `XADD k ${index}-${index % 3} f ${index}${index % 7 === 0 ? ' other x' : ''}`),
      'XGROUP CREATE k g 0',
      'XGROUP CREATE k a $',
      'XGROUP CREATECONSUMER k g idle',
      'XREADGROUP GROUP g bob COUNT 5 STREAMS k >',
      'XREADGROUP GROUP g ann COUNT 120 STREAMS k >',
      'XCLAIM k g ann 0 2-2',
      'XDEL k 7-1 200-2',
      'XTRIM k MINID 4',
    ],
    GROUP_READS,
  ],
];

const FIELD_TTLS = [3, 700].map((count): Value => [
  [
    `HSET k ${numbered(count, (index) => `f${index} ${index}`)}`,
    'HPEXPIREAT k 4000000000000 FIELDS 1 f1',
    'HPEXPIREAT k 4000000000777 FIELDS 1 f3',
  ],
  [...HASH_READS, 'HPEXPIRETIME k FIELDS 3 f1 f2 f3'],
]);

function contentOf(bulk: string | undefined = ''): string {
  return bulk.slice(bulk.indexOf('\n') + 1, -2);
}

async function compareLibraries(ours: RespConnection, theirs: RespConnection): Promise<void> {
  for (const name of ['a', 'b']) {
    const body = `redis.register_function('${name}', function() return '${name.repeat(99)}' end)`;
    await theirs.ask('FUNCTION', 'LOAD', 'REPLACE', `#!lua name=${name}\n${body}`);
  }
  const payload = contentOf(await theirs.ask('FUNCTION', 'DUMP'));
  const requests = [
    ['FUNCTION', 'FLUSH'],
    ...['APPEND', 'REPLACE', 'FLUSH'].map((policy) => ['FUNCTION', 'RESTORE', payload, policy]),
    ['FUNCTION', 'RESTORE', payload.slice(1)],
    ['FUNCTION', 'LIST', 'LIBRARYNAME', 'a', 'WITHCODE'],
    ['FCALL', 'b', '0'],
  ];
  assert.deepEqual(await ours.pipeline(requests), await theirs.pipeline(requests));
}

async function compare(t: TestContext, port: number, values: readonly Value[]): Promise<void> {
  const replica = new StoreReplica();
  replica.nowMs = Date.now();
  const ours = await RespConnection.open((await runServer(t, replica)).port);
  const theirs = await RespConnection.open(port);
  t.after(() => [ours, theirs].forEach((connection) => connection.close()));
  for (const compression of ['yes', 'no']) {
    await theirs.ask('CONFIG', 'SET', 'rdbcompression', compression);
    for (const [writes, reads] of values) {
      const title = writes[0]?.slice(0, 40);
      await theirs.pipeline(['DEL k', ...writes].map((line) => line.split(' ')));
      const payload = contentOf(await theirs.ask('DUMP', 'k'));
      assert.equal(await ours.ask('RESTORE', 'k', '0', payload, 'REPLACE'), '+OK\r\n', title);
      const requests = ['TYPE k', ...reads].map((line) => line.split(' '));
      assert.deepEqual(await ours.pipeline(requests), await theirs.pipeline(requests), title);
    }
    await compareLibraries(ours, theirs);
  }
}

test('RESTORE accepts the payloads of the installed Redis', { skip: !existsSync(REDIS) }, async (t) => {
  await compare(t, await startRedis(t), VALUES);
});

for (const reference of ['Redis 8', 'Valkey'] as const) {
  test(`RESTORE accepts the payloads of ${reference}`, needs(reference), async (t) => {
    await compare(t, await startReference(t, reference), [...VALUES, ...FIELD_TTLS]);
  });
}
