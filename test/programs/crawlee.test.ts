/** Crawlee keeps its queue in the cluster, and remembers the pages that it has seen in Bloom filters. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { RealCluster, LIMITED_REPLICAS } from '../testing/real-cluster.ts';
import { call, connectTo } from '../testing/redis-contents.ts';
import { folderOf, installAll, pythonFor } from './testing/languages.ts';

const PAGES = 200;
const skip = (await installAll(['crawlee'])).get('crawlee') ?? false;

test(`Crawlee visits each of ${PAGES} linked pages once`, { skip }, async (t) => {
  const cluster = await RealCluster.start(t, 3, LIMITED_REPLICAS);
  const port = cluster.address(((await cluster.leader()) + 1) % cluster.indexes.length).redisPort;
  const { stdout } = await promisify(execFile)(pythonFor('crawlee'), ['crawler_app.py', String(PAGES)], {
    cwd: folderOf('crawlee'),
    env: { ...process.env, REDIS_PORT: String(port) },
    signal: t.signal,
  });
  assert.equal(stdout, `${PAGES} pages, at most 1 visit each, ${PAGES} results\n`);
  const client = await connectTo(t, port);
  for (const filter of ['added', 'handled'])
    assert.equal(await call(client, 'BF.CARD', `request_queues:default:${filter}_bloom_filter`), PAGES);
  await cluster.assertSameState();
});
