/** The roles that real replicas present in INFO, ROLE, HELLO and Sentinel. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { Redis } from 'ioredis';
import { eventually, inTime } from '../../node/lib/testing/eventually.ts';
import { poll } from '../testing/poll.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { namedBy } from '../testing/sentinel.ts';
import { askOnce, listedPorts, singleMaster } from '../testing/topology.ts';

const host = '127.0.0.1';

test('the replicas are one standalone server, unless another topology is set', async (t) => {
  const cluster = await RealCluster.start(t);
  const ports = cluster.addresses.map(({ redisPort }) => redisPort);
  const first = cluster.address(0).redisPort;
  const runIds = async (): Promise<number> => {
    const texts = await Promise.all(ports.map((port) => askOnce(port, 'INFO server')));
    return new Set(texts.map((text) => /run_id:[\da-f]{40}\r/.exec(text)?.[0] ?? assert.fail(text))).size;
  };
  for (const port of ports) {
    assert.match(await askOnce(port, 'INFO'), /role:master\r\nconnected_slaves:0\r/);
    assert.match(await askOnce(port, 'ROLE'), /master\r\n:\d+\r\n\*0\r\n$/);
  }
  assert.equal(await runIds(), 1);
  const listsOthers = async (...before: string[]): Promise<boolean> =>
    isDeepStrictEqual(listedPorts(await askOnce(first, ...before, 'INFO')), new Set(ports.slice(1)));
  for (const greeting of ['CLIENT SETINFO LIB-NAME Lettuce', 'HELLO 3'])
    await poll('Lettuce finds replicas', () => listsOthers(greeting));

  const clusterPorts = cluster.addresses.map(({ clusterPort }) => clusterPort);
  await poll(
    'the leader is the master on the cluster port',
    async () => (await singleMaster(clusterPorts)) === clusterPorts[await cluster.leader()],
  );

  await askOnce(first, 'CONFIG SET replication-topology single-master');
  await singleMaster(ports);
  assert.equal(await runIds(), 3);
  for (const port of ports) assert.equal(await askOnce(port, 'SET key value'), '+OK\r\n');

  await askOnce(first, 'CONFIG SET replication-topology multi-master');
  await poll('the replica lists the others again', () => listsOthers());
});

test('Sentinel lists replicas that confirm their role, and announces their loss and return', async (t) => {
  const cluster = await RealCluster.start(t, 3, { sentinel: { masterName: 'm' } });
  const ports = cluster.addresses.map(({ redisPort }) => redisPort);
  const master = ports.indexOf(await singleMaster(ports));
  for (const index of cluster.indexes)
    await poll('the Sentinels name that master', async () => (await namedBy(cluster, index, 'm')) === master);

  const sentinel = { host, port: cluster.sentinelPort(master) };
  const reader = new Redis({ name: 'm', role: 'slave', sentinels: [sentinel] });
  const subscriber = new Redis(sentinel);
  // The clients report each connection that the kill breaks.
  for (const client of [reader, subscriber]) client.on('error', () => {});
  try {
    const events: string[] = [];
    subscriber.on('message', (channel, message) => events.push(`${channel} ${message}`));
    await subscriber.subscribe('+sdown', '+slave');
    await askOnce(cluster.address(master).redisPort, 'SET key value');
    assert.equal(await inTime('ioredis finds a replica', reader.get('key')), 'value');
    const port = reader.stream.remotePort as number;
    assert.notEqual(port, ports[master]);

    const subject = `slave ${host}:${port} ${host} ${port} @ m ${host} ${ports[master]}`;
    await cluster.kill(ports.indexOf(port));
    await eventually('the loss is published', () => events.includes(`+sdown ${subject}`));
    assert.equal(await inTime('ioredis finds the other replica', reader.get('key')), 'value');
    events.length = 0;
    cluster.restart(ports.indexOf(port));
    await eventually('the return is published', () => events.includes(`+slave ${subject}`));
    await cluster.allReady();
    await singleMaster(ports);
  } finally {
    reader.disconnect();
    subscriber.disconnect();
  }
});
