/** Without a cluster secret, passwords protect the admin port, and a secret can be added without an outage. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { freePortBase } from '../../node/local/free-ports.ts';
import { addressesOf } from '../../node/local/options.ts';
import type { ClusterFindings } from '../../node/lib/admin-api/sharding-findings.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { passwordHash } from '../../node/src/auth/passwords.ts';
import { OTHER_SECRET, SECRET, secretsOf } from '../../node/src/auth/testing/secret-files.ts';
import { type CredentialFiles, NO_CREDENTIALS } from '../../node/src/process/options/credential-options.ts';
import { framesOf } from '../../node/src/servers/admin/testing/live-frames.ts';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import { Start } from '../local/testing/start.ts';
import { Load } from '../testing/load.ts';
import { paxosctlAt, succeeds } from '../testing/paxosctl.ts';
import { PushClient } from '../testing/push-client.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { programsOf, releaseNamed, sourcesMissing } from '../testing/releases.ts';
import { askOnce, RespConnection } from '../testing/resp-connection.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';

const PASSWORD = 'open-sesame';
const bearer = (secret: string) => ({ Authorization: `Bearer ${secret}` });
const basic = (login: string) => ({ Authorization: `Basic ${btoa(login)}` });

async function statusOf(port: number, route: string, headers = {}, method = 'GET'): Promise<number> {
  const response = await fetch(`http://127.0.0.1:${port}${route}`, { method, headers });
  await response.body?.cancel();
  return response.status;
}

/** Waits until the console of the first replica shows the status of all three. */
async function untilConsoleSeesAll(cluster: RealCluster, secret: string): Promise<void> {
  const url = `http://127.0.0.1:${cluster.address(0).adminPort}/console/findings`;
  await eventually('all members answer', async () => {
    const response = await fetch(url, { headers: bearer(secret) });
    return ((await response.json()) as Partial<ClusterFindings>).replicas?.length === 3;
  });
}

test('a password file closes the admin port, except for probes and metrics', async (t) => {
  const password = secretsOf(t, [PASSWORD]).name;
  const cluster = await RealCluster.start(t, 3, { access: { ...NO_CREDENTIALS, password } });
  const { adminPort } = cluster.address(0);
  for (const route of ['/livez', '/readyz', '/metrics', '/console/'])
    assert.equal(await statusOf(adminPort, route), 200, route);
  for (const headers of [{}, bearer('wrong'), bearer(passwordHash(PASSWORD)), basic('default:wrong')]) {
    for (const route of ['/v1/backup', '/v1/log/entries', '/v1/status', '/readyz?verbose', '/console/live'])
      assert.equal(await statusOf(adminPort, route, headers), 401, route);
    assert.equal(await statusOf(adminPort, '/v1/users', headers, 'PUT'), 401);
  }
  await untilConsoleSeesAll(cluster, PASSWORD);

  assert.match((await paxosctlAt(cluster, [0], ['status'])).error, /--password-file/);
  const environment = { PAXOSCTL_PASSWORD_FILE: password };
  const file = `${temporaryDirectory(t, 'backup')}/backup`;
  for (const args of [['status'], ['put', 'key', 'private'], ['backup', file]])
    await succeeds(() => paxosctlAt(cluster, cluster.indexes, args, { environment }));
  assert.ok(readFileSync(file).includes('private'));
});

test('the admin port follows the users, and admits those who may change them', async (t) => {
  const { adminPort, redisPort } = (await RealCluster.start(t, 1)).address(0);
  const root = await RespConnection.open(redisPort);
  t.after(() => root.close());
  const run = async (line: string) => assert.equal(await root.ask(...line.split(' ')), '+OK\r\n');
  const statusesOf = (...all: object[]) =>
    Promise.all(all.map((each) => statusOf(adminPort, '/v1/status', each)));
  await run('ACL SETUSER root on >root-password ~* &* +@all');
  await run('ACL SETUSER reader on >reader-password ~* +@read');
  await run('AUTH root root-password');
  await run('ACL SETUSER default -flushall');
  const anonymous = framesOf(await fetch(`http://127.0.0.1:${adminPort}/console/live`));
  assert.equal((await anonymous.next()).done, false);

  await run(`CONFIG SET requirepass ${PASSWORD}`);
  await eventually('the open console ends', async () => (await anonymous.next()).done);
  assert.deepEqual(await statusesOf({}, bearer(PASSWORD), bearer('root-password')), [401, 200, 200]);
  assert.deepEqual(
    await statusesOf(bearer('reader-password'), basic('reader:reader-password'), basic('root:root-password')),
    [401, 401, 200],
  );
  for (const rules of ['off', 'on -@admin', 'nopass']) {
    await run(`ACL SETUSER default ${rules}`);
    assert.deepEqual(await statusesOf({}, bearer(PASSWORD), bearer('root-password')), [401, 401, 200], rules);
  }
  await run('ACL SETUSER default +@all');
  assert.deepEqual(await statusesOf({}), [200]);
});

