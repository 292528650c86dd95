/**
 * A leader that has not yet noticed that it lost its quorum, so the others may have continued without it. A
 * proxy prolongs this state.
 */
import { once } from 'node:events';
import { createServer, get } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { TestContext } from 'node:test';
import { RealCluster } from './real-cluster.ts';

/** Resolves with the leader's admin port. */
export async function startCutOffLeader(t: TestContext): Promise<number> {
  const cluster = await RealCluster.start(t, 3);
  const leader = await cluster.leader();
  const status = { ...(await cluster.status(leader)), role: 'leader' };
  await cluster.kill(...cluster.indexes.filter((index) => index !== leader));
  const server = createServer(({ url }, response) => {
    if (url === '/v1/status') return void response.end(JSON.stringify(status));
    get(`http://127.0.0.1:${cluster.address(leader).adminPort}${url}`, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return (server.address() as AddressInfo).port;
}
