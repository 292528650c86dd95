/**
 * The server of the peer port. It limits the time, the bytes and the number of connections that have not
 * completed the handshake.
 */
import { createServer } from 'node:http';
import type { IncomingMessage, Server } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';

import { WebSocketServer } from 'ws';

import { PULSE_PATH, TICKET_HEADER } from './liveness/pulse-format.ts';
import type { Tls } from '../../lib/tls/tls.ts';
import { receiveHello } from './handshake-frames.ts';
import { HELLO_BYTES_MAX } from './hello.ts';
import type { LinkTiming } from './link-timing.ts';
import type { PeerPort, PeerPortOwner } from './transport.ts';
import { FALLBACK_HEADER, PEER_PATH, WEB_SOCKET_OPTIONS } from './web-socket-options.ts';
import { WebSocketChannel } from './websocket-channel.ts';
import { remoteHostOf } from '../../lib/addresses.ts';
import { refusedBrowser } from '../../lib/net/browser-guard.ts';
import { listenAt } from '../../lib/net/listen.ts';

/** The response to a plaintext client on a TLS port. paxosctl recognizes it by the words "speaks TLS". */
const PLAIN_ANSWER =
  'HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nConnection: close\r\n\r\nThis port speaks TLS.\n';

const PAGE_ANSWER = 'HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\nConnection: close\r\n\r\n';

/** The limit for connections without a hello. It allows four for each peer of the largest cluster. */
export const PENDING_CONNECTIONS_MAX = 256;

/** An upgrade request is about 200 bytes. */
const HEADER_BYTES_MAX = 4_096;
const HTTP_OPTIONS = { maxHeaderSize: HEADER_BYTES_MAX, noDelay: true, keepAlive: false } as const;
/**
 * The bytes that may arrive before a peer is admitted. There is room for two hellos, so that an oversized
 * hello is refused with a reason.
 */
const HANDSHAKE_BYTES_MAX = HEADER_BYTES_MAX + 2 * HELLO_BYTES_MAX;

interface Pending {
  readonly socket: Socket;
  readonly timer: NodeJS.Timeout;
}

export class PeerServer implements PeerPort {
  readonly #owner: PeerPortOwner;
  readonly #timing: LinkTiming;
  readonly #pendingMax: number;
  readonly #server: Server;
  readonly #webSocketServer: WebSocketServer;
  readonly #sockets = new Set<Socket>();
  /**
   * The pending connections in order of arrival. The key is a name that a TLS socket shares with its TCP
   * socket.
   */
  readonly #pending = new Map<string, Pending>();