test('shards without a secret relay messages after a password has been set', async (t) => {
  const cluster = await ShardedCluster.start(t);
  assert.equal(
    await askOnce(cluster.address(0).clusterPort, 'CONFIG', 'SET', 'requirepass', PASSWORD),
    '+OK\r\n',
  );
  const logIn = async (shard: number): Promise<PushClient> => {
    const client = await PushClient.open(t, cluster.address(shard).clusterPort);
    assert.equal(await client.ask(`HELLO 3 AUTH default ${PASSWORD}`, 'PING'), 'PONG');
    return client;
  };
  const [publisher, subscriber] = [await logIn(0), await logIn(1)];
  for (const shard of [0, 1])
    assert.equal(await statusOf(cluster.address(shard).adminPort, '/v1/backup'), 401);
  await subscriber.ask('SUBSCRIBE news');
  // A request that began before the change may carry the first message.
  for (const payload of ['one', 'two', 'three']) {
    await publisher.ask(`PUBLISH news ${payload}`);
    await subscriber.through(`message news ${payload}`);
  }
});

test('npm start announces a cluster whose password it does not know', async (t) => {
  const portBase = await freePortBase(1);
  const { redisPort, adminPort } = addressesOf(portBase, 0);
  const options = [`--dir=${temporaryDirectory(t, 'start')}`, `--port-base=${portBase}`, '--replicas=1'];
  const first = new Start(t, options);
  await first.line(/^The cluster is ready/);
  assert.equal(await statusOf(adminPort, '/v1/backup'), 200);
  await askOnce(redisPort, 'CONFIG', 'SET', 'requirepass', PASSWORD);
  assert.equal(await first.interrupt(), 0);
  const second = new Start(t, options);
  await second.line(/^The cluster is ready/);
  assert.equal(await statusOf(adminPort, '/v1/backup'), 401);
  assert.equal(await statusOf(adminPort, '/v1/backup', bearer(PASSWORD)), 200);
  assert.equal(await second.interrupt(), 0);
});

function stagesOf(t: TestContext, before: CredentialFiles): Record<'optional' | 'required', CredentialFiles> {
  const required = { ...before, clusterSecret: secretsOf(t, [SECRET]).name };
  return { optional: { ...required, isSecretOptional: true }, required };
}

async function restart(cluster: RealCluster, index: number, access: CredentialFiles, load?: Load) {
  cluster.signal(index, 'SIGTERM');
  await cluster.ended(index);
  // The other two are a quorum only if they are linked.
  await load?.progress(20);
  cluster.restartWith(index, access);
  await cluster.allReady();
}

test('a secret is added under load, during the upgrade from 0.6.0', async (t) => {
  const earlier = releaseNamed('0.6.0');
  const program = sourcesMissing(earlier) === false ? { program: programsOf(earlier).replica } : {};
  const cluster = await RealCluster.start(t, 3, { drainTime: '0s', ...program });
  const { optional, required } = stagesOf(t, NO_CREDENTIALS);
  const load = new Load(t, cluster, 1);
  for (const index of cluster.indexes) await restart(cluster, index, optional, load);
  cluster.administerWith(required);
  for (const index of cluster.indexes) await restart(cluster, index, required, load);
  await load.stop();
  await load.assertNothingLost();
  await cluster.assertSameState();
  for (const { adminPort } of cluster.addresses) assert.equal(await statusOf(adminPort, '/v1/backup'), 401);
});

test('while a secret is optional, the password stays in force, and another secret is refused', async (t) => {
  const before = { ...NO_CREDENTIALS, password: secretsOf(t, [PASSWORD]).name };
  const cluster = await RealCluster.start(t, 3, { access: before, drainTime: '0s' });
  const { optional } = stagesOf(t, before);
  await restart(cluster, 0, optional);
  const shown = [{}, bearer(OTHER_SECRET), bearer(PASSWORD), bearer(SECRET)];
  const statuses = shown.map((headers) => statusOf(cluster.address(0).adminPort, '/v1/status', headers));
  assert.deepEqual(await Promise.all(statuses), [401, 401, 200, 200]);
  await untilConsoleSeesAll(cluster, SECRET);

  await cluster.kill(1);
  cluster.restartWith(1, { ...optional, clusterSecret: secretsOf(t, [OTHER_SECRET]).name });
  await eventually('the mistake is logged', () => cluster.story().includes('have different cluster secrets'));
});
