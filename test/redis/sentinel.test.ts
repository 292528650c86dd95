/** Clients that are configured for Redis Sentinel, on real replicas. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { createSentinel } from 'redis';
import { NO_CREDENTIALS } from '../../node/src/process/options/credential-options.ts';
import { SETTLE_MS } from '../../node/src/servers/sentinel/limits.ts';
import { eventually, inTime } from '../../node/lib/testing/eventually.ts';
import { Authority, withoutOpenssl } from '../../node/lib/tls/testing/certificates.ts';
import { poll } from '../testing/poll.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { namedBy } from '../testing/sentinel.ts';

const host = '127.0.0.1';
const name = 'orders';

test('ioredis and node-redis find the cluster, and go on after the named replica is killed', async (t) => {
  const cluster = await RealCluster.start(t, 3, { sentinel: { masterName: name } });
  for (const index of cluster.indexes)
    await poll(`Sentinel ${index} names a master`, async () => (await namedBy(cluster, index, name)) >= 0);
  // Until then, a Sentinel would follow the transfer below. No reply shows when that time is over.
  await pause(SETTLE_MS);
  const asked = await cluster.leader();
  const named = await namedBy(cluster, asked, name);
  // The clients know one Sentinel, normally that of the victim, and have to discover the others.
  const sentinels = [{ host, port: cluster.sentinelPort(asked) }];
  const io = new Redis({ name, sentinels, maxRetriesPerRequest: null });
  // Without a pause between its attempts, it is likely to be asking for the address when the switch happens.
  const detecting = new Redis({
    name,
    sentinels,
    maxRetriesPerRequest: null,
    failoverDetector: true,
    retryStrategy: () => 0,
  });
  const isDetecting = new Promise((resolve) => detecting.once('failoverSubscribed', resolve));
  const node = createSentinel({ name, sentinelRootNodes: sentinels });
  const witness = (named + 1) % 3;
  const subscriber = new Redis({ host, port: cluster.sentinelPort(witness) });
  // The clients report each connection that the kill breaks.
  for (const client of [io, detecting, node, subscriber]) client.on('error', () => {});
  const switches: string[] = [];
  subscriber.on('pmessage', (_pattern, _channel, message) => switches.push(message));
  try {
    await subscriber.psubscribe('+switch-*');
    await node.connect();
    await inTime('the failover detector subscribes', isDetecting);
    assert.equal(await io.incr('count'), 1);
    assert.equal(await node.incr('count'), 2);
    assert.equal(io.stream.remotePort, cluster.address(named).redisPort);

    await fetch(`http://${host}:${cluster.address(asked).adminPort}/v1/transfer`, { method: 'POST' });
    await poll('another replica leads', async () => (await cluster.leader()) !== asked);
    assert.equal(await namedBy(cluster, asked, name), named);
    const witnessed = await namedBy(cluster, witness, name);

    await cluster.kill(named);
    assert.equal(await inTime('ioredis reconnects', io.get('count')), '2');
    assert.equal(await inTime('ioredis with its failover detector reconnects', detecting.get('count')), '2');
    await poll('node-redis reconnects', () => node.get('count').then(Boolean, () => false));
    assert.equal(await io.incr('count'), 3);
    assert.equal(await node.incr('count'), 4);
    // If the first election had two winners in turn, the witness may have named a survivor all along.
    if (witnessed !== named) return;
    const message = await eventually('the switch is published', () => switches[0]);
    const [from, to] = [named, await namedBy(cluster, witness, name)].map(
      (index) => cluster.address(index).redisPort,
    );
    assert.notEqual(to, from);
    assert.equal(message, `${name} ${host} ${from} ${host} ${to}`);
  } finally {
    io.disconnect();
    detecting.disconnect();
    subscriber.disconnect();
    await node.destroy();
  }
});

test('the port uses TLS, and has a password of its own', { skip: withoutOpenssl }, async (t) => {
  const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-sentinel-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const [password, passwordFile] = [path.join(directory, 'data'), path.join(directory, 'sentinel')];
  writeFileSync(password, 'for-data\n');
  writeFileSync(passwordFile, 'for-sentinel\n');
  const authority = new Authority(t);
  const access = { ...NO_CREDENTIALS, password, tls: authority.replicaFiles() };
  const cluster = await RealCluster.start(t, 1, { access, sentinel: { masterName: name, passwordFile } });
  const tls = { ca: authority.pem };
  const port = cluster.sentinelPort(0);

  // In RESP3, ioredis would close the connection when its HELLO is refused for lack of a password.
  const direct = new Redis({
    host,
    port,
    tls,
    protocol: 2,
    enableReadyCheck: false,
    retryStrategy: () => null,
  });
  t.after(() => direct.disconnect());
  await assert.rejects(direct.call('SENTINEL', 'MASTERS'), /NOAUTH/);
  await assert.rejects(direct.subscribe('+switch-master'), /NOAUTH/);
  await assert.rejects(direct.call('AUTH', 'for-data'), /WRONGPASS/);
  await assert.rejects(direct.call('AUTH', 'other', 'for-sentinel'), /WRONGPASS/);
  assert.equal(await direct.call('AUTH', 'for-sentinel'), 'OK');

  const client = new Redis({
    name,
    sentinels: [{ host, port }],
    sentinelPassword: 'for-sentinel',
    sentinelTLS: tls,
    enableTLSForSentinelMode: true,
    password: 'for-data',
    tls,
  });
  // It reports lost connections, since the cluster ends before it does.
  client.on('error', () => {});
  t.after(() => client.disconnect());
  assert.equal(await inTime('the client connects', client.set('key', 'value')), 'OK');

  writeFileSync(passwordFile, 'another\n');
  await eventually('the revoked password ends the connection', () => direct.status === 'end');
});
