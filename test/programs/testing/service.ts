/**
 * One port in front of the replicas, as a Kubernetes Service is: each connection goes to the next one that is
 * ready, and ends with it.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import type { TestContext } from 'node:test';

/** Returns its port. */
export async function startService(t: TestContext, readyPorts: () => readonly number[]): Promise<number> {
  let connections = 0;
  const server = createServer({ noDelay: true }, (client) => {
    const ports = readyPorts();
    const port = ports[connections % ports.length] as number;
    connections += 1;
    // The client learns of any failure by the end of its connection.
    pipeline(client, connect({ host: '127.0.0.1', port, noDelay: true }), client, () => client.destroy());
  });
  t.after(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}
