import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { type AddressInfo, connect, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { KubeConfig } from '@kubernetes/client-node';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { apiServerOf } from './kubeconfig.ts';
import { RequestTimedOut } from './errors.ts';
import { HttpTransport } from './http-transport.ts';

/** A name that only the proxy can resolve. */
const HOST = 'api.example.test';
const PATH = '/api/v1/namespaces/test/configmaps';

/** Starts a TLS API server that always sends the same response. */
async function startApiServer(
  t: TestContext,
): Promise<{ readonly port: number; readonly authority: string }> {
  const folder = mkdtempSync(path.join(tmpdir(), 'paxoskv-proxied-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const [key, cert] = [path.join(folder, 'key'), path.join(folder, 'cert')];
  const making = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2'.split(' ');
  const names = ['-subj', `/CN=${HOST}`, '-addext', `subjectAltName=DNS:${HOST}`];
  const made = spawnSync('openssl', [...making, ...names, '-keyout', key, '-out', cert]);
  assert.equal(made.status, 0, String(made.stderr));
  const authority = readFileSync(cert, 'utf8');
  const server = https.createServer({ key: readFileSync(key), cert: authority }, (request, response) => {
    response.end(JSON.stringify({ asked: request.url, as: request.headers.authorization }));
  });
  return { port: await listen(t, server), authority };
}

/** Starts a proxy that records each requested tunnel and who requested it. */
async function startProxy(
  t: TestContext,
  apiPort: number,
): Promise<{ readonly port: number; readonly tunnels: string[] }> {
  const tunnels: string[] = [];
  const proxy = http.createServer();
  proxy.on('connect', ({ url, headers }: http.IncomingMessage, client: Socket) => {
    tunnels.push(`${url} ${headers['proxy-authorization'] ?? ''}`.trim());
    const server = connect(apiPort, '127.0.0.1', () => {
      client.write('HTTP/1.1 200 Connection established\r\n\r\n');
      client.pipe(server).pipe(client);
    });
    for (const socket of [client, server])
      socket.on('error', () => [client, server].forEach((each) => each.destroy()));
  });
  return { port: await listen(t, proxy), tunnels };
}

async function listen(t: TestContext, server: Server): Promise<number> {
  const sockets = new Set<Socket>();
  server.on('connection', (socket) => sockets.add(socket));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return (server.address() as AddressInfo).port;
}

function transportOf(
  t: TestContext,
  authority: string | undefined,
  environment: Record<string, string>,
): HttpTransport {
  const config = new KubeConfig();
  const trust = authority === undefined ? {} : { caData: Buffer.from(authority).toString('base64') };
  const cluster = { name: 'c', server: `https://${HOST}`, ...trust, skipTLSVerify: false };
  config.loadFromClusterAndUser(cluster, { name: 'u', token: 'secret' });
  const access = apiServerOf(config, environment);
  const transport = new HttpTransport({ access, userAgent: 'test', observer: () => {} });
  t.after(() => transport.close());
  return transport;
}

const skip = spawnSync('openssl', ['version']).status === 0 ? false : 'openssl is not installed';

test(
  'the API server is asked through the proxy of the environment, over connections that are kept',
  { skip },
  async (t) => {
    const api = await startApiServer(t);
    const proxy = await startProxy(t, api.port);
    const transport = transportOf(t, api.authority, {
      HTTPS_PROXY: `http://me:word@127.0.0.1:${proxy.port}`,
    });
    for (let count = 0; count < 5; count += 1) {
      const answer = await transport.request({ method: 'GET', path: PATH });
      assert.deepEqual(answer, { asked: PATH, as: 'Bearer secret' });
    }
    const word = Buffer.from('me:word').toString('base64');
    assert.deepEqual(proxy.tunnels, [`${HOST}:443 Basic ${word}`]);
  },
);

test('a request through a proxy that does not answer times out, and closes its connection', async (t) => {
  const left = new Set<Socket>();
  const proxy = http.createServer();
  proxy.on('connect', (_request: http.IncomingMessage, client: Socket) => {
    left.add(client);
    client.on('end', () => left.delete(client) && client.end()).resume();
  });
  const transport = transportOf(t, undefined, { HTTPS_PROXY: `127.0.0.1:${await listen(t, proxy)}` });
  await assert.rejects(transport.request({ method: 'GET', path: PATH, timeoutMs: 50 }), RequestTimedOut);
  await eventually('the end of the connection', () => left.size === 0);
});
