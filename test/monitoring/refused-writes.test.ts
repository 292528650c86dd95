/** The status, the log and paxosctl report when a quota stops writes. `full-disk.test.ts` covers disks. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { paxosctlAt, statusOnceLed } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { allAccept, allRefuse } from '../testing/refused-writes.ts';
import { RespConnection } from '../testing/resp-connection.ts';

const MIB = 1024 * 1024;
const OK = '+OK\r\n';

test('every replica reports a quota that stops writes, without a failed write', async (t) => {
  const cluster = await RealCluster.start(t, 2, { memoryLimit: '1GiB' });
  const client = await RespConnection.open(cluster.address(0).redisPort);
  t.after(() => client.close());
  const configure = async (...words: string[]) =>
    assert.equal(await client.ask('CONFIG', 'SET', ...words), OK);
  const logged = (pattern: RegExp) =>
    eventually(`all replicas log ${pattern}`, () =>
      cluster.indexes.every((index) => cluster.lines(index).some((line) => pattern.test(line)))
        ? true
        : undefined,
    );
  assert.equal(await client.ask('SET', 'large', 'v'.repeat(2 * MIB)), OK);
  const { usage, ...status } = (await cluster.status(0)) ?? assert.fail('no status');
  assert(usage !== undefined && !('writesRefused' in status));
  assert.deepEqual(
    [usage.configuredQuotaBytes, usage.budgetEnforced, usage.memoryLimitBytes],
    [0, true, 1024 * MIB],
  );
  assert(
    usage.dataBytes > 2 * MIB &&
      usage.dataBytes < usage.memoryBytes &&
      usage.memoryBytes < usage.safeQuotaBytes,
  );
  assert(usage.diskUsedBytes > 2 * MIB && usage.diskUsedBytes < usage.diskTotalBytes);

  await configure('maxmemory', '1mb');
  await allRefuse(cluster, 'quota', /the data \(2\.\d MiB\) has reached the configured quota of 1\.0 MiB/);
  await logged(/Writes that add data are refused, because the data .* Delete keys/);
  const said = await statusOnceLed(() => paxosctlAt(cluster, [0], ['status']));
  assert.equal(said.code, 0);
  assert.match(
    said.error,
    /^Data: 2\.\d MiB of a quota of 1\.0 MiB\nMemory: .*\nDisk: .*\nWrites that add data are refused, /m,
  );
  assert.match((await client.ask('SET', 'small', 'v')) ?? '', /^-OOM /);
  await configure('maxmemory', '0');
  await allAccept(cluster);
  await logged(/writes that add data are accepted again/);

  await configure('db0-maxmemory', '1mb');
  await allRefuse(cluster, 'quota', /in database 0 \(2\.\d MiB of 1\.0 MiB\)/);
  await configure('db0-maxmemory-policy', 'allkeys-lru');
  await allAccept(cluster);

  await configure('enforce-memory-budget', 'no');
  await eventually('the exemption is reported', async () =>
    (await cluster.status(0))?.usage?.budgetEnforced === false ? true : undefined,
  );
});
