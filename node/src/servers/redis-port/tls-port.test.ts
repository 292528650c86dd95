/** The Redis port over TLS, with real Redis clients. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import type { TestContext } from 'node:test';
import { promisify } from 'node:util';
import { Redis } from 'ioredis';
import { secretsOf } from '../../auth/testing/secret-files.ts';
import { ConnectionLimiter } from '../../../lib/net/connection-limits.ts';
import { Authority, withoutOpenssl } from '../../../lib/tls/testing/certificates.ts';
import { Tls } from '../../../lib/tls/tls.ts';
import { RawClient } from '../resp/testing/raw-client.ts';
import { runServer } from '../resp/testing/running-server.ts';
import { StoreReplica } from '../../replica/testing/store-replica.ts';

const REDIS_CLI = '/usr/bin/redis-cli';
const skip = withoutOpenssl;
const run = promisify(execFile);

function tlsOf(t: TestContext, authority: Authority, clientAuthority?: Authority): Tls {
  const tls = new Tls(authority.replicaFiles(undefined, clientAuthority), () => undefined);
  t.after(() => tls.close());
  return tls;
}

/** The options of a client with a certificate from this authority. */
function shownBy(authority: Authority): object {
  const { certificate, key } = authority.issue();
  return { cert: readFileSync(certificate), key: readFileSync(key) };
}

test('ioredis works over TLS: pipelines, large values, passwords', { skip }, async (t) => {
  const authority = new Authority(t);
  const server = await runServer(t, new StoreReplica(), {
    tls: tlsOf(t, authority),
    passwords: secretsOf(t, ['open sesame']).file,
  });
  const redis = new Redis({
    host: '127.0.0.1',
    port: server.port,
    password: 'open sesame',
    tls: { ca: authority.pem },
  });
  t.after(() => redis.disconnect());
  const large = 'x'.repeat(2 * 1024 * 1024);
  assert.equal(await redis.set('a', large), 'OK');
  assert.equal(await redis.get('a'), large);
  const pipeline = redis.pipeline();
  for (let index = 0; index < 2_000; index += 1) pipeline.incr('n');
  assert.equal((await pipeline.exec())?.at(-1)?.[1], 2_000);
});

test(
  'redis-cli --tls accepts the certificate of the server only from its authority',
  { skip: skip || !existsSync(REDIS_CLI) },
  async (t) => {
    const authority = new Authority(t);
    const server = await runServer(t, new StoreReplica(), { tls: tlsOf(t, authority) });
    const args = ['-h', '127.0.0.1', '-p', String(server.port), '--tls'];
    const { stdout } = await run(REDIS_CLI, [...args, '--cacert', authority.file, 'set', 'a', '1']);
    assert.equal(stdout, 'OK\n');
    const stranger = new Authority(t, 'another');
    await assert.rejects(
      run(REDIS_CLI, [...args, '--cacert', stranger.file, 'get', 'a']),
      /certificate verify failed/,
    );
  },
);

test('a client without a required certificate can not connect', { skip }, async (t) => {
  const [replicas, clients] = [new Authority(t), new Authority(t, 'clients')];
  const server = await runServer(t, new StoreReplica(), { tls: tlsOf(t, replicas, clients) });
  const connectWith = (shown: object) => {
    const redis = new Redis({
      host: '127.0.0.1',
      port: server.port,
      tls: { ca: replicas.pem, ...shown },
      lazyConnect: true,
      retryStrategy: () => null,
    });
    redis.on('error', () => undefined);
    t.after(() => redis.disconnect());
    return redis;
  };
  assert.equal(await connectWith(shownBy(clients)).set('a', '1'), 'OK');
  await assert.rejects(connectWith({}).get('a'));
  await assert.rejects(connectWith(shownBy(replicas)).get('a'));
});

test('while plaintext is allowed, only clients with TLS need a certificate', { skip }, async (t) => {
  const [replicas, clients] = [new Authority(t), new Authority(t, 'clients')];
  const tls = new Tls(
    { ...replicas.replicaFiles(undefined, clients), allowsPlaintext: true },
    () => undefined,
  );
  t.after(() => tls.close());
  const { port } = await runServer(t, new StoreReplica(), { tls });
  const ping = (options: object): Promise<string> => {
    const redis = new Redis({
      host: '127.0.0.1',
      port,
      lazyConnect: true,
      retryStrategy: () => null,
      ...options,
    });
    t.after(() => redis.disconnect());
    return redis.on('error', () => undefined).ping();
  };
  assert.equal(await ping({}), 'PONG');
  assert.equal(await ping({ tls: { ca: replicas.pem, ...shownBy(clients) } }), 'PONG');
  await assert.rejects(ping({ tls: { ca: replicas.pem } }));
});

test('while plaintext is allowed, a plaintext client beyond the limit is told so', { skip }, async (t) => {
  const tls = new Tls({ ...new Authority(t).replicaFiles(), allowsPlaintext: true }, () => undefined);
  t.after(() => tls.close());
  const { port } = await runServer(t, new StoreReplica(), { tls, limiter: new ConnectionLimiter(0) });
  const client = await RawClient.open(port);
  client.send('PING\r\n');
  await client.expect('-ERR max number of clients reached\r\n');
});

test('a client without TLS gets an error at once on a port with TLS', { skip }, async (t) => {
  const server = await runServer(t, new StoreReplica(), { tls: tlsOf(t, new Authority(t)) });
  const client = await RawClient.open(server.port);
  client.send('*1\r\n$4\r\nPING\r\n');
  await client.expect('-ERR this port speaks TLS: enable it in your client (redis-cli --tls)\r\n');
  await client.expectClosed();
});

test('redis-cli --tls fails at once on a port without TLS', { skip: !existsSync(REDIS_CLI) }, async (t) => {
  const server = await runServer(t, new StoreReplica());
  const args = ['-h', '127.0.0.1', '-p', String(server.port), '--tls', '--insecure', 'ping'];
  await assert.rejects(run(REDIS_CLI, args), /SSL_connect failed/);
});
