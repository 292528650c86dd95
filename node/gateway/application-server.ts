/** The Redis port of the gateway. It connects the sockets of applications to the core. */
import type { Server, Socket } from 'node:net';
import type { ConnectionLimiter } from '../lib/net/connection-limits.ts';
import { SocketTransport } from '../src/servers/resp/connection/socket-transport.ts';
import { TOO_MANY_CLIENTS } from '../src/servers/resp/limits.ts';
import { addressText, createSocketServer } from '../src/servers/resp/socket-server.ts';
import type { Tls } from '../lib/tls/tls.ts';
import type { ClosingSockets } from './closing-sockets.ts';
import type { ApplicationSocket } from './core/gateway-io.ts';
import type { Gateway } from './core/gateway.ts';
import { ALLOWANCE_BYTES } from './core/limits.ts';
import { GarbageLimit } from './garbage-limit.ts';
import type { Counters } from './metrics.ts';

export interface ApplicationServerOptions {
  readonly gateway: Gateway;
  readonly counters: Counters;
  readonly closing: ClosingSockets;
  readonly tls: Tls | undefined;
  readonly limiter: ConnectionLimiter;
  readonly connectionsMax: number;
}

export function createApplicationServer(options: ApplicationServerOptions): Server {
  const { gateway, counters, closing, tls } = options;
  const garbage = new GarbageLimit(gateway.budget);
  const noteSent = (bytes: number): void => {
    counters.sentBytes += bytes;
    garbage.noteTraffic(bytes);
  };
  const server = createSocketServer('redis', tls, ALLOWANCE_BYTES, (socket) => {
    counters.connections += 1;
    const accepted = new AcceptedSocket(socket, noteSent, closing);
    const connection = gateway.accept(accepted);
    accepted.transport.start({
      received: (chunk) => {
        counters.receivedBytes += chunk.length;
        garbage.noteTraffic(chunk.length);
        connection.receive(chunk.latin1Slice());
      },
      inputEnded: () => connection.finish(),
      drained: () => connection.writable(),
      closed: () => {
        connection.closed();
        closing.remove(accepted.transport);
      },
    });
  });
  options.limiter.guard(server, {
    callers: 'applications',
    max: options.connectionsMax,
    refusal: tls === undefined ? TOO_MANY_CLIENTS : tls.limitRefusal(() => TOO_MANY_CLIENTS),
    refused: () => (counters.refusedConnections += 1),
  });
  return server;
}

class AcceptedSocket implements ApplicationSocket {
  readonly remoteAddress: string;
  readonly localAddress: string;
  readonly transport: SocketTransport;
  readonly #socket: Socket;
  readonly #noteSent: (bytes: number) => void;
  readonly #closing: ClosingSockets;

  constructor(socket: Socket, noteSent: (bytes: number) => void, closing: ClosingSockets) {
    this.remoteAddress = addressText(socket.remoteAddress, socket.remotePort);
    this.localAddress = addressText(socket.localAddress, socket.localPort);
    this.transport = new SocketTransport(socket);
    this.#socket = socket;
    this.#noteSent = noteSent;
    this.#closing = closing;
  }

  write(bytes: string): boolean {
    this.#noteSent(bytes.length);
    this.transport.write(bytes);
    return !this.transport.needsDrain;
  }

  pause(): void {
    this.transport.pauseInput();
  }

  resume(): void {
    this.transport.resumeInput();
  }

  probe(): void {
    this.#socket.write('');
  }

  end(): void {
    this.#closing.add(this.transport);
  }

  destroy(): void {
    this.transport.destroy();
  }
}
