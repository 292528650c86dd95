/** The processes of `npm start` divide the memory of their machine. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { freePortBase } from '../../node/local/free-ports.ts';
import { copyOf } from '../testing/directory-copy.ts';
import { poll } from '../testing/poll.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';
import { PROGRAM, Start } from './testing/start.ts';

const MIB = 1024 * 1024;

async function start(
  t: TestContext,
  machineMebibytes: number,
  directory: string,
  portBase: number,
  ...options: string[]
): Promise<Start> {
  const machine = `--import=data:text/javascript,process.constrainedMemory=()=>${machineMebibytes * MIB}`;
  const all = [
    `--dir=${directory}`,
    `--port-base=${portBase}`,
    ...(options.includes('--replicas=3') ? [] : ['--replicas=1']),
    ...options,
  ];
  const started = new Start(t, all, ['env', [`NODE_OPTIONS=${machine}`, process.execPath, PROGRAM]]);
  await started.line(/redis-cli /);
  return started;
}

async function ask(port: number, ...words: string[]): Promise<string> {
  const client = await RespConnection.open(port);
  const reply = await client.ask(...words);
  client.close();
  assert.ok(reply !== undefined, 'the connection has closed');
  return reply;
}

async function reaches(port: number, field: string, mebibytes: number): Promise<void> {
  let info = '';
  await poll(
    () => `${field} is ${mebibytes} MiB:\n${info}`,
    async () => (info = await ask(port, 'INFO', 'memory')).includes(`\n${field}:${mebibytes * MIB}\r`),
  );
}

// The quotas are those of the table in docs/operate/memory.md.

test('shards divide the memory, and a configured quota raises the share', async (t) => {
  const portBase = await freePortBase(2);
  const started = await start(t, 3 * 1024, scratchDirectory(), portBase, '--shards=2');
  for (const port of [portBase - 1, portBase + 1]) await reaches(port, 'data_quota_safe', 616);
  assert.equal(await ask(portBase, 'CONFIG', 'SET', 'maxmemory', String(900 * MIB)), '+OK\r\n');
  await reaches(portBase - 1, 'maxmemory', 900);
  assert.equal(await started.interrupt(), 0);
});

test('--data-quota raises the share, and a standby grows to the budget of its primary', async (t) => {
  const [primaryPort, standbyPort] = [await freePortBase(1), await freePortBase(1)];
  const primary = await start(t, 3 * 1024, scratchDirectory(), primaryPort, '--data-quota=1232MiB');
  await reaches(primaryPort, 'maxmemory', 1232);
  const standby = await start(
    t,
    3 * 1024,
    scratchDirectory(),
    standbyPort,
    `--standby-of=127.0.0.1:${primaryPort + 3_000}`,
  );
  assert.equal(await ask(primaryPort, 'SET', 'key', 'value'), '+OK\r\n');
  await poll('the standby has the key', async () =>
    (await ask(standbyPort - 1, 'INFO', 'keyspace')).includes('keys=1'),
  );
  assert.deepEqual([await standby.interrupt(), await primary.interrupt()], [0, 0]);
});

test('an existing cluster keeps its limits and its data, although one of its replicas has missed them', async (t) => {
  const cluster = await RealCluster.start(t, 3, { memoryLimit: '256MiB' });
  const port = cluster.address(0).redisPort;
  assert.equal(await ask(port, 'CONFIG', 'SET', 'maxmemory-policy', 'allkeys-lru'), '+OK\r\n');
  await cluster.kill(...cluster.indexes);
  // A share of 256 MiB holds 36 MiB of data. The third replica never learns that the quota has been raised.
  const restore = copyOf(cluster.directoryOf(2));
  const raised = await start(t, 1024, cluster.directory, port, '--replicas=3', '--data-quota=616MiB');
  await reaches(port, 'data_quota_safe', 616);
  for (let key = 0; key < 60; key++)
    assert.equal(await ask(port, 'SETRANGE', `key${key}`, String(MIB - 1), 'x'), `:${MIB}\r\n`);
  assert.equal(await ask(port, 'CONFIG', 'SET', 'maxmemory', '0'), '+OK\r\n');
  assert.equal(await raised.interrupt(), 0);
  restore();

  const started = await start(t, 1024, cluster.directory, port, '--replicas=3');
  await poll('the third replica has all keys', async () => (await ask(port + 2, 'DBSIZE')) === ':60\r\n');
  assert.equal(await ask(port, 'SETRANGE', 'another', String(MIB - 1), 'x'), `:${MIB}\r\n`);
  assert.equal(await ask(port, 'DBSIZE'), ':61\r\n');
  await reaches(port, 'data_quota_safe', 616);
  assert.equal(await started.interrupt(), 0);
});
