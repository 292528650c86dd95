/** Real replicas whose data exceeds their memory. */
import assert from 'node:assert/strict';
import { closeSync, openSync, readdirSync, readlinkSync, writeSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { askOnce, RespConnection } from '../testing/resp-connection.ts';

const MIB = 1024 * 1024;
const JOB_BYTES = 100_000;
/** They take about twice the safe quota of 36 MiB. */
const JOBS = 700;
const VOLUME_QUOTA = `maxmemory:${256 * MIB}\r`;

const jobOf = (number: number): string => `${number}:`.padEnd(JOB_BYTES, 'j');
const skip = process.platform !== 'linux' && 'only Linux shows files without a name';

async function start(t: TestContext, variables: Readonly<Record<string, string>> = {}) {
  const environment = { PAXOSKV_VOLUME_SIZE: '2GiB', ...variables };
  const cluster = await RealCluster.start(t, 1, { memoryLimit: '256MiB', environment });
  return { cluster, port: cluster.address(0).redisPort };
}

/** Returns the last reply. */
async function enqueue(port: number): Promise<string | undefined> {
  const connection = await RespConnection.open(port);
  let reply: string | undefined;
  for (let number = 0; number < JOBS; number += 1)
    reply = await connection.ask('RPUSH', 'jobs', jobOf(number));
  connection.close();
  return reply;
}

function runsOf(pid: number): string[] {
  const files = readdirSync(`/proc/${pid}/fd`).map((name) => `/proc/${pid}/fd/${name}`);
  return files.filter((file) => /cold-.*\(deleted\)$/.test(readlinkSync(file)));
}

test(
  'a damaged value on disk stops its replica before any reply, and a restart has all data',
  { skip },
  async (t) => {
    const { cluster, port } = await start(t);
    await eventually('the quota is agreed', async () =>
      (await askOnce(port, 'INFO', 'memory')).includes(VOLUME_QUOTA),
    );
    assert.equal(await enqueue(port), `:${JOBS}\r\n`);
    const runs = runsOf(cluster.pid(0));
    assert(runs.length > 0);
    for (const run of runs) {
      const descriptor = openSync(run, 'r+');
      writeSync(descriptor, 'k', JOB_BYTES / 2);
      closeSync(descriptor);
    }
    const reader = await RespConnection.open(port);
    assert.equal(await reader.ask('LPOS', 'jobs', jobOf(JOBS)), undefined);
    await cluster.ended(0);
    assert.match(cluster.lines(0).join('\n'), /the disk has lost a value.*does not match its checksum/);

    cluster.restart(0);
    await cluster.allReady();
    for (let number = 0; number < JOBS; number += 7)
      assert((await askOnce(port, 'LINDEX', 'jobs', String(number))).includes(jobOf(number)));
  },
);

test('the data must fit in memory until the cluster has version 8', async (t) => {
  const { port } = await start(t, { PAXOSKV_MAX_CLUSTER_VERSION: '7' });
  assert.equal(await enqueue(port), "-OOM command not allowed when used memory > 'maxmemory'.\r\n");
  assert.match(await askOnce(port, 'INFO', 'memory'), /^data_quota_volume:0\r/m);
});
