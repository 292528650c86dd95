import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import http, { type RequestListener } from 'node:http';
import https from 'node:https';
import net, { type AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { test, type TestContext } from 'node:test';
import { eventually } from '../testing/eventually.ts';
import { Authority, withoutOpenssl } from '../tls/testing/certificates.ts';
import { HttpClient, type HttpClientOptions, type HttpTarget, RequestTimeout } from './http-client.ts';

const HOST = '127.0.0.1';
const GET = { path: '/' };

interface Listening extends HttpTarget {
  /** The server's side of every connection so far. */
  readonly sockets: readonly net.Socket[];
}

async function listen(t: TestContext, server: net.Server): Promise<Listening> {
  const sockets: net.Socket[] = [];
  server.on('connection', (socket) => sockets.push(socket));
  await once(server.listen(0, HOST), 'listening');
  t.after(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return { host: HOST, port: (server.address() as AddressInfo).port, sockets };
}

async function serve(t: TestContext, listener: RequestListener): Promise<Listening> {
  return await listen(t, http.createServer(listener));
}

function clientFor(t: TestContext, options: Partial<HttpClientOptions> = {}): HttpClient {
  const client = new HttpClient({ keepAlive: true, ...options });
  t.after(() => client.close());
  return client;
}

/** A target that is reached through a socket of the caller. */
function through({ port }: HttpTarget): HttpTarget & { readonly socket: net.Socket } {
  return { host: HOST, port, socket: net.connect(port, HOST) };
}

const echo: RequestListener = (request, response) => {
  const { method, url, headers } = request;
  void text(request).then((body) =>
    response.writeHead(418, { 'PaxosKV-Slot': '7' }).end(JSON.stringify({ method, url, headers, body })),
  );
};

const stallInBody: RequestListener = (_, response) => void response.write('first');

test('a non-ASCII secret has the same bytes with and without a body', async (t) => {
  const server = await serve(
    t,
    (request, response) => void response.end(request.headers.authorization, 'latin1'),
  );
  const client = clientFor(t);
  for (const request of [GET, { ...GET, method: 'POST', body: '{}' }]) {
    const { body } = await client.send({ ...server, secret: 'pässword' }, request);
    assert.equal(body.toString('latin1'), 'Bearer pässword');
  }
});

test('send() transmits the request with the secret, and returns a response of any status', async (t) => {
  const server = await serve(t, echo);
  const client = clientFor(t);
  const { status, headers, body } = await client.send(
    { ...server, secret: 'sesame', serverName: 'demo-0' },
    { method: 'DELETE', path: '/a/../b?c=%FF', headers: { Accept: 'text/plain' }, body: 'ü' },
  );
  assert.deepEqual([status, headers['paxoskv-slot']], [418, '7']);
  assert.partialDeepStrictEqual(JSON.parse(String(body)), {
    method: 'DELETE',
    url: '/a/../b?c=%FF',
    headers: { host: `demo-0:${server.port}`, authorization: 'Bearer sesame', accept: 'text/plain' },
    body: 'ü',
  });
  assert.doesNotMatch(String((await client.send(server, GET)).body), /authorization/);
});

test('a connection is reused only with keepAlive, and close() ends it', async (t) => {
  for (const [keepAlive, connections] of [
    [true, 1],
    [false, 2],
  ] as const) {
    const server = await serve(t, echo);
    const client = clientFor(t, { keepAlive });
    await client.send(server, GET);
    await client.send(server, GET);
    assert.equal(server.sockets.length, connections);
    client.close();
    await eventually('all connections are closed', () => server.sockets.every(({ closed }) => closed));
    assert.equal((await client.send(server, GET)).status, 418);
  }
});

test('the size limit applies to send(), but not to open()', async (t) => {
  const server = await serve(t, ({ url = '' }, response) => response.end('x'.repeat(Number(url.slice(1)))));
  const client = clientFor(t, { bodyBytesMax: 100 });
  assert.equal((await client.send(server, { path: '/100' })).body.length, 100);
  await assert.rejects(client.send(server, { path: '/101' }), /longer than 100 bytes/);
  assert.equal((await text(await client.open(server, { path: '/101' }))).length, 101);
});

test('a request times out if the headers do not arrive', async (t) => {
  const server = await serve(t, () => undefined);
  const client = clientFor(t);
  await assert.rejects(client.send(server, { ...GET, timeoutMs: 20 }), RequestTimeout);
  await assert.rejects(client.open(server, { ...GET, timeoutMs: 20 }), /no response within 20 ms/);
  const connected = client.open(server, { ...GET, connectTimeoutMs: 60_000, timeoutMs: 30 });
  await assert.rejects(connected, /no response within 30 ms/);
});

test('the timeout covers the body with send(), but not with open()', async (t) => {
  const server = await serve(t, stallInBody);
  const client = clientFor(t);
  const request = { ...GET, timeoutMs: 1_000 };
  const stream = await client.open(server, request);
  await assert.rejects(client.send(server, request), RequestTimeout);
  assert.deepEqual([stream.destroyed, String(stream.read())], [false, 'first']);
});

test('a signal aborts a request, and a body that is being read', async (t) => {
  const server = await serve(t, stallInBody);
  const client = clientFor(t);
  await assert.rejects(client.send(server, { ...GET, signal: AbortSignal.abort() }), { name: 'AbortError' });
  const abort = new AbortController();
  const reading = text(await client.open(server, { ...GET, signal: abort.signal }));
  abort.abort();
  await assert.rejects(reading, { name: 'AbortError' });
});

test('a refused connection, a truncated body and a switch of protocols are errors', async (t) => {
  const client = clientFor(t);
  const respondWith = (...lines: readonly string[]): Promise<Listening> =>
    listen(
      t,
      net.createServer((socket) => socket.once('data', () => socket.end(lines.join('\r\n')))),
    );
  const truncating = await respondWith('HTTP/1.1 200 OK', 'Content-Length: 9', '', 'half');
  await assert.rejects(client.send(truncating, GET), { code: 'ECONNRESET' });
  const switching = await respondWith('HTTP/1.1 101 OK', 'Connection: upgrade', 'Upgrade: websocket', '', '');
  await assert.rejects(client.send(switching, GET), /closed the connection/);
  const stopped = net.createServer();
  const nobody = await listen(t, stopped);
  stopped.close();
  await assert.rejects(client.send(nobody, GET), { code: 'ECONNREFUSED' });
});

test("the caller's socket carries the request, passes on its error, and is closed with the response", async (t) => {
  const client = clientFor(t);
  const server = await serve(t, echo);
  const complete = through(server);
  assert.equal((await client.send(complete, GET)).status, 418);
  await eventually('the socket is closed', () => complete.socket.closed);
  assert.equal(server.sockets.length, 1);
  const broken = through(await serve(t, stallInBody));
  const reading = text(await client.open(broken, GET));
  broken.socket.destroy(new Error('the tunnel is gone'));
  await assert.rejects(reading, /the tunnel is gone/);
});

test('TLS verifies the CA and the name, and presents a certificate', { skip: withoutOpenssl }, async (t) => {
  const authority = new Authority(t);
  const { certificate, key } = authority.issue('DNS:demo-0');
  const tls = { ca: authority.pem, cert: readFileSync(certificate), key: readFileSync(key) };
  const server = await listen(t, https.createServer({ ...tls, requestCert: true }, echo));
  const client = clientFor(t);
  const target = { ...server, serverName: 'demo-0', tls };
  assert.equal((await client.send(target, GET)).status, 418);
  // None of these may use the pooled connection of the first request.
  const wrongName = { code: 'ERR_TLS_CERT_ALTNAME_INVALID' };
  await assert.rejects(client.send({ ...target, serverName: 'demo-1' }, GET), wrongName);
  await assert.rejects(client.send({ ...server, tls }, GET), wrongName);
  const otherCa = { ...tls, ca: new Authority(t, 'other').pem };
  await assert.rejects(client.send({ ...target, tls: otherCa }, GET), { code: /SELF_SIGNED|UNABLE_TO/ });
  await assert.rejects(client.send({ ...target, tls: { ca: tls.ca } }, GET), {
    code: /CERTIFICATE_REQUIRED|ECONNRESET/,
  });
});

test('plaintextFallback sends a request once to a server without TLS, and reuses the connection', async (t) => {
  const bodies: string[] = [];
  const server = await serve(t, (request, response) => {
    void text(request).then((body) => response.end(String(bodies.push(body))));
  });
  const client = clientFor(t);
  await assert.rejects(client.send({ ...server, tls: {} }, GET), { code: 'EPROTO' });
  for (const body of ['first', 'second'])
    await client.send({ ...server, tls: {}, plaintextFallback: true }, { method: 'POST', path: '/', body });
  assert.deepEqual(bodies, ['first', 'second']);
  assert.equal(server.sockets.length, 3, 'two handshakes have failed, and one connection has served both');
});

test(
  'plaintextFallback ignores bad certificates and broken handshakes',
  { skip: withoutOpenssl },
  async (t) => {
    const { certificate, key } = new Authority(t).issue();
    const untrusted = https.createServer({ cert: readFileSync(certificate), key: readFileSync(key) });
    const closing = net.createServer((socket) => socket.once('data', () => socket.destroy()));
    for (const each of [untrusted, closing]) {
      const server = await listen(t, each);
      await assert.rejects(clientFor(t).send({ ...server, tls: {}, plaintextFallback: true }, GET));
      assert.equal(server.sockets.length, 1);
    }
  },
);

test('heartbeats extend the time limit until they stop', async (t) => {
  let beats = 0;
  const server = await serve(t, (_, response) => {
    const timer = setInterval(() => (beats += 1) <= 6 && response.writeProcessing(), 100);
    response.once('close', () => clearInterval(timer));
  });
  await assert.rejects(
    clientFor(t).send(server, { ...GET, timeoutMs: 500, hasHeartbeats: true }),
    RequestTimeout,
  );
  assert.ok(beats >= 6, `it gave up after ${beats} heartbeats`);
});
