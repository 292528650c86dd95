/** What the connections of gateways cost the cluster: log entries, clients, and room for replies. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { poll } from '../testing/poll.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { RespConnection, valueOf } from '../testing/resp-connection.ts';

async function connect(
  t: TestContext,
  port: number,
  count = 1,
): Promise<[RespConnection, ...RespConnection[]]> {
  const clients = await Promise.all(Array.from({ length: count }, () => RespConnection.open(port)));
  t.after(() => clients.forEach((client) => client.close()));
  return clients as [RespConnection, ...RespConnection[]];
}

async function infoField(client: RespConnection, name: string): Promise<number> {
  return Number(new RegExp(`\\n${name}:(\\d+)`).exec((await client.ask('INFO', 'everything')) ?? '')?.[1]);
}

test('connections that only read have no session, also after a failover', async (t) => {
  const cluster = await RealCluster.start(t);
  const gateway = await RealGateway.start(cluster, { t });
  const readers = await connect(t, gateway.port, 20);
  const requests = [
    'HELLO 3',
    'CLIENT SETINFO LIB-NAME a',
    'SELECT 1',
    'CONFIG GET timeout',
    'SCRIPT EXISTS 0',
    'GET k',
    'PING',
  ];
  const read = async (): Promise<void> => {
    for (const reader of readers)
      assert.equal((await reader.pipeline(requests.map((each) => each.split(' ')))).at(-1), '+PONG\r\n');
    assert.equal(await infoField(readers[0], 'mem_gateways'), 0);
  };
  await read();
  await cluster.kill(await cluster.leader());
  await read();
  assert.equal(await readers[0].ask('INCR', 'n'), ':1\r\n');
  assert.ok((await infoField(readers[0], 'mem_gateways')) > 0);
});

test('after a failover, idle connections take no part in the cluster until they are used', async (t) => {
  const cluster = await RealCluster.start(t);
  const gateway = await RealGateway.start(cluster, { t });
  const pool = await connect(t, gateway.port, 300);
  const ids = await Promise.all(pool.map((client) => client.ask('CLIENT', 'ID')));
  const [worker, active] = (await connect(t, gateway.port, 2)) as [RespConnection, RespConnection];
  await worker.ask('CLIENT', 'SETNAME', 'worker');
  await cluster.kill(await cluster.leader());
  const listed = async (): Promise<string> => (await active.ask('CLIENT', 'LIST')) ?? '';
  await poll('the named client is listed again', async () => (await listed()).includes('name=worker'));
  assert.equal((await listed()).match(/^id=/gm)?.length, 2);

  const counts = await Promise.all(pool.map((client) => client.ask('INCR', 'n')));
  assert.equal(new Set(counts).size, pool.length);
  assert.deepEqual(await Promise.all(pool.map((client) => client.ask('CLIENT', 'ID'))), ids);
});

test('hung gateways leave room for the large jobs of a healthy one', async (t) => {
  const cluster = await RealCluster.start(t, 1, { memoryLimit: '256MiB' });
  const [direct] = await connect(t, cluster.address(0).redisPort);
  const job = 'j'.repeat(100_000);
  for (const queue of ['a', 'b', 'c']) {
    const hung = await RealGateway.start(cluster, { t });
    const workers = await connect(t, hung.port, 130);
    for (const worker of workers) void worker.ask('BRPOP', queue, '0');
    await poll(
      'the workers wait',
      async () => (await infoField(direct, 'blocked_clients')) === workers.length,
    );
    process.kill(hung.pid, 'SIGSTOP');
    for (let count = 0; count < 13; count += 1)
      await direct.ask('LPUSH', queue, ...Array.from({ length: 10 }, () => job));
    await poll('the gateway is given up', async () => (await infoField(direct, 'blocked_clients')) === 0);
    await direct.ask('DEL', queue);
  }
  const keptBytes = await infoField(direct, 'mem_gateways');
  const [worker] = await connect(t, (await RealGateway.start(cluster, { t })).port);
  await direct.ask('LPUSH', 'jobs', job);
  assert.deepEqual(valueOf((await worker.ask('BRPOP', 'jobs', '0')) ?? ''), ['jobs', job]);
  assert.ok((await infoField(direct, 'mem_gateways')) >= keptBytes, 'the hung gateways have not expired');
});
