/** When the HTTP port closes, every request that was sent gets its response before its connection ends. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { Agent, type IncomingMessage, request } from 'node:http';
import { test, type TestContext } from 'node:test';
import { runHttpServer } from '../testing/running-server.ts';

/** A client that keeps its single connection alive for as long as the server allows. */
function client(t: TestContext, port: number): (path: string) => Promise<IncomingMessage> {
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  t.after(() => agent.destroy());
  return async (path) => {
    const [response] = (await once(request({ agent, host: '127.0.0.1', port, path }).end(), 'response')) as [
      IncomingMessage,
    ];
    await once(response.resume(), 'end');
    return response;
  };
}

test('a closing port answers once more on a connection that is in use, and says that it is the last time', async (t) => {
  const { server, port } = await runHttpServer(t);
  const get = client(t, port);
  assert.equal((await get('/v1/kv/none')).headers.connection, 'keep-alive');
  const closed = new Promise<void>((resolve) => {
    server.close(resolve);
  });
  const last = await get('/v1/kv/none');
  assert.deepEqual([last.statusCode, last.headers.connection], [503, 'close']);
  await closed;
  await assert.rejects(get('/v1/kv/none'), { code: 'ECONNREFUSED' });
});

test('a connection on which nothing comes keeps no port open', async (t) => {
  const { server, port } = await runHttpServer(t);
  await client(t, port)('/v1/kv/none');
  await new Promise<void>((resolve) => {
    server.close(resolve);
  });
});
