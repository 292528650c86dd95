/**
 * One port in front of the replicas, like a Kubernetes Service. Each connection goes to the next ready
 * replica, and closes when that replica dies.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import type { TestContext } from 'node:test';

/** Returns the port of the service. */
export async function startService(t: TestContext, readyPorts: () => readonly number[]): Promise<number> {
  let connections = 0;
  const server = createServer({ noDelay: true }, (client) => {
    const ports = readyPorts();
    const port = ports[connections % ports.length] as number;
    connections += 1;
    // The client sees any failure as a closed connection.
    pipeline(client, connect({ host: '127.0.0.1', port, noDelay: true }), client, () => client.destroy());
  });
  t.after(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}
