/** Reads that grow as they run, from more clients than the memory of a replica can serve at once. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { THOROUGH, THOROUGH_ONLY } from '../../node/lib/testing/thorough.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { RespConnection, type ReplyValue, valueOf } from '../testing/resp-connection.ts';

const CLIENTS = THOROUGH ? 120 : 30;
const DOCUMENTS = 2_000;

const numbers = (count: number): number[] => Array.from({ length: count }, (_, index) => index);
const title = (index: number): string => String(index).padStart(4, '0').padEnd(1_000, 't');
const absent = (count: number, length: number): string =>
  numbers(count)
    .map((index) => `a${index}`.padEnd(length, 'x'))
    .join('|');
const search = (query: string, ...options: string[]): string[] => [
  'FT.SEARCH',
  'books',
  query,
  'NOCONTENT',
  'DIALECT',
  '2',
  ...options,
];

const READS: Record<string, readonly [request: string[], reply: ReplyValue]> = {
  'the last page of a sorted search': [
    search('*', 'SORTBY', 'title', 'LIMIT', String(DOCUMENTS - 1), '1'),
    [DOCUMENTS, `book:${DOCUMENTS - 1}`],
  ],
  'a long list of tags': [search(`@code:{${absent(12_000, 32)}|c7}`), [1, 'book:7']],
  'a long list of words': [search(`${absent(6_000, 6)}|w7`), [1, 'book:7']],
  'a path in a large document': [['JSON.GET', 'shelf', '$[*].last'], '[true]'],
};

test('reads that do not fit into memory together take turns', async (t) => {
  const cluster = await RealCluster.start(t, 1, { memoryLimit: '256MiB' });
  const { redisPort } = cluster.address(0);
  const gateway = await RealGateway.start(cluster, { t });
  const writer = await RespConnection.open(redisPort);
  t.after(() => writer.close());
  const shelf = [...numbers(DOCUMENTS).map((index) => ({ title: title(index) })), { last: true }];
  await writer.pipeline([
    'FT.CREATE books SCHEMA title TAG SORTABLE code TAG text TEXT'.split(' '),
    ...numbers(DOCUMENTS).map((index) =>
      `HSET book:${index} title ${title(index)} code c${index} text w${index}`.split(' '),
    ),
    ['JSON.SET', 'shelf', '$', JSON.stringify(shelf)],
  ]);
  const ways = [
    ['directly', redisPort, ['EXISTS', 'shelf']],
    ['through a gateway', gateway.port, ['SET', 'written', '1']],
    ['as a stale read', redisPort, ['READONLY']],
    ['after a write', redisPort, ['SET', 'written', '1']],
  ] as const;

  for (const [row, [name, [request, expected]]] of Object.entries(READS).entries())
    for (const [column, [way, port, first]] of ways.entries())
      await t.test(`${name}, ${way}`, row === column ? {} : THOROUGH_ONLY, async (each) => {
        const replies = numbers(CLIENTS).map(async () => {
          const client = await RespConnection.open(port);
          each.after(() => client.close());
          const [, reply] = await Promise.all([client.ask(...first), client.ask(...request)]);
          return reply && valueOf(reply);
        });
        for (const reply of await Promise.all(replies)) assert.deepEqual(reply, expected);
        assert.deepEqual(
          cluster.lines(0).filter((line) => /closed the connection/.test(line)),
          [],
        );
      });
});
