/** JSON documents are sharded like other keys, and search indexes stay out of the sharded database. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EXIT } from '../../node/lib/cli/exit-code.ts';
import {
  assertDocuments,
  assertNotRebuilt,
  assertSearchable,
  markIndex,
  run,
  writeDocuments,
} from '../testing/indexed-documents.ts';
import { succeeded } from '../testing/paxosctl.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { call, connectTo } from '../testing/redis-contents.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { askShard } from './testing/rebuilt-shards.ts';

test('a split moves documents, and leaves the index of another database on shard 0', async (t) => {
  const cluster = await ShardedCluster.start(t, { shards: 0 });
  const first = cluster.shard(0);
  const gateway = await RealGateway.start(first.cluster, { t });
  const [sharded, other] = [await connectTo(t, gateway.port), await connectTo(t, gateway.port)];
  await run(other, 'SELECT 1');
  for (const client of [sharded, other]) await writeDocuments(client);
  await markIndex(other);

  const check = await first.paxosctl(['shards', 'check']);
  assert.equal(check.code, EXIT.no);
  assert.match(check.out, /^search-index .*cannot be enabled while database 0 has a search index/ms);
  await assert.rejects(cluster.enable(), /database 0 has a search index/);
  await run(sharded, 'FT.DROPINDEX notes');
  succeeded(await first.paxosctl(['shards', 'check']));

  await cluster.growTo(2);
  await assertDocuments(sharded);
  for (const [shard, site] of cluster.shards.entries()) {
    const key = cluster.keyIn(shard);
    await run(sharded, `JSON.SET ${key} $ []`, `JSON.ARRAPPEND ${key} $ ${shard}`);
    assert.equal(await askShard(t, site, 'JSON.GET', key), `[${shard}]`);
  }
  await assert.rejects(run(sharded, 'FT.CREATE late SCHEMA a TAG'), /sharded database/);
  await assert.rejects(run(sharded, 'FT.AGGREGATE late * WITHCURSOR'), /sharded database/);
  const [, cursor] = (await call(other, ...'FT.AGGREGATE notes * WITHCURSOR COUNT 1'.split(' '))) as [
    unknown,
    number,
  ];
  await run(other, `FT.CURSOR READ notes ${cursor}`, `FT.CURSOR DEL notes ${cursor}`);
  await assertNotRebuilt(other);
  const second = cluster.shard(1);
  assert.partialDeepStrictEqual(await second.cluster.status(0), { search: { count: 0 } });

  const { error } = succeeded(await second.paxosctl(['export', '--format=rdb', '--allow-incomplete-search']));
  assert.match(error, /^SELECT 1\nFT.CREATE notes ON JSON /m);
  const input = Buffer.from(succeeded(await second.paxosctl(['export'])).out, 'latin1');
  await run(sharded, 'FLUSHALL');
  succeeded(await second.paxosctl(['import'], { input }));
  await assertDocuments(sharded);
  await assertSearchable(other);
});
