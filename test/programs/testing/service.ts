/**
 * One port in front of the replicas, like a Kubernetes Service. Each connection goes to the next ready
 * replica, and closes when that replica dies.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import type { TestContext } from 'node:test';
import { endOfReply } from '../../testing/resp-connection.ts';

interface ServiceOptions {
  /** Gets each error reply that passes through the service. */
  readonly onError?: (error: string) => void;
  /** How long the end of a connection takes to reach its client. */
  readonly endDelayMs?: number;
}

/** Returns the port of the service. */
export async function startService(
  t: TestContext,
  readyPorts: () => readonly number[],
  { onError, endDelayMs }: ServiceOptions = {},
): Promise<number> {
  let connections = 0;
  const server = createServer({ noDelay: true, allowHalfOpen: true }, (client) => {
    const ports = readyPorts();
    const port = ports[connections % ports.length] as number;
    connections += 1;
    const replica = connect({ host: '127.0.0.1', port, noDelay: true, allowHalfOpen: true });
    client.pipe(replica).pipe(client, { end: endDelayMs === undefined });
    if (endDelayMs !== undefined) replica.on('end', () => setTimeout(() => client.end(), endDelayMs));
    // The client sees any failure as a closed connection.
    replica.on('error', () => client.destroy());
    client.on('error', () => replica.destroy());
    if (onError !== undefined) watchReplies(replica, onError);
  });
  t.after(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

function watchReplies(replica: Socket, onError: (error: string) => void): void {
  let text = '';
  replica.on('data', (chunk: Buffer) => {
    text += chunk.toString('latin1');
    for (let end = endOfReply(text, 0); end !== undefined; end = endOfReply(text, 0)) {
      if (text.startsWith('-')) onError(text.slice(1, end).trim());
      text = text.slice(end);
    }
  });
}
