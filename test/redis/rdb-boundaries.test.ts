/** Real servers load our RDB data at each size and number at which one of its encodings changes. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { REDIS, startRedisProgram } from '../../node/src/servers/resp/testing/redis-server.ts';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import type { Words } from '../testing/families/family.ts';
import { paxosctlAt, succeeded } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { assertSameContents, call, connectTo } from '../testing/redis-contents.ts';
import { needs, programOf } from './newer-commands/testing/comparison.ts';

const around = (...limits: number[]): number[] => limits.flatMap((limit) => [limit - 1, limit, limit + 1]);
const numbers = (length: number): string[] => Array.from({ length }, (_, index) => String(index));

function collections(name: string, texts: readonly string[]): Words[] {
  const pairs = texts.flatMap((text) => [text, text]);
  return [
    ['RPUSH', `list ${name}`, ...texts],
    ['SADD', `set ${name}`, ...texts],
    ['ZADD', `zset ${name}`, ...texts.flatMap((text) => ['1', text])],
    ['HSET', `hash ${name}`, ...pairs],
    ['XADD', `stream ${name}`, '1-1', ...pairs],
  ];
}

const WRITES: readonly Words[] = [
  ...around(1, 63, 125, 4095, 16_378, 16_383).flatMap((bytes) => [
    ['SET', `string ${bytes}`, 'x'.repeat(bytes)],
    ...collections(`of ${bytes} bytes`, ['x'.repeat(bytes)]),
  ]),
  ...around(2_097_146).map((bytes) => ['XADD', `stream of ${bytes} bytes`, '1-1', 'f', 'x'.repeat(bytes)]),
  ...[63, 64, 127, 128, 16_383, 16_384].flatMap((count) => collections(`of ${count}`, numbers(count))),
  // With eight further items, these straddle the 65,535 items that a listpack can count.
  ...[65_526, 65_528].map((count) => ['XADD', `stream of ${count}`, '1-1', ...numbers(count)]),
  // An ID is stored as its distance from the first one, which is positive for the time and negative here for
  // the sequence number.
  ...[0, ...around(2 ** 7, 2 ** 15, 2 ** 31, 2 ** 32)].map((distance) => [
    'XADD',
    'stream of IDs',
    `${1 + distance}-${2 ** 33 - distance}`,
    'f',
    'v',
  ]),
];

const OLDER = /needs Redis 5\.0 to 8\.6, or Valkey up to 9\.0/;

const SERVERS = [
  {
    name: 'the installed Redis',
    program: REDIS,
    skip: !existsSync(REDIS),
    target: 'redis-8.6',
    summary: OLDER,
  },
  ...(
    [
      ['Redis 8', 'redis', /needs Redis 8\.8 or newer .*--target redis-8\.6/],
      ['Valkey', 'valkey', /needs Valkey 9\.1 or newer .*--target valkey-9\.0/],
      ['Redis 8.6', 'redis-8.6', OLDER],
      ['Valkey 9.0', 'valkey-9.0', OLDER],
    ] as const
  ).map(([name, target, summary]) => ({
    name,
    program: programOf(name),
    skip: needs(name).skip,
    target,
    summary,
  })),
];

for (const { name, program, skip, target, summary } of SERVERS) {
  test(`${name} loads the file and the payloads of the target ${target}`, { skip }, async (t) => {
    const cluster = await RealCluster.start(t, 1);
    const ours = await connectTo(t, cluster.address(0).redisPort);
    for (const reply of await ours.pipeline(WRITES)) assert.match(reply ?? '', /^[^-]/);
    const directory = temporaryDirectory(t, 'boundaries');
    const file = path.join(directory, 'dump.rdb');
    const said = succeeded(
      await paxosctlAt(cluster, [0], ['export', file, '--format=rdb', '--target', target]),
    );
    assert.match(said.out, summary);
    const options = ['--dir', directory, '--sanitize-dump-payload', 'yes'];
    const theirs = await connectTo(t, await startRedisProgram(t, program, options));
    await eventually('the file is loaded', async () => typeof (await call(theirs, 'DBSIZE')) === 'number');
    await assertSameContents(theirs, ours);

    assert.equal(await call(theirs, 'FLUSHALL'), 'OK');
    assert.equal(await call(ours, 'CONFIG', 'SET', 'dump-format', target), 'OK');
    for (const key of (await call(ours, 'KEYS', '*')) as string[]) {
      const payload = (await call(ours, 'DUMP', key)) as string;
      assert.equal(await call(theirs, 'RESTORE', key, '0', payload), 'OK', key);
      if (!key.startsWith('stream')) continue;
      const backwards = ['XREVRANGE', key, '+', '-'];
      assert.deepEqual(await call(theirs, ...backwards), await call(ours, ...backwards), key);
    }
    await assertSameContents(theirs, ours);
  });
}