  constructor(
    owner: PeerPortOwner,
    timing: LinkTiming,
    tls: Tls | undefined,
    pendingMax = PENDING_CONNECTIONS_MAX,
  ) {
    this.#owner = owner;
    this.#pendingMax = pendingMax;
    this.#timing = timing;
    this.#webSocketServer = new WebSocketServer({
      ...WEB_SOCKET_OPTIONS,
      noServer: true,
      path: PEER_PATH,
      clientTracking: false,
    });
    this.#server = tls === undefined ? createServer(HTTP_OPTIONS) : this.#secureServer(tls);
    this.#server.on('connection', (socket) => {
      this.#connected(socket);
    });
    this.#server.on('request', (_request, response) => {
      response.writeHead(426, { 'Content-Type': 'text/plain', Connection: 'close' });
      response.end('This port is for other replicas of the cluster.\n');
    });
    this.#server.on('clientError', (_error, socket) => {
      socket.destroy();
    });
    this.#server.on('upgrade', (request, stream, head) => {
      // A browser sends an Origin with every WebSocket. Replicas send none, and may use any name.
      const refusal = refusedBrowser(request, { ownHosts: [], isOpen: 'origin' in request.headers });
      if (refusal !== undefined) this.#refusePage(request, refusal.detail);
      else if (request.url === PULSE_PATH) this.#upgradeToPulses(request, head);
      else if (tls !== undefined && FALLBACK_HEADER in request.headers) stream.destroy();
      else this.#upgrade(request, stream, head);
    });
  }

  /** Calls `done` with the bound port, which differs from `port` if that is 0. */
  listen(host: string, port: number, done: (error: Error | undefined, port: number) => void): void {
    const failed = (error: Error) => {
      done(error, port);
    };
    this.#server.once('error', failed);
    listenAt(this.#server, { host, port }, () => {
      this.#server.off('error', failed);
      this.#server.on('error', (error) => {
        this.#owner.failed(error);
      });
      const address = this.#server.address();
      done(undefined, typeof address === 'object' && address !== null ? address.port : port);
    });
  }

  /** Closes every incoming connection, and calls `done` when the port is free. */
  close(done: () => void): void {
    // An error here only means that the server was not listening, which is the desired state.
    this.#server.close(() => {
      done();
    });
    for (const socket of this.#sockets) socket.destroy();
  }

  #secureServer(tls: Tls): Server {
    const server = createSecureServer({ ...HTTP_OPTIONS, ...tls.serverOptions('peer') });
    tls.guard(server, 'peer', PLAIN_ANSWER);
    server.on('tlsClientError', (error, socket) => {
      const reason = certificateFault(socket) ?? error.message;
      this.#owner.refused(remoteHostOf(socket), `the TLS handshake failed: ${reason}`);
    });
    return server;
  }

  #connected(socket: Socket): void {
    if (this.#pending.size >= this.#pendingMax) this.#dropOldest();
    const timer = setTimeout(() => {
      socket.destroy();
    }, this.#timing.handshakeMsMax);
    const name = nameOf(socket);
    this.#sockets.add(socket);
    this.#pending.set(name, { socket, timer });
    socket.once('close', () => {
      this.#sockets.delete(socket);
      if (this.#pending.get(name)?.socket === socket) this.#settle(name);
    });
  }

  /**
   * A replica completes its handshake in a few round trips, so the oldest pending connection is the least
   * likely to come from a replica.
   */
  #dropOldest(): void {
    for (const [name, { socket }] of this.#pending) {
      this.#settle(name);
      socket.destroy();
      return;
    }
  }

  #settle(name: string): void {
    clearTimeout(this.#pending.get(name)?.timer);
    this.#pending.delete(name);
  }

  #refusePage({ socket }: IncomingMessage, reason: string): void {
    this.#owner.refused(remoteHostOf(socket), reason);
    // After an upgrade request, the HTTP server no longer handles the errors of the socket.
    socket.on('error', () => socket.destroy());
    socket.end(PAGE_ANSWER, () => socket.destroy());
  }

  /** A ticket is no longer valid once its link has ended, so an unknown one is not worth a log message. */
  #upgradeToPulses({ headers, socket }: IncomingMessage, head: Buffer): void {
    const ticket = headers[TICKET_HEADER];
    const name = nameOf(socket);
    if (typeof ticket === 'string' && this.#owner.acceptPulses(ticket, socket, head)) this.#settle(name);
    else socket.destroy();
  }

  #upgrade(request: IncomingMessage, stream: Duplex, head: Buffer): void {
    const socket = request.socket;
    const name = nameOf(socket);
    const from = remoteHostOf(socket);
    let admitted = false;
    // This listener runs after that of `ws`, so that an admission within the same chunk counts. More data may
    // follow directly after a proof.
    const limitBytes = () => {
      if (!admitted && socket.bytesRead > HANDSHAKE_BYTES_MAX) socket.destroy();
    };
    const admit = () => {
      admitted = true;
      socket.off('data', limitBytes);
      this.#settle(name);
    };
    this.#webSocketServer.handleUpgrade(request, stream, head, (webSocket) => {
      socket.on('data', limitBytes);
      receiveHello(new WebSocketChannel(webSocket, socket, { isDialled: false }), this.#owner, from, admit);
    });
  }
}

/** Returns a name that is unique among the open connections of one port. */
function nameOf(socket: Socket): string {
  return `${socket.remoteAddress} ${socket.remotePort}`;
}

/** Node.js sets a code instead of an error, in spite of its type declarations. */
function certificateFault(socket: TLSSocket): string | undefined {
  const fault: unknown = socket.authorizationError;
  if (fault instanceof Error) return `invalid certificate: ${fault.message}`;
  return typeof fault === 'string' ? `invalid certificate: ${fault}` : undefined;
}
