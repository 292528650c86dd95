/** Real replicas whose main threads are busy, hung or frozen. The tests mostly wait, so they run together. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { suite, test, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { HttpClient } from '../../node/lib/admin-api/http-client.ts';
import { HANG_MS } from '../../node/src/link/liveness/activity-monitor.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { Authority, withoutOpenssl } from '../../node/lib/tls/testing/certificates.ts';
import { ReplicaBusy, ReplicaClient, targetOf } from '../../operator/src/replica-client/replica-client.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RespConnection } from '../testing/resp-connection.ts';

const program = path.join(import.meta.dirname, '../testing/busy-replica.ts');
const SECRET = 'not-a-real-secret-'.repeat(2);
const PROBE_PERIOD_MS = 500;
const http = new HttpClient({ keepAlive: false });

type Words = readonly [string, ...string[]];

function endpointOf(cluster: RealCluster, index: number, authority?: Authority) {
  const { host, adminPort: port } = cluster.address(index);
  const secret = authority === undefined ? undefined : SECRET;
  return { address: host, port, host: 'localhost', secret, authority: authority?.pem.toString() };
}

async function ballotsOf(cluster: RealCluster): Promise<unknown[]> {
  const statuses = cluster.indexes.map((index) => eventually('a status', () => cluster.status(index)));
  return (await Promise.all(statuses)).map((status) => Reflect.get(status, 'promised') as unknown);
}

async function untilBusy(cluster: RealCluster, index: number, authority?: Authority): Promise<void> {
  const target = targetOf(endpointOf(cluster, index, authority));
  await eventually(`replica ${index} is busy`, async () => {
    // The main thread may accept a connection just before it becomes busy.
    const answer = await http.send(target, { path: '/livez', timeoutMs: 500 }).catch(() => undefined);
    return answer?.headers['paxoskv-busy'] !== undefined;
  });
}

/** Sends a command that blocks the replicas that execute it. Resolves when it has any outcome. */
async function block(t: TestContext, port: number, words: Words, authority?: Authority): Promise<void> {
  const tls = authority === undefined ? {} : { tls: { ca: authority.pem } };
  const client = new Redis({ host: '127.0.0.1', port, retryStrategy: () => null, ...tls });
  t.after(() => client.disconnect());
  await client.call(...words).catch((error: Error) => t.diagnostic(error.message));
}

/** Probes all replicas until `work` ends. Returns the replicas that have answered while they were busy. */
async function probeDuring(cluster: RealCluster, work: Promise<unknown>, authority?: Authority) {
  const busy = new Set<number>();
  const probe = async (index: number, route: string): Promise<number> => {
    const { status, headers } = await http.send(targetOf(endpointOf(cluster, index, authority)), {
      path: route,
    });
    if (headers['paxoskv-busy'] !== undefined) busy.add(index);
    return status;
  };
  const answers: Promise<number>[] = [];
  const timer = setInterval(() => {
    for (const index of cluster.indexes) answers.push(probe(index, '/livez'), probe(index, '/readyz'));
  }, PROBE_PERIOD_MS);
  await work.finally(() => clearInterval(timer));
  assert.deepEqual(new Set(await Promise.all(answers)), new Set([200]));
  return busy;
}

/** Returns the replicas that were busy with the command. */
async function assertRolesAreKept(t: TestContext, cluster: RealCluster, words: Words, authority?: Authority) {
  const operator = new ReplicaClient(() => true);
  t.after(() => operator.close());
  const leader = await cluster.leader();
  const ballots = await ballotsOf(cluster);
  const linesBefore = cluster.indexes.map((index) => cluster.lines(index).length);
  const endpoint = endpointOf(cluster, leader, authority);
  const work = async (): Promise<void> => {
    const executed = block(t, cluster.address(leader).redisPort, words, authority);
    await untilBusy(cluster, leader, authority);
    const metrics = http.send(targetOf(endpoint), { path: '/metrics' });
    await assert.rejects(operator.status(endpoint), ReplicaBusy);
    assert.match((await metrics).body.toString(), /^paxoskv_/m);
    await executed;
    await cluster.assertSameState();
  };
  const busy = await probeDuring(cluster, work(), authority);
  assert.deepEqual(await ballotsOf(cluster), ballots);
  for (const index of cluster.indexes)
    assert.doesNotMatch(cluster.lines(index).slice(linesBefore[index]).join('\n'), /lost the|leader/);
  return busy;
}

suite('busy replicas', { concurrency: true }, () => {
  test('a leader that makes progress keeps its role for longer than a hang may last, unless it is frozen', async (t) => {
    const cluster = await RealCluster.start(t, 3, { program });
    await assertRolesAreKept(t, cluster, ['GETRANGE', 'busy', String(HANG_MS + 2_000), '0']);

    const frozen = await cluster.leader();
    const executed = block(t, cluster.address(frozen).redisPort, ['GETRANGE', 'busy', '600000', '0']);
    await untilBusy(cluster, frozen);
    cluster.signal(frozen, 'SIGSTOP');
    await eventually('another replica leads', async () => (await cluster.leader()) !== frozen);
    await cluster.kill(frozen);
    await executed;
  });

  test('a long write on three replicas with TLS causes no election', { skip: withoutOpenssl }, async (t) => {
    const authority = new Authority(t);
    const clusterSecret = path.join(authority.directory, 'secret');
    writeFileSync(clusterSecret, SECRET);
    const access = { password: undefined, clusterSecret, tls: authority.replicaFiles() };
    const cluster = await RealCluster.start(t, 3, { program, access });
    const busy = await assertRolesAreKept(t, cluster, ['SET', 'busy', '6000'], authority);
    assert.equal(busy.size, 3);
  });

  test('a leader whose main thread hangs is replaced, and stops answering probes', async (t) => {
    const cluster = await RealCluster.start(t, 3, { program });
    const hung = await cluster.leader();
    const executed = block(t, cluster.address(hung).redisPort, ['GET', 'hang']);
    await untilBusy(cluster, hung);
    await eventually('another replica leads', async () => (await cluster.leader()) !== hung);
    assert.equal(await cluster.readiness(hung), undefined);
    await cluster.kill(hung);
    await executed;
  });

  test('a sole voter that was frozen goes on leading in the same ballot', async (t) => {
    const cluster = await RealCluster.start(t, 1);
    const ballots = await ballotsOf(cluster);
    const client = await RespConnection.open(cluster.address(0).redisPort);
    cluster.signal(0, 'SIGSTOP');
    const written = client.ask('SET', 'key', 'value');
    // The pause is the fault: it is longer than any timeout of consensus.
    await sleep(3_000);
    cluster.signal(0, 'SIGCONT');
    assert.equal(await written, '+OK\r\n');
    assert.deepEqual(await ballotsOf(cluster), ballots);
    client.close();
  });
});
