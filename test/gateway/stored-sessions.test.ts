/** What happens to the sessions of a real gateway when data is restored, and when replies are large. */
import assert from 'node:assert/strict';
import { renameSync } from 'node:fs';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import { copyOf } from '../testing/directory-copy.ts';
import { paxosctl, paxosctlAt, succeeded } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { RespConnection } from '../testing/resp-connection.ts';

async function connect(t: TestContext, port: number): Promise<RespConnection> {
  const connection = await RespConnection.open(port);
  t.after(() => connection.close());
  return connection;
}

async function untilSessions(cluster: RealCluster, count: number): Promise<void> {
  await poll(`the cluster has ${count} sessions`, async () => {
    const status = (await cluster.status(0)) as { gateways?: { sessions: number } } | undefined;
    return status?.gateways?.sessions === count;
  });
}

for (const command of ['restore', 'recover']) {
  test(`paxosctl ${command} ends all resumable connections`, async (t) => {
    const cluster = await RealCluster.start(t, 1);
    const gateway = await RealGateway.start(cluster, { t, args: ['--quorum-timeout=5s'] });
    const client = await connect(t, gateway.port);
    assert.equal(await client.ask('INCR', 'n'), ':1\r\n');
    await untilSessions(cluster, 1);
    const id = (await cluster.status(0))?.cluster ?? '';
    const backup = path.join(temporaryDirectory(t, 'sessions'), 'backup');
    succeeded(await paxosctlAt(cluster, [0], ['backup', backup]));
    await cluster.kill(0);
    const directory = cluster.directoryOf(0);
    renameSync(directory, `${directory}-old`);
    const source =
      command === 'restore' ? [backup, '--dir'] : ['--dir', `${directory}-old`, '--force', id, '--into'];
    succeeded(
      await paxosctl([
        command,
        ...source,
        directory,
        '--address',
        `127.0.0.1:${cluster.address(0).peerPort}`,
      ]),
    );
    cluster.restart(0);
    await cluster.allReady();
    await untilSessions(cluster, 0);
    assert.equal(await client.ask('INCR', 'n'), undefined);
    const direct = await connect(t, cluster.address(0).redisPort);
    assert.equal(await direct.ask('GET', 'n'), '$1\r\n1\r\n');
  });
}

test('a connection survives a start from one copied directory, but not from nothing but copies', async (t) => {
  const cluster = await RealCluster.start(t);
  const gateway = await RealGateway.start(cluster, { t });
  const client = await connect(t, gateway.port);
  const restartFromCopies = async (copied: readonly number[]): Promise<void> => {
    await cluster.kill(...cluster.indexes);
    for (const index of copied) copyOf(cluster.directoryOf(index))();
    for (const index of cluster.indexes) cluster.restart(index);
  };
  assert.equal(await client.ask('INCR', 'n'), ':1\r\n');
  await restartFromCopies([0]);
  await cluster.allReady();
  assert.equal(await client.ask('INCR', 'n'), ':2\r\n');
  await restartFromCopies(cluster.indexes);
  assert.equal(await client.ask('INCR', 'n'), undefined);
  await cluster.allReady();
  assert.equal(await (await connect(t, gateway.port)).ask('GET', 'n'), '$1\r\n2\r\n');
});
