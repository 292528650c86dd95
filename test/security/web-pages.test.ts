/** The requests that a browser sends for a foreign page reach no data on any port of an open cluster. */
import assert from 'node:assert/strict';
import { request } from 'node:http';
import { test } from 'node:test';
import { PEER_PATH } from '../../node/src/link/web-socket-options.ts';
import { RawClient } from '../../node/src/servers/resp/testing/raw-client.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { askOnce } from '../testing/resp-connection.ts';

const WEB_SOCKET = {
  Connection: 'Upgrade',
  Upgrade: 'websocket',
  'Sec-WebSocket-Version': '13',
  'Sec-WebSocket-Key': btoa('sixteen bytes...'),
};

/** `fetch` would set Host and Origin itself. */
function statusOf(port: number, line: string, headers: Record<string, string>): Promise<number | undefined> {
  const [method, path] = line.split(' ');
  return new Promise((resolve, reject) => {
    request({ host: '127.0.0.1', port, method, path, headers, agent: false })
      .once('response', (response) => resolve(response.resume().statusCode))
      .once('upgrade', ({ statusCode }, socket) => {
        socket.destroy();
        resolve(statusCode);
      })
      .once('error', reject)
      .end();
  });
}

test('a web page and a cluster without passwords', async (t) => {
  const cluster = await RealCluster.start(t, 1, { sentinel: { masterName: 'main' } });
  const { redisPort, clusterPort, httpPort, adminPort, peerPort } = cluster.address(0);
  await askOnce(redisPort, 'SET', 'diary', 'private');

  await t.test(
    'a public name that points at this machine is refused, and private names are served',
    async () => {
      for (const [port, line] of [
        [httpPort, 'GET /v1/kv/diary'],
        [httpPort, 'GET /v1/kv?values=true'],
        [httpPort, 'GET /store/get/diary'],
        [adminPort, 'GET /console/keys/diary'],
        [adminPort, 'GET /v1/backup'],
      ] as const) {
        assert.equal(await statusOf(port, line, { Host: 'page.example' }), 403, line);
        for (const Host of ['replica-0:8379', 'kv.shop.svc.cluster.local'])
          assert.equal(await statusOf(port, line, { Host }), 200, `${line} ${Host}`);
      }
      assert.equal(await statusOf(httpPort, 'DELETE /v1/kv/diary', { Host: 'page.example' }), 403);
    },
  );

  await t.test('it opens no WebSocket, whereas a replica may use a public name', async () => {
    const page = { ...WEB_SOCKET, Origin: 'http://page.example' };
    for (const headers of [page, { ...page, Host: 'page.example' }]) {
      assert.equal(await statusOf(peerPort, `GET ${PEER_PATH}`, headers), 403);
      assert.equal(await statusOf(httpPort, 'GET /v1/watch', headers), 403);
    }
    assert.equal(await statusOf(peerPort, `GET ${PEER_PATH}`, { ...WEB_SOCKET, Host: 'kv.example' }), 101);
  });

  await t.test('the ports that speak RESP close before they execute the body of a request', async (s) => {
    const gateway = await RealGateway.start(cluster, { t: s });
    for (const port of [redisPort, clusterPort, cluster.sentinelPort(0), gateway.port]) {
      for (const start of ['POST / HTTP/1.1', 'PUT / HTTP/1.1\r\nHost: page.example']) {
        const client = await RawClient.open(port);
        client.send(`${start}\r\n\r\nPING\r\nDEL diary\r\n`);
        await client.expectClosed();
        assert.doesNotMatch(client.received, /PONG/);
      }
    }
    assert.match(await askOnce(redisPort, 'GET', 'diary'), /private/);
  });

  await t.test('a password makes every name usable', async () => {
    await askOnce(redisPort, 'CONFIG', 'SET', 'requirepass', 'open-sesame');
    const headers = { Host: 'proxy.example', Authorization: 'Bearer open-sesame' };
    assert.equal(await statusOf(httpPort, 'GET /v1/kv/diary', headers), 200);
    assert.equal(await statusOf(adminPort, 'GET /v1/status', headers), 200);
  });
});
