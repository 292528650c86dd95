/** Two connected WebSockets on the loopback interface, which end with the test. */
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import type { TestContext } from 'node:test';
import { type ClientOptions, type ServerOptions, WebSocket, WebSocketServer } from 'ws';

export interface WebSocketPair {
  readonly near: WebSocket;
  readonly far: WebSocket;
  readonly nearSocket: Socket;
  readonly farSocket: Socket;
}

/** `isClient` says whether the near end is the one that dials. */
export async function openWebSocketPair(
  t: TestContext,
  isClient: boolean,
  serverOptions: ServerOptions = {},
  clientOptions: ClientOptions = {},
): Promise<WebSocketPair> {
  const server = new WebSocketServer({ ...serverOptions, host: '127.0.0.1', port: 0 });
  await once(server, 'listening');
  const client = new WebSocket(`ws://127.0.0.1:${(server.address() as AddressInfo).port}`, clientOptions);
  const [[accepted, request], [response]] = (await Promise.all([
    once(server, 'connection'),
    once(client, 'upgrade'),
  ])) as [[WebSocket, IncomingMessage], [IncomingMessage]];
  t.after(() => {
    client.terminate();
    accepted.terminate();
    server.close();
  });
  return isClient
    ? { near: client, far: accepted, nearSocket: response.socket, farSocket: request.socket }
    : { near: accepted, far: client, nearSocket: request.socket, farSocket: response.socket };
}
