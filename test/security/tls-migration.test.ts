/** TLS is turned on for a running cluster by two rolling restarts, and turned off again by two more. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { HttpClient, type HttpResponse, type HttpTarget } from '../../node/lib/admin-api/http-client.ts';
import { type CredentialFiles, NO_CREDENTIALS } from '../../node/src/process/options/credential-options.ts';
import { SECRET } from '../../node/src/auth/testing/secret-files.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { Authority, withoutOpenssl } from '../../node/lib/tls/testing/certificates.ts';
import { Load } from '../testing/load.ts';
import { paxosctlAt, succeeded, succeeds } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { programsOf, releaseNamed, sourcesMissing } from '../testing/releases.ts';
import { RespConnection } from '../testing/resp-connection.ts';

const skip = withoutOpenssl;
const HOST = '127.0.0.1';
const BUSY_REPLICA = path.join(import.meta.dirname, '../testing/busy-replica.ts');
const http = new HttpClient({ keepAlive: false });

function stagesOf(authority: Authority): Record<'plaintext' | 'both' | 'tlsOnly', CredentialFiles> {
  const clusterSecret = path.join(authority.directory, 'cluster-secret');
  writeFileSync(clusterSecret, SECRET);
  const plaintext = { ...NO_CREDENTIALS, clusterSecret };
  const tls = authority.replicaFiles();
  return {
    plaintext,
    both: { ...plaintext, tls: { ...tls, allowsPlaintext: true } },
    tlsOnly: { ...plaintext, tls },
  };
}

function get(port: number, route: string, target: Partial<HttpTarget> = {}): Promise<HttpResponse> {
  return http.send({ host: HOST, port, secret: SECRET, ...target }, { path: route });
}

/** The values of a metric by port. The request itself uses TLS, so that it does not count. */
async function byPort(
  cluster: RealCluster,
  index: number,
  authority: Authority,
  metric: string,
): Promise<Record<string, number>> {
  const { body } = await get(cluster.address(index).adminPort, '/metrics', { tls: { ca: authority.pem } });
  const series = body.toString().matchAll(new RegExp(`^${metric}\\{port="(\\w+)"\\} (\\d+)$`, 'gm'));
  return Object.fromEntries([...series].map(([, port = '', value]) => [port, Number(value)]));
}

async function restart(cluster: RealCluster, load: Load, index: number, access: CredentialFiles) {
  cluster.signal(index, 'SIGTERM');
  await cluster.ended(index);
  // The other two are a quorum only if they are linked, whatever each of them speaks.
  await load.progress(20);
  cluster.restartWith(index, access);
  await cluster.allReady();
}

test('TLS is turned on and off under load, with a quorum throughout', { skip }, async (t) => {
  const authority = new Authority(t);
  const { plaintext, both, tlsOnly } = stagesOf(authority);
  // On the way there the replicas without TLS are of an earlier release, and on the way back of this one.
  const earlier = releaseNamed('0.6.0');
  const program = sourcesMissing(earlier) === false ? { program: programsOf(earlier).replica } : {};
  const cluster = await RealCluster.start(t, 3, { access: plaintext, drainTime: '0s', ...program });
  const load = new Load(t, cluster, 1);
  const roll = async (access: CredentialFiles, indexes = cluster.indexes): Promise<void> => {
    for (const index of indexes) await restart(cluster, load, index, access);
  };
  const open = (index: number) => byPort(cluster, index, authority, 'paxoskv_plaintext_connections');

  await roll(both, [0]);
  assert.notEqual((await open(0))['peer'], 0);
  const environment = {
    PAXOSCTL_CLUSTER_SECRET_FILE: plaintext.clusterSecret ?? '',
    PAXOSCTL_TLS_CA_FILE: authority.file,
    PAXOSCTL_TLS_ALLOW_PLAINTEXT: 'true',
  };
  const status = await succeeds(() => paxosctlAt(cluster, [0], ['status'], { environment }));
  assert.equal(status.out.match(/\b(?:leader|follower) /g)?.length, 3, status.out);
  for (const index of [1, 2]) assert.doesNotMatch(cluster.lines(index).join('\n'), /connection refused/);
  await roll(both, [1, 2]);
  await eventually('a follower redirects each client in its own scheme', async () => {
    const { adminPort: port } = cluster.address(((await cluster.leader()) + 1) % 3);
    const request = { method: 'DELETE', path: '/v1/members/00000000000a' };
    const sent = [undefined, { ca: authority.pem }].map((tls) =>
      http.send({ host: HOST, port, secret: SECRET, tls }, request),
    );
    const locations = (await Promise.all(sent)).map(({ headers }) => headers.location?.split(':')[0]);
    return locations.join() === 'http,https';
  });
  for (const index of cluster.indexes) {
    await eventually('all links use TLS', async () => (await open(index))['peer'] === 0);
  }

  load.open = (port) => RespConnection.openSecurely(port, { ca: authority.pem });
  await roll(tlsOnly);
  for (const { redisPort, adminPort } of cluster.addresses) {
    const client = await RespConnection.open(redisPort);
    assert.match((await client.ask('PING')) ?? '', /^-ERR this port speaks TLS/);
    assert.equal((await get(adminPort, '/readyz')).status, 400);
  }

  await roll(both);
  load.open = (port) => RespConnection.open(port);
  await roll(plaintext);
  const briefLoad = ['load', '--for=100ms', '--clients=3', '--keys=1'];
  succeeded(await paxosctlAt(cluster, [0], briefLoad, { environment }));
  await load.stop();
  await load.assertNothingLost();
  await cluster.assertSameState();
});

