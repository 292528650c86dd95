/** The console of a sharded cluster, in a real browser. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { RespConnection } from '../../testing/resp-connection.ts';
import { ShardedCluster } from '../../testing/sharded-cluster.ts';
import { reportSlowed } from '../../testing/slowed-gateway.ts';
import { startBrowser, withoutBrowser } from './browser.ts';
import { openConsole } from './testing/console-page.ts';

test('the console follows a split, and names the shard that fails', { skip: withoutBrowser }, async (t) => {
  const cluster = await ShardedCluster.start(t, { shards: 1 });
  const split = await cluster.beginSplit();
  const browser = await startBrowser();
  t.after(() => browser.close());
  const opened = await openConsole(browser, split.target.cluster, 0);
  const shows = (selector: string, pattern: RegExp): Promise<unknown> =>
    eventually(`${selector} shows ${pattern}`, async () =>
      pattern.test((await opened.texts(selector)).join('|')),
    );
  await shows('.sentence', /Shard 0 is splitting: the hash slots 8192-16383 /);
  await shows('#overview dd', /^new shard 1\s*lag: /);
  assert.doesNotMatch(await opened.text('body'), /standby|switchover/i);

  await split.finish();
  for (const shard of [0, 1]) {
    const url = `http://127.0.0.1:${cluster.address(shard).httpPort}/v1/kv/${cluster.keyIn(shard)}`;
    assert.ok((await fetch(url, { method: 'PUT', body: 'blue' })).ok);
  }
  await shows('.sentence', /^Healthy: 2 of 2 shards serving[^|]*$/);
  await shows('#shards tbody tr', /^0\s+serving\s+0-8191.*\|1 \(this one\)\s+serving\s+8192-16383.* \/s/s);
  await shows('#keys h2', /only the keys of shard 1/);
  await opened.page.click('#keys button.main');
  await shows('.key-list span', new RegExp(`^${cluster.keyIn(1)}$`));
  assert.doesNotMatch(await opened.text('body'), /standby|switchover/i);

  await cluster.shard(0).cluster.end();
  await shows('.sentence', /^Shard 0 is not reachable/);
  assert.deepEqual(opened.complaints, []);
});

test(
  'the console shows what shards would refuse, and slowed pipelines',
  { skip: withoutBrowser },
  async (t) => {
    const cluster = await ShardedCluster.start(t, { shards: 0, replicas: 3 });
    const group = cluster.shard(0).cluster;
    const client = await RespConnection.open(cluster.address(0, 1).redisPort);
    await client.pipeline([
      ['CLIENT', 'SETNAME', '<b>shop'],
      ['SINTER', 'a', 'b'],
    ]);
    client.close();
    const browser = await startBrowser();
    t.after(() => browser.close());
    const opened = await openConsole(browser, group, 0);
    const shows = (selector: string, pattern: RegExp): Promise<unknown> =>
      eventually(`${selector} shows ${pattern}`, async () =>
        pattern.test((await opened.texts(selector)).join('|')),
      );
    await shows('#shard-check h2', /would refuse/);
    await opened.page.click('#shard-check button');
    await shows('#shard-check tbody tr', /^cross-slot.*one hash tag.*sinter.*127\.0\.0\.1.*<b>shop[^|]*$/s);
    await shows('#shard-check p', /^1 finding from 3 replicas/);

    await cluster.enable();
    await reportSlowed(t, group, 'node-7');
    await shows('.sentence', /^Healthy.*\|Pipelines through the gateway node-7 are slowed/s);
    assert.deepEqual(opened.complaints, []);
  },
);
