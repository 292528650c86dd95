/**
 * Two shards with their backups and their archive. The split is in the logs of both directories and of the
 * archive, and its result is in the backups.
 */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import { freePortBase } from '../../../node/local/free-ports.ts';
import { addressesOf } from '../../../node/local/options.ts';
import { askShard, assertOneOwner } from '../../sharding/testing/rebuilt-shards.ts';
import { incrementSpreadKeys, SPREAD_KEYS } from '../../sharding/testing/spread-keys.ts';
import { replyOf } from '../../standby/testing/single-requests.ts';
import { jsonOf, succeeded } from '../../testing/paxosctl.ts';
import { RespConnection } from '../../testing/resp-connection.ts';
import type { Site } from '../../testing/standby.ts';
import { untilSwept } from '../../testing/stepped-split.ts';
import type { RecordedSites } from './recorded-sites.ts';
import { requests, runRedisProgram } from './redis-program.ts';

/** The hash tag `b` belongs to shard 0, and `a` to shard 1. */
const SHARD_PROGRAM = requests(`
  GET {b}none | GET {a}none | MGET {a}none {b}none | DBSIZE | CLUSTER INFO | CLUSTER SLOTS | CLUSTER SHARDS
  SWAPDB 0 1 | SELECT 1 | GET {a}whole
`);

/** The keys of a JSON document in each shard. */
const DOCUMENTS = ['{b}document', '{a}document'];
const DOCUMENT = '{"t":"running"}';

export async function recordShards(_t: TestContext, sites: RecordedSites): Promise<void> {
  const source = await sites.start();
  const { clusterPort, redisPort } = source.cluster.address(0);
  assert.equal(await replyOf(source.cluster, ['SELECT', '1'], ['SET', '{a}whole', 'on shard 0']), 'OK');
  for (const key of DOCUMENTS)
    assert.equal(await replyOf(source.cluster, ['JSON.SET', key, '$', DOCUMENT]), 'OK');
  const create = 'FT.CREATE index ON JSON SCHEMA $.t AS t TEXT'.split(' ');
  assert.equal(await replyOf(source.cluster, ['SELECT', '1'], create), 'OK');
  assert.equal(await replyOf(source.cluster, ['SELECT', '1'], ['JSON.SET', 'indexed', '$', DOCUMENT]), 'OK');
  succeeded(await source.paxosctl(['shards', 'enable']));
  await incrementSpreadKeys(clusterPort, 1);
  succeeded(await source.paxosctl(['snapshot']));
  const archivers = [await sites.archive(source)];

  const portBase = await freePortBase(1);
  const split = ['shards', 'split', `--to=127.0.0.1:${addressesOf(portBase, 0).adminPort}`];
  succeeded(await source.paxosctl([...split, '--no-wait']));
  const { site: target } = await sites.create(
    ['seed', ...source.argumentsAs('primary'), '--shard=1'],
    portBase,
  );
  archivers.push(await sites.archive(target));
  await incrementSpreadKeys(clusterPort, 2);
  succeeded(await source.paxosctl(split));
  for (const site of [source, target]) await untilSwept(site);
  await incrementSpreadKeys(clusterPort, 3);

  succeeded(await source.paxosctl(['backup', sites.path('backup')]));
  await Promise.all(archivers.map((archiver) => archiver.caughtUp()));
  await Promise.all(archivers.map((archiver) => archiver.stop('SIGTERM')));
  await sites.keep(source, 'shard-0');
  await sites.keep(target, 'shard-1');
  sites.write('port-bases.json', [redisPort, portBase]);
}

/** The shards find each other at their recorded ports, which the caller must have reserved. */
export async function useShards(t: TestContext, sites: RecordedSites): Promise<void> {
  const portBases = sites.read('port-bases.json') as number[];

  await t.test('the directories serve their hash slots', async (step) => {
    const shards = await Promise.all(
      portBases.map((portBase, shard) => sites.open(`shard-${shard}`, { portBase })),
    );
    const first = await assertServe(step, sites, shards);
    await sites.run('shards status', ['--endpoints', first.endpoints]);
    for (const [shard, site] of shards.entries()) {
      await sites.get(`shard ${shard}`, site, '/v1/replication');
      for (const port of ['redisPort', 'clusterPort'] as const) {
        const connection = await RespConnection.open(site.cluster.address(0)[port]);
        sites.answers[`shard ${shard} ${port}`] = await runRedisProgram(connection, SHARD_PROGRAM);
        connection.close();
      }
    }
    await Promise.all(shards.map(({ cluster }) => cluster.end()));
  });

  const join = async (step: TestContext, shards: readonly Site[]): Promise<void> => {
    await sites.run('shards join', ['--shards=2', ...shards.map(({ endpoints }) => `--group=${endpoints}`)]);
    await assertServe(step, sites, shards);
  };
  await t.test('the shards are restored from their backups', async (step) => {
    const first = await sites.create(['restore', sites.path('backup.shard-0'), '--shard=0']);
    const second = await sites.create(['restore', sites.path('backup.shard-1'), '--shard=1']);
    await join(step, [first.site, second.site]);
  });
  await t.test('the shards are restored from their archive', async (step) => {
    const restore = ['restore', '--from', sites.path('archive')];
    const { site, said } = await sites.create([...restore, '--shard=0']);
    const [{ time }] = jsonOf(said) as [{ time: string }];
    const second = await sites.create([...restore, '--shard=1', '--time', time]);
    await join(step, [site, second.site]);
  });
}

/** Returns shard 0. */
async function assertServe(t: TestContext, sites: RecordedSites, shards: readonly Site[]): Promise<Site> {
  const [first = assert.fail('there is no shard')] = shards;
  if (sites.hasDocuments) await takeDocuments(t, first, shards);
  await assertOneOwner(t, shards, Object.fromEntries(SPREAD_KEYS.map((key) => [key, '3'])));
  await incrementSpreadKeys(first.cluster.address(0).clusterPort, 4);
  assert.equal(await replyOf(first.cluster, ['SELECT', '1'], ['GET', '{a}whole']), 'on shard 0');
  return first;
}

/** Checks the documents, and deletes those of database 0, so that only strings remain there. */
async function takeDocuments(t: TestContext, first: Site, shards: readonly Site[]): Promise<void> {
  for (const [shard, site] of shards.entries()) {
    const key = DOCUMENTS[shard] ?? '';
    await untilSwept(site);
    assert.equal(await askShard(t, site, 'JSON.GET', key), DOCUMENT);
    assert.equal(await askShard(t, site, 'JSON.DEL', key), 1);
  }
  const found = await replyOf(first.cluster, ['SELECT', '1'], ['FT.SEARCH', 'index', 'runs']);
  assert.deepEqual(found, [1, 'indexed', ['$', DOCUMENT]]);
}
