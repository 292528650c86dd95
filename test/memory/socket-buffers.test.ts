/**
 * A process and the kernel's buffers for its sockets together stay within the memory limit, as cgroup v2
 * requires. The test adds the two itself, so it needs no cgroup.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { test, type TestContext } from 'node:test';
import { connect as connectSecurely } from 'node:tls';
import { kernelQueues, withoutSocketTable } from '../../node/lib/net/testing/kernel-queues.ts';
import { Authority, withoutOpenssl } from '../../node/lib/tls/testing/certificates.ts';
import { NO_CREDENTIALS } from '../../node/src/process/options/credential-options.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { RespConnection } from '../testing/resp-connection.ts';

const MIB = 1024 * 1024;
const READERS = 100;
const VALUE = `<${'0123456789'.repeat(2_000)}>`;
const REDIS_REQUEST = 'GET value\r\n';
const HTTP_REQUEST = 'GET /v1/kv/value HTTP/1.1\r\nHost: localhost\r\n\r\n';
const skip = withoutSocketTable || withoutOpenssl;

interface Server {
  readonly pid: number;
  readonly limitBytes: number;
  /** Undefined without TLS. */
  readonly ca: Buffer | undefined;
  readonly other: RespConnection;
}

interface Reader {
  readonly socket: Socket;
  requests: number;
  /** What the server's kernel held for it in the last round, and for how many rounds that has not changed. */
  queuedBytes: number;
  fullRounds: number;
}

async function storeValue(t: TestContext, port: number, ca: Buffer | undefined): Promise<RespConnection> {
  const client = await (ca === undefined
    ? RespConnection.open(port)
    : RespConnection.openSecurely(port, { ca }));
  t.after(() => client.close());
  assert.equal(await client.ask('SET', 'value', VALUE), '+OK\r\n');
  return client;
}

function anonymousBytes(pid: number): number {
  return 1024 * Number(/^RssAnon:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'latin1'))?.[1]);
}

async function openReader(t: TestContext, { ca }: Server, port: number): Promise<Reader> {
  const socket = ca === undefined ? connect(port, '127.0.0.1') : connectSecurely(port, '127.0.0.1', { ca });
  t.after(() => socket.destroy());
  await once(socket, ca === undefined ? 'connect' : 'secureConnect');
  return { socket: socket.setNoDelay().pause(), requests: 0, queuedBytes: 0, fullRounds: 0 };
}

/**
 * Each client asks for the value without reading, until the kernel accepts no further reply for it. Another
 * client is served in each round. Afterwards, all replies must arrive.
 */
async function fillSockets(t: TestContext, server: Server, port: number, request: string): Promise<void> {
  const readers = await Promise.all(Array.from({ length: READERS }, () => openReader(t, server, port)));
  for (let asking = readers; asking.length > 0; asking = asking.filter(({ fullRounds }) => fullRounds < 2)) {
    for (const reader of asking) {
      reader.socket.write(request);
      reader.requests += 1;
    }
    assert.equal(await server.other.ask('SET', 'other', 'client'), '+OK\r\n');
    assert.equal(await server.other.ask('GET', 'other'), '$6\r\nclient\r\n');
    const queues = new Map(kernelQueues(port).map(({ clientPort, send }) => [clientPort, send]));
    for (const reader of asking) {
      const bytes = queues.get(reader.socket.localPort ?? 0) ?? 0;
      reader.fullRounds = bytes > 0 && bytes === reader.queuedBytes ? reader.fullRounds + 1 : 0;
      reader.queuedBytes = bytes;
    }
    const socketBytes = queues.values().reduce((sum, bytes) => sum + bytes);
    const processBytes = anonymousBytes(server.pid);
    assert.ok(
      processBytes + socketBytes < server.limitBytes,
      `${processBytes} bytes, and ${socketBytes} in sockets`,
    );
  }
  await Promise.all(readers.map(assertAllRepliesArrive));
}

async function assertAllRepliesArrive({ socket, requests }: Reader): Promise<void> {
  let replies = 0;
  let rest = '';
  for await (const chunk of socket.setEncoding('latin1')) {
    const parts = (rest + (chunk as string)).split(VALUE);
    replies += parts.length - 1;
    rest = parts.at(-1) ?? '';
    if (replies === requests) return;
  }
  assert.fail(`the connection ended after ${replies} of ${requests} replies`);
}

for (const usesTls of [false, true]) {
  const how = usesTls ? 'with TLS' : 'without TLS';

  test(`clients that stop reading stay within the limit of a replica, ${how}`, { skip }, async (t) => {
    const authority = usesTls ? new Authority(t) : undefined;
    const access = { ...NO_CREDENTIALS, tls: authority?.replicaFiles() };
    const cluster = await RealCluster.start(t, 1, { memoryLimit: '256MiB', access });
    const { redisPort, clusterPort, httpPort } = cluster.address(0);
    const ca = authority?.pem;
    const server = {
      pid: cluster.pid(0),
      limitBytes: 256 * MIB,
      ca,
      other: await storeValue(t, redisPort, ca),
    };
    await fillSockets(t, server, redisPort, REDIS_REQUEST);
    await fillSockets(t, server, clusterPort, REDIS_REQUEST);
    await fillSockets(t, server, httpPort, HTTP_REQUEST);
  });

  test(`applications that stop reading stay within the limit of a gateway, ${how}`, { skip }, async (t) => {
    const authority = usesTls ? new Authority(t) : undefined;
    const files = authority?.issue();
    const tlsArgs =
      files === undefined ? [] : [`--tls-cert-file=${files.certificate}`, `--tls-key-file=${files.key}`];
    const cluster = await RealCluster.start(t, 1);
    const gateway = await RealGateway.start(cluster, { t, args: ['--memory-limit=128MiB', ...tlsArgs] });
    const ca = authority?.pem;
    const server = {
      pid: gateway.pid,
      limitBytes: 128 * MIB,
      ca,
      other: await storeValue(t, gateway.port, ca),
    };
    await fillSockets(t, server, gateway.port, REDIS_REQUEST);
  });
}
