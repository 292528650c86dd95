/** TLS between applications and the gateway, and between the gateway and the replicas. */
import assert from 'node:assert/strict';
import { copyFileSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { NO_CREDENTIALS } from '../../node/src/process/options/credential-options.ts';
import { Authority, type Issued, withoutOpenssl } from '../../node/lib/tls/testing/certificates.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { RespConnection } from '../testing/resp-connection.ts';

function replace(files: Issued, by: Issued): void {
  copyFileSync(by.certificate, files.certificate);
  copyFileSync(by.key, files.key);
}

test('both sides verify certificates, and use renewed ones', { skip: withoutOpenssl }, async (t) => {
  const [ours, theirs] = [new Authority(t, 'cluster'), new Authority(t, 'applications')];
  const cluster = await RealCluster.start(t, 1, {
    access: { ...NO_CREDENTIALS, tls: ours.replicaFiles(undefined, ours) },
  });
  const [server, toCluster, application] = [theirs.issue(), theirs.issue(), theirs.issue()];
  const args = [
    `--tls-cert-file=${server.certificate}`,
    `--tls-key-file=${server.key}`,
    `--tls-client-ca-file=${theirs.file}`,
    `--cluster-ca-file=${ours.file}`,
    `--cluster-cert-file=${toCluster.certificate}`,
    `--cluster-key-file=${toCluster.key}`,
  ];
  const gateway = await RealGateway.start(cluster, { t, args, awaitsReadiness: false });
  await gateway.logged(/cannot use the replica/);
  replace(toCluster, ours.issue());
  await gateway.ready();

  const identity = { cert: readFileSync(application.certificate), key: readFileSync(application.key) };
  const client = await RespConnection.openSecurely(gateway.port, { ca: theirs.pem, ...identity });
  const value = Array.from({ length: 500_000 }, (_, index) => index).join();
  assert.equal(await client.ask('SET', 'key', value), '+OK\r\n');
  assert.match(String(await (await RespConnection.open(gateway.port)).ask('PING')), /speaks TLS/);
  assert.equal(
    await (await RespConnection.openSecurely(gateway.port, { ca: theirs.pem })).ask('PING'),
    undefined,
  );

  replace(server, ours.issue());
  await gateway.logged(/TLS files reloaded/);
  const later = await RespConnection.openSecurely(gateway.port, { ca: ours.pem, ...identity });
  for (const each of [client, later])
    assert.ok((await each.ask('GET', 'key')) === `$${value.length}\r\n${value}\r\n`);
  assert.ok((await gateway.metric('tls_certificate_expiry_timestamp_seconds')) > Date.now() / 1_000);

  for (const [wrong, message] of [
    [[], /it requires TLS. Set --cluster-ca-file/],
    [[`--cluster-ca-file=${theirs.file}`, '--cluster-allow-plaintext'], /replica at .* certificate/],
    [[...args, '--cluster-server-name=other.test'], /other\.test/],
  ] as const) {
    const refused = await RealGateway.start(cluster, { t, args: wrong, awaitsReadiness: false });
    await refused.logged(message);
    assert.equal(await refused.metric('ready'), 0);
    await refused.close();
  }
});

test('a connection survives the migration of the cluster to TLS', { skip: withoutOpenssl }, async (t) => {
  const authority = new Authority(t);
  const cluster = await RealCluster.start(t, 1);
  const args = [`--cluster-ca-file=${authority.file}`];
  const strict = await RealGateway.start(cluster, { t, args, awaitsReadiness: false });
  const gateway = await RealGateway.start(cluster, { t, args: [...args, '--cluster-allow-plaintext'] });
  await strict.logged(/Check that it uses TLS/);
  const client = await RespConnection.open(gateway.port);
  assert.equal(await client.ask('INCR', 'n'), ':1\r\n');
  await cluster.kill(0);
  cluster.restartWith(0, { ...NO_CREDENTIALS, tls: authority.replicaFiles() });
  assert.equal(await client.ask('INCR', 'n'), ':2\r\n');
  await strict.ready();
});