test('every port serves both kinds of client, and reports those without TLS', { skip }, async (t) => {
  const authority = new Authority(t);
  const tls = { ca: authority.pem };
  const choices = { access: stagesOf(authority).both, sentinel: { masterName: 'main' }, drainTime: '0s' };
  const cluster = await RealCluster.start(t, 1, choices);
  const { redisPort, clusterPort, httpPort, adminPort } = cluster.address(0);
  const clients: RespConnection[] = [];
  for (const port of [redisPort, clusterPort, cluster.sentinelPort(0)]) {
    const pair = [await RespConnection.open(port), await RespConnection.openSecurely(port, tls)];
    for (const client of pair) assert.equal(await client.ask('PING'), '+PONG\r\n');
    clients.push(...pair);
  }
  const shards = (await clients[2]?.ask('CLUSTER', 'SHARDS'))?.replaceAll('\r\n', ' ');
  assert.match(shards ?? '', new RegExp(` port :${clusterPort} \\$8 tls-port :${clusterPort} `));
  for (const [port, route] of [
    [httpPort, '/v1/kv?prefix=a'],
    [adminPort, '/v1/status'],
  ] as const) {
    for (const target of [{}, { tls }]) assert.equal((await get(port, route, target)).status, 200);
  }
  assert.deepEqual(await byPort(cluster, 0, authority, 'paxoskv_plaintext_connections_opened_total'), {
    redis: 1,
    cluster: 1,
    sentinel: 1,
    http: 1,
    admin: 1,
    peer: 0,
  });
  const open = async () =>
    Object.values(await byPort(cluster, 0, authority, 'paxoskv_plaintext_connections'));
  await eventually('only Redis clients are connected', async () => (await open()).join() === '1,1,1,0,0,0');
  for (const client of clients) client.close();
  await eventually('nobody is connected', async () => (await open()).join() === '0,0,0,0,0,0');
  const log = cluster.lines(0).join('\n');
  assert.match(log, /all ports also accept connections without TLS/);
  assert.match(log, /127\.0\.0\.1 uses the sentinel port without TLS/);
});

for (const stage of ['plaintext', 'both'] as const) {
  test(`a busy replica answers probes with and without TLS: ${stage}`, { skip }, async (t) => {
    const authority = new Authority(t);
    const access = stagesOf(authority)[stage];
    const cluster = await RealCluster.start(t, 1, { access, program: BUSY_REPLICA });
    const { redisPort, adminPort } = cluster.address(0);
    const client = await RespConnection.open(redisPort);
    void client.ask('SET', 'busy', '600000');
    const tls = { ca: authority.pem };
    try {
      for (const target of [{}, { tls, plaintextFallback: stage === 'plaintext' }]) {
        await eventually('the liveness thread answers', async () => {
          const request = { path: '/readyz', timeoutMs: 1_000 };
          const sent = http.send({ host: HOST, port: adminPort, ...target }, request);
          // A connection that the main thread accepted just before its work gets no answer.
          return (await sent.catch(() => undefined))?.headers['paxoskv-busy'] === 'true';
        });
      }
    } finally {
      await cluster.kill(0);
    }
  });
}
