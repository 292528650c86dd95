/** Bloom filters in restarts, backups, exports, imports and restores of keys. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { RECORDED_ITEMS, RECORDED_PAYLOAD } from '../../node/lib/redis/testing/recorded-filter.ts';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import { writeFilters } from '../testing/bloom-filters.ts';
import { run } from '../testing/indexed-documents.ts';
import { paxosctlAt, succeeded } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { connectTo } from '../testing/redis-contents.ts';
import { ArchivedCluster } from './restore-keys/testing/archived-cluster.ts';

test('filters survive a restart and pass the content check', async (t) => {
  const cluster = await RealCluster.start(t);
  const assertFilters = await writeFilters(await connectTo(t, cluster.address(0).redisPort));
  // One replica loads a snapshot, and the others replay the log.
  const admin = `http://127.0.0.1:${cluster.address(0).adminPort}`;
  assert.ok((await fetch(`${admin}/v1/snapshot`, { method: 'POST' })).ok);
  await cluster.kill(...cluster.indexes);
  for (const index of cluster.indexes) cluster.restart(index);
  await cluster.allReady();
  for (const { redisPort } of cluster.addresses) await assertFilters(await connectTo(t, redisPort));
  assert.match(succeeded(await paxosctlAt(cluster, cluster.indexes, ['verify'])).out, /same/);
});

test('filters are exported and imported', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const cwd = temporaryDirectory(t, 'filters');
  const ctl = (line: string) => paxosctlAt(cluster, [0], line.split(' '), { cwd });
  const client = await connectTo(t, cluster.address(0).redisPort);
  const assertFilters = await writeFilters(client);
  succeeded(await ctl('backup backup'));

  for (const [index, format] of ['json', 'resp', 'rdb', 'rdb --from backup'].entries())
    await t.test(`with --format ${format}`, async () => {
      succeeded(await ctl(`export ${index} --format ${format}`));
      await run(client, 'FLUSHALL', 'BF.ADD large absent');
      succeeded(await ctl(`import ${index} --existing replace`));
      await assertFilters(client);
    });

  await t.test('from a file of Redis, in which a filter with other hashes can be skipped', async () => {
    const value = RECORDED_PAYLOAD.slice(1, -10);
    const otherHashes = value.replace('\x02\x04\x02\x05', '\x02\x04\x02\x01');
    const dump = `REDIS0004\x07\x03old${otherHashes}\x07\x05redis${value}\xff`;
    writeFileSync(path.join(cwd, 'dump.rdb'), dump, 'latin1');
    assert.match((await ctl('import dump.rdb')).error, /key "old" .*Bloom filter.*\n.*--skip-unsupported/);
    assert.match(succeeded(await ctl('import dump.rdb --skip-unsupported list')).error, /1 skipped key/);
    const answers = await run(client, `BF.MEXISTS redis ${RECORDED_ITEMS.join(' ')}`);
    assert.deepEqual(
      answers,
      RECORDED_ITEMS.map(() => 1),
    );
  });
});

test('filters are restored after a flush', async (t) => {
  const archived = await ArchivedCluster.start(t);
  const assertFilters = await writeFilters(archived.client);
  succeeded(await archived.restoreKeys([await archived.flush(), '--yes']));
  await assertFilters(archived.client);
});
